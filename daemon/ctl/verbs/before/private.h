#pragma once

/* The review runs neither kustomize nor Flux nor Argo CD, and does not predict what they apply. It
 * collects what could steer them, and calls each change of that unknown.
 *
 * A subject is an object that the review protects. Its route is all that stands between its file
 * and the cluster. A step of a route is a kustomization or an applier (appliers.h). A route rather
 * has a step too many than one too few.
 *
 * A path is relative to the top folder of its side, and is "" or begins with a slash. */

#include "appliers.h"
#include "io/documents.h"
#include "kafka/trees.h"
#include "reconcile/before/before.h"

#define ADVICE "compare the output of 'kustomize build'"
#define CHECK "check by hand what would be applied"
/* An input of a kustomization that is no path. */
#define REMOTE ".*(:|//|\\?).*|github\\.com/.*"

typedef enum Role {
        ROLE_OTHER,
        ROLE_RESOURCE, /* one of ours */
        ROLE_DATA,     /* a Secret or ConfigMap that the planner can read */
        ROLE_PRODUCER, /* an encrypted one, or what makes one */
        ROLE_HOLDER,   /* its deletion takes data or other objects along */
        ROLE_OPERATOR, /* a chart or URL that may bring the CRDs */
        ROLE_APPLIER,
        ROLE_SOURCE,
        ROLE_OPAQUE, /* a template, chart or unread input that may produce resources of ours */
} Role;

/* The old files or the new ones. */
typedef struct Survey {
        const Registry *registry;
        const Documents *documents;
        char *top;             /* a real path */
        const char *other_top; /* that of the other side */
        /* Path → null for a folder, {} for a file with objects, and otherwise {digest; perhaps
         * is_link, has_ours}. Hidden files are here too. */
        MrTree *files;
        /* Key → list of {role, tree; perhaps source, and the path `file`, or the path `folder` of
         * the kustomization that has it}. */
        MrTree *objects;
        MrTree *listers; /* path → the set of the folders whose kustomization lists it */
        MrTree *named;   /* the set of the paths that a step names in any field */
        /* Key of an applier → list of {applier: that key, fields: as from applier_targets(),
         * folders: the set that its path may mean; perhaps is_unread: it may hold more of ours}. */
        MrTree *targets;
        MrTree *covers; /* folder → list of the targets that have it */
        MrTree *steps;  /* the set of those on the routes of subjects; a kustomization by its folder
                         */
} Survey;

typedef struct Sides {
        Survey old, next;
        MrTree *report;
        const MrTree *read;        /* as in BeforeInput */
        MrTree *subjects;          /* key → {old, next}: its routes */
        MrTree *names;             /* of what new subjects and steps refer to → the bits of Use */
        MrBuf old_text, next_text; /* the subjects and steps that have a variable */
        MrBuf selectors;           /* the new steps that select by label or annotation */
        MrTree *compared;          /* the set of the steps that are done */
        MrTree *lines;             /* start of a finding → its end → the set of its keys */
        MrTree *clusters;          /* the set of the names of the new Kafkas */
        /* Some step renames objects, patches postBuild into an applier, or is of Argo CD. */
        bool has_affixes, adds_post_build, has_argo;
} Sides;

typedef enum Use {
        USE_PLAIN = 1 << 0,     /* a field of a resource, which the planner may know */
        USE_VARIABLES = 1 << 1, /* only the keys that are used as variables matter */
        USE_OPAQUE = 1 << 2,
} Use;

/* survey.c */
void survey_make(const Registry *registry, const Documents *old, const Documents *next, Sides *ret);
void sides_done(Sides *sides);
/* The path of a real path, or NULL if that is outside. It points into `real`. */
const char *survey_path(const Survey *survey, const char *real);
/* The path of `name` in a folder, or NULL if the side lacks it. Borrowed. */
const char *survey_resolve(const Survey *survey, const char *folder, const char *name);
const MrTree *survey_kustomization(const Survey *survey, const char *folder);
/* Adds the paths that a glob may mean, which begins at the root of the repository. `file` has the
 * glob, and may be NULL. */
void survey_locate(const Survey *survey, const char *file, const char *glob, MrTree *found);
/* The documents of a YAML file, or the digest of another. The caller frees the result. */
MrTree *survey_read(const Survey *survey, const char *path);
/* A tree as JSON, to search all of it at once. The caller frees the text. */
char *tree_json(const MrTree *tree);
/* The folder of a path. The caller frees it. */
char *path_folder(const char *path);
/* Returns whether the key is new. */
bool set_add(MrTree *set, char *take_key);

/* files.c */
void files_list(Survey *survey);
/* Whether a tree seems to have one of our resources, or an applier of them. */
bool files_tree_has_ours(const Survey *survey, const MrTree *tree);
void files_compare(Sides *sides);

/* objects.c */
void objects_list(Survey *survey, const Documents *other);
Role objects_role(const MrTree *entries);
/* Whether a name or a URL suggests resources of ours. */
bool objects_is_hint(const char *text);
/* What is compared of an object that the planner does not judge. The caller frees it. */
MrTree *objects_content(const Sides *sides, const MrTree *entries, Use use);

/* routes.c. A route has `kustomizations`: folder → whether the reader applies its namespace and
 * labels, `appliers`: key → index → target, `unlisted`: the set of the folders above it whose
 * kustomization does not lead to it, and `files`, `spots` and `places`, which show a move. */
void routes_index(Survey *survey);
/* NULL if the side lacks the object. The caller frees the route. */
MrTree *route_of(const Survey *survey, const char *key);
MrTree *route_of_entry(const Survey *survey, const MrTree *entry);
bool route_has_moved(const Survey *old, const MrTree *from, const MrTree *to);

/* subjects.c */
void subjects_choose(Sides *sides);
/* The bits of Use for a Secret, a ConfigMap or a source. */
Use subjects_use(const Sides *sides, const MrTree *entries);

/* fields.c. The fields of a step that are not harmless, with the files that they name. The caller
 * frees the map. */
MrTree *fields_of_kustomization(const Sides *sides, const Survey *survey, const char *folder,
                                bool is_applied);
MrTree *fields_of_target(const Sides *sides, const Survey *survey, const MrTree *target);

/* steps.c */
void steps_compare(Sides *sides, const char *key, const MrTree *from, const MrTree *to);
void steps_compare_unread(Sides *sides, const char *applier);

/* steering.c. Adds to `report` what the tools may do beyond the plan. `read` is as in BeforeInput.
 */
void steering_compare(const Registry *registry, const Documents *old, const Documents *next,
                      const MrTree *read, MrTree *report);
/* Adds a key to the finding "START KEYS END". */
void steering_add(Sides *sides, const char *start, const char *key, const char *end);

/* copies.c. The set of the files that no applier reaches, and of whose resources each is also in
 * a file that one does reach. The caller frees it. */
MrTree *copies_find(const Registry *registry, const Documents *documents);

/* variables.c */
/* Whether both sides use this variable, or any if `name` is NULL. */
bool variables_use(const Sides *sides, const char *name);
/* What is left of Flux's postBuild for the variables in use; may be NULL. The caller frees it. */
MrTree *variables_used(const Sides *sides, const MrTree *post_build);
/* Finds the references that Flux would take for its own variables. */
void variables_check(Sides *sides);

/* stand-ins.c. Like before_plan(), with stand-ins for placeholders. `files` is the report about
 * the files, and `read` as in BeforeInput. */
MrTree *stand_ins_plan(OfflineArgs args, const Documents *old, const Documents *next, MrTree *files,
                       MrTree *read, MrTree *warnings);
