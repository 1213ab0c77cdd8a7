#pragma once

/* A set of artifacts: files that a platform downloads for a node before the node starts.
 *
 * An operand adds the set as a part. On a host, @{artifacts} in a node's text stands for the
 * directory of the downloaded set, and is pending until the set is complete. Where a node is a
 * container, the platform builds an image with the set. The set is {"artifacts": [ARTIFACT…]}:
 *
 *      directory       the folder of the set that it goes into; several may share one
 *      type            file, tar, zip or maven
 *      url             of the file or the Maven repository; it may hold a user and a password
 *      sha512          of the download; optional
 *      insecure        true: any server certificate is accepted
 *      name            type file: the name that it gets
 *      coordinates     type maven: GROUP:ARTIFACT:VERSION
 *      scope           type maven: "compile" leaves out dependencies of the scope runtime
 *      mirror          type maven, true: `url` replaces all other repositories */

#include "part.h"

#define MR_ARTIFACTS_REFERENCE "@{artifacts}"
/* A set is named by this many hexadecimal digits of its digest. */
#define MR_ARTIFACTS_ID_LENGTH 32
#define MR_ARTIFACTS_MAX 1000

#define MR_ARTIFACT_URL_PATTERN "^(https?|ftp)://[!-~]+$"
#define MR_ARTIFACT_SUM_PATTERN "^[0-9A-Fa-f]+$"
/* One component of a path or of Maven coordinates. */
#define MR_ARTIFACT_WORD "[A-Za-z0-9_][A-Za-z0-9_.+-]{0,199}"
#define MR_ARTIFACT_NAME_PATTERN "^" MR_ARTIFACT_WORD "$"
/* The name of an image. It needs no quotes in a Dockerfile or a shell. */
#define MR_IMAGE_PATTERN "^[A-Za-z0-9][-A-Za-z0-9_.:/@]*$"

/* The host fact that maps "NS/GROUP" to the record of a build. Its key "asked" is the last request
 * for a rebuild that the platform has taken. */
#define MR_BUILDS_FACT "builds"

/* How to build the image of a group's nodes from their usual image and a set. */
typedef struct MrImageBuild {
        const char *where; /* for errors: "spec.build" */
        const char *base;  /* as in MrWorkload: `image`, `software` and `version` */
        const char *software, *version;
        const char *directory;                 /* of the set in the image */
        const char *output;                    /* the name to push; NULL: the user gave none */
        bool is_stream;                        /* `output` is a tag of an image stream */
        const char *push_secret, *pull_secret; /* may be NULL */
        MrStrings build_options, push_options; /* of Buildah; they need no quotes in a shell */
        const char *asked; /* a request to build again, which counts once; may be NULL */
        const MrTree *resources, *pod, *container, *account, *config; /* a user's; may be NULL */
        MrTags tags;
} MrImageBuild;

/* The set of a workload, or NULL. */
const MrArtifacts *mr_artifacts_of(const MrParts *parts, const MrWorkload *workload);
/* The id leaves logins out. So it reveals no password, and a new password restarts nothing. */
const char *mr_artifacts_id(MrArena *arena, const MrArtifacts *artifacts);
/* `ret_login` (may be NULL) gets "USER:PASSWORD" as written, or NULL. A NULL `url` gives NULL. */
const char *mr_url_without_login(MrArena *arena, const char *url, const char **ret_login);
