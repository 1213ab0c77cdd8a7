/* Lowers each part to its object. All parts of one node are combined in its unit
 * (workload.c). */

#include <string.h>

#include "internal/assumed.h"
#include "lower.h"
#include "paper-time.h"
#include "pkcs8.h"
#include "rhel-baremetal/names.h"
#include "str.h"

Home lower_home(const Lowering *lowering, const char *node) {
        const Home *home = homes_find(&lowering->homes, node);

        return home ? *home
                    : (Home){.facts = &mr_environment(lowering->facts)->host, .keeps_ports = true};
}

const MrMachine *lower_host(const Lowering *lowering, const char *node) {
        return lower_home(lowering, node).facts;
}

MrManifest *lower_add(Lowering *lowering, MrManifest take_manifest) {
        Home home = lower_home(lowering, take_manifest.node);

        take_manifest.ns = lowering->ns;
        take_manifest.machine = home.machine;
        if (home.waits)
                take_manifest.pending = home.waits;
        return mr_manifests_add(lowering->out, take_manifest);
}

static const char *class_of(const Lowering *lowering, const char *node, const char *otherwise) {
        const MrPart *owner = mr_parts_find_workload(lowering->parts, node);
        return owner ? owner->workload.role : otherwise;
}

/* If the file is one binary value of a Secret, returns its payload and sets the digest. */
static const char *binary_payload(Lowering *lowering, const MrFile *file,
                                  char digest[MR_DIGEST_MAX]) {
        if (!mr_starts_with(file->content, "@{secret:") ||
            !mr_matches(file->content, "[^/}]+/[^#}]+[}]"))
                return NULL;
        char *rest = mr_arena_strdup(lowering->arena, strchr(file->content, ':') + 1);
        const char *name = strsep(&rest, "/"), *key = strsep(&rest, "}");
        if (mr_facts_secret(lowering->facts, name, key) && !mr_ends_with(key, ".p12"))
                return NULL;
        const char *text = mr_facts_secret(lowering->facts, name,
                                           mr_arena_strf(lowering->arena, "%s" MR_AS_BASE64, key));
        _cleanup_(mr_buf_wipe) MrBuf bytes = {};
        if (!text || mr_unbase64(text, strlen(text), &bytes) < 0)
                return NULL;
        mr_digest(mr_buf_text(&bytes), bytes.size, digest);
        return mr_arena_strf(lowering->arena, BINARY_PAYLOAD "%s", text);
}

int lower_file(Lowering *lowering, const MrFile *file, MrError *err) {
        /* A certificate expires on a masked node too, so it is renewed as on any held one. */
        bool expires = file->shows != MR_SHOWS_NOTHING;
        const char *content, *pending = NULL,
                             *mask = expires ? NULL : lower_mask(lowering, file->node);
        bool is_secret = false;
        char digest[MR_DIGEST_MAX] = "pending";

        int r = lower_text(lowering, file->node, file->content, &content, &is_secret, &pending,
                           err);
        if (r < 0)
                return mr_error_within(err, r, "%s", file->name);
        const char *binary = binary_payload(lowering, file, digest);
        if (binary) {
                content = binary;
                pending = NULL;
        } else if (!pending)
                mr_digest(content, strlen(content), digest);
        MrTree *body = mr_tree_new_map();
        mr_tree_set_string(body, "class", class_of(lowering, file->node, NULL));
        mr_tree_set_string(body, "digest", digest);
        lower_add(lowering,
                  (MrManifest){
                          .kind = "File",
                          .is_file = true,
                          .node = file->node,
                          .rank = RANK_FILE,
                          .is_secret = is_secret,
                          .is_private = file->is_private,
                          .name = mr_arena_strf(lowering->arena, "%s/%s", file->node, file->name),
                          .body = body,
                          .restarts = file->effect == MR_EFFECT_RESTART,
                          .reloads = file->effect == MR_EFFECT_RELOAD,
                          .expires = expires,
                          .pending = mask ? mask : pending,
                          .payload = content,
                  });
        return 0;
}

