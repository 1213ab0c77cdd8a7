#pragma once

/* The host's configuration, /etc/millrace/hostd.yaml, owned by root. It names the Java runtime, the
 * unit classes and their users, the storage directories, the sources of distributions and the
 * issuers. The programs of this folder read it. Their clients cannot change it. */

#include "sdk/field.h"

#define HOST_CONFIG_PATH "/etc/millrace/hostd.yaml"
#define HOST_NODES_DIRECTORY "/etc/millrace/nodes"
#define HOST_DATA_DIRECTORY "/var/lib/millrace-data"
#define HOST_METRICS_AGENT "/usr/share/millrace/jmx_prometheus_javaagent.jar"
#define HOST_DIST_DIRECTORY "/var/lib/millrace-dist"

/* A class of units: CLASS@INSTANCE.service, run by this user. */
typedef struct HostClass {
        const char *name;
        const char *user;
        const char *group;
} HostClass;

typedef struct HostStorageClass {
        const char *name;
        const char *path;  /* claims are made beneath it */
        MrStrings devices; /* whole disks, one for each claim, mounted beneath it; none: directories
                            */
} HostStorageClass;

/* Either a directory with libs/ that is used in place, or an archive to fetch. */
typedef struct HostDistribution {
        const char *software;
        const char *version;
        const char *directory; /* NULL when there is an archive */
        const char *archive;   /* absolute path, or file:, http: or https: URL; NULL when there is a
                                  directory */
        const char *sha512;    /* of the archive; always set for a URL */
        const char *extras;    /* directory of jars to load after libs/, or NULL */
} HostDistribution;

typedef struct HostConfig {
        MrArena *arena; /* owns everything below */
        const char *java;
        const char *address;    /* name or address to advertise; NULL: the host's own name */
        MrList classes;         /* HostClass */
        MrList storage_classes; /* HostStorageClass */
        MrList distributions;   /* HostDistribution */
        MrList issuers;         /* HostIssuer of issuers.h */
        MrPairs labels;         /* such as the host's zone or rack */
        int64_t set_aside_hours;
        int64_t reserve_mib;
        MrTree *problems; /* skipped entries: {entry, name, version, message} */
} HostConfig;

extern const MrField host_config_fields[];

/* Parses a configuration; `source` names it in errors. An empty text gives the defaults. An invalid
 * class, storage class, distribution or issuer is skipped and listed in `problems`. Any other
 * mistake affects every node and is an error. */
int host_config_parse(const char *text, size_t size, const char *source, HostConfig **ret,
                      MrError *err) _must_check_;
/* Reads the file. A missing file gives the defaults. The file must belong to root or the caller,
 * and only its owner may have write access. */
int host_config_read(const char *path, HostConfig **ret, MrError *err) _must_check_;
/* Adds a problem with the item `name` of the list `entry`. If both are NULL, it affects every node.
 * The caller may add a version to the result. */
MrTree *host_problem_add(MrTree *problems, const char *entry, const char *name, const MrError *err);
/* Fails if a problem affects every node. No batch may run then. */
int host_config_check(const HostConfig *config, MrError *err) _must_check_;
/* Fails if an item of the list `entry` was skipped. It may be the one that the caller misses. */
int host_config_check_list(const HostConfig *config, const char *entry, MrError *err) _must_check_;
HostConfig *host_config_free(HostConfig *config);
DEFINE_CLEANUP(HostConfig *, host_config_free);

const HostClass *host_config_class(const HostConfig *config, const char *name); /* NULL: unknown */
const HostStorageClass *host_config_storage_class(const HostConfig *config,
                                                  const char *name); /* NULL: unknown */
const HostDistribution *host_config_distribution(const HostConfig *config, const char *software,
                                                 const char *version);
/* The same by the instance name of the fetcher's unit, "SOFTWARE-VERSION". */
const HostDistribution *host_config_distribution_by_id(const HostConfig *config, const char *id);

/* Names and paths of a distribution. The caller frees them. */
char *host_distribution_id(const HostDistribution *distribution); /* "kafka-3.9.1" */
char *host_distribution_directory(
        const HostDistribution *distribution); /* the one that holds libs/ */
char *host_distribution_classes(
        const HostDistribution *distribution); /* the class-data archive, may not exist */
