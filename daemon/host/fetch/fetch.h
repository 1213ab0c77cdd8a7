#pragma once

/* millrace-fetch SOFTWARE-VERSION prepares one distribution from hostd.yaml, as a dedicated user.
 * It copies or downloads the archive and checks its SHA-512. It unpacks into a temporary directory
 * and renames that, so a partial distribution is never visible. Then it builds the class-data
 * archive, which speeds up node starts. Progress and errors go to a state file for
 * millrace-hostd. millrace-fetch artifacts-ID does the same for a set of artifacts. */

#include "host/common/artifacts.h"

#define FETCH_SIZE_MAX (1024LL * 1024 * 1024)         /* of an archive */
#define FETCH_UNPACKED_MAX (4LL * 1024 * 1024 * 1024) /* of everything in it */
#define FETCH_ENTRIES_MAX 20000U

typedef struct Fetch {
        const HostDistribution *distribution; /* borrowed; NULL for a set of artifacts */
        const char *java;                     /* likewise */
        const char *base; /* HOST_DIST_DIRECTORY, elsewhere in tests; borrowed */
        char *id;         /* "kafka-3.9.1" */
        char *directory;  /* holds libs/ */
        char *classes;    /* the class-data archive */
        char *state;      /* the state file; NULL: progress is only printed */
} Fetch;

void fetch_init(Fetch *fetch, const HostConfig *config, const HostDistribution *distribution,
                const char *base);
void fetch_done(Fetch *fetch);
#define _cleanup_fetch_ _cleanup_(fetch_done)

/* Runs all stages, from the state "fetching" to "ready" or "failed". */
int fetch_run(const Fetch *fetch, MrError *err) _must_check_;
/* Unpacks a verified archive, or with NULL takes the distribution's directory. Fails unless it
 * holds the distribution's version. */
int fetch_place(const Fetch *fetch, const char *archive, MrError *err) _must_check_;
/* Writes the state file, and one line for the journal. */
void fetch_tell(const Fetch *fetch, const char *state, const char *format, ...) _printf_(3, 4);
/* Removes a file or a directory tree. A missing path is not an error. */
void fetch_remove(const char *path);

/* source.c: copies or downloads the archive to `path` and verifies it. */
int fetch_source(const Fetch *fetch, const char *path, MrError *err) _must_check_;
/* The same for a location from the command line. `sha512` may be NULL. */
int fetch_named_source(const Fetch *fetch, const char *location, const char *sha512,
                       const char *path, MrError *err) _must_check_;
/* The same from this host's cache. False unless that has the archive with the listed sum. */
bool fetch_cached_source(const Fetch *fetch, const char *path);
/* A path or URL for a message: without the login, and without the query, which may hold a token.
 * The caller frees it. */
char *fetch_shown(const char *location);
/* The same for an artifact. Only a wrong content is MR_INVALID. */
int fetch_artifact_source(const Fetch *fetch, const HostArtifact *artifact, const char *path,
                          MrError *err) _must_check_;

/* unpack.c: unpacks a tarball into the new directory `directory`, without its leading
 * directory. Only regular files and directories beneath it are ever made. */
int fetch_unpack(const char *archive, const char *directory, MrError *err) _must_check_;

typedef enum FetchFormat {
        FETCH_RELEASE, /* a tarball whose leading directory is dropped */
        FETCH_TAR,
        FETCH_ZIP,
} FetchFormat;

int fetch_unpack_as(FetchFormat format, const char *archive, const char *directory,
                    MrError *err) _must_check_;

/* artifacts.c: makes the set `id` in `base` from its request. `err` must not be NULL. */
int fetch_artifacts(const char *id, const char *requests, const char *base,
                    MrError *err) _must_check_;
/* Removes the sets in `base` that have no request. */
int fetch_prune(const char *requests, const char *base, MrError *err) _must_check_;

/* maven.c: copies the jars into `target`. It works in the new directory `scratch`, which the
 * caller removes. Both paths are absolute. */
int fetch_maven(const HostArtifact *artifact, const char *scratch, const char *target,
                MrError *err) _must_check_;

/* classes.c: builds the class-data archive. Returns 1, or 0 if it is up to date. */
int fetch_classes(const Fetch *fetch, MrError *err) _must_check_;
/* Only the trial run, for an image: writes the classes that the release in `directory` loads. */
int fetch_class_list(const char *java, const char *directory, const char *path,
                     MrError *err) _must_check_;
/* Identifies the java program: an archive fits only the one that made it. The caller frees it. */
char *fetch_java_identity(const char *java);

/* One program of a trial run. */
typedef struct TrialRun {
        const char *name;
        const char *class_name;
        const char *arguments[6]; /* NULL at the end */
        unsigned port;            /* bound when it has started; 0: the program ends by itself */
        bool stays;               /* keeps running during the later runs */
} TrialRun;

#define TRIAL_RUNS_MAX 4U

/* trial.c: the programs to run to learn which classes nodes load. */
typedef struct Trial {
        char *directory; /* temporary; holds all files of the trial */
        TrialRun runs[TRIAL_RUNS_MAX];
        size_t n_runs;
        MrArena *arena;
} Trial;

/* Writes the trial's configuration for the software in `libs`. The list of runs may be empty. */
int trial_init(Trial *trial, const char *software, const char *libs, MrError *err) _must_check_;
void trial_done(Trial *trial);
