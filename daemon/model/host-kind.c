/* The kind Host: a machine that may run nodes. The core reports its status, and the platform
 * reaches it. */

#include "core-kinds.h"
#include "internal/names.h"
#include "internal/spares.h"
#include "internal/tls-names.h"
#include "schema/warn.h"
#include "sdk/facts.h"

#define ADDRESS_PATTERN "^[A-Za-z0-9:][A-Za-z0-9.:_-]{0,254}$"

static const MrEnum effects[] = {
        {"NoSchedule", 0, "New nodes need a toleration."},
        {"PreferNoSchedule", 1, "New nodes without a toleration prefer other hosts."},
        {"NoExecute", 2, "The same as NoSchedule. Only a drain moves nodes away."},
        {},
};

static const MrField taint_fields[] = {
        MR_STRING("key", MrUnread, text, .flags = MR_REQUIRED, .doc = "Name of the taint."),
        MR_STRING("value", MrUnread, text, .doc = "Value of the taint."),
        MR_ENUM("effect", MrUnread, word, effects, .flags = MR_REQUIRED,
                .doc = "What the taint means for nodes that do not tolerate it."),
        {},
};

static const MrField host_fields[] = {
        MR_STRING("address", MrUnread, text, .flags = MR_REQUIRED, .pattern = ADDRESS_PATTERN,
                  .form = "a host name or an address",
                  .doc = "Name or address at which ssh reaches the host."),
        MR_INT("port", MrUnread, integer, .min = 1, .max = 65535, .fallback = "22",
               .doc = "Port of its ssh server."),
        MR_STRING("hostKey", MrUnread, text, .flags = MR_REQUIRED,
                  .pattern = "^[a-z0-9@.-]{1,64} [A-Za-z0-9+/]+=*$",
                  .form = "a key's type and its base64, as in /etc/ssh/ssh_host_ed25519_key.pub "
                          "without the comment",
                  .doc = "Public key of its ssh server. A host with another key is refused."),
        MR_STRING("machineId", MrUnread, text, .flags = MR_REQUIRED, .pattern = "^[0-9a-f]{32}$",
                  .form = "the 32 characters of /etc/machine-id",
                  .doc = "Its /etc/machine-id. A host with another id is refused."),
        MR_STRING("nodeAddress", MrUnread, text, .pattern = ADDRESS_PATTERN,
                  .form = "a host name or an address",
                  .doc = "Name or address at which other nodes and clients reach its nodes. The "
                         "default is the address in its hostd.yaml, or else its full name."),
        MR_BOOL("drain", MrUnread, word, .fallback = "false",
                .doc = "Moves its nodes to other hosts, and stops those that fit nowhere else."),
        MR_BOOL("maintenance", MrUnread, word, .fallback = "false",
                .doc = "Stops its nodes when quorum and replicas allow. They keep their data and "
                       "do not move, even with drain."),
        MR_LIST("taints", MrUnread, list, MrUnread, taint_fields,
                .doc = "Keep new nodes away, unless template.pod tolerates them."),
        MR_STRING("replaces", MrUnread, text, .pattern = "^[a-z0-9][a-z0-9.-]{0,252}$",
                  .form = "the name of a Host",
                  .doc = "A host that is permanently lost. While that host is offline, its nodes "
                         "start here with empty disks."),
        MR_STRING("spareAfter", MrUnread, text, .pattern = "^([1-9][0-9]{0,5}[smhd]){1,4}$",
                  .form = "a time with its unit, such as 15m or 1h30m",
                  .doc = "Makes it a spare, which gets no nodes of its own. It replaces another "
                         "host that has been dead for this long."),
        {},
};

