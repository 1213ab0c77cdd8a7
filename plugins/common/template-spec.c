#include "template-spec.h"

#include "passed.h"

/* The concern flag for rows that do not inherit one from their parent. */
#define CONCERN 0

/* Every row below fills an MrUnread. */
#define TEXT(n, d) MR_STRING(n, MrUnread, text, .flags = CONCERN, .doc = (d))
#define FLAG(n, d) MR_BOOL(n, MrUnread, word, .flags = CONCERN, .doc = (d))
#define LABELS(n, d) MR_MAP(n, MrUnread, pairs, .flags = MR_STRICT, .doc = (d))
#define FREE(n, d) MR_TREE(n, MrUnread, tree, .flags = MR_ONLY_MAP | CONCERN, .doc = (d))
#define FREE_LIST(n, d) MR_TREE(n, MrUnread, tree, .flags = MR_ONLY_LIST | CONCERN, .doc = (d))
#define OBJECT(n, f, d) MR_OBJECT(n, MrUnread, object, MrUnread, f, .flags = CONCERN, .doc = (d))
#define LIST(n, f, d) MR_LIST(n, MrUnread, list, MrUnread, f, .flags = CONCERN, .doc = (d))
#define PASSED(n, f, d)                                                                            \
        MR_LIST(n, MrUnread, list, MrUnread, f, .flags = MR_PASSED | CONCERN, .doc = (d))
#define MODE(n, d) MR_INT(n, MrUnread, integer, .min = 0, .max = 0777, .doc = (d))

static const MrField label_fields[] = {
        LABELS("labels", "Labels, beside those that millrace sets."),
        LABELS("annotations", "Annotations, beside those that millrace sets."),
        {},
};

#define METADATA OBJECT("metadata", label_fields, "Labels and annotations of the object.")

const MrField metadata_template[] = {
        METADATA,
        {},
};

const MrField key_reference_fields[] = {
        TEXT("name", "Name of the object in the same namespace."),
        TEXT("key", "Key in that object."),
        FLAG("optional", "Whether it may be missing."),
        {},
};

static const MrField item_fields[] = {
        TEXT("key", "Key whose value becomes a file."),
        TEXT("path", "Path of the file within the volume."),
        MODE("mode", "Permissions of the file."),
        {},
};

static const MrField secret_volume_fields[] = {
        TEXT("secretName", "Name of the Secret."),
        LIST("items", item_fields, "Keys that become files; all of them when absent."),
        MODE("defaultMode", "Permissions of files that name none."),
        FLAG("optional", "Whether the Secret may be missing."),
        {},
};

static const MrField config_volume_fields[] = {
        TEXT("name", "Name of the ConfigMap."),
        LIST("items", item_fields, "Keys that become files; all of them when absent."),
        MODE("defaultMode", "Permissions of files that name none."),
        FLAG("optional", "Whether the ConfigMap may be missing."),
        {},
};

static const MrField claim_volume_fields[] = {
        TEXT("claimName", "Name of the claim."),
        FLAG("readOnly", "Whether it is mounted for reading only."),
        {},
};

static const MrEnum media[] = {
        {"Memory", 0, "In memory."},
        {"", 1, "On the disk of the machine."},
        {},
};

/* The legacy form of a size, with an amount and a format. */
static const MrField size_limit_fields[] = {
        TEXT("amount", "The number of the size, in an older format."),
        TEXT("format", "The unit of the size, in an older format."),
        {},
};

static const MrField empty_volume_fields[] = {
        MR_ENUM("medium", MrUnread, word, media, .doc = "Where the content is kept."),
        MR_TREE("sizeLimit", MrUnread, tree, .fields = size_limit_fields, .size = sizeof(MrUnread),
                .doc = "Its size limit, such as 1Gi."),
        {},
};

static const MrField local_reference_fields[] = {
        TEXT("name", "Name of the object in the same namespace."),
        {},
};

static const MrField driver_volume_fields[] = {
        TEXT("driver", "Name of the storage driver."),
        TEXT("fsType", "File system to mount."),
        OBJECT("nodePublishSecretRef", local_reference_fields, "Secret the driver is given."),
        FLAG("readOnly", "Whether it is mounted for reading only."),
        LABELS("volumeAttributes", "Attributes for the driver, by name."),
        {},
};

static const MrEnum pull_policies[] = {
        {"Always", 0, "With each start."},
        {"IfNotPresent", 1, "When it is not there yet."},
        {"Never", 2, "Never: it must be there."},
        {},
};

static const MrField image_volume_fields[] = {
        TEXT("reference", "Name of the image."),
        MR_ENUM("pullPolicy", MrUnread, word, pull_policies, .doc = "When the image is fetched."),
        {},
};

