/* A mirror's copy keeps at least what its source keeps, and takes messages as large. MirrorMaker's
 * own sync of options would also lower them, so it is off, and the daemon only raises them. */

#include <inttypes.h>
#include <string.h>

#include "internal/remote.h"
#include "internal/tenant-notes.h"
#include "mirror.h"
#include "plugins/common/mirrored.h"
#include "plugins/common/nodes/pools.h"
#include "sdk/approval.h"
#include "sdk/fact-list.h"
#include "sdk/loss.h"
#include "sdk/stored.h"
#include "sdk/verdict.h"

#define POLICY "cleanup.policy"
#define RETENTION "retention.ms"
#define LAG "min.compaction.lag.ms"
/* Each is a request to Kafka. The others follow after the next read. */
#define CHANGES_MAX 500U

typedef struct Copying {
        const Workers *workers;
        const Mirrored *mirror;
        const char *title; /* "the mirror from depot" */
        const MrTree *owners;
        MrTree *changes;
        /* Sets of copies. */
        MrTree *of_tenants, *to_compact;
} Copying;

/* --- one copy */

/* A negative number means no limit, and is returned as INT64_MAX. Returns -1 for no number. */
static int64_t limit_of(const MrTree *topic, const char *key) {
        int64_t value;

        if (mr_parse_int(mr_tree_get_string(topic, key) ?: "", &value) < 0)
                return -1;
        return value < 0 ? INT64_MAX : value;
}

static bool has_policy(const MrTree *topic, const char *word) {
        return strstr(mr_tree_get_string(topic, POLICY) ?: "", word);
}

static int64_t kept_by(const MrTree *source, const char *key) {
        return has_policy(source, "delete") ? limit_of(source, key) : INT64_MAX;
}

/* An option that MirrorMaker syncs or that the spec excludes is not ours. */
static bool may_set(const Copying *copying, const char *key) {
        return !mirrored_has_option(copying->mirror, key) &&
               !mirrored_excludes_option(copying->mirror, key);
}

static void change(const Copying *copying, const char *name, const MrTree *copy, const char *key,
                   const char *value) {
        MrArena *arena = copying->workers->arena;

        if (mr_tree_get(copying->owners, name))
                return (void) mr_tree_set(copying->of_tenants, name, NULL);
        if (mr_tree_size(copying->changes) >= CHANGES_MAX)
                return;
        MrTree *one = mr_tree_append(copying->changes, mr_tree_new_map()),
               *wanted = mr_tree_need_map(one, "wanted");
        mr_tree_set_string(one, "kind", "Setting");
        mr_tree_set_string(one, "name", mr_arena_strf(arena, "topic/%s/%s", name, key));
        mr_tree_set_string(wanted, "scope", mr_arena_strf(arena, "topic/%s", name));
        mr_tree_set_string(wanted, "key", key);
        mr_tree_set_string(wanted, "value", value);
        mr_tree_set_string(
                one, "reason",
                mr_arena_strf(arena, "The copy %s follows its source: %s changes from %s to %s.",
                              name, key, mr_tree_get_string(copy, key), value));
}

/* Returns whether the copy has less. */
static bool raise_to(const Copying *copying, const char *name, const MrTree *copy, const char *key,
                     int64_t least) {
        if (limit_of(copy, key) < 0 || limit_of(copy, key) >= least || !may_set(copying, key))
                return false;
        change(copying, name, copy, key,
               least == INT64_MAX && mr_starts_with(key, "retention.")
                       ? "-1"
                       : mr_arena_strf(copying->workers->arena, "%" PRId64, least));
        return true;
}

/* Kafka refuses a least delay above the longest, so that one rises first. */
static bool delay_compaction(const Copying *copying, const char *name, const MrTree *copy,
                             int64_t msec) {
        return raise_to(copying, name, copy, "max.compaction.lag.ms", msec) ||
               raise_to(copying, name, copy, LAG, msec);
}

/* Until the copy of a compacted topic may be compacted, it keeps everything. A copy that is still
 * compacted, unlike its source, waits with that for as long as the source keeps a message. */
