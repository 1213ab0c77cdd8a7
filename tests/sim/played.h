#pragma once

/* For tests that play a slip and then look at the world. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "approvals.h"
#include "sim/world/machines.h"
#include "sim/world/messages/private.h"
#include "slips/slips.h"

#define _cleanup_slip_ _cleanup_(slip_done) Slip
#define CLUSTER_EACH(name, ...)                                                                    \
        for (const char *const *name = (const char *const[]){__VA_ARGS__, NULL}; *name; name++)

static inline const SlipCluster *cluster_named(const char *name) {
        const SlipCluster *cluster = slip_clusters;

        while (!mr_streq(cluster->name, name))
                cluster++;
        return cluster;
}

static inline void check(Sim *sim, bool holds, const char *what) {
        if (holds && !sim->violation)
                return;
        _cleanup_(mr_tree_freep) MrTree *plan = sim_plan(sim, "Kafka", "c");
        _cleanup_buf_ MrBuf text = {};
        mr_json_write(plan, 0, &text);
        printf("%s%s\n", mr_buf_text(&sim->trace), mr_buf_text(&text));
        (void) fflush(stdout);
        fail_msg("%s", sim->violation ?: what);
}
#define CHECK(sim, holds) check((sim), (holds), #holds)

/* In the steps, A, B and C stand for the brokers, and X, Y and Z for the voters. A has the only
 * replica of the topic "single". */
static inline void play(Slip *slip, const char *name, const char *steps) {
        const SlipCluster *cluster = cluster_named(name);
        _cleanup_buf_ MrBuf text = {};

        for (const char *c = steps; *c; c++)
                if (c > steps && c[-1] == ' ' && strchr("ABCXYZ", *c) && strchr("; ", c[1]))
                        mr_buf_puts(&text, *c <= 'C' ? cluster->brokers[*c - 'A']
                                                     : cluster->voters[*c - 'X']);
                else
                        mr_buf_append(&text, c, 1);
        /* A pod shows that its disk is empty only at its next start. */
        for (char *rest = text.data, *step; (step = strsep(&rest, ";"));) {
                slip_play(slip, step);
                sim_run(slip->sim, 30 * SIM_SEC);
        }
        CHECK(slip->sim, true);
}

static inline bool plan_says(Sim *sim, const char *words) {
        _cleanup_(mr_tree_freep) MrTree *plan = sim_plan(sim, "Kafka", "c");
        _cleanup_buf_ MrBuf text = {};

        mr_json_write(plan, 0, &text);
        return strstr(mr_buf_text(&text), words);
}

static inline SimProcess *process_of(Sim *sim, const char *node) {
        SIM_EACH (process, sim->kafka->processes)
                if (mr_streq(process->name, node) && !process->has_ended)
                        return process;
        return NULL;
}

static inline size_t count_starts(Sim *sim, const char *node) {
        size_t n = 0;

        SIM_EACH (process, sim->kafka->processes)
                n += mr_streq(process->name, node);
        return n;
}

/* Every replica is in sync, and nothing is left to do. */
static inline void check_whole(Sim *sim) {
        CHECK(sim, sim_kafka_calm(sim, 40, 900));
        SIM_EACH (cluster, sim->kafka->clusters)
                SIM_EACH (topic, cluster->topics)
                        SIM_EACH (partition, topic->partitions)
                                CHECK(sim, topic->is_deleted ||
                                                   partition->assignment.isr.n ==
                                                           partition->assignment.replicas.n);
        CHECK(sim, plan_says(sim, "\"steps\":[]"));
}
