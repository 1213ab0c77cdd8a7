/* One node becomes one unit: the typed properties from which millrace-hostd renders drop-in and
 * launch description, and the fingerprint that decides about restarts. */

#include <inttypes.h>
#include <string.h>

#include "claim.h"
#include "fact-list.h"
#include "internal/certificates.h"
#include "internal/frozen-text.h"
#include "internal/inline-passwords.h"
#include "internal/node-parts.h"
#include "lower.h"
#include "node-notes.h"
#include "node-version.h"
#include "owner.h"
#include "rhel-baremetal/names.h"
#include "str.h"

static int set_texts(Lowering *lowering, const char *node, MrTree *properties, const char *key,
                     const MrStrings *texts, MrError *err) {
        MrTree *list = mr_tree_need_list(properties, key);

        for (size_t i = 0; i < texts->n; i++) {
                const char *text;
                int r = lower_text(lowering, node, texts->items[i], &text, NULL, NULL, err);
                if (r < 0)
                        return mr_error_within(err, r, "%s[%zu]", key, i);
                mr_tree_append(list, mr_tree_new_string(text));
        }
        return 0;
}

static int set_pairs(Lowering *lowering, const char *node, MrTree *properties, const char *key,
                     const MrPairs *pairs, MrError *err) {
        MrTree *map = mr_tree_need_map(properties, key);

        for (size_t i = 0; i < pairs->n; i++) {
                const char *name, *value;
                int r = lower_text(lowering, node, pairs->items[i].key, &name, NULL, NULL, err);
                if (r >= 0)
                        r = lower_text(lowering, node, pairs->items[i].value, &value, NULL, NULL,
                                       err);
                if (r < 0)
                        return mr_error_within(err, r, "%s[%s]", key, pairs->items[i].key);
                mr_tree_set_string(map, name, value);
        }
        return 0;
}

/* The marker files that the node's disks must have once they hold data. */
static void set_markers(Lowering *lowering, const char *node, MrTree *properties) {
        MrTree *list = mr_tree_need_list(properties, "markers");

        NODE_PART_EACH (part, lowering->parts, MR_PART_VOLUME, node) {
                if (!part->volume.marker)
                        continue;
                MrTree *entry = mr_tree_append(list, mr_tree_new_map());
                mr_tree_set_string(entry, "volume", part->volume.name);
                mr_tree_set_string(entry, "path", part->volume.marker);
                MrTree *lines = mr_tree_need_list(entry, "lines");
                for (size_t k = 0; k < part->volume.marker_lines.n; k++)
                        mr_tree_append(lines,
                                       mr_tree_new_string(part->volume.marker_lines.items[k]));
        }
}

static const char *volumes_problem(Lowering *lowering, const char *node) {
        const char *problem = NULL;

        NODE_PART_EACH (part, lowering->parts, MR_PART_VOLUME, node)
                problem = problem ?: lower_volume_problem(lowering, &part->volume);
        return problem;
}

static int set_prepare(Lowering *lowering, const MrWorkload *workload, MrTree *properties,
                       MrError *err) {
        const char *path;

        if (!workload->prepare_class)
                return 0;
        int r = lower_text(lowering, workload->node, workload->prepared_path, &path, NULL, NULL,
                           err);
        if (r < 0)
                return mr_error_within(err, r, "prepared_path");
        mr_tree_set_string(properties, "prepare_class", workload->prepare_class);
        mr_tree_set_string(properties, "prepared_path", path);
        return set_texts(lowering, workload->node, properties, "prepare_arguments",
                         &workload->prepare_arguments, err);
}

