/* What blocks an adoption, and what it keeps or changes. */

#include "adoption.h"

#include <string.h>

#include "annotation.h"
#include "owner.h"
#include "spelling.h"

#define DIFFERENCES_MAX 8

static Adopting adopting_of(const Lowering *lowering) {
        const MrResource *resource = mr_parts_adoption(lowering->parts)->resource;

        if (!resource || !mr_pairs_get(&resource->annotations, MR_FOREIGN_ANNOTATION))
                return (Adopting){};
        const MrTree *entry = mr_tree_get(mr_environment(lowering->facts)->foreign,
                                          mr_owner_key(lowering->arena, resource));
        return (Adopting){lowering, resource, mr_tree_get(entry, "adoption"),
                          mr_tree_get(entry, "survey"), mr_adoption_phase(lowering->facts)};
}

static bool is_active(const Adopting *adopting) {
        return adopting->resource &&
               mr_streq(mr_pairs_get(&adopting->resource->annotations, MR_FOREIGN_ANNOTATION),
                        MR_FOREIGN_ADOPTING);
}

bool adoption_has_pause(const Adopting *adopting) {
        return mr_is_word(mr_pairs_get(&adopting->resource->annotations, MR_PAUSE_ANNOTATION),
                          "true");
}

static const MrTree *node_of(const Adopting *adopting, const char *node) {
        return mr_tree_get(mr_tree_get(adopting->fact, "nodes"), node);
}

/* --- images */

static const char *image_key(const Lowering *lowering, const MrWorkload *workload) {
        return mr_arena_strf(lowering->arena, "%s/%s", workload->role, workload->version);
}

const char *adoption_images(const Adopting *adopting) {
        _cleanup_(mr_tree_freep) MrTree *images = mr_tree_new_map();
        _cleanup_buf_ MrBuf text = {};

        PART_EACH (part, adopting->lowering->parts, MR_PART_WORKLOAD)
                if (!part->workload.image &&
                    !lower_built(adopting->lowering, &part->workload).image)
                        mr_tree_set_string(
                                images, image_key(adopting->lowering, &part->workload),
                                mr_tree_get_string(node_of(adopting, part->workload.node),
                                                   "image"));
        mr_json_write(images, 0, &text);
        return mr_tree_size(images) > 0
                       ? mr_arena_strdup(adopting->lowering->arena, mr_buf_text(&text))
                       : NULL;
}

const char *adoption_image(const Lowering *lowering, const MrWorkload *workload) {
        const MrResource *resource = mr_parts_adoption(lowering->parts)->resource;
        Adopting adopting = adopting_of(lowering);

        /* The base of a build has no node. */
        if (!workload->node)
                return NULL;
        if (mr_tree_get(node_of(&adopting, workload->node), "image"))
                return mr_tree_get_string(node_of(&adopting, workload->node), "image");
        _cleanup_(mr_tree_freep) MrTree *images =
                resource ? mr_json_parse(mr_pairs_get(&resource->annotations,
                                                      MR_ADOPTED_IMAGES_ANNOTATION))
                         : NULL;
        const char *image =
                images ? mr_tree_get_string(images, image_key(lowering, workload)) : NULL;

        return mr_is_empty(image) ? NULL : mr_arena_strdup(lowering->arena, image);
}

const char *adoption_built_image(const Lowering *lowering, const char *group) {
        Adopting adopting = adopting_of(lowering);

        PART_EACH (part, lowering->parts, MR_PART_WORKLOAD)
                if (mr_streq(part->workload.group, group) &&
                    mr_tree_get(node_of(&adopting, part->workload.node), "image"))
                        return mr_tree_get_string(node_of(&adopting, part->workload.node), "image");
        return NULL;
}

/* --- checks */

static void refuse_all(const MrParts *parts, const MrTree *problems, const MrTree *told) {
        for (size_t i = 0; i < mr_tree_size(problems); i++)
                if (!mr_tree_has_string(told, mr_tree_string(mr_tree_at(problems, i))))
                        mr_adoption_refuse(parts, "%s", mr_tree_string(mr_tree_at(problems, i)));
}

