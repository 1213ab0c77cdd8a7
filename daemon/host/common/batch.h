#pragma once

/* A batch is a request to org.millrace.Host1. It is decoded from JSON through field tables and
 * fully validated before its first step runs. The caller is untrusted: no value may inject a line
 * into a unit or launch file, select another path or user, or run a program outside the unit's
 * sandbox. Pure. */

#include <stdbool.h>

#include "config.h"

#define HOST_OWNER_PATTERN "^([A-Z][A-Za-z0-9]{0,62}/)?[a-z0-9][a-z0-9./-]{0,500}$"
#define HOST_ASIDE_PATTERN "^[.]aside-[0-9]{1,12}-[cv][0-9a-f]{7}-[a-z0-9._-]{1,200}$"

#define HOST_BATCH_MAX MR_DOCUMENT_MAX /* bytes of one batch */
#define HOST_FILE_MAX (1024U * 1024)   /* bytes of one file */
#define HOST_STEPS_MAX 2000
#define HOST_OBJECT_NAME_MAX 200U /* bytes of the name of an instance or a claim */
#define HOST_PROTOCOL 7
/* What millraced gives a node with data to stop, unless its spec has a time. */
#define HOST_LONG_STOP_SEC 900
#define HOST_STOP_SEC_MAX 86400

typedef enum HostOp {
        HOST_CLAIM_CREATE,
        HOST_CLAIM_REMOVE,
        HOST_FILE_WRITE,
        HOST_FILE_REMOVE,
        HOST_UNIT_WRITE,
        HOST_UNIT_REMOVE,
        HOST_START,
        HOST_STOP,
        HOST_RESTART,
        HOST_DISTRIBUTION_ENSURE,
        HOST_ARTIFACTS_ENSURE,
        HOST_CLAIM_RESTORE,
        HOST_CLAIM_PURGE,
        HOST_RESERVE_FREE,
        HOST_ORIGIN_PREPARE,
        HOST_ORIGIN_TAKE,
        HOST_ORIGIN_WITHDRAW,
        HOST_ORIGIN_RETURN,
        HOST_ORIGIN_RELEASE,
        HOST_ORIGIN_FINISH,
        HOST_PERMISSIONS_REPAIR,
        HOST_UNIT_ENABLE,
        HOST_UNIT_DISABLE,
        HOST_PRIVATE_PORTS_SET,
        _HOST_OP_MAX,
} HostOp;

const char *host_op_name(HostOp op); /* "claim.create" */

/* Who owns a claim's data; stored in identity.json before anything else. */
typedef struct HostIdentity {
        const char *cluster; /* "default/my-cluster" */
        const char *cluster_id;
        const char *role;
        const char *quorum;       /* may be NULL */
        const char *directory_id; /* may be NULL */
        int64_t node_id;
} HostIdentity;

typedef struct HostOrigin HostOrigin; /* see origin.h */

typedef struct HostVolume {
        const char *name;
        const char *claim;
        const char *storage_class;
        const char *directory; /* of an adopted claim; else NULL */
        const char *base;      /* computed: directory of the storage class */
        const char *data;      /* computed: BASE/CLAIM/data, or `directory` */
        bool is_mounted;       /* computed: BASE/CLAIM is a disk of its own */
} HostVolume;

/* A file, and lines in it, that a volume with data must have. */
typedef struct HostMarker {
        const char *volume;
        const char *path; /* beneath the volume */
        MrStrings lines;
        const char *claim;     /* computed */
        const char *full;      /* computed: BASE/CLAIM/data/PATH */
        const char *directory; /* only in origin.prepare, which also gives the claim */
} HostMarker;

typedef struct HostProperties {
        const char *software;
        const char *version;
        const char *main_class;
        MrStrings arguments;
        MrStrings jvm_options;
        const char *prepare_class;
        MrStrings prepare_arguments;
        const char *prepared_path;
        int expect_prepared; /* the claim is known to hold data */
        MrStrings directories;
        MrPairs contents;
        MrList volumes; /* HostVolume */
        MrList markers; /* HostMarker */
        MrInts ready_ports;
        int64_t memory_limit; /* bytes, 0 none */
        int64_t memory_request;
        int64_t cpu_limit; /* thousandths of a core, 0 none */
        int64_t cpu_request;
        int64_t stop_timeout_sec;
        int64_t order;      /* kept for the observer */
        MrStrings networks; /* none: any */
        const char *fingerprint;
        const char *owner;
        const char *artifacts;                /* id of the set that the node uses; may be NULL */
        const MrTree *settings;               /* a map, kept for the observer; may be NULL */
        const MrTree *tree;                   /* the original tree, borrowed from the document */
        int keeps_jars;                       /* those of its origin */
        const HostDistribution *distribution; /* computed; may be NULL with `keeps_jars` */
        const HostOrigin *origin;             /* may be NULL */
} HostProperties;

