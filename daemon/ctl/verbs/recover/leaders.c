/* The recovered metadata still lists the lost brokers as in sync. If one of them became a leader,
 * the survivors would truncate their logs to its empty one. So the survivors must lead first. */

#include <string.h>

#include "ctl/verbs/kafka/kafka.h"
#include "ctl/verbs/recover/recover.h"

static int brokers_check(Admin *admin, const char *survivors, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *cluster = NULL, *missing = mr_tree_new_map();
        _cleanup_free_ char *ids = mr_strdup(survivors);

        int r = admin_call(admin, (KafkaRequest){KAFKA_DESCRIBE_CLUSTER, KAFKA_ANY}, &cluster, err);
        if (r < 0)
                return r;
        for (char *rest = ids; rest;)
                mr_tree_set_bool(missing, strsep(&rest, ","), true);
        MR_TREE_EACH_IN (broker, cluster, "brokers") {
                const char *id = NUMBER_KEY(mr_tree_get_int(broker, "broker_id", -1));
                if (!mr_tree_get(missing, id))
                        return mr_fail(err, MR_TRANSIENT, NULL, "node %s is still an active broker",
                                       id);
                mr_tree_remove(missing, id);
        }
        if (mr_tree_size(missing) == 0)
                return 0;
        return mr_fail(err, MR_TRANSIENT, NULL, "node %s is not yet an active broker",
                       mr_tree_key(missing, 0));
}

static void line_add(MrTree *answer, char *take_line) {
        mr_tree_append(mr_tree_need_list(answer, "lines"), mr_tree_new_string(take_line));
        free(take_line);
}

static void result_add(const Admin *admin, MrTree *answer) {
        MR_TREE_EACH (row, admin->rows)
                line_add(answer, mr_strf("%s:%" PRId64 ": its new leader may lack some messages",
                                         mr_tree_get_string(row, "topic"),
                                         mr_tree_get_int(row, "partition", 0)));
        MR_TREE_EACH (problem, admin->problems)
                line_add(answer, mr_strf("No survivor can lead %s", mr_tree_string(problem)));
}

int recovery_elect(const Recovery *recovery, const char *survivors, MrTree *answer, MrError *err) {
        Ctl *ctl = recovery->ctl;
        const char *ns = ctl->options.ns;
        Admin admin = {.ctl = ctl,
                       .options = mr_tree_new_map(),
                       .words = mr_tree_new_list(),
                       .rows = mr_tree_new_list(),
                       .problems = mr_tree_new_list()};

        mr_tree_append(admin.words, mr_tree_new_string("topics"));
        mr_tree_append(admin.words, mr_tree_new_string("elect"));
        mr_tree_append(mr_tree_need_list(admin.options, "cluster"),
                       mr_tree_new_string(recovery->cluster));
        mr_tree_append(mr_tree_need_list(admin.options, "unclean"), mr_tree_new_string(""));
        int r = admin_choose(&admin, err);
        if (r >= 0)
                r = admin_connect(&admin, err);
        if (r >= 0)
                r = brokers_check(&admin, survivors, err);
        if (r >= 0)
                r = admin_topics_elect(&admin, err);
        if (r >= 0)
                result_add(&admin, answer);
        admin_done(&admin);
        ctl->options.ns = ns;
        return r;
}
