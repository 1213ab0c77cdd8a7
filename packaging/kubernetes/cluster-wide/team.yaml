# For a team on a shared cluster. Bind it with a RoleBinding in the team's own namespace, never in that of a Kafka or of the daemon:
# the Secrets there give every right. The status is left out, because the daemon keeps its records there.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: millrace-team
  labels:
    app.kubernetes.io/name: millrace
rules:
- apiGroups: [kafka.strimzi.io]
  resources: [kafkatopics, kafkausers]
  verbs: [get, list, watch, create, update, patch, delete, deletecollection]
- apiGroups: [access.strimzi.io]
  resources: [kafkaaccesses]
  verbs: [get, list, watch, create, update, patch, delete, deletecollection]
- apiGroups: [""]
  resources: [secrets]
  verbs: [get, list, watch, create, update, patch, delete, deletecollection]
# The team's rules and usage.
- apiGroups: [""]
  resources: [configmaps]
  resourceNames: [millrace-team]
  verbs: [get]
