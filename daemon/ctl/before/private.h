#pragma once

/* The review runs neither kustomize nor Flux nor Argo CD. It finds the edits whose effect only they
 * could show. An applier is as in io/appliers.h. */

#include "io/documents.h"
#include "reconcile/before/before.h"

#define ADVICE "compare the output of 'kustomize build'"

/* What the folders and the appliers of one side would apply. */
typedef struct Survey {
        const Registry *registry;
        const Documents *documents;
        /* The kustomization that each folder has, or could have → {exists, seen: the set of the
         * real paths that it reaches, builds: key → whether its file is below the folder, unread:
         * input → whether it is remote, may_hold_more: in those, missing: the set of its own inputs
         * that do not exist, fields, applied: those that the reader applies unless is_overlay,
         * is_component, is_used: as one, by our resources, files: without a kustomization, path
         * below the folder → its keys} */
        MrTree *folders;
        MrTree *names; /* real path of a folder → its key in `folders` */
        /* The key of each applier whose path may hold our resources → {tree, source, is_here: its
         * path exists, builds, reads: those that it surely reads, unread: it may hold some that are
         * not read, places: list of {target, folders, builds, unread}}. The `builds` of both maps
         * have such keys too. */
        MrTree *appliers;
        const char *used; /* the old resources as one text, to look for variables */
} Survey;

typedef struct Sides {
        Survey old, next;
        MrTree *report;
        MrTree *dropped; /* the set of the keys that have a line for being left out */
} Sides;

/* survey.c. `appliers` has all of the side, with tree and source. */
Survey survey_make(const Registry *registry, const Documents *documents, MrTree *take_appliers,
                   const char *used);
void survey_done(Survey *survey);
/* The entry of a real path in `folders`, or NULL. */
MrTree *survey_folder(const Survey *survey, const char *path);
/* The fields of such an entry that the reader does not apply. The caller frees them. */
MrTree *survey_fields(const MrTree *folder, bool is_overlay);
/* Whether any text in it suggests our resources. This decides where the files are not here. */
bool survey_has_hint(const MrTree *tree);
/* Whether the side has this resource or applier. */
bool survey_has(const Survey *survey, const char *key);
/* Adds a field of a kustomization or an applier in the folder `root`, as far as it concerns us. */
void survey_add_field(const Survey *survey, const char *root, const char *key, const MrTree *value,
                      MrTree *fields);

/* paths.c. Completes the appliers, and removes those of other applications. */
void paths_follow(const Survey *survey);

/* kustomize.c. Adds to `report` what the tools may do beyond what the review compares. */
void kustomize_compare(const Registry *registry, const Documents *old, const Documents *next,
                       MrTree *report);

/* appliers.c */
/* The appliers of a side by key. The caller frees the map. */
MrTree *appliers_of(const Documents *documents, const Documents *other);
void appliers_compare(const Sides *sides);

/* copies.c. The set of the files that no applier reaches, and of whose resources each is also in
 * a file that one does reach. The caller frees it. */
MrTree *copies_find(const Registry *registry, const Documents *documents);

/* variables.c */
/* Our resources as one text. The caller frees it. */
char *variables_text(const Documents *documents);
/* What is left of Flux's postBuild for those that the text uses; may be NULL. Free it. */
MrTree *variables_used(const MrTree *post_build, const char *text);
void variables_compare(const Sides *sides);

/* stand-ins.c. Like before_plan(), with stand-ins for placeholders. `files` is the report about
 * the files. */
MrTree *stand_ins_plan(OfflineArgs args, const Documents *old, const Documents *next, MrTree *files,
                       MrTree *warnings);
