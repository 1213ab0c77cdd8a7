#include "internal/clocks.h"

#include <stdlib.h>

#include "model/facts.h"
#include "paper-time.h"
#include "quantity.h"

int64_t mr_facts_latest(const MrFacts *facts) {
        const char *spread = mr_facts_remembered(facts, MR_CLOCK_SPREAD_FACT);

        return mr_facts_now(facts) + (spread ? strtoll(spread, NULL, 10) : 0);
}

int64_t mr_facts_jump(const MrFacts *facts) {
        return strtoll(mr_facts_remembered(facts, MR_CLOCK_JUMP_FACT) ?: "0", NULL, 10);
}

bool mr_facts_is_future(const MrFacts *facts, int64_t sec) {
        return mr_facts_now(facts) != MR_PAPER_TIME &&
               sec > mr_facts_latest(facts) + MR_CLOCK_TOLERANCE_SEC;
}

int64_t mr_facts_days_sec(const MrFacts *facts, int64_t days) {
        return days * (facts_day(facts) ?: MR_DAY_SEC);
}

int64_t mr_facts_age(const MrFacts *facts, int64_t sec) {
        int64_t age = mr_facts_now(facts) - sec;

        return age >= -MR_CLOCK_TOLERANCE_SEC ? age : mr_facts_latest(facts) - sec;
}

bool mr_facts_is_out_of_date(const MrFacts *facts, const MrTree *shown) {
        int64_t end = mr_tree_get_int(shown, "not_after", 0);

        return (end > 0 && end <= mr_facts_now(facts)) ||
               mr_facts_is_future(facts, mr_tree_get_int(shown, "not_before", 0));
}
