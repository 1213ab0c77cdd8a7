/* Expands the @{...} references in the text of parts, for a host. */

#include <string.h>

#include "lower.h"
#include "rhel-baremetal/names.h"
#include "str.h"

typedef struct Scope {
        Lowering *lowering;
        const char *node;
        bool is_secret;
        const char *pending;
} Scope;

const char *lower_address(const Lowering *lowering, const char *node) {
        const MrMachine *host = lower_home(lowering, node).facts;
        const char *address = homes_elsewhere(lowering->parts, node) ?: host->address;

        if (!address)
                address = host->fqdn;
        return address || mr_environment(lowering->facts)->machines ? address : "localhost";
}

const char *lower_claim_directory(Lowering *lowering, const MrVolume *volume) {
        const char *base = mr_tree_get_string(lower_host(lowering, volume->node)->storage_classes,
                                              storage_class_of(volume));

        return lower_adopted_directory(lowering, volume)
                       ?: mr_arena_strf(
                                  lowering->arena, "%s/%s/data", base ? base : DATA_BASE,
                                  instance_name(lowering->arena, lowering->ns, volume->claim));
}

MrDistribution lower_distribution(const Lowering *lowering, const MrWorkload *workload) {
        return mr_distribution_find(lower_host(lowering, workload->node)->distributions,
                                    workload->software, workload->version);
}

static int resolve_library(Scope *scope, MrBuf *out) {
        const MrPart *part = mr_parts_find_workload(scope->lowering->parts, scope->node);
        if (!part)
                return 0;
        MrDistribution distribution = lower_distribution(scope->lowering, &part->workload);
        const char *directory = distribution.directory;

        if (directory)
                mr_buf_printf(out, "%s/libs", directory);
        else
                mr_buf_printf(out, DISTRIBUTION_BASE "/%s-%s/libs", part->workload.software,
                              part->workload.version);
        return 0;
}

/* "NAME.jar" or "NAME-1.2.3.jar", not "NAME-other-1.2.3.jar". */
static bool is_jar(const char *file, const char *name) {
        size_t n = strlen(name);

        return mr_starts_with(file, name) &&
               (mr_streq(file + n, ".jar") ||
                (file[n] == '-' && file[n + 1] >= '0' && file[n + 1] <= '9'));
}

static const char *find_jar(const MrTree *jars, const char *name) {
        for (size_t i = 0; i < mr_tree_size(jars); i++)
                if (is_jar(mr_tree_string(mr_tree_at(jars, i)), name))
                        return mr_tree_string(mr_tree_at(jars, i));
        return NULL;
}

static int resolve_jar(Scope *scope, const char *name, MrBuf *out) {
        const MrPart *part = mr_parts_find_workload(scope->lowering->parts, scope->node);
        if (!part)
                return 0;
        MrDistribution distribution = lower_distribution(scope->lowering, &part->workload);
        const char *jar = find_jar(distribution.extra_jars, name);

        if (jar) {
                mr_buf_printf(out, "%s/%s", distribution.extras, jar);
                return 0;
        }
        jar = find_jar(distribution.libs, name);
        if (!jar && mr_streq(name, SUPPLIED_AGENT)) {
                mr_buf_printf(out, SUPPLIED_AGENT_PATH);
                return 0;
        }
        int r = resolve_library(scope, out);
        mr_buf_printf(out, jar ? "/%s" : "/%s.jar", jar ? jar : name);
        if (jar || mr_tree_size(distribution.libs) == 0)
                return r;
        /* The operand saw the jar on another host. Java would not start without it. */
        const char *machine = lower_home(scope->lowering, scope->node).machine;
        scope->pending = mr_arena_strf(scope->lowering->arena,
                                       "the jar %s on %s; put it into the libs or extras of %s %s",
                                       name, machine ? machine : "this host",
                                       part->workload.software, part->workload.version);
        return 1;
}

/* The text is pending until the set is complete, so the node keeps its old files and set. */
static int resolve_artifacts(Scope *scope, MrBuf *out, MrError *err) {
        const char *id = lower_artifacts_id(scope->lowering, scope->node);

        if (!id)
                return mr_fail(err, MR_BUG, NULL, "%s has no artifacts", scope->node);
        mr_buf_printf(out, DISTRIBUTION_BASE "/artifacts-%s", id);
        const char *pending = lower_artifacts_pending(scope->lowering, scope->node, id);
        if (pending)
                scope->pending = pending;
        return pending != NULL;
}

static int resolve_secret(Scope *scope, const char *argument, MrBuf *out) {
        _cleanup_free_ char *name = mr_strdup(argument);
        char *key = name;

        while (*key && *key != '/')
                key++;
        if (*key)
                *key++ = '\0';
        scope->is_secret = true;
        const char *value = mr_facts_secret(scope->lowering->facts, name, key);
        if (value) {
                mr_buf_puts(out, value);
                return 0;
        }
        mr_buf_printf(out, "<%s of secret %s>", key, name);
        scope->pending = mr_arena_strf(scope->lowering->arena, "secret %s", name);
        return 1;
}

