#pragma once

#include "sdk/operand.h"

/* The probe of the brokers, which kafka_probes() has added. It is valid until the next probe is
 * added. */
MrProbe *kafka_probe(const MrDesired *out);