static const MrField projected_volume_fields[] = {
        FREE_LIST("sources", "Tokens of the service account, Secrets, ConfigMaps and so on."),
        MODE("defaultMode", "Permissions of files that name none."),
        {},
};

#define FILE_SOURCES                                                                               \
        TEXT("name", "Name of the volume, to which mounts refer."),                                \
                OBJECT("secret", secret_volume_fields, "Keys of a Secret as files."),              \
                OBJECT("configMap", config_volume_fields, "Keys of a ConfigMap as files.")

const MrField file_volume_fields[] = {FILE_SOURCES, {}};

static const MrField volume_fields[] = {
        FILE_SOURCES,
        OBJECT("persistentVolumeClaim", claim_volume_fields, "A claim that exists."),
        OBJECT("emptyDir", empty_volume_fields,
               "A temporary directory that is deleted with the pod."),
        OBJECT("csi", driver_volume_fields, "An ephemeral volume from a CSI driver."),
        OBJECT("image", image_volume_fields, "Content of an image."),
        OBJECT("projected", projected_volume_fields, "Several sources in one directory."),
        {},
};

static const MrField worker_volume_fields[] = {
        FILE_SOURCES,
        DETAIL("persistentVolumeClaim", claim_volume_fields, MR_POD, "A claim that exists."),
        DETAIL("emptyDir", empty_volume_fields, MR_POD,
               "A temporary directory that is deleted with the pod."),
        DETAIL("csi", driver_volume_fields, MR_POD, "An ephemeral volume from a CSI driver."),
        DETAIL("image", image_volume_fields, MR_POD, "Content of an image."),
        DETAIL("projected", projected_volume_fields, MR_POD, "Several sources in one directory."),
        {},
};

static const MrField templated_volume_fields[] = {
        FILE_SOURCES,
        DETAIL("persistentVolumeClaim", claim_volume_fields, MR_POD, "A claim that exists."),
        {},
};

static const MrEnum dns_policies[] = {
        {"ClusterFirst", 0, "The cluster's names first."},
        {"ClusterFirstWithHostNet", 1, "The same for pods in the network of their machine."},
        {"Default", 2, "As the machine resolves names."},
        {"None", 3, "Only as dnsConfig says."},
        {},
};

/* The grace period and the rules of placement also apply to a node without a pod. */
#define RULE(n, shape, d) MR_TREE(n, MrUnread, tree, .flags = (shape), .doc = (d))
#undef CONCERN
#define CONCERN MR_POD
#define POD_ROWS                                                                                   \
        METADATA,                                                                                  \
                PASSED("imagePullSecrets", local_reference_fields,                                 \
                       "Secrets with credentials for fetching images."),                           \
                FREE("securityContext", "Users, groups and privileges of the pod."),               \
                MR_INT("terminationGracePeriodSeconds", MrUnread, integer, .min = 0,               \
                       .max = INT32_MAX, .unit = "seconds",                                        \
                       .doc = "How long a graceful shutdown may take before the node is killed."), \
                RULE("affinity", MR_ONLY_MAP, "Affinity and anti-affinity rules of the pod."),     \
                RULE("tolerations", MR_ONLY_LIST, "Taints that the pod tolerates."),               \
                RULE("topologySpreadConstraints", MR_ONLY_LIST,                                    \
                     "How evenly pods spread over zones."),                                        \
                TEXT("priorityClassName", "The priority class of the pod."),                       \
                TEXT("schedulerName", "The scheduler of the pod."),                                \
                FREE_LIST("hostAliases", "Further lines of the pod's /etc/hosts."),                \
                FLAG("enableServiceLinks", "Whether services become environment variables."),      \
                FLAG("automountServiceAccountToken", "Whether the pod gets the token of its "      \
                                                     "service account. By default it does if "     \
                                                     "the spec uses it."),                         \
                FLAG("hostUsers", "Whether the pod shares the user ids of its machine."),          \
                MR_ENUM("dnsPolicy", MrUnread, word, dns_policies, .flags = CONCERN,               \
                        .doc = "How the pod resolves names."),                                     \
                FREE("dnsConfig", "Name servers and search domains of the pod."),                  \
                MR_BYTES("tmpDirSizeLimit", MrUnread, quantity, .flags = CONCERN, .unit = "bytes", \
                         .doc = "Size limit of the directory for temporary files.")
