#pragma once

/* KafkaMirrorMaker: the first MirrorMaker, a consumer and a producer in one process. Kafka 4 no
 * longer has it. */

#include "operand.h"

extern const MrKind legacy_mirror_kind;
int legacy_mirror_desire(const MrResource *resource, const MrFacts *facts, MrDesired *ret,
                         MrError *err);
