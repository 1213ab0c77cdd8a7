/* The launch description: how to prepare storage and what to run. Hosts use the same format. */

#include <inttypes.h>
#include <string.h>

#include "claim.h"
#include "internal/frozen-text.h"
#include "internal/node-parts.h"
#include "internal/remedies.h"
#include "java-properties.h"
#include "lower.h"

static int add_line(Lowering *lowering, const MrWorkload *workload, const char *key,
                    const char *text, MrBuf *out, MrError *err) {
        const char *value;

        if (!text)
                return 0;
        int r = lower_text(lowering, workload->node, text, &value, NULL, NULL, err);
        if (r < 0)
                return mr_error_within(err, r, "%s", key);
        if (strchr(value, '\n'))
                return mr_fail(err, MR_INVALID, key, "%s: this must be one line of text",
                               workload->node);
        mr_buf_printf(out, "%s %s\n", key, value);
        return 0;
}

static int add_lines(Lowering *lowering, const MrWorkload *workload, const char *key,
                     const MrStrings *texts, MrBuf *out, MrError *err) {
        int r = 0;

        for (size_t i = 0; r >= 0 && i < texts->n; i++)
                r = add_line(lowering, workload, key, texts->items[i], out, err);
        return r;
}

static int add_preparation(Lowering *lowering, const MrWorkload *workload, MrBuf *out,
                           MrError *err) {
        int r = add_lines(lowering, workload, "directory", &workload->directories, out, err);

        for (size_t i = 0; r >= 0 && i < workload->contents.n; i++)
                r = add_line(lowering, workload, "content",
                             mr_arena_strf(lowering->arena, "%s %s",
                                           workload->contents.items[i].key,
                                           workload->contents.items[i].value),
                             out, err);
        if (r < 0 || !workload->prepare_class)
                return r;
        r = add_line(lowering, workload, "prepared", workload->prepared_path, out, err);
        if (r >= 0)
                r = add_line(lowering, workload, "prepare-class", workload->prepare_class, out,
                             err);
        return r < 0 ? r
                     : add_lines(lowering, workload, "prepare-argument",
                                 &workload->prepare_arguments, out, err);
}

/* A new claim may be bound to an old volume, whose data it then does not describe. */
static void add_expected(const Lowering *lowering, const MrWorkload *workload, MrBuf *out) {
        NODE_PART_EACH (part, lowering->parts, MR_PART_VOLUME, workload->node) {
                const MrVolume *volume = &part->volume;
                if (!lower_is_live(lowering) || volume->is_ephemeral ||
                    mr_claim_is_known(lowering->facts, lowering->ns, volume))
                        continue;
                for (size_t k = 0; k < volume->marker_lines.n; k++)
                        mr_buf_printf(out, "expect-line %s/%s %s\n",
                                      lower_volume_path(lowering, volume), volume->marker,
                                      volume->marker_lines.items[k]);
        }
}

/* A volume that was added or emptied must be prepared although the first one is. */
static void add_unprepared(const Lowering *lowering, const MrWorkload *workload, MrBuf *out) {
        if (!workload->prepare_class || workload->directories.n < 2 || !lower_is_live(lowering))
                return;
        NODE_PART_EACH (part, lowering->parts, MR_PART_VOLUME, workload->node)
                if (part->volume.marker)
                        mr_buf_printf(out, "prepared-too %s/%s\n",
                                      lower_volume_path(lowering, &part->volume),
                                      part->volume.marker);
}

/* The launcher frees a reserve at the node's next start, if the volume is full then. */
static void add_reserves(const Lowering *lowering, const MrWorkload *workload, MrBuf *out) {
        const MrResource *cluster = workload->tags.whole ?: workload->tags.owner;
        const MrTree *halves = mr_remedy_request(lowering->facts, MR_RESERVE_REMEDY);
        _cleanup_(mr_tree_freep) MrTree *freed = mr_properties_split(
                cluster ? mr_pairs_get(&cluster->annotations, MR_FREE_RESERVE_ANNOTATION) : NULL,
                ',');

        NODE_PART_EACH (part, lowering->parts, MR_PART_VOLUME, workload->node) {
                const int64_t keep = mr_tree_has_string(freed, workload->node)
                                             ? 0
                                             : mr_tree_get_int(halves, part->volume.claim, -1);
                if (keep >= 0)
                        mr_buf_printf(out, "environment " FROZEN_KEEP_RESERVE "%s=%" PRId64 "\n",
                                      lower_volume_path(lowering, &part->volume), keep);
        }
}

static void add_ports(const Lowering *lowering, const MrWorkload *workload, MrBuf *out) {
        NODE_PART_EACH (part, lowering->parts, MR_PART_ENDPOINT, workload->node)
                if (part->endpoint.is_ready_check)
                        mr_buf_printf(out, "ready %" PRId64 "\n", inner_port(&part->endpoint));
}

