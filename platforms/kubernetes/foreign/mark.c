#include "mark.h"

#include "fact-keys.h"
#include "foreign-names.h"
#include "kubernetes/observe/keep.h"

/* Deleting a pool must not garbage-collect the objects of its nodes. A claim gets an owner again if
 * the spec asks for that. */
static MrTree *owners_to_keep(const Follow *follow, const ApiKind *kind, const MrTree *owners) {
        MrTree *kept = mr_tree_new_list();

        MR_TREE_EACH (owner, owners) {
                const Followed *of = follow_find_kind(follow, mr_tree_get_string(owner, "kind"));
                if (!of || (!of->kind->owner_kind && kind->rank != RANK_CLAIM))
                        mr_tree_append(kept, mr_tree_copy(owner));
        }
        return kept;
}

static void add_kept(const MrTree *secret, MrTree *annotations) {
        _cleanup_(mr_tree_freep) MrTree *kept = mr_tree_new_map();
        _cleanup_buf_ MrBuf text = {};

        mr_tree_set(kept, "notes", mr_foreign_notes(secret));
        mr_json_write(kept, 0, &text);
        mr_tree_set_string(annotations, KEPT_ANNOTATION, mr_buf_text(&text));
}

/* An apply removes no field that another manager owns too, such as the port of a former listener.
 * So the managers that match give up their fields. They keep one, because the API server ignores an
 * empty list. */
static void release_fields(MrTree *metadata, const MrTree *found, const char *pattern) {
        object_copy(metadata, found, "resourceVersion");
        object_copy(metadata, found, "managedFields");
        const MrTree *managers = mr_tree_get(metadata, "managedFields");

        for (size_t i = 0; i < mr_tree_size(managers); i++)
                if (mr_matches(mr_tree_get_string(mr_tree_at(managers, i), "manager") ?: "",
                               pattern))
                        mr_tree_set(mr_tree_at(managers, i), "fieldsV1",
                                    mr_json_parse("{\"f:metadata\":{\"f:labels\":{\"f:" MANAGED_BY
                                                  "\":{}}}}"));
}

static MrTree *patch_of(const Follow *follow, const ApiKind *kind, const MrTree *object,
                        const char *owner) {
        const MrTree *found = mr_tree_get(object, "metadata");
        MrTree *patch = mr_tree_new_map();
        MrTree *metadata = mr_tree_need_map(patch, "metadata"),
               *annotations = mr_tree_need_map(metadata, "annotations");

        release_fields(metadata, found, MR_FOREIGN_FIELD_MANAGERS);
        mr_tree_set_string(mr_tree_need_map(metadata, "labels"), MANAGED_BY, MANAGER);
        mr_tree_set(metadata, "ownerReferences",
                    owners_to_keep(follow, kind, mr_tree_get(found, "ownerReferences")));
        mr_tree_set_string(annotations, RESOURCE_ANNOTATION, owner);
        /* An identity on a foreign claim did not come from its data. */
        mr_tree_set(annotations, MR_IDENTITY_ANNOTATION, NULL);
        if (mr_streq(kind->kind, "Secret"))
                add_kept(object, annotations);
        return patch;
}

Mark mark_request(const Follow *follow, const ApiKind *kind, const MrTree *object,
                  const char *owner) {
        return mr_streq(kind->kind, MR_FOREIGN_BINDING)
                       ? mark_removal(object)
                       : (Mark){"PATCH", MERGE_TYPE, patch_of(follow, kind, object, owner)};
}

/* The other operator keeps our annotation, and a template may replace its label. The object would
 * then be ours again. */
Mark mark_return(const Follow *follow, const ApiKind *kind, const MrTree *object) {
        MrTree *patch = mr_tree_new_map(), *metadata = mr_tree_need_map(patch, "metadata");

        release_fields(metadata, mr_tree_get(object, "metadata"), MANAGER);
        /* The other operator would keep our owner of a claim, whatever the spec says later. */
        mr_tree_set(metadata, "ownerReferences",
                    owners_to_keep(follow, kind,
                                   mr_tree_find(object, "metadata.ownerReferences", false)));
        mr_tree_set_string(mr_tree_need_map(metadata, "labels"), MANAGED_BY, MR_FOREIGN_MANAGER);
        mr_tree_set(mr_tree_need_map(metadata, "annotations"), RESOURCE_ANNOTATION, NULL);
        return (Mark){"PATCH", MERGE_TYPE, patch};
}

Mark mark_removal(const MrTree *object) {
        _cleanup_free_ char *uid =
                mr_strdup(mr_tree_get_string(mr_tree_get(object, "metadata"), "uid"));
        return (Mark){"DELETE", .content = removal_of(&(Object){.uid = uid})};
}

char *mark_owner(const ApiKind *kind, const char *ns, MrTree *object) {
        MrTree *metadata = mr_tree_get(object, "metadata");

        if (!mr_tree_get_string(metadata, "name"))
                return NULL;
        if (kind->is_global && mr_tree_element(mr_tree_get(object, "subjects"), "namespace", ns))
                mr_tree_set_string(metadata, "namespace", ns);
        return mr_foreign_owner(object);
}
