/* Truth: when all clients fail for six minutes, a shipped alert of the severity "critical" fires,
 * unless the user has stopped or deleted the cluster. Prometheus scrapes each minute. It sees only
 * the outage, so no alert has a head start. */

#include "private.h"
#include "sim/world/large.h"

#define PAGE_MINUTES 6

static bool do_all_fail(const SimKafka *kafka) {
        _cleanup_(mr_tree_freep) MrTree *served = sim_clients_served(kafka->sim, kafka->status);

        SIM_EACH (cluster, kafka->clusters)
                if (wishes_stop(kafka, cluster) || wishes_delete(kafka, cluster))
                        return false;
        return mr_tree_size(served) == 0;
}

static void check_page(SimKafka *kafka, const char *why) {
        _cleanup_free_ char *fired = sim_alerts_of(kafka->sim, &kafka->outage.scrapes, "critical");

        sim_note(kafka->sim, "all clients have failed for %d minutes. The alerts: %s", PAGE_MINUTES,
                 fired);
        if (!*fired)
                sim_violated(kafka->sim,
                             "Truth: all clients fail, and no critical alert fires: %s. The "
                             "verdict is %s",
                             why,
                             mr_tree_string(mr_tree_find(kafka->status, "verdict.state", false))
                                     ?: "missing");
}

void pages_review(SimKafka *kafka, const char *why) {
        SimOutage *outage = &kafka->outage;

        if (!why || !do_all_fail(kafka)) {
                mr_buf_done(&outage->scrapes);
                *outage = (SimOutage){};
        } else if (outage->n_scrapes <= PAGE_MINUTES && kafka->sim->now >= outage->next_usec) {
                outage->next_usec = kafka->sim->now + SIM_MINUTE;
                sim_alerts_scrape(kafka->sim, &outage->scrapes);
                if (outage->n_scrapes++ == PAGE_MINUTES)
                        check_page(kafka, why);
        }
}

bool sim_outage_is_unjudged(const Sim *sim) {
        return sim->kafka->outage.n_scrapes > 0 && sim->kafka->outage.n_scrapes <= PAGE_MINUTES;
}