static void check_nodes(const Adopting *adopting) {
        const MrParts *parts = adopting->lowering->parts;

        if (!mr_tree_get(adopting->fact, MR_FOREIGN_SET_KIND) &&
            !mr_tree_get(adopting->fact, "nodes"))
                return mr_adoption_refuse(parts,
                                          "it has no " MR_FOREIGN_SET_KIND
                                          "; %stake it over with " MR_TAKE_OVER_ANNOTATION
                                          "=" MR_TAKE_OVER_STOPPED,
                                          adopting->phase == MR_ADOPTION_NONE
                                                  ? ""
                                                  : "end the adoption with " MR_TAKE_OVER_ANNOTATION
                                                    "=" MR_TAKE_OVER_UNDO ", and then ");
        PART_EACH (part, parts, MR_PART_WORKLOAD)
                if (!node_of(adopting, part->workload.node))
                        return mr_adoption_refuse(parts,
                                                  MR_FOREIGN_OPERATOR
                                                  " does not run the node %s; let it finish "
                                                  "scaling, or change the spec back",
                                                  part->workload.node);
        PART_EACH (part, parts, MR_PART_VOLUME) {
                const MrVolume *volume = &part->volume;
                if (volume->is_ephemeral && volume->quorum)
                        return mr_adoption_refuse(
                                parts,
                                "%s has ephemeral storage, whose data ends with its pod; move the "
                                "data to persistent storage first",
                                volume->node);
                if (!volume->is_ephemeral &&
                    !mr_tree_get_bool(node_of(adopting, volume->node), "stranded", false) &&
                    !mr_tree_get(mr_tree_get(node_of(adopting, volume->node), "claims"),
                                 volume->claim))
                        return mr_adoption_refuse(
                                parts,
                                "the pod %s does not mount the claim %s; let " MR_FOREIGN_OPERATOR
                                " add it, or change the spec back",
                                volume->node, volume->claim);
        }
}

static void check(const Adopting *adopting) {
        const MrParts *parts = adopting->lowering->parts;
        const char *work = mr_tree_get_string(adopting->survey, "work")
                                   ?: mr_tree_get_string(adopting->fact, "work");

        const MrTree *problems = mr_tree_get(adopting->survey, "problems");
        refuse_all(parts, problems, NULL);
        refuse_all(parts, mr_tree_get(adopting->survey, "adoption_problems"), problems);
        if (work)
                mr_adoption_refuse(parts, "%s is under way; let " MR_FOREIGN_OPERATOR " finish it",
                                   work);
        if (!mr_tree_get(adopting->survey, "adoption_problems"))
                check_nodes(adopting);
}

/* References, paths and the formats of key stores differ only in how each operator passes its
 * files. */
static bool is_comparable(const char *value) {
        return value && !strpbrk(value, "{/") && !mr_streq(value, "PEM");
}

static bool has_same_items(MrArena *arena, const char *list, const char *other) {
        for (const char *at = list; *at; at += strspn(at, ",;")) {
                size_t n = strcspn(at, ",;");
                if (!strstr(other, mr_arena_strndup(arena, at, n)))
                        return false;
                at += n;
        }
        return strlen(list) == strlen(other);
}

static void warn_of_differences(const Adopting *adopting) {
        const MrTree *deployments = mr_tree_get(adopting->fact, "Deployment");
        const Lowering *lowering = adopting->lowering;
        _cleanup_buf_ MrBuf text = {};
        MrStrings keys = {};

        for (size_t i = 0; i < mr_tree_size(deployments); i++)
                mr_buf_printf(&text, "; the Deployment %s stops, and millrace does its work",
                              mr_tree_key(deployments, i));
        PART_EACH (part, lowering->parts, MR_PART_WORKLOAD)
                for (size_t i = 0; i < part->workload.settings.n && keys.n < DIFFERENCES_MAX; i++) {
                        MrPair ours = part->workload.settings.items[i];
                        const char *theirs = mr_tree_get_string(
                                mr_tree_get(node_of(adopting, part->workload.node), "options"),
                                ours.key);
                        if (!is_comparable(ours.value) || !is_comparable(theirs) ||
                            has_same_items(lowering->arena, ours.value, theirs) ||
                            mr_strings_has(&keys, ours.key) ||
                            mr_pairs_get(&part->workload.notes, ours.key))
                                continue;
                        mr_strings_add(lowering->arena, &keys, ours.key);
                        mr_buf_printf(&text, "; %s changes from '%s' to '%s'", ours.key, theirs,
                                      ours.value);
                }
        if (text.size > 0)
                mr_manifests_warn(lowering->out, "AdoptionChanges", "%s", mr_buf_text(&text) + 2);
}

