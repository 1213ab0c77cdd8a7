/* The families of metrics, and their text. */

#include <inttypes.h>

#include "base/metric-label.h"
#include "private.h"

static const struct {
        const char *name, *help;
} families[_FAMILY_MAX] = {
        [FAMILY_RESOURCES] = {"strimzi_resources", "Resources of a kind."},
        [FAMILY_UNREADY] = {"millrace_resources_not_ready",
                            "Resources inside a cluster that are not ready."},
        [FAMILY_WARNED] = {"millrace_resources_with_warnings",
                           "Resources inside a cluster that have a warning."},
        [FAMILY_STATE] = {"strimzi_resource_state", "1 if the resource is ready."},
        [FAMILY_VERDICT] = {"millrace_verdict", "1 for the current verdict of the cluster."},
        [FAMILY_AFFECTED] = {"millrace_verdict_affected",
                             "1 for each of the first ten things that the verdict names."},
        [FAMILY_DRAINABLE] = {"millrace_drainable", "1 if a drain may evict a pod of the cluster."},
        [FAMILY_WARNINGS] = {"millrace_resource_warnings", "Warning conditions with this reason."},
        [FAMILY_PASSES] = {"strimzi_reconciliations_total", "Passes."},
        [FAMILY_SUCCESSFUL] = {"strimzi_reconciliations_successful_total",
                               "Passes without an error."},
        [FAMILY_FAILED] = {"strimzi_reconciliations_failed_total",
                           "Passes and batches of steps that failed."},
        [FAMILY_NODES] = {"millrace_resource_nodes", "Nodes that should run."},
        [FAMILY_NODES_READY] = {"millrace_resource_nodes_ready", "Nodes that are ready."},
        [FAMILY_STEPS] = {"millrace_resource_pending_steps", "Steps in the plan."},
        [FAMILY_PROGRESSING] = {"millrace_resource_progressing",
                                "1 if nodes are not ready, and all of them make progress."},
        [FAMILY_MUTED] = {"millrace_resource_planned_outage",
                          "1 while its cluster stops, is stopped or starts on request."},
        [FAMILY_ROLL_STALLED] = {"millrace_resource_roll_stalled",
                                 "1 if a rolling restart stands still."},
        [FAMILY_NODE_PROGRESSING] = {"millrace_node_progressing",
                                     "1 if the node makes progress in a restart or a catch-up."},
        [FAMILY_NODE_READY] = {"millrace_node_ready", "1 if the node is ready."},
        [FAMILY_NODE_RESTARTS] = {"millrace_node_restarts_total",
                                  "Automatic restarts after the node exited."},
        [FAMILY_PARTITIONS] = {"millrace_partitions", "Partitions of the cluster."},
        [FAMILY_UNDER_REPLICATED] = {"millrace_partitions_under_replicated",
                                     "Partitions with a replica that is not in sync."},
        [FAMILY_UNDER_MINIMUM] = {"millrace_partitions_under_min_isr",
                                  "Partitions below min.insync.replicas."},
        [FAMILY_OFFLINE] = {"millrace_partitions_offline", "Partitions without a leader."},
        [FAMILY_CA_EXPIRY] = {"strimzi_certificate_expiration_timestamp_ms",
                              "When the certificate of a CA expires."},
        [FAMILY_EXPIRY] = {"millrace_certificate_expiration_timestamp_seconds",
                           "When the certificate of a port expires."},
        [FAMILY_USER_EXPIRY] = {"millrace_user_certificate_expiration_timestamp_seconds",
                                "When the first of the users' certificates expires."},
        [FAMILY_ISSUER] = {"millrace_issuer_deadline_timestamp_seconds",
                           "When the first certificate expires that an issuer fails to renew; 0 if "
                           "only new ones wait."},
        [FAMILY_REQUESTED] = {"millrace_claim_requested_bytes", "Size of the claim in the spec."},
        [FAMILY_USED] = {"millrace_claim_used_bytes", "Size of the data in the claim."},
        [FAMILY_CAPACITY] = {"millrace_claim_capacity_bytes", "Size of the claim's disk."},
        [FAMILY_AVAILABLE] = {"millrace_claim_available_bytes",
                              "Free space of the claim's disk. At 0, it is full."},
        [FAMILY_SLOWED] = {"millrace_producers_slowed_seconds_left",
                           "Time until the volume for which producers are slowed is full."},
        [FAMILY_RESPONSE] =
                {"millrace_node_response_milliseconds",
                 "Median time in which the node has answered the daemon in the last minute."},
        [FAMILY_SLOW] = {"millrace_node_slow", "1 if the node answers much slower than its peers."},
        [FAMILY_HOST] = {"millrace_host_state", "1 for the current state of the host."},
        [FAMILY_STANDBY] = {"millrace_standby_current", "1 if the standby has the current state."},
        [FAMILY_BACKUP] = {"millrace_last_backup_timestamp_seconds",
                           "When the last backup was made; 0 if never."},
        [FAMILY_CONNECTORS] = {"millrace_connectors_failed", "Connectors in the state FAILED."},
        [FAMILY_TASKS] = {"millrace_connector_tasks_failed", "Tasks in the state FAILED."},
        [FAMILY_PROCEDURE] = {"millrace_procedure_info", "1 for the procedure that is under way."},
        [FAMILY_TEAM_USAGE] = {"millrace_team_usage", "How much of a resource the team uses."},
        [FAMILY_TEAM_LIMIT] = {"millrace_team_limit", "How much of a resource the team may use."},
};

const char *samples_label(Samples *samples, const char *labels, const char *name,
                          const char *value) {
        _cleanup_free_ char *text = value ? metric_label_add(labels, name, value) : NULL;

        return text ? mr_arena_strf(samples->arena, "%s", text) : labels;
}

/* OpenShift's Prometheus overwrites `namespace` with that of the daemon. */
const char *samples_group(Samples *samples, const Tracked *tracked, const char *cluster) {
        const char *labels = samples_label(samples, "", "kind", tracked->kind->name);

        labels = samples_label(samples, labels, "namespace", tracked->ns);
        labels = samples_label(samples, labels, "resource_namespace", tracked->ns);
        return samples_label(samples, labels, "strimzi_io_cluster",
                             mr_is_empty(cluster) ? NULL : cluster);
}

void samples_put(Samples *samples, Family family, const char *labels, int64_t value) {
        if (value >= 0)
                mr_buf_printf(&samples->lines[family], "%s%s%s%s %" PRId64 "\n",
                              families[family].name, *labels ? "{" : "", labels, *labels ? "}" : "",
                              value);
}

void samples_finish(Samples *samples, MrBuf *out) {
        for (size_t i = 0; i < _FAMILY_MAX; i++) {
                const char *name = families[i].name;
                if (samples->lines[i].size > 0)
                        mr_buf_printf(out, "# HELP %s %s\n# TYPE %s %s\n%s", name, families[i].help,
                                      name, mr_ends_with(name, "_total") ? "counter" : "gauge",
                                      mr_buf_text(&samples->lines[i]));
                mr_buf_done(&samples->lines[i]);
        }
        samples->arena = mr_arena_free(samples->arena);
}