static void warn_about_sharing(Lowering *lowering) {
        const MrParts *parts = lowering->parts;

        for (size_t i = 0; i < mr_parts_size(parts); i++) {
                const MrPart *part = mr_parts_at(parts, i);
                size_t n = 0;
                bool is_first = true;
                if (part->kind != MR_PART_WORKLOAD)
                        continue;
                for (size_t k = 0; k < mr_parts_size(parts); k++) {
                        const MrPart *other = mr_parts_at(parts, k);
                        if (other->kind != MR_PART_WORKLOAD ||
                            homes_elsewhere(parts, other->workload.node) ||
                            !mr_streq(other->workload.group, part->workload.group))
                                continue;
                        is_first = is_first && (n > 0 || k == i);
                        n++;
                }
                if (n > 1 && is_first)
                        mr_manifests_warn(lowering->out, MR_SHARED_HOST,
                                          "all %zu nodes of %s run on one host, so they fail "
                                          "together; use one host per node where data matters",
                                          n, part->workload.group);
        }
}

static void assume_nodes(const Lowering *lowering) {
        PART_EACH (part, lowering->parts, MR_PART_WORKLOAD) {
                const MrNodeWanted *node =
                        mr_manifests_find_node(lowering->out, part->workload.node);
                if (node)
                        mr_assume_node(lowering->facts, &part->workload,
                                       (MrObservedNode){.fact = {.fingerprint = node->fingerprint,
                                                                 .settings = node->settings}});
        }
}

/* Certificates, secrets and settings are the same on every platform; the core lowers them. */
static int lower_part(Lowering *lowering, const MrPart *part, MrError *err) {
        switch (part->kind) {
        case MR_PART_VOLUME:
                if (!homes_elsewhere(lowering->parts, part->volume.node))
                        lower_volume(lowering, &part->volume);
                return 0;
        case MR_PART_FILE:
                return homes_elsewhere(lowering->parts, part->file.node)
                               ? 0
                               : lower_file(lowering, &part->file, err);
        case MR_PART_WORKLOAD:
                lower_artifacts(lowering, &part->workload);
                return 0;
        default:
                return 0;
        }
}

int rhel_lower(const MrPlatformOps *ops _unused_, const char *ns, const MrParts *parts,
               const MrFacts *facts, MrManifests *ret, MrError *err) {
        Lowering lowering = {
                .ns = ns,
                .parts = parts,
                .facts = facts,
                .out = ret,
                .arena = mr_manifests_arena(ret),
                .homes = homes_make(ns, parts, facts, ret),
        };

        lowering.is_unadopted = lower_is_unadopted(&lowering);
        int r = lower_check_host(&lowering, err);
        if (r >= 0)
                r = lower_ports(&lowering, err);
        for (size_t i = 0; r >= 0 && i < mr_parts_size(parts); i++)
                r = lower_part(&lowering, mr_parts_at(parts, i), err);
        /* Units come last: their fingerprints cover the files. */
        for (size_t i = 0; r >= 0 && i < mr_parts_size(parts); i++) {
                const MrPart *part = mr_parts_at(parts, i);
                if (part->kind != MR_PART_WORKLOAD || homes_elsewhere(parts, part->workload.node))
                        continue;
                r = lower_filter(&lowering, part->workload.node, err);
                if (r >= 0)
                        r = lower_fence(&lowering, &part->workload, err);
                if (r >= 0)
                        r = lower_firewall(&lowering, part->workload.node, err);
                if (r >= 0)
                        r = lower_liveness(&lowering, &part->workload, err);
                if (r >= 0)
                        r = lower_workload(&lowering, &part->workload, err);
        }
        if (r < 0)
                return r;
        lower_adoption(&lowering);
        lower_supplied_agent(&lowering);
        /* With several machines, placement knows more. An offline plan knows no host. */
        if (!mr_environment(facts)->machines && mr_facts_now(facts) != MR_PAPER_TIME)
                warn_about_sharing(&lowering);
        if (mr_assumed(facts))
                assume_nodes(&lowering);
        lower_filter_control_host(&lowering);
        lower_filter_report(&lowering);
        lower_warn_of_sizes(&lowering);
        lower_warn_of_growth(&lowering);
        lower_warn_of_changes(&lowering);
        return 0;
}
