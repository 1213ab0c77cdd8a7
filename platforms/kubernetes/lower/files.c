/* The files of a node. Plain text goes into its ConfigMap. A file that is exactly one secret value
 * is mounted from that Secret. A file that mixes both goes into the node's own Secret, as does
 * one with a password that the user has written into the spec. */

#include <string.h>

#include "claim.h"
#include "internal/inline-passwords.h"
#include "internal/node-parts.h"
#include "kubernetes/observe/reader.h"

#define REFERENCE "@{secret:"

/* "@{secret:NAME/KEY}" and nothing else. A key with "#" stands for a derived value. */
static bool is_reference(Lowering *lowering, const char *text, NodeFile *file) {
        size_t n = strlen(text), start = strlen(REFERENCE);
        const char *slash;

        if (!mr_starts_with(text, REFERENCE) || strchr(text, '}') != text + n - 1)
                return false;
        slash = strchr(text, '/');
        if (!slash || strchr(slash, '#'))
                return false;
        file->secret =
                mr_arena_strndup(lowering->arena, text + start, (size_t) (slash - text) - start);
        file->key = mr_arena_strndup(lowering->arena, slash + 1, strlen(slash) - 2);
        return true;
}

typedef struct Writer {
        Lowering *lowering;
        const MrWorkload *workload;
        NodeFiles *files;
        MrTree *data;    /* of the ConfigMap */
        MrTree *secrets; /* of the Secret of the node: name → text */
        MrBuf restarting;
        const char *pending; /* what the ConfigMap waits for */
        bool has_password;   /* in the spec */
        /* The files that the node's pod takes from that Secret. NULL: there is no pod. */
        const MrTree *of_pod;
} Writer;

static const char *secret_name(const Writer *writer) {
        return mr_arena_strf(writer->lowering->arena, "%s" FILES_SUFFIX, writer->workload->node);
}

/* Changes "@@{" to "@\{", which Java reads as "@{" in properties. */
static void escape_directive(char *text, const char *what, const char *name) {
        _cleanup_free_ char *directive = mr_strf("@@{%s:%s}", what, name);

        while ((text = strstr(text, directive)))
                text[1] = '\\';
}

/* The launcher would also act on a user's text that equals one of this node's directives. */
static const char *escaped_content(Lowering *lowering, const MrFile *part) {
        if (!mr_ends_with(part->name, ".properties") ||
            !place_fills(lowering, part->node, part->name))
                return part->content;
        const Place *place = place_get(lowering, part->node);
        char *text = mr_arena_strdup(lowering->arena, part->content);
        for (size_t i = 0; i < place->jars.n; i++)
                escape_directive(text, "with", place->jars.items[i]);
        for (size_t i = 0; i < place->n; i++)
                escape_directive(text, "variable", place->items[i].variable);
        return text;
}

/* A pod's volume is no longer updated once one of its keys is missing. So a file also stays where
 * the pod takes it from. */
static void put(Writer *writer, NodeFile *file, const char *text) {
        const bool was_private = mr_tree_has_string(writer->of_pod, file->name);

        file->is_private = writer->has_password && mr_text_has_password(text);
        if (file->is_private || was_private)
                mr_tree_set_string(writer->secrets, file->name, text);
        if (!file->is_private || (writer->of_pod && !was_private))
                mr_tree_set_string(writer->data, file->name, text);
}

static int add_text(Writer *writer, const MrFile *part, NodeFile *file, MrError *err) {
        const char *text, *pending = NULL;
        bool is_secret = false;

        int r = lower_text(writer->lowering, part->node, escaped_content(writer->lowering, part),
                           &text, &is_secret, &pending, err);
        if (r < 0)
                return mr_error_within(err, r, "%s", part->name);
        if (is_secret) {
                file->secret = secret_name(writer);
                file->key = part->name;
                mr_tree_set_string(writer->secrets, part->name, text);
        } else
                put(writer, file, text);
        if (pending)
                writer->files->pending = pending;
        if (pending && !is_secret)
                writer->pending = pending;
        if (file->restarts)
                mr_buf_printf(&writer->restarting, "%s\n%s\n", part->name, text);
        return 0;
}