static void set_volumes(Lowering *lowering, const char *node, MrTree *properties) {
        MrTree *list = mr_tree_need_list(properties, "volumes");

        NODE_PART_EACH (part, lowering->parts, MR_PART_VOLUME, node) {
                const MrVolume *volume = &part->volume;
                MrTree *entry = mr_tree_append(list, mr_tree_new_map());
                mr_tree_set_string(entry, "name", volume->name);
                mr_tree_set_string(entry, "claim",
                                   instance_name(lowering->arena, lowering->ns, volume->claim));
                mr_tree_set_string(entry, "storage_class", storage_class_of(volume));
                mr_tree_set_string(entry, "directory", lower_adopted_directory(lowering, volume));
        }
}

static void set_ready_ports(Lowering *lowering, const char *node, MrTree *properties) {
        MrTree *list = mr_tree_need_list(properties, "ready_ports");

        NODE_PART_EACH (part, lowering->parts, MR_PART_ENDPOINT, node) {
                if (!part->endpoint.is_ready_check)
                        continue;
                _cleanup_free_ char *key = mr_strf("%s/%s", node, part->endpoint.name);
                int64_t port;
                if (mr_parse_int(mr_pairs_get(&lowering->ports, key), &port) == 0)
                        mr_tree_append(list, mr_tree_new_int(port));
        }
}

/* An adopted node keeps a longer time of its old unit, unless the spec has one. systemd treats 0 as
 * unlimited, and millrace-hostd accepts at most a day. */
static int64_t stop_timeout(const Lowering *lowering, const MrWorkload *workload) {
        int64_t seconds = workload->stop_timeout_sec,
                former = mr_tree_get_int(lower_origin_record(lowering, workload->node), "stop_sec",
                                         0);

        if (former > seconds && !mr_tree_get(workload->pod, "terminationGracePeriodSeconds"))
                seconds = former;
        return seconds < 1 ? 1 : seconds > 86400 ? 86400 : seconds;
}

/* Limits of the control group change in place, so they stay out of the fingerprint. */
static void set_limits(const Lowering *lowering, const MrWorkload *workload, MrTree *properties) {
        mr_tree_set_int(properties, "memory_limit", (int64_t) workload->memory_limit);
        mr_tree_set_int(properties, "memory_request", (int64_t) workload->memory_request);
        mr_tree_set_int(properties, "cpu_limit", (int64_t) workload->cpu_limit);
        mr_tree_set_int(properties, "cpu_request", (int64_t) workload->cpu_request);
        mr_tree_set_int(properties, "stop_timeout_sec", stop_timeout(lowering, workload));
}

static bool is_file_of(const MrManifest *manifest, const char *node) {
        return mr_streq(manifest->kind, "File") && mr_streq(manifest->node, node);
}

/* What the node's last pending file waits for, or NULL. Files that are pending only because the
 * unit is masked do not count. */
static const char *files_pending(const Lowering *lowering, const char *node) {
        const char *mask = lower_mask(lowering, node);

        for (size_t i = mr_manifests_size(lowering->out); i-- > 0;) {
                const MrManifest *manifest = mr_manifests_at(lowering->out, i);
                if (is_file_of(manifest, node) && manifest->pending &&
                    !mr_streq(manifest->pending, mask))
                        return manifest->pending;
        }
        return NULL;
}

/* What a JVM option waits for, such as the jar of an agent, or NULL. */
static const char *options_pending(Lowering *lowering, const MrWorkload *workload) {
        for (size_t i = 0; i < workload->jvm_options.n; i++) {
                const char *text, *pending = NULL;
                if (lower_text(lowering, workload->node, workload->jvm_options.items[i], &text,
                               NULL, &pending, NULL) > 0)
                        return pending;
        }
        return NULL;
}

/* SHA-256 over the properties so far and the digests of the files the process reads only when it
 * starts. */
static void fingerprint_of(const Lowering *lowering, const char *node, const MrTree *properties,
                           char ret[MR_DIGEST_MAX]) {
        _cleanup_buf_ MrBuf text = {};

        mr_json_write(properties, 0, &text);
        for (size_t i = 0; i < mr_manifests_size(lowering->out); i++) {
                const MrManifest *manifest = mr_manifests_at(lowering->out, i);
                if (is_file_of(manifest, node) && manifest->restarts)
                        mr_buf_printf(&text, "\n%s %s", manifest->name,
                                      mr_tree_get_string(manifest->body, "digest"));
        }
        mr_digest(mr_buf_text(&text), text.size, ret);
}