/* The node of "NODE" or "NODE/ENDPOINT". */
static const char *node_of(const Scope *scope, const char *argument) {
        return mr_arena_strndup(scope->lowering->arena, argument, strcspn(argument, "/"));
}

static int wait_for_address(Scope *scope, const char *node, MrBuf *out) {
        const char *why = lower_home(scope->lowering, node).waits;

        mr_buf_printf(out, "<address of %s>", node);
        scope->pending =
                why ? why : mr_arena_strf(scope->lowering->arena, "the address of %s", node);
        return 1;
}

static int resolve_address(Scope *scope, const char *argument, MrBuf *out) {
        const char *node = node_of(scope, argument);

        const char *elsewhere = homes_elsewhere(scope->lowering->parts, node);
        if (elsewhere) {
                mr_buf_printf(out, strchr(elsewhere, ':') ? "[%s]" : "%s", elsewhere);
                return 0;
        }
        const char *address = lower_address(scope->lowering, node);
        bool is_known = homes_find(&scope->lowering->homes, node) ||
                        mr_manifests_find_address(scope->lowering->out, node, NULL);
        if (!address || !is_known)
                return wait_for_address(scope, node, out);
        mr_buf_printf(out, lower_host(scope->lowering, node)->needs_brackets ? "[%s]" : "%s",
                      address);
        return 0;
}

static int resolve_port(Scope *scope, const char *key, MrBuf *out, MrError *err) {
        const char *port = mr_pairs_get(&scope->lowering->ports, key);

        if (!port)
                return mr_fail(err, MR_BUG, NULL, "no endpoint is called %s", key);
        mr_buf_puts(out, port);
        return 0;
}

static int resolve(const char *what, const char *argument, MrBuf *out, void *userdata,
                   MrError *err) {
        Scope *scope = userdata;
        Lowering *lowering = scope->lowering;

        if (mr_streq(what, "addr") || mr_streq(what, "host"))
                return resolve_address(scope, argument, out);
        if (mr_streq(what, "port"))
                return resolve_port(scope, argument, out, err);
        if (mr_streq(what, "bind")) {
                _cleanup_free_ char *key = mr_strf("%s/%s", scope->node, argument);
                return resolve_port(scope, key, out, err);
        }
        if (mr_streq(what, "file")) {
                mr_buf_printf(out, NODE_BASE "/%s/%s",
                              instance_name(lowering->arena, lowering->ns, scope->node), argument);
                return 0;
        }
        if (mr_streq(what, "dir")) {
                const MrVolume *volume =
                        mr_parts_find_volume(lowering->parts, scope->node, argument);
                if (!volume)
                        return mr_fail(err, MR_BUG, NULL, "%s has no volume %s", scope->node,
                                       argument);
                mr_buf_puts(out, lower_claim_directory(lowering, volume));
                return 0;
        }
        if (mr_streq(what, "secret"))
                return resolve_secret(scope, argument, out);
        if (mr_streq(what, "artifacts"))
                return resolve_artifacts(scope, out, err);
        if (mr_streq(what, "lib"))
                return resolve_library(scope, out);
        if (mr_streq(what, "jar"))
                return resolve_jar(scope, argument, out);
        /* On hosts the operand already knows which jars exist. */
        if (mr_streq(what, "with"))
                return 0;
        if (mr_streq(what, "label") || mr_streq(what, "variable")) {
                const MrTree *labels = lower_host(lowering, scope->node)->labels;
                const char *value = mr_tree_get_string(labels, argument);
                if (value)
                        mr_buf_puts(out, value);
                else if (!mr_environment(lowering->facts)->host.is_seen)
                        mr_buf_printf(out, "<label %s of the host>", argument);
                return 0;
        }
        return mr_fail(err, MR_BUG, NULL, "a reference to \"%s\" means nothing on a host", what);
}

int lower_text(Lowering *lowering, const char *node, const char *text, const char **ret,
               bool *ret_is_secret, const char **ret_pending, MrError *err) {
        Scope scope = {.lowering = lowering, .node = node};
        _cleanup_(mr_buf_wipe) MrBuf out = {};

        int r = strchr(text, '@') ? mr_expand(text, resolve, &scope, &out, err) : 0;
        if (r < 0)
                return r;
        *ret = mr_arena_strdup(lowering->arena, out.data ? out.data : text);
        if (ret_is_secret)
                *ret_is_secret = scope.is_secret;
        if (ret_pending)
                *ret_pending = scope.pending;
        return r;
}
