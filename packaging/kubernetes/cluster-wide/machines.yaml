# A node that has to know a label of its machine, other than zone and region, or the address of its machine for clients
# from outside, asks the API before it starts. The daemon makes the binding, and may bind nothing else.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: millrace-machine-reader
  # Nodes need this role to start, so it outlasts the daemon: Helm keeps it, and it lacks the label by which the rest is deleted.
  annotations:
    helm.sh/resource-policy: keep
rules:
- apiGroups: [""]
  resources: [nodes]
  verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: millrace-machines
  labels:
    app.kubernetes.io/name: millrace
rules:
- apiGroups: [rbac.authorization.k8s.io]
  resources: [clusterrolebindings]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [rbac.authorization.k8s.io]
  resources: [clusterroles]
  resourceNames: [millrace-machine-reader]
  verbs: [bind]
# Optional. The daemon warns if the volumes of a pool are to grow, and their class does not allow it.
- apiGroups: [storage.k8s.io]
  resources: [storageclasses]
  verbs: [get, list, watch]
# Optional. The daemon finds out whether the machine of a local volume no longer exists.
- apiGroups: [""]
  resources: [persistentvolumes]
  verbs: [get]
- apiGroups: [""]
  resources: [nodes]
  verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: millrace-machines
  labels:
    app.kubernetes.io/name: millrace
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: millrace-machines
subjects:
- kind: ServiceAccount
  name: millrace
  namespace: millrace