static void need_distribution(Lowering *lowering, const MrWorkload *workload) {
        Home home = lower_home(lowering, workload->node);
        const char *name =
                mr_arena_strf(lowering->arena, "%s-%s", workload->software, workload->version);

        if (home.waits || lower_keeps_jars(lowering, workload))
                return;
        MrTree *body = mr_tree_new_map();
        mr_tree_set_string(body, "software", workload->software);
        mr_tree_set_string(body, "version", workload->version);
        mr_tree_set_string(body, "state", "ready");
        mr_manifests_add(lowering->out,
                         (MrManifest){
                                 .kind = "Distribution",
                                 .ns = "",
                                 .rank = RANK_DISTRIBUTION,
                                 .keep = true,
                                 .body = body,
                                 .name = name_on_machine(lowering->arena, name, home.machine),
                                 .machine = home.machine,
                         });
}

/* Why the distribution is not usable yet, or NULL. An offline plan assumes that it is. */
static const char *distribution_pending(Lowering *lowering, const MrWorkload *workload) {
        if (!lower_host(lowering, workload->node)->distributions ||
            lower_keeps_jars(lowering, workload))
                return NULL;
        MrDistribution entry = lower_distribution(lowering, workload);
        const char *name = name_on_machine(lowering->arena,
                                           mr_arena_strf(lowering->arena, "%s %s",
                                                         workload->software, workload->version),
                                           lower_home(lowering, workload->node).machine),
                   *problem = lower_distribution_problem(lowering, workload);
        if (problem)
                return mr_arena_strf(lowering->arena, "the distribution of %s: %s", name, problem);
        if (!entry.is_seen)
                return mr_arena_strf(
                        lowering->arena,
                        "a distribution of %s: /etc/millrace/hostd.yaml names none; " FROZEN_INSTALL
                        "%s %s%s --all-hosts', or add it to distributions",
                        name, workload->software, workload->version,
                        mr_install_options(workload->version));
        const char *state = entry.state, *message = entry.message;
        if (mr_streq(state, "ready"))
                return NULL;
        return mr_arena_strf(lowering->arena, "the distribution of %s, which is %s%s%s", name,
                             state, mr_is_empty(message) ? "" : ": ", message ? message : "");
}

static bool has_storage(const Lowering *lowering, const char *node) {
        NODE_PART_EACH (part, lowering->parts, MR_PART_VOLUME, node)
                if (mr_claim_fact(lowering->facts, part->volume.claim).is_seen ||
                    mr_claim_is_known(lowering->facts, lowering->ns, &part->volume))
                        return true;
        return false;
}

/* Operands rely on every founder having its claims before the first unit exists. With several
 * machines, a batch can end halfway and one of them can stay offline, so a new unit waits. */
static const char *founders_pending(const Lowering *lowering, const MrWorkload *workload) {
        const MrNodeFact *fact = mr_facts_node(lowering->facts, workload->node);

        for (size_t i = 0; !(fact && fact->applied) && i < lowering->homes.n; i++) {
                const Home *home = &lowering->homes.items[i];
                const char *node = home->workload->node;
                if ((home->machine || home->waits) && home->workload->is_founder &&
                    !has_storage(lowering, node))
                        return home->waits
                                       ? home->waits
                                       : mr_arena_strf(lowering->arena, "the storage of %s", node);
        }
        return NULL;
}