static void compare(const Copying *copying, const char *name, const MrTree *source,
                    const MrTree *copy) {
        const bool compacts = has_policy(source, "compact");
        bool is_behind = raise_to(copying, name, copy, "max.message.bytes",
                                  limit_of(source, "max.message.bytes"));

        if (has_policy(copy, "delete")) {
                is_behind |= raise_to(copying, name, copy, RETENTION, kept_by(source, RETENTION));
                is_behind |= raise_to(copying, name, copy, "retention.bytes",
                                      kept_by(source, "retention.bytes"));
        }
        const bool may_compact = !has_policy(source, "delete") && !has_policy(copy, "compact");
        if (compacts && (may_compact || has_policy(copy, "compact"))) {
                is_behind |= delay_compaction(copying, name, copy, limit_of(source, LAG));
                is_behind |= raise_to(copying, name, copy, "delete.retention.ms",
                                      limit_of(source, "delete.retention.ms"));
        } else if (has_policy(copy, "compact"))
                (void) delay_compaction(copying, name, copy, kept_by(source, RETENTION));
        if (compacts && may_compact && !is_behind && may_set(copying, POLICY) &&
            !mr_tree_get(copying->owners, name))
                mr_tree_set(copying->to_compact, name, NULL);
}

/* --- one mirror */

static void compact(const Copying *copying, const MrTree *copies) {
        const Workers *workers = copying->workers;
        char digest[MR_DIGEST_MAX];

        if (mr_tree_size(copying->to_compact) == 0)
                return;
        mr_tree_digest(copying->to_compact, digest);
        const char *loss = mr_arena_strf(workers->arena,
                                         "the copies %s would be compacted like their sources, "
                                         "which deletes all but the last "
                                         "message of each key; until then they keep every message",
                                         mr_names_text(workers->arena, copying->to_compact));
        if (mr_approval_wait(workers->parts, workers->facts,
                             (MrApproval){"CompactCopies", copying->title, digest, loss}))
                return;
        for (size_t i = 0; i < mr_tree_size(copying->to_compact); i++) {
                const char *name = mr_tree_key(copying->to_compact, i);
                change(copying, name, mr_tree_get(copies, name), POLICY, "compact");
        }
}

static void warn_unchecked(const Copying *copying, const char *what, const char *why) {
        if (!*why)
                return;
        mr_parts_warn(
                copying->workers->parts, "CopiesUnchecked",
                "the copies of %s are unchecked, and may keep less than their sources, because "
                "%s: %.300s",
                copying->title, what, why);
}

static void compare_all(const Copying *copying, const char *prefix, const MrTree *sources,
                        const MrTree *copies) {
        MrArena *arena = copying->workers->arena;
        const char *error = NULL;

        for (size_t i = mr_tree_place(copies, prefix);
             i < mr_tree_size(copies) && mr_starts_with(mr_tree_key(copies, i), prefix); i++) {
                const char *name = mr_tree_key(copies, i), *topic = name + strlen(prefix);
                const MrTree *copy = mr_tree_at(copies, i), *source = mr_tree_get(sources, topic);
                if (!source || (mr_tree_equal(source, copy) && !mr_tree_get(copy, "error")))
                        continue;
                if (!mirrored_has_topic(copying->mirror, topic) ||
                    mr_matches(topic, ".*[.-]internal|(.*[.])?heartbeats"))
                        continue;
                const char *own =
                        mr_tree_get_string(source, "error") ?: mr_tree_get_string(copy, "error");
                if (!mirrored_surely_has_topic(copying->mirror, topic))
                        own = "only the workers can tell whether they copy it";
                if (own)
                        error = error ?: mr_arena_strf(arena, "%s: %s", name, own);
                else if (mr_tree_get(source, POLICY) && mr_tree_get(copy, POLICY))
                        compare(copying, name, source, copy);
        }
        compact(copying, copies);
        if (error)
                warn_unchecked(copying, "a topic cannot be compared", error);
        if (mr_tree_size(copying->of_tenants) > 0)
                mr_parts_warn(
                        copying->workers->parts, "CopyKeepsLess",
                        "the copies %s keep less than their sources, or take smaller messages; "
                        "raise those limits in their KafkaTopics, or name the options in "
                        "config.properties.exclude of the source connector",
                        mr_names_text(arena, copying->of_tenants));
}

