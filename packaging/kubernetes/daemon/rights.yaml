# What the daemon does in a namespace, and nothing else: it may not run anything in a pod, read its log, or give rights.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: millrace
rules:
# What is made of resources. Server-side apply asks for create and patch.
- apiGroups: [""]
  resources: [configmaps, persistentvolumeclaims, secrets, serviceaccounts, services]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [apps]
  resources: [statefulsets]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [policy]
  resources: [poddisruptionbudgets]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [networking.k8s.io]
  resources: [ingresses, networkpolicies]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [gateway.networking.k8s.io]
  resources: [tlsroutes]
  verbs: [get, list, watch, create, patch, delete]
# Optional. Aliases give nodes the DNS names that they have with Strimzi. The slices also tell the zones of pods.
- apiGroups: [discovery.k8s.io]
  resources: [endpointslices]
  verbs: [get, list, watch, create, patch, delete]
# The daemon creates the pods of builds. It only ends the pods of nodes, changes their labels and annotations, and tries their successors.
- apiGroups: [""]
  resources: [pods]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [""]
  resources: [pods/eviction]
  verbs: [create]
# Optional. A node keeps running if a quota has no room for its next pod.
- apiGroups: [""]
  resources: [resourcequotas]
  verbs: [list]
# What a node may use changes while it runs, where the cluster can do that.
- apiGroups: [""]
  resources: [pods/resize]
  verbs: [patch]
# The resources themselves: their spec is the user's. What else Strimzi has is none of our business.
- apiGroups: [kafka.strimzi.io]
  resources: [kafkanodepools, kafkarebalances, kafkas, kafkatopics, kafkausers]
  verbs: [get, list, watch]
# Finalizers, and annotations that were handled.
- apiGroups: [kafka.strimzi.io]
  resources: [kafkarebalances, kafkas, kafkausers]
  verbs: [patch]
# Two-way sync: a KafkaTopic follows its topic in Kafka. Even without that, its finalizer needs patch, and
# a dry run of create tells whether a topic goes with its namespace.
- apiGroups: [kafka.strimzi.io]
  resources: [kafkatopics]
  verbs: [create, patch, delete]
- apiGroups: [kafka.strimzi.io]
  resources: [kafkanodepools/status, kafkarebalances/status, kafkas/status, kafkatopics/status, kafkausers/status]
  verbs: [patch]
# Owner references that hold back the deletion of the owner.
- apiGroups: [kafka.strimzi.io]
  resources: [kafkas/finalizers, kafkausers/finalizers]
  verbs: [update]
# The same rights for Connect and its relatives.
- apiGroups: [kafka.strimzi.io]
  resources: [kafkabridges, kafkaconnectors, kafkaconnects, kafkamirrormaker2s, kafkamirrormakers]
  verbs: [get, list, watch, patch]
- apiGroups: [kafka.strimzi.io]
  resources: [kafkabridges/status, kafkaconnectors/status, kafkaconnects/status, kafkamirrormaker2s/status, kafkamirrormakers/status]
  verbs: [patch]
- apiGroups: [kafka.strimzi.io]
  resources: [kafkabridges/finalizers, kafkaconnects/finalizers, kafkamirrormaker2s/finalizers, kafkamirrormakers/finalizers]
  verbs: [update]
# Optional. Secrets for applications.
- apiGroups: [access.strimzi.io]
  resources: [kafkaaccesses]
  verbs: [get, list, watch]
- apiGroups: [access.strimzi.io]
  resources: [kafkaaccesses/status]
  verbs: [patch]
- apiGroups: [access.strimzi.io]
  resources: [kafkaaccesses/finalizers]
  verbs: [update]
# Optional. The daemon writes Events for its steps, and reads why a StatefulSet cannot create its pod.
- apiGroups: [events.k8s.io]
  resources: [events]
  verbs: [list, watch, create, patch]
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [get, create, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: millrace
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: millrace
subjects:
- kind: ServiceAccount
  name: millrace
  namespace: millrace