static const MrField status_fields[] = {
        {.name = "address", .type = MR_TYPE_STRING, .doc = "Address of its nodes."},
        {.name = "addresses",
         .type = MR_TYPE_STRINGS,
         .doc = "Its IP addresses, which listeners without a login admit."},
        {.name = "zone", .type = MR_TYPE_STRING, .doc = "Its label topology.kubernetes.io/zone."},
        {.name = "nodes", .type = MR_TYPE_STRINGS, .doc = "Its nodes, as NAMESPACE/NODE."},
        {.name = "leaving",
         .type = MR_TYPE_STRINGS,
         .doc = "The nodes that a drain has still to stop, or to start on other hosts."},
        {.name = "nodeCount", .type = MR_TYPE_INT, .doc = "Number of its nodes."},
        {.name = "clock", .type = MR_TYPE_STRING, .doc = "Its clock, compared with the daemon's."},
        {.name = "version", .type = MR_TYPE_STRING, .doc = "Version of its millrace package."},
        {.name = "build", .type = MR_TYPE_STRING, .doc = "Id of that package's build."},
        {.name = "standby",
         .type = MR_TYPE_STRING,
         .doc = "Its copy of the state, if it is a standby: Copying, Current or Stale. The control "
                "host itself has Control."},
        {.name = "standbyError", .type = MR_TYPE_STRING, .doc = "Why its copy is stale."},
        {.name = "missingIssuers",
         .type = MR_TYPE_STRINGS,
         .doc = "Of the control host or a standby: issuers that clusters use, and that its "
                "hostd.yaml does not give them."},
        {},
};

static const char *const versions[] = {"v1alpha1", NULL};
static const MrColumn columns[] = {
        {"READY", "status.conditions[Ready].status", false},
        {"STATE", "status.conditions[Ready].reason", false},
        {"ZONE", "status.zone", false},
        {"NODES", "status.nodeCount", false},
        {"CLOCK", "status.clock", false},
        {"VERSION", "status.version", false},
        {"STANDBY", "status.standby", false},
        {"BUILD", "status.build", true},
        {"ADDRESS", "status.address", true},
        {"MESSAGE", "status.conditions[Ready].message", true},
        {},
};

static void warn_of_address(const MrTree *document, MrTree *warnings, MrError *err _unused_) {
        const MrTree *address = mr_tree_find(document, "spec.nodeAddress", false);

        if (tls_name_is_refused(mr_tree_string(address)))
                warning_add(warnings, "spec.nodeAddress", address, "InvalidHostName",
                            TLS_NAME_FAULT);
}

const MrKind host_kind = {
        .group = "millrace.io",
        .versions = versions,
        .name = "Host",
        .plural = "hosts",
        .spec = host_fields,
        .spec_size = sizeof(MrUnread),
        .status = status_fields,
        .columns = columns,
        .doc = "A machine with systemd that may run nodes. 'millctl host add' creates it.",
        .is_global = true,
        .is_machine = true,
        .explain = warn_of_address,
};

/* The spare's own labels and taints win, because they say where it really stands. */
MrTree *mr_replacement_patch(const MrTree *spare, const MrTree *lost, const char *zone) {
        const MrTree *inherited = mr_tree_find(lost, "metadata.labels", false),
                     *own = mr_tree_find(spare, "metadata.labels", false),
                     *taints = mr_tree_find(lost, "spec.taints", false);
        MrTree *patch = mr_tree_new_map(), *spec = mr_tree_need_map(patch, "spec"),
               *labels = mr_tree_need_map(mr_tree_need_map(patch, "metadata"), "labels");

        for (size_t i = 0; i < mr_tree_size(inherited); i++) {
                const char *key = mr_tree_key(inherited, i);
                if (!mr_tree_get(own, key) && !mr_streq(key, MR_HOSTNAME_LABEL) &&
                    !mr_streq(key, MR_ADDING_LABEL))
                        mr_tree_set(labels, key, mr_tree_copy(mr_tree_at(inherited, i)));
        }
        mr_tree_set_string(labels, MR_ZONE_LABEL, zone);
        if (taints && !mr_tree_find(spare, "spec.taints", false))
                mr_tree_set(spec, "taints", mr_tree_copy(taints));
        mr_tree_set_string(spec, "replaces", mr_tree_find_string(lost, "metadata.name"));
        if (mr_tree_find(spare, "spec.spareAfter", false))
                mr_tree_set(spec, "spareAfter", mr_tree_new_null());
        return patch;
}