/* The value of a secret that is read only at startup goes into the fingerprint. */
static void add_reference(Writer *writer, const MrFile *part, const NodeFile *file) {
        const char *value = mr_facts_secret(writer->lowering->facts, file->secret, file->key);
        char digest[MR_DIGEST_MAX];

        if (!value)
                writer->files->pending =
                        mr_arena_strf(writer->lowering->arena, "secret %s", file->secret);
        if (!value || !file->restarts)
                return;
        mr_digest(value, strlen(value), digest);
        mr_buf_printf(&writer->restarting, "%s\n%s\n", part->name, digest);
}

static int add_file(Writer *writer, const MrFile *part, MrError *err) {
        NodeFile *file = &writer->files->items[writer->files->n];

        *file = (NodeFile){.name = part->name, .restarts = part->effect == MR_EFFECT_RESTART};
        if (is_reference(writer->lowering, part->content, file)) {
                add_reference(writer, part, file);
        } else {
                int r = add_text(writer, part, file, err);
                if (r < 0)
                        return r;
        }
        writer->files->n++;
        return 0;
}

/* Files get the node's labels. The user's template and the annotations apply only to the set. */
static MrTags tags_of(const Writer *writer) {
        const MrPairs *selector = &writer->workload->selector;
        MrTags tags = writer->workload->tags;
        MrArena *arena = writer->lowering->arena;
        MrPairs labels = {};

        for (size_t i = 0; i < tags.labels.n; i++)
                mr_pairs_set(arena, &labels, tags.labels.items[i].key, tags.labels.items[i].value);
        for (size_t i = 0; i < selector->n; i++)
                mr_pairs_set(arena, &labels, selector->items[i].key, selector->items[i].value);
        tags.labels = labels;
        tags.annotations = (MrPairs){};
        tags.template = NULL;
        return tags;
}

static void add_config_map(Writer *writer) {
        Lowering *lowering = writer->lowering;
        MrTags tags = tags_of(writer);
        MrTree *body = object_new(lowering, "v1", "ConfigMap", writer->workload->node, &tags);

        mr_tree_set(body, "data", TAKE(writer->data));
        mr_manifests_add(lowering->out, (MrManifest){.kind = "ConfigMap",
                                                     .ns = lowering->ns,
                                                     .name = writer->workload->node,
                                                     .node = writer->workload->node,
                                                     .rank = RANK_FILES,
                                                     .pending = writer->pending,
                                                     .body = body});
}

/* Only digests are compared and printed. */
void lower_own_secret(Lowering *lowering, MrTree *take_body, const MrTree *values, const char *node,
                      const char *pending) {
        MrTree *digests = mr_tree_need_map(take_body, "digests");
        const char *name = mr_tree_get_string(mr_tree_get(take_body, "metadata"), "name");
        _cleanup_(mr_buf_wipe) MrBuf payload = {};

        mr_tree_set_string(take_body, "type", "Opaque");
        for (size_t i = 0; i < mr_tree_size(values); i++) {
                const char *text = mr_tree_string(mr_tree_at(values, i));
                char digest[MR_DIGEST_MAX];
                mr_digest(text, strlen(text), digest);
                mr_tree_set_string(digests, mr_tree_key(values, i), pending ? "pending" : digest);
        }
        mr_json_write(values, 0, &payload);
        mr_manifests_add(lowering->out,
                         (MrManifest){.kind = lower_is_live(lowering) ? SECRET_OBJECT : "Secret",
                                      .ns = lowering->ns,
                                      .name = name,
                                      .node = node,
                                      .rank = RANK_FILES,
                                      .is_secret = true,
                                      .pending = pending,
                                      .payload = mr_buf_text(&payload),
                                      .body = take_body});
}

static void add_secret(Writer *writer) {
        Lowering *lowering = writer->lowering;
        MrTags tags = tags_of(writer);

        if (mr_tree_size(writer->secrets) > 0)
                lower_own_secret(lowering,
                                 object_new(lowering, "v1", "Secret", secret_name(writer), &tags),
                                 writer->secrets, writer->workload->node, writer->files->pending);
}

/* Lists the marker files of disks that held data. The launcher refuses to start without them.
 * Renewed storage is left out. A disk that waits for its discard still has data, and stays. */
