/* Chooses the survivor that a recovery starts from, and the voters that get its log. */

#include <string.h>

#include "base/clock.h"
#include "ctl/table.h"
#include "ctl/verbs/recover/recover.h"
#include "kafka/trees.h"

static int64_t number_of(const MrTree *disk, const char *key) {
        const char *text = mr_tree_get_string(disk, key);
        int64_t number;

        return text && mr_parse_int(text, &number) == 0 ? number : 0;
}

bool recovery_has_log(const MrTree *disk) {
        return number_of(disk, "offset") > 0;
}

bool recovery_is_broker(const RecoveryNode *node) {
        return !mr_streq(mr_tree_get_string(node->disk, "roles"), "controller");
}

/* Raft's order: a longer log of an older epoch ends with records that were never committed. */
static bool is_newer(const RecoveryNode *a, const RecoveryNode *b) {
        const char *key =
                number_of(a->disk, "epoch") != number_of(b->disk, "epoch") ? "epoch" : "offset";

        return number_of(a->disk, key) > number_of(b->disk, key);
}

static int best_choose(Recovery *recovery, MrError *err) {
        RECOVERY_EACH (node, recovery) {
                const RecoveryNode *best = recovery->best;
                if (!recovery_has_log(node->disk))
                        continue;
                if (best && !mr_streq(mr_tree_get_string(node->disk, "cluster"),
                                      mr_tree_get_string(best->disk, "cluster")))
                        return mr_fail(err, MR_INVALID, NULL,
                                       "%s and %s hold data of different clusters; mount the disks "
                                       "that belong to them",
                                       best->name, node->name);
                if (!best || is_newer(node, best))
                        recovery->best = node;
        }
        if (recovery->best)
                return 0;
        return mr_fail(err, MR_INVALID, NULL,
                       "no node of %s has the metadata log; bring a disk back, or start without "
                       "topics with 'millctl start-empty NODE' for each node",
                       recovery->cluster);
}

/* The voters come from the log and not from the status, because Kafka will go by the log. */
int recovery_decide(Recovery *recovery, MrError *err) {
        bool is_resumed = false;

        int r = best_choose(recovery, err);
        if (r < 0)
                return r;
        const MrTree *log = recovery->best->disk;
        for (size_t i = 0; i < mr_tree_size(log); i++)
                recovery->n_voters += mr_starts_with(mr_tree_key(log, i), "voter.");
        RECOVERY_EACH (node, recovery) {
                _cleanup_free_ char *key = mr_strf("voter.%s", node->id);
                node->vote = mr_tree_get_string(log, key);
                node->is_lost =
                        !recovery_has_log(node->disk) ||
                        (!mr_is_empty(node->vote) &&
                         !mr_streq(node->vote, mr_tree_get_string(node->disk, "directory")));
                recovery->n_lost_voters += node->vote && node->is_lost;
                is_resumed |= node->is_held;
        }
        if (recovery->n_voters == 0)
                return mr_fail(err, MR_INVALID, NULL,
                               "the metadata log of %s names no voters; if it is damaged, move it "
                               "away",
                               recovery->best->name);
        if (2 * recovery->n_lost_voters >= recovery->n_voters || is_resumed)
                return 0;
        return mr_fail(err, MR_INVALID, NULL,
                       "%zu of %zu controllers of %s have their metadata log, so the quorum needs "
                       "no recovery; for a lost disk, use 'millctl start-empty NODE'",
                       recovery->n_voters - recovery->n_lost_voters, recovery->n_voters,
                       recovery->cluster);
}

static const char *action_of(const Recovery *recovery, const RecoveryNode *node) {
        if (node->is_lost)
                return node->vote ? "gets a copy" : "starts empty";
        return node == recovery->best ? "is copied" : "is kept";
}

void recovery_print(const Recovery *recovery) {
        static const char *const heads[] = {"NODE", "VOTER", "EPOCH", "OFFSET", "METADATA LOG"};
        char time[TIME_TEXT_MAX];
        bool loses_broker = false;
        Table table;

        table_init(&table, MR_ELEMENTS(heads));
        for (size_t i = 0; i < MR_ELEMENTS(heads); i++)
                table_add(&table, heads[i]);
        RECOVERY_EACH (node, recovery) {
                table_add(&table, node->name);
                table_add(&table, node->vote ? "yes" : "no");
                table_add(&table, recovery_has_log(node->disk)
                                          ? NUMBER_KEY(number_of(node->disk, "epoch"))
                                          : "-");
                table_add(&table, recovery_has_log(node->disk)
                                          ? NUMBER_KEY(number_of(node->disk, "offset"))
                                          : "-");
                table_add(&table, action_of(recovery, node));
                loses_broker |= node->is_lost && recovery_is_broker(node);
        }
        table_print(&table, recovery->ctl->out);
        table_done(&table);
        time_text(number_of(recovery->best->disk, "time"), time);
        fprintf(recovery->ctl->out,
                "The log of %s ends at %s. Later changes of topics, users and settings are lost.\n",
                recovery->best->name, time);
        if (loses_broker)
                fputs("Messages that only the lost nodes had in sync may be lost too.\n",
                      recovery->ctl->out);
}