/* --- the other operator wakes up */

static bool needs_pause(const Adopting *adopting) {
        return adopting->phase > MR_ADOPTION_PREPARING &&
               adopting->phase != MR_ADOPTION_FINISHING && adopting->phase != MR_ADOPTION_RELEASING;
}

static bool is_awake(const Adopting *adopting) {
        return needs_pause(adopting) && !adoption_has_pause(adopting);
}

/* millrace does not set the pause again, because what removed it would go on doing so. */
static void warn_of_waking(const Adopting *adopting) {
        mr_adoption_refuse(adopting->lowering->parts, MR_FOREIGN_OPERATOR " is not paused");
        mr_manifests_block(
                adopting->lowering->out, "TwoOperators",
                "the annotation " MR_PAUSE_ANNOTATION
                "=true is gone, so millrace gives up each node that " MR_FOREIGN_OPERATOR
                " starts; set it again, also in Git, or go back with " MR_PROCEDURE_ANNOTATION
                "=" MR_TAKE_OVER_UNDO);
}

static const char *why_unknown(const Adopting *adopting) {
        if (!adopting->fact ||
            mr_tree_get_bool(adopting->fact, "active", false) != is_active(adopting))
                return BEING_READ;
        return mr_tree_get_string(adopting->fact, "unknown");
}

static const char *awaited(const Adopting *adopting) {
        /* A pass may have the new pause and the last observation. */
        bool is_listed = adopting->survey && !mr_tree_get_bool(adopting->survey, "unpaused", false);

        if (is_awake(adopting))
                return "the pause of " MR_FOREIGN_OPERATOR;
        if (why_unknown(adopting) || (needs_pause(adopting) && !is_listed))
                return "a list of " MR_FOREIGN_OPERATOR "'s objects";
        return mr_tree_element(mr_tree_get(adopting->survey, "objects"), "serves", "cluster")
                       ? "millrace's label on " MR_FOREIGN_OPERATOR "'s objects"
                       : NULL;
}

const char *adoption_awaited(const Lowering *lowering) {
        Adopting adopting = adopting_of(lowering);

        return is_active(&adopting) ? awaited(&adopting) : NULL;
}

void adoption_hold_objects(const Lowering *lowering) {
        Adopting adopting = adopting_of(lowering);

        if (!is_active(&adopting))
                return;
        const char *pending = awaited(&adopting);
        for (size_t i = mr_manifests_size(lowering->out); i-- > 0;) {
                MrManifest manifest = *mr_manifests_at(lowering->out, i);
                /* The foreign binding serves our pods too, and its operator fails on ours. */
                if (mr_streq(manifest.kind, MR_FOREIGN_BINDING)) {
                        mr_manifests_remove(lowering->out, manifest.kind, manifest.ns,
                                            manifest.name);
                } else if (pending) {
                        manifest.pending = pending;
                        manifest.body = mr_tree_share(manifest.body);
                        mr_manifests_add(lowering->out, manifest);
                }
        }
}

void lower_adoption(const Lowering *lowering) {
        MrAdoption *adoption = mr_parts_adoption(lowering->parts);
        Adopting adopting = adopting_of(lowering);

        if (!adopting.resource)
                return;
        adoption->is_open = is_active(&adopting);
        adoption->unknown = why_unknown(&adopting) ?: adopting.survey ? NULL : BEING_READ;
        if (is_awake(&adopting))
                warn_of_waking(&adopting);
        if (adoption->is_open)
                adoption_check_way_back(&adopting);
        if (adoption->unknown)
                return;
        adopting.n_other_steps = adoption->n_steps;
        check(&adopting);
        if (adoption->is_open)
                adoption_add_steps(&adopting);
        else
                warn_of_differences(&adopting);
}