/* What the running process depends on, as the fingerprint has it. */
static int set_running(Lowering *lowering, const MrWorkload *workload, MrTree *properties,
                       MrError *err) {
        MrStrings options = mr_workload_compared_options(lowering->arena, workload);

        mr_tree_set_string(properties, "software", workload->software);
        mr_tree_set_string(properties, "version", workload->version);
        if (lower_keeps_jars(lowering, workload))
                mr_tree_set_bool(properties, "keeps_jars", true);
        mr_tree_set_string(properties, "main_class", workload->main_class);
        mr_tree_set_string(properties, "artifacts", lower_artifacts_id(lowering, workload->node));
        set_volumes(lowering, workload->node, properties);
        set_ready_ports(lowering, workload->node, properties);
        int r = set_texts(lowering, workload->node, properties, "arguments", &workload->arguments,
                          err);
        if (r >= 0)
                r = set_texts(lowering, workload->node, properties, "jvm_options", &options, err);
        return r < 0 ? r
                     : set_pairs(lowering, workload->node, properties, "settings",
                                 &workload->settings, err);
}

/* A note with the key of a setting is its mask. Other notes are for volumes without a claim, which
 * a host does not have. */
static void set_notes(const MrWorkload *workload, MrTree *properties) {
        for (size_t i = 0; i < workload->notes.n; i++)
                if (mr_starts_with(workload->notes.items[i].key, MR_NODE_NOTE) ||
                    mr_tree_get(mr_tree_get(properties, "settings"), workload->notes.items[i].key))
                        mr_tree_set_string(mr_tree_get(properties, "settings"),
                                           workload->notes.items[i].key,
                                           workload->notes.items[i].value);
}

/* These properties matter only before the first start, so they stay out of the fingerprint. */
static int set_first_start(Lowering *lowering, const MrWorkload *workload, MrTree *properties,
                           MrError *err) {
        int r = set_texts(lowering, workload->node, properties, "directories",
                          &workload->directories, err);

        if (r >= 0)
                r = set_pairs(lowering, workload->node, properties, "contents", &workload->contents,
                              err);
        set_markers(lowering, workload->node, properties);
        return r < 0 ? r : set_prepare(lowering, workload, properties, err);
}

/* A node with storage has its owner in the identity of its claims. A node without storage needs it
 * on the unit. */
static void set_owner(const Lowering *lowering, const MrWorkload *workload, MrTree *properties) {
        if (mr_tree_size(mr_tree_get(properties, "volumes")) == 0)
                mr_tree_set_string(properties, "owner",
                                   mr_owner_of_tags(lowering->arena, &workload->tags));
}

/* The fingerprint of a node with a pending file counts only if the node runs with it. Then no
 * change needs a restart. */
static bool is_unchanged(const Lowering *lowering, const char *node, const char *fingerprint) {
        const MrNodeFact *fact = mr_facts_node(lowering->facts, node);

        return fact && mr_streq(fact->fingerprint, fingerprint) &&
               !lower_home(lowering, node).waits;
}

/* Why the unit that the node has would not start, or NULL. */
static const char *present_problem(Lowering *lowering, const MrWorkload *workload) {
        const MrNodeFact *fact = mr_facts_node(lowering->facts, workload->node);
        const char *problem =
                volumes_problem(lowering, workload->node) ?: lower_mask(lowering, workload->node);

        if (problem || !fact || !mr_streq(fact->version, workload->version))
                return problem;
        return distribution_pending(lowering, workload) ?: lower_java_problem(lowering, workload);
}

static void add_node(Lowering *lowering, const MrWorkload *workload, const MrManifest *unit,
                     const char *fingerprint) {
        const MrTree *properties = mr_tree_get(unit->body, "properties");
        Home home = lower_home(lowering, workload->node);
        const char *problem = lower_java_problem(lowering, workload)
                                      ?: lower_start_fault(lowering, workload)
                                      ?: lower_port_problem(lowering, workload->node, properties);

        if (unit->pending || problem)
                mr_manifests_forbid_restart(lowering->out, workload->node,
                                            present_problem(lowering, workload));
        mr_manifests_add_node(lowering->out,
                              (MrNodeWanted){
                                      .node = workload->node,
                                      .ns = lowering->ns,
                                      .group = workload->group,
                                      .role = workload->role,
                                      .order = workload->order,
                                      .fingerprint = fingerprint,
                                      .pending = unit->pending ?: problem,
                                      .settings = mr_tree_get(properties, "settings"),
                                      .machine = home.machine,
                                      .placed = home.placed,
                                      .leaves = home.leaves,
                                      .rests = home.rests,
                                      .replaces_lost = home.replaces_lost || home.is_emptied,
                              });
}