#define VOLUMES PASSED("volumes", volume_fields, "Further volumes, for mounting in containers.")
#define FILE_VOLUMES                                                                               \
        MR_LIST("volumes", MrUnread, list, MrUnread, worker_volume_fields, .flags = MR_PASSED,     \
                .doc = "Further volumes. Those of Secrets and ConfigMaps work on hosts, too.")
#define TEMPLATED_VOLUMES(concern)                                                                 \
        MR_LIST("templatedVolumes", MrUnread, list, MrUnread, templated_volume_fields,             \
                .flags = MR_PASSED | (concern),                                                    \
                .doc = "Further volumes whose names differ from node to node: {nodeId} and "       \
                       "{nodePodName} are replaced.")

const MrField pod_template[] = {POD_ROWS, VOLUMES, {}};
const MrField worker_pod_template[] = {POD_ROWS, FILE_VOLUMES, TEMPLATED_VOLUMES(MR_POD), {}};
const MrField node_pod_template[] = {POD_ROWS, FILE_VOLUMES, TEMPLATED_VOLUMES(0), {}};

#undef CONCERN
#define CONCERN 0

static const MrField value_source_fields[] = {
        OBJECT("secretKeyRef", key_reference_fields, "A key of a Secret."),
        OBJECT("configMapKeyRef", key_reference_fields, "A key of a ConfigMap."),
        {},
};

const MrField variable_fields[] = {
        TEXT("name", "Name of the environment variable."),
        TEXT("value", "Its value."),
        OBJECT("valueFrom", value_source_fields, "Where its value comes from instead."),
        {},
};

static const MrField mount_fields[] = {
        TEXT("name", "Name of the volume."),
        TEXT("mountPath", "Where in the container it appears."),
        TEXT("subPath", "Directory within the volume to mount instead of all of it."),
        TEXT("subPathExpr", "The same, where environment variables are replaced."),
        FLAG("readOnly", "Whether it is mounted for reading only."),
        TEXT("recursiveReadOnly", "Whether mounts below it are for reading only as well."),
        TEXT("mountPropagation",
             "How later mounts propagate between the machine and the container."),
        {},
};

const MrField container_template[] = {
        PASSED("env", variable_fields, "Environment variables of the container."),
        FREE("securityContext", "User and privileges of the container."),
        PASSED("volumeMounts", mount_fields, "Where further volumes appear."),
        {},
};

const MrField node_container_template[] = {
        PASSED("env", variable_fields,
               "Environment variables; on hosts only for ${strimzienv:NAME}."),
        MR_TREE("securityContext", MrUnread, tree, .flags = MR_ONLY_MAP | MR_POD,
                .doc = "User and privileges of the container."),
        PASSED("volumeMounts", mount_fields, "Where further volumes appear; on hosts below /mnt."),
        {},
};

const MrField worker_container_template[] = {
        PASSED("env", variable_fields, "Environment variables of the process."),
        MR_TREE("securityContext", MrUnread, tree, .flags = MR_ONLY_MAP | MR_POD,
                .doc = "User and privileges of the container."),
        PASSED("volumeMounts", mount_fields, "Where further volumes appear; on hosts below /mnt."),
        {},
};

static const MrEnum family_policies[] = {
        {"SingleStack", 0, "One family of addresses."},
        {"PreferDualStack", 1, "Both families, if the network has them."},
        {"RequireDualStack", 2, "Both families are required."},
        {},
};

const MrField service_template[] = {
        METADATA,
        MR_ENUM("ipFamilyPolicy", MrUnread, word, family_policies,
                .doc = "One or two families of addresses."),
        MR_STRINGS("ipFamilies", MrUnread, texts, .pattern = "^(IPv4|IPv6)$",
                   .form = "IPv4 or IPv6",
                   .doc = "Families of addresses, the preferred one first."),
        {},
};

const MrField budget_template[] = {
        METADATA,
        MR_INT("maxUnavailable", MrUnread, integer, .min = 0, .max = INT32_MAX, .fallback = "1",
               .doc = "How many pods may be evicted at once."),
        {},
};

static const MrEnum pod_policies[] = {
        {"OrderedReady", 0, "One after the other."},
        {"Parallel", 1, "All at once."},
        {},
};

const MrField set_template[] = {
        METADATA,
        MR_ENUM("podManagementPolicy", MrUnread, word, pod_policies,
                .doc = "In which order pods were started, when nodes were in stateful sets."),
        {},
};

static const MrEnum strategies[] = {
        {"RollingUpdate", 0, "The new pod first."},
        {"Recreate", 1, "The old pod goes first."},
        {},
};

const MrField deployment_template[] = {
        METADATA,
        MR_ENUM("deploymentStrategy", MrUnread, word, strategies,
                .doc = "The deployment strategy."),
        {},
};
