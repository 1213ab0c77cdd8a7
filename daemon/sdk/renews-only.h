#pragma once

/* A pass that fails for a missing or unusable Secret or ConfigMap would renew no certificate. So
 * the core asks the operand again with this fact, whose value is the error. The operand then does
 * without that input. Only steps for certificates are carried out, and nodes keep their
 * configuration. */

#include "facts.h"

#define MR_RENEWS_ONLY_FACT "renews-only"

static inline const char *mr_facts_renews_only(const MrFacts *facts) {
        return mr_facts_remembered(facts, MR_RENEWS_ONLY_FACT);
}