/* The launcher takes no JVM options from these variables, because the operand has done so. */
static void add_environment(const Lowering *lowering, const MrWorkload *workload, MrBuf *out) {
        const MrTree *list = mr_tree_get(workload->container, "env");
        MrPairs proxies = lower_proxies(lowering, workload);

        for (size_t i = 0; i < mr_tree_size(list); i++) {
                const char *name = mr_tree_get_string(mr_tree_at(list, i), "name");
                if (name && mr_matches(name, "[A-Za-z_][A-Za-z0-9_.-]*"))
                        mr_buf_printf(out, "environment %s\n", name);
        }
        for (size_t i = 0; i < proxies.n; i++)
                mr_buf_printf(out, "environment %s\n", proxies.items[i].key);
}

/* Locations of Java in third-party images. */
static const char *const other_java[] = {"/usr/lib/jvm/jre-17/bin/java", "/usr/bin/java"};

/* A pod gets a new IP address at each start. Java caches DNS for 30 s, and a connection to the old
 * address takes 10 s to fail, which stalls replication from the restarted node. See
 * networkaddress.cache.ttl in the JDK's "Networking Properties". */
#define NAMES_OPTION "-Dsun.net.inetaddr.ttl=1"

static int add_running(Lowering *lowering, const MrWorkload *workload, MrBuf *out, MrError *err) {
        mr_buf_puts(out, "java " JAVA "\n");
        for (size_t i = 0; i < MR_ELEMENTS(other_java); i++)
                mr_buf_printf(out, "other-java %s\n", other_java[i]);
        mr_buf_printf(out, "libs " SOFTWARE_DIRECTORY "/%s/libs\n", workload->software);
        add_environment(lowering, workload, out);
        mr_buf_puts(out, "option " NAMES_OPTION "\n");
        int r = add_lines(lowering, workload, "option", &workload->jvm_options, out, err);
        if (r >= 0)
                r = add_line(lowering, workload, "class", workload->main_class, out, err);
        if (r >= 0)
                r = add_lines(lowering, workload, "argument", &workload->arguments, out, err);
        if (r >= 0)
                add_ports(lowering, workload, out);
        return r;
}

/* Static settings go into the fingerprint, because their files do not trigger restarts. They are
 * also recorded for later safety checks, with references or masks in place of secret values. */
static int add_settings(Lowering *lowering, const MrWorkload *workload, MrBuf *out,
                        const char **ret_noted, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *noted = mr_tree_new_map();
        _cleanup_buf_ MrBuf text = {};

        for (size_t i = 0; i < workload->settings.n; i++) {
                const MrPair *pair = &workload->settings.items[i];
                const char *value;
                bool is_secret = false;
                int r = lower_text(lowering, workload->node, pair->value, &value, &is_secret, NULL,
                                   err);
                if (r < 0)
                        return mr_error_within(err, r, "%s", pair->key);
                mr_buf_printf(out, "%s=%s\n", pair->key, value);
                mr_tree_set_string(noted, pair->key, is_secret ? pair->value : value);
        }
        for (size_t i = 0; i < workload->notes.n; i++)
                mr_tree_set_string(noted, workload->notes.items[i].key,
                                   workload->notes.items[i].value);
        mr_json_write(noted, 0, &text);
        *ret_noted = mr_arena_strdup(lowering->arena, mr_buf_text(&text));
        return 0;
}

int lower_launch(Lowering *lowering, const MrWorkload *workload, const char **ret,
                 const char **ret_settings, char ret_digest[MR_DIGEST_MAX], MrError *err) {
        _cleanup_buf_ MrBuf out = {};
        _cleanup_(mr_buf_wipe) MrBuf running = {};
        MrWorkload compared = *workload;

        compared.jvm_options = mr_workload_compared_options(lowering->arena, workload);
        int r = add_running(lowering, workload, &out, err);
        if (r >= 0)
                r = add_running(lowering, &compared, &running, err);
        if (r >= 0)
                r = add_settings(lowering, workload, &running, ret_settings, err);
        if (r >= 0)
                r = add_preparation(lowering, workload, &out, err);
        if (r < 0)
                return r;
        /* These lines do not affect a running process, so they stay out of the digest. */
        add_expected(lowering, workload, &out);
        add_unprepared(lowering, workload, &out);
        add_reserves(lowering, workload, &out);
        place_add_lines(lowering, workload, &out);
        mr_digest(mr_buf_text(&running), running.size, ret_digest);
        *ret = mr_arena_strdup(lowering->arena, mr_buf_text(&out));
        return 0;
}
