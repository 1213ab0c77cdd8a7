#pragma once

/* spec.build of a KafkaConnect: connector plugins to download. */

#include "workers.h"

typedef enum BuildType {
        BUILD_JAR,
        BUILD_TGZ,
        BUILD_ZIP,
        BUILD_MAVEN,
        BUILD_OTHER,
} BuildType;

typedef struct BuildArtifact {
        int type;
        const char *url, *sha512, *file_name;
        const char *repository, *group, *artifact, *version;
        int is_insecure;
        MrUnread unread;
} BuildArtifact;

typedef struct BuildPlugin {
        const char *name;
        MrList artifacts; /* BuildArtifact */
} BuildPlugin;

typedef struct Build {
        MrList plugins; /* BuildPlugin */
        MrUnread unread;
} Build;

/* build-spec.c */
extern const MrField build_fields[];
int build_rule(const void *object, MrError *err);

/* build.c: gives each worker the set of artifacts. Returns false if there is none. `build` may be
 * NULL. */
bool build_add(const Workers *workers, const Build *build);
