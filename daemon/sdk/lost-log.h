#pragma once

/* A node does not notice that its metadata log was deleted, and neither does its quorum. A platform
 * reports what it sees of that with these keys, which are true or absent. */

#include "facts.h"

/* Of a claim: it has its marker, but no metadata log. Many claims never have one.
 * mr_claim_carry_mark() copies it. */
#define MR_NO_LOG_KEY "no_log"
/* Of a node that runs where the platform sees no files: it fails the launcher's readiness check. */
#define MR_FAILS_CHECK_KEY "fails_check"
/* With that: its process has passed the check before, so the probe's settings are not the cause. */
#define MR_PASSED_CHECK_KEY "passed_check"

bool mr_claim_lacks_log(const MrFacts *facts, const char *claim);
bool mr_node_fails_check(const MrFacts *facts, const char *node);
bool mr_node_passed_check(const MrFacts *facts, const char *node);