/* The daemon reads any Kafka that it runs with its own access. But it writes for a mirror of
 * another namespace only what that mirror's login may. Returns why it has no access, or NULL. */
static const char *ask(const Workers *workers, const MrResource *kafka, const Client *client,
                       bool writes, MrTree *request) {
        mr_tree_set_string(request, "kind", "Limits");
        if (writes)
                mr_tree_set_string(request, "owned", "Topic");
        if (kafka)
                mr_tree_set_string(
                        request, "cluster",
                        mr_arena_strf(workers->arena, "Kafka/%s/%s", kafka->ns, kafka->name));
        if (kafka && (!writes || mr_streq(kafka->ns, workers->resource->ns)))
                return NULL;
        return client_access(workers, client, mr_tree_need_map(request, "access"));
}

/* A connector's own options replace those of its cluster. `usual` may be NULL. */
static Client client_of(const Workers *workers, const Mirrored *mirror, const char *prefix,
                        const Client *usual) {
        const MrPairs all = mr_pairs_of(workers->arena, mirror->config);
        Client client = usual ? *usual : (Client){.servers = ""};
        MrPairs config = {};

        options_add(workers->arena, "", &client.config, &config);
        MR_EACH (option, all)
                if (mr_starts_with(option->key, prefix))
                        mr_pairs_set(workers->arena, &config, option->key + strlen(prefix),
                                     option->value);
        client.servers = mr_pairs_get(&config, SERVERS_OPTION) ?: client.servers;
        client.config = config;
        return client;
}

static void follow(Copying *copying, const Client *from, const Client *home, MrTree *requests) {
        const Workers *workers = copying->workers;
        const Mirrored *mirror = copying->mirror;
        const Client source = client_of(workers, mirror, "source.cluster.", from),
                     target = client_of(workers, mirror, "target.cluster.", home);
        const char *names[] = {mr_arena_strf(workers->arena, "source of %s", copying->title),
                               mr_arena_strf(workers->arena, "target of %s", copying->title)};
        _cleanup_(mr_tree_freep) MrTree *reading = mr_tree_new_map(), *writing = mr_tree_new_map();
        const MrTree *results = mr_facts_stored(workers->facts, MR_REMOTE_FACT),
                     *sources = mr_tree_get(results, names[0]),
                     *copies = mr_tree_get(results, names[1]);
        _cleanup_free_ char *prefix = mirrored_prefix(mirror);

        if (!may_set(copying, RETENTION) && !may_set(copying, "retention.bytes") &&
            !may_set(copying, "max.message.bytes") && !may_set(copying, POLICY))
                return;
        if (!prefix)
                return warn_unchecked(copying, "their names are unknown",
                                      "the mirror has its own replication policy");
        const char *no_source = ask(workers, mirror->source, &source, false, reading),
                   *no_target = ask(
                           workers,
                           mirrored_kafka(workers->facts, workers->resource->ns, target.servers),
                           &target, true, writing);
        if (!no_source && !no_target) {
                copying->changes = mr_tree_need_list(writing, "changes");
                mr_tree_set(requests, names[0], TAKE(reading));
                mr_tree_set(requests, names[1], TAKE(writing));
        }
        no_source = no_source ?: mr_tree_get_string(sources, "error");
        no_target = no_target ?: mr_tree_get_string(copies, "error");
        copying->owners = mr_tree_get(copies, "owners");
        if (no_source || no_target)
                warn_unchecked(copying,
                               no_source ? "the source cannot be read"
                                         : "the target cannot be read",
                               no_source ?: no_target);
        else if (sources && copying->owners)
                compare_all(copying, prefix, mr_tree_get(sources, "found"),
                            mr_tree_get(copies, "found"));
        if (mr_tree_get(copies, "refused"))
                mr_parts_warn(
                        workers->parts, "CopyKeepsLess",
                        "a copy of %s keeps less than its source, because the target refuses the "
                        "change: %.300s",
                        copying->title, mr_tree_get_string(copies, "refused"));
}