/* Every account of the host can read a command line. The launcher takes only system properties from
 * the file, and that of millrace 0.9 does not know it. */
static int hide_passwords(Lowering *lowering, const MrWorkload *workload, MrStrings *ret,
                          MrError *err) {
        MrFile file = {.node = workload->node,
                       .name = FROZEN_OPTIONS_FILE,
                       .is_private = true,
                       .effect = MR_EFFECT_NONE};

        *ret = workload->jvm_options;
        if (!mr_workload_has_password(workload) ||
            mr_starts_with(lower_host(lowering, workload->node)->package ?: "", "0.9."))
                return 0;
        *ret = (MrStrings){};
        MR_EACH (option, workload->jvm_options)
                if (mr_starts_with(*option, "-D") && mr_text_has_password(*option))
                        file.content = mr_options_file_add(lowering->arena, file.content, *option);
                else
                        mr_strings_add(lowering->arena, ret, *option);
        return file.content ? lower_file(lowering, &file, err) : 0;
}

int lower_workload(Lowering *lowering, const MrWorkload *workload, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *body = mr_tree_new_map();
        MrTree *properties = mr_tree_need_map(body, "properties");
        char fingerprint[MR_DIGEST_MAX];

        int r = set_running(lowering, workload, properties, err);
        if (r < 0)
                return mr_error_within(err, r, "%s", workload->node);
        fingerprint_of(lowering, workload->node, properties, fingerprint);
        const char *file = files_pending(lowering, workload->node),
                   *pending = file ?: distribution_pending(lowering, workload);
        if (!pending)
                pending = options_pending(lowering, workload);
        if (!pending)
                pending = lower_filter_pending(lowering, workload->node);
        if (!pending)
                pending = founders_pending(lowering, workload);
        const char *problem = volumes_problem(lowering, workload->node),
                   *mask = lower_mask(lowering, workload->node);
        if (problem || mask)
                pending = problem ? problem : mask;
        mr_tree_set_string(properties, "fingerprint", file ? "pending" : fingerprint);
        mr_tree_set(properties, "jvm_options", mr_tree_new_list());
        MrStrings options;
        r = hide_passwords(lowering, workload, &options, err);
        if (r >= 0)
                r = set_texts(lowering, workload->node, properties, "jvm_options", &options, err);
        if (r >= 0)
                r = set_first_start(lowering, workload, properties, err);
        if (r < 0)
                return mr_error_within(err, r, "%s", workload->node);
        set_limits(lowering, workload, properties);
        set_notes(workload, properties);
        set_owner(lowering, workload, properties);
        mr_tree_set_int(properties, "order", workload->order);
        mr_tree_set_string(body, "class", workload->role);
        mr_tree_set_string(body, "dropin", "intact");
        mr_tree_set_bool(body, "enabled", true);
        need_distribution(lowering, workload);
        MrManifest *unit = lower_add(lowering, (MrManifest){
                                                       .kind = "Unit",
                                                       .name = workload->node,
                                                       .node = workload->node,
                                                       .rank = RANK_UNIT,
                                                       .restarts = true,
                                                       .pending = pending,
                                                       .body = TAKE(body),
                                               });
        bool is_known = !unit->pending || (mr_streq(pending, file) &&
                                           is_unchanged(lowering, workload->node, fingerprint));
        add_node(lowering, workload, unit, is_known ? fingerprint : NULL);
        return 0;
}