static void add_known(Writer *writer) {
        Lowering *lowering = writer->lowering;
        _cleanup_buf_ MrBuf text = {};

        NODE_PART_EACH (part, lowering->parts, MR_PART_VOLUME, writer->workload->node) {
                const MrVolume *volume = &part->volume;
                if (volume->is_ephemeral || !volume->marker ||

                    !mr_claim_is_known(lowering->facts, lowering->ns, volume) ||
                    (mr_claim_is_lost(lowering->facts, lowering->ns, volume) &&
                     mr_claim_may_begin_anew(lowering->facts, lowering->ns, volume)))
                        continue;
                mr_buf_printf(&text, "%s/%s\n", lower_volume_path(lowering, volume),
                              volume->marker);
        }
        mr_tree_set_string(writer->data, KNOWN_KEY, mr_buf_text(&text));
}

/* Moves the options with a password from the launch description into a file of the Secret. A pod
 * without that file still needs them. Its successor may start before the ConfigMap changes, so the
 * launcher leaves out what the file has. */
static const char *hide_passwords(Writer *writer, const char *launch) {
        const bool has_file = mr_tree_has_string(writer->of_pod, FROZEN_OPTIONS_FILE);
        MrArena *arena = writer->lowering->arena;
        _cleanup_buf_ MrBuf rest = {};
        const char *options = NULL;

        for (char *next = writer->has_password ? mr_arena_strdup(arena, launch) : NULL;
             !mr_is_empty(next);) {
                const char *line = strsep(&next, "\n");
                if (mr_starts_with(line, "option ") &&
                    mr_text_has_password(line + strlen("option ")))
                        options = mr_options_file_add(arena, options, line + strlen("option "));
                else
                        mr_buf_printf(&rest, "%s\n", line);
        }
        if (options || has_file)
                mr_tree_set_string(writer->secrets, FROZEN_OPTIONS_FILE, options ?: "");
        writer->files->has_options_file = options;
        return !options || (writer->of_pod && !has_file)
                       ? launch
                       : mr_arena_strf(arena,
                                       "%soption @" NODE_DIRECTORY "/" FROZEN_OPTIONS_FILE "\n",
                                       rest.data);
}

static int collect(Writer *writer, MrError *err) {
        const MrParts *parts = writer->lowering->parts;
        char digest[MR_DIGEST_MAX];
        const char *launch;

        writer->files->items =
                mr_arena_new_array(writer->lowering->arena, NodeFile, mr_parts_size(parts) + 1);
        NODE_PART_EACH (part, parts, MR_PART_FILE, writer->workload->node) {
                int r = add_file(writer, &part->file, err);
                if (r < 0)
                        return r;
        }
        int r = lower_launch(writer->lowering, writer->workload, &launch, &writer->files->settings,
                             digest, err);
        if (r < 0)
                return r;
        mr_buf_printf(&writer->restarting, "launch\n%s\n", digest);
        mr_tree_set_string(writer->data, "launch", hide_passwords(writer, launch));
        add_known(writer);
        writer->files->items[writer->files->n++] = (NodeFile){.name = "launch"};
        return 0;
}

int lower_files(Lowering *lowering, const MrWorkload *workload, NodeFiles *ret, MrError *err) {
        Writer writer = {
                .lowering = lowering,
                .workload = workload,
                .files = ret,
                .data = mr_tree_new_map(),
                .secrets = mr_tree_new_map(),
                .has_password = mr_workload_has_password(workload),
                .of_pod = mr_tree_get(lower_seen_set(lowering, workload->node), "secret_files")};

        /* New options may need the new image, and a pod can restart at any time. */
        ret->pending = writer.pending = lower_built(lowering, workload).pending;
        if (!ret->pending)
                ret->pending = writer.pending =
                        reader_awaited(lowering, workload->node)
                                ?: lower_held_back(lowering, workload->node);
        int r = collect(&writer, err);
        if (r >= 0) {
                mr_digest(mr_buf_text(&writer.restarting), writer.restarting.size, ret->digest);
                add_config_map(&writer);
                add_secret(&writer);
        }
        mr_buf_wipe(&writer.restarting);
        mr_tree_free(writer.data);
        mr_tree_free(writer.secrets);
        return r;
}
