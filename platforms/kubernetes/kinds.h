#pragma once

/* The kinds of objects that are watched and written. */

#include <stdbool.h>

#include "alloc.h"

#define BUILDS "/apis/build.openshift.io/v1"
#define IMAGES "/apis/image.openshift.io/v1"
/* The only ClusterRole that the daemon binds. */
#define MACHINE_READER_ROLE "millrace-machine-reader"

typedef struct ApiKind {
        const char *kind;     /* "StatefulSet" */
        const char *manifest; /* its kind in manifests */
        const char *group;    /* path of its API: "/apis/apps/v1" */
        const char *plural;
        int rank;
        bool is_optional;     /* not every cluster has it */
        bool is_global;       /* cluster-scoped; cached under its subject's namespace */
        bool is_shown;        /* appears in found manifests */
        const char *selector; /* query string; NULL: our managed-by label */
        /* Fallback API paths with the same schema. NULL-terminated, or NULL. */
        const char *const *others;
} ApiKind;

extern const ApiKind api_kinds[];
size_t api_kinds_size(void);
const ApiKind *api_kind_of_manifest(const char *manifest); /* NULL: none */
const char *api_version(const ApiKind *kind);              /* "apps/v1" */
/* The number of API versions, and the path of the version after `group` (wraps around). */
size_t api_versions_size(const ApiKind *kind);
const char *api_next_version(const ApiKind *kind, const char *group);
/* "/api/v1/namespaces/NS/pods/NAME". A NULL `ns` or `name` means all. */
char *api_path(const ApiKind *kind, const char *ns, const char *name);
