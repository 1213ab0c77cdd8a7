/* Runs one operation of the admin client to its end. */

#include "ctl/verbs/kafka/kafka.h"
#include "internal/tenant-notes.h"
#include "kafka/entities/entities.h"

typedef struct Waiter {
        Admin *admin;
        MrError *err;
        MrTree **result;
        AdminWants group, topic;
        bool is_done;
        int r;
} Waiter;

static int wait_for(Waiter *waiter) {
        while (!waiter->is_done) {
                int r = sd_event_run(waiter->admin->event, UINT64_MAX);
                if (r < 0)
                        return mr_fail_errno(waiter->err, -r, NULL, "cannot wait for the brokers");
        }
        return waiter->r;
}

static void on_result(void *userdata, MrTree *take_result) {
        Waiter *waiter = userdata;

        *waiter->result = take_result;
        waiter->is_done = true;
}

static void on_reply(const MrError *err, int64_t code, const MrTree *response, void *userdata) {
        Waiter *waiter = userdata;

        waiter->admin->code = code;
        if (err)
                waiter->r = mr_fail(waiter->err, err->kind, err->path, "%s", err->message);
        on_result(waiter, response ? mr_tree_copy(response) : NULL);
}

int admin_call(Admin *admin, KafkaRequest request, MrTree **ret, MrError *err) {
        Waiter waiter = {admin, err, ret};

        request.reply = on_reply;
        request.userdata = &waiter;
        KafkaCall *call = kafka_client_call(admin->client, &request);
        int r = wait_for(&waiter);
        if (!waiter.is_done)
                kafka_call_cancel(call);
        return r;
}

int admin_describe_named(Admin *admin, const char *kind, const MrTree *names, MrTree **ret,
                         MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *query = mr_tree_new_map(), *result = NULL;
        Waiter waiter = {admin, err, &result};

        mr_tree_set_bool(query, kind, true);
        MR_TREE_EACH (name, names)
                mr_tree_set(mr_tree_need_map(query, kind), mr_tree_string(name), NULL);
        KafkaEntities *operation =
                kafka_entities_describe(admin->client, query, on_result, &waiter);
        int r = wait_for(&waiter);
        kafka_entities_free(operation);
        const char *why = mr_tree_get_string(result, "error");
        if (why || (why = mr_tree_get_string(mr_tree_get(result, "errors"), kind)))
                return mr_fail(err, MR_TRANSIENT, NULL, "%s", why);
        admin->is_disabled = mr_tree_get(mr_tree_get(result, MR_DISABLED), kind);
        *ret = mr_tree_share(mr_tree_get(mr_tree_get(result, "found"), kind));
        return r;
}

int admin_describe(Admin *admin, const char *kind, MrTree **ret, MrError *err) {
        return admin_describe_named(admin, kind, admin->words, ret, err);
}

static int plan_changes(Admin *admin, const char *kind, AdminEdit edit, MrTree *changes,
                        MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *found = NULL;

        int r = admin_describe(admin, kind, &found, err);
        for (size_t i = 0; r >= 0 && admin_word(admin, i); i++) {
                _cleanup_(mr_tree_freep) MrTree *wanted = NULL;
                const char *name = admin_word(admin, i),
                           *why = mr_tree_get_string(mr_tree_get(found, name), "error");
                r = why ? mr_fail(err, MR_TRANSIENT, NULL, "%s", why)
                        : edit(admin, mr_tree_get(found, name), &wanted, err);
                if (r < 0)
                        return mr_error_within(err, r, "%s", name);
                MrTree *change = mr_tree_append(changes, mr_tree_new_map());
                mr_tree_set_string(change, "kind", kind);
                mr_tree_set_string(change, "name", name);
                tree_carry(change, "found", found, name);
                mr_tree_set(change, "wanted", TAKE(wanted));
        }
        return r;
}

int admin_change(Admin *admin, const char *kind, AdminEdit edit, const char *result, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *changes = mr_tree_new_list(), *outcomes = NULL;
        Waiter waiter = {admin, err, &outcomes};

        int r = plan_changes(admin, kind, edit, changes, err);
        if (r < 0)
                return r;
        admin_warn_of_losses(admin, changes);
        if (admin->ctl->options.dry_run) {
                MR_TREE_EACH (word, admin->words)
                        admin_set_result(admin, admin_row(admin, "name", mr_tree_string(word)),
                                         result);
                return 0;
        }
        admin_report(admin);
        KafkaEntities *operation =
                kafka_entities_change(admin->client, NULL, changes, on_result, &waiter);
        r = wait_for(&waiter);
        kafka_entities_free(operation);
        MR_TREE_EACH (outcome, outcomes) {
                const char *name = admin_word(admin, outcome_at),
                           *why = mr_tree_get_string(mr_tree_get(outcome, "found") ?: outcome,
                                                     "error");
                if (why) {
                        admin_problem(admin, name, why);
                        continue;
                }
                MrTree *row = mr_tree_append(admin->rows,
                                             mr_tree_copy(mr_tree_need_map(outcome, "found")));
                mr_tree_set_string(row, "name", name);
                mr_tree_set_string(row, "result", result);
        }
        return r;
}

static bool wants_group(void *userdata, const char *id) {
        const Waiter *waiter = userdata;

        return waiter->group(waiter->admin, id);
}

static bool wants_topic(void *userdata, const char *name) {
        const Waiter *waiter = userdata;

        return waiter->topic(waiter->admin, name);
}

static int run_survey(Waiter waiter, KafkaSurveyArgs args) {
        Admin *admin = waiter.admin;

        args.wants_group = waiter.group ? wants_group : NULL;
        args.wants_topic = waiter.topic ? wants_topic : NULL;
        args.done = on_result;
        args.userdata = &waiter;
        KafkaSurvey *survey = kafka_survey_new(admin->client, &args);
        int r = wait_for(&waiter);
        kafka_survey_free(survey);
        if (r < 0)
                return r;
        const MrTree *problems = mr_tree_get(*waiter.result, "problems");
        if (!mr_tree_get(*waiter.result, "brokers"))
                return mr_fail(waiter.err, MR_TRANSIENT, NULL, "%s", mr_tree_key(problems, 0));
        for (size_t i = 0; i < mr_tree_size(problems); i++)
                admin_problem(admin, NULL, mr_tree_key(problems, i));
        return 0;
}

int admin_survey(Admin *admin, AdminWants group, AdminWants topic, int64_t time_ms, MrTree **ret,
                 MrError *err) {
        return run_survey((Waiter){admin, err, ret, group, topic},
                          (KafkaSurveyArgs){.time_ms = time_ms});
}

int admin_survey_transactions(Admin *admin, AdminWants topic, MrTree **ret, MrError *err) {
        return run_survey((Waiter){admin, err, ret, .topic = topic},
                          (KafkaSurveyArgs){.wants_transactions = true});
}