typedef struct HostStep {
        HostOp op;
        const char *instance;
        const char *claim;
        const char *name; /* of a file */
        const char *content;
        int is_base64;
        int is_private; /* only the user of the class may read it */
        const char *cluster_id;
        const char *class_name;
        const char *storage_class;
        const char *software;
        const char *version;
        const char *artifacts; /* id of a set */
        int is_final;          /* a stop precedes a removal */
        int is_lasting;        /* a stop also disables the unit */
        int is_kill;           /* a stop also sends SIGKILL */
        int is_ephemeral;
        int64_t size; /* of a claim, bytes, 0 unlimited */
        int is_deleted_with_node;
        const char *marker; /* file beneath data/ that exists once the claim holds data; may be NULL
                             */
        int has_safe_defaults;
        int64_t defaults_generation;
        const char *handed_over; /* the relocation that has frozen the claim; may be NULL */
        int begins_anew;         /* the claim may start empty after losing its data */
        int purges;              /* a removal sets nothing aside */
        int abandons;            /* a removal gives up claims that it cannot reach */
        const char *group;     /* the id that the claims of a deleted cluster share; may be NULL */
        const char *aside;     /* the name of data that is set aside */
        const char *directory; /* of an adopted claim */
        const char *service, *owner;
        MrList volumes; /* HostMarker */
        MrStrings files;
        HostOrigin *origin; /* of the instance, read when the step begins; may be NULL */
        HostIdentity *identity;
        HostProperties *properties;
        const HostClass *class;               /* computed, borrowed from the configuration */
        const char *base;                     /* computed: directory of the storage class */
        const HostStorageClass *storage;      /* computed; NULL: any */
        int64_t disk;                         /* computed: size before growing; 0: current */
        const HostDistribution *distribution; /* computed, for distribution.ensure */
} HostStep;

typedef struct HostBatch {
        MrArena *arena;
        MrTree *document;
        const MrTree *brain; /* who sent it, not checked yet; may be NULL */
        HostStep *steps;     /* in the arena */
        size_t n_steps;
} HostBatch;

/* Decodes and checks a batch. `config` is borrowed and must outlive it. Errors name the step:
 * "steps[3].name: …". */
int host_batch_parse(const char *text, size_t size, const HostConfig *config, HostBatch **ret,
                     MrError *err) _must_check_;
HostBatch *host_batch_free(HostBatch *batch);
DEFINE_CLEANUP(HostBatch *, host_batch_free);

/* Decodes and checks the properties of a unit, from a batch or from a manifest.json written
 * earlier. Strings live in the arena, trees are borrowed from `tree`. */
int host_properties_decode(const MrTree *tree, const HostConfig *config, MrArena *arena,
                           HostProperties **ret, MrError *err) _must_check_;
/* Completes the properties with the origin of their instance, which may be NULL. */
int host_properties_inherit(HostProperties *properties, const HostOrigin *origin,
                            MrError *err) _must_check_;
/* Decodes an identity.json. */
int host_identity_decode(const MrTree *tree, MrArena *arena, HostIdentity **ret,
                         MrError *err) _must_check_;
MrTree *host_identity_tree(const HostIdentity *identity);
bool host_identity_equal(const HostIdentity *a, const HostIdentity *b);

/* mr_decode(), except that a member the table does not know is an error with its path. */
int host_table_decode(const MrField *fields, const MrTree *tree, MrArena *arena, void *object,
                      MrError *err) _must_check_;

bool host_name_is_valid(const char *name);      /* of an instance or a claim */
bool host_file_name_is_valid(const char *name); /* of a file clients may write */
bool host_path_is_plain(const char *path);      /* components without "." and ".." */
bool host_directory_is_plain(const char *path); /* the same, but absolute */
bool host_text_is_line(const char *text);       /* no control character, so it stays one line */
