#pragma once

/* Builds of images with a set of artifacts; see sdk/artifacts.h. A build has three objects:
 *
 *              Kubernetes                      OpenShift
 * recipe       ConfigMap GROUP-dockerfile      BuildConfig GROUP-build
 * run          Pod GROUP-build-DIGEST          Build GROUP-build-DIGEST
 * logins       Secret GROUP-build-logins       the same
 *
 * The recipe also has the record of the last image that was built, so a daemon without state builds
 * nothing twice. A run is created once, never updated, and removed when its image is on record. */

#include "artifacts.h"
#include "lower.h"

/* On all three objects: the group. */
#define BUILD_ANNOTATION "millrace.io/build"
/* On the recipe, as JSON: {revision, image, asked, round, adopted}. `round` counts requests to
 * rebuild. `adopted` is the image that an adoption found. */
#define RECORD_ANNOTATION "millrace.io/build-record"
/* On a run: the generation of the resource that it was created for. */
#define GENERATION_ANNOTATION "millrace.io/generation"
#define BUILD_SUFFIX "-build"
#define DOCKERFILE_SUFFIX "-dockerfile"
/* Where the Dockerfile expects the keys of the logins. */
#define LOGINS_DIRECTORY "/mnt/millrace-logins"
/* Begins the line of a build's log that says why it failed. */
#define FAILURE_PREFIX "millrace: "

typedef struct BuildJob {
        Lowering *lowering;
        const MrArtifacts *artifacts;
        const MrImageBuild *asked;
        const char *name;     /* "GROUP-build" */
        const char *base;     /* the image to begin with */
        const char *output;   /* with its registry, unless it is a tag of an image stream */
        const char *revision; /* a digest of all that the image depends on */
        const char *dockerfile;
        const char *logins; /* the name of that Secret; NULL: there is none */
} BuildJob;

/* How one flavor builds. The functions return new bodies; a run gets its name later. */
struct Builder {
        const char *run_word; /* for messages: "pod" */
        const char *kind;     /* of a run, if it is optional; else NULL */
        size_t dockerfile_max;
        bool has_streams;
        MrTree *(*recipe)(const BuildJob *job);
        MrTree *(*run)(const BuildJob *job);
        /* May be NULL. Adds what a run needs. Returns what it still waits for, or NULL. */
        const char *(*prepare)(const BuildJob *job);
};

/* build.c: lowers the build, and adds its result to `lowering`. */
int lower_build(Lowering *lowering, const MrArtifacts *artifacts, MrError *err) _must_check_;
/* An object of the build. `template` may be NULL. */
MrTree *build_object_new(const BuildJob *job, const char *api_version, const char *kind,
                         const char *name, const MrTree *template);
/* Sets `resources` in the map to the user's limits and requests. */
void build_set_resources(const BuildJob *job, MrTree *map);
/* dockerfile.c: `logins`, a map, gets the files that the Dockerfile must not show. */
const char *lower_dockerfile(const BuildJob *job, MrTree *logins);
/* Adds the registry that a kubelet assumes, because builders assume none. */
const char *image_qualified(MrArena *arena, const char *image);
/* The name without its tag or digest. */
const char *image_repository(MrArena *arena, const char *image);
/* build-pod.c */
extern const Builder pod_builder;