/* The fields of a mirror's source connector, if it belongs to these workers. Else NULL. */
static const MrTree *own_connector(const MrResource *workers, const Mirrored *one) {
        const MrTree *spec = mr_tree_get(one->mirror->tree, "spec");

        if (!mr_streq(one->mirror->ns, workers->ns))
                return NULL;
        if (one->mirror->kind == &connector_kind)
                return connector_uses_resources(workers) &&
                                       mr_streq(mr_pairs_get(&one->mirror->labels, CLUSTER_LABEL),
                                                workers->name)
                               ? spec
                               : NULL;
        return workers->kind == &mirror_kind && mr_streq(one->mirror->name, workers->name)
                       ? mr_tree_get(mr_tree_at(mr_tree_get(spec, "mirrors"), one->element - 1),
                                     "sourceConnector")
                       : NULL;
}

/* While an edit waits for an approval, the spec names other copies than the connector writes. */
static bool runs_as_specified(const Workers *workers, const Mirrored *one, MrTree *watched) {
        const char *reason, *message;

        for (size_t i = 0; i < mr_parts_warnings(workers->parts); i++) {
                mr_parts_warning_at(workers->parts, i, &reason, &message);
                if (mr_streq(reason, MR_HIDE_STATE))
                        return false;
        }
        if (one->mirror->kind != &connector_kind)
                return true;
        mr_tree_set(watched, one->mirror->name, NULL);
        mr_parts_notes(workers->parts)->watched = watched;
        mr_parts_notes(workers->parts)->watched_kind = CONNECTOR_ENTITY;
        const MrTree *config = mr_tree_find(
                mr_tree_get(mr_facts_stored(workers->facts, MR_WATCHED_FACT), one->mirror->name),
                "found.config", false);
        const MrPairs wanted = mr_pairs_of(workers->arena, one->config);
        const char *alias = mr_tree_get_string(config, "source.cluster.alias") ?: "source";
        _cleanup_free_ char *now = mirrored_prefix(&(Mirrored){.config = config, .alias = alias}),
                            *next = mirrored_prefix(one);
        return config && mr_streq(now, next) &&
               !mirror_source_change(workers->arena, workers->facts, workers->resource->ns, config,
                                     &wanted)
                        .text;
}

/* After a failover the mirror is stopped, and its copies are topics in their own right. */
void copies_follow(const Workers *workers, const Client *home) {
        MrTree *requests = mr_parts_own(workers->parts, mr_tree_new_map()),
               *watched = mr_parts_own(workers->parts, mr_tree_new_map());

        if (workers->resource->is_deleted || workers->spec->replicas == 0)
                return;
        mr_parts_notes(workers->parts)->remote = requests;
        for (Mirrored one = {.takes_any = true}; mirrored_next(workers->facts, &one);) {
                const MrTree *fields = own_connector(workers->resource, &one);
                if (!fields || mr_streq(mr_tree_get_string(fields, "state"), "stopped") ||
                    !runs_as_specified(workers, &one, watched))
                        continue;
                const MirrorSpec *spec = one.mirror->kind == &mirror_kind ? one.mirror->spec : NULL;
                _cleanup_(mr_tree_freep) MrTree *of_tenants = mr_tree_new_map(),
                                                *to_compact = mr_tree_new_map();
                Copying copying = {
                        workers, &one,
                        spec ? mr_arena_strf(workers->arena, "the mirror from %s", one.alias)
                             : mr_arena_strf(workers->arena, "the connector %s", one.mirror->name),
                        .of_tenants = of_tenants, .to_compact = to_compact};
                follow(&copying,
                       spec ? &mirror_source(spec,
                                             (const Mirror *) spec->mirrors.items + one.element - 1)
                                       ->home.client
                            : NULL,
                       home, requests);
        }
}
