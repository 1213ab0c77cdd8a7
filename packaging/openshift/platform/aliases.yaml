# The EndpointSlice of an alias has the address of a Service. OpenShift admits that only with this right.
- op: add
  path: /rules/-
  value:
    apiGroups: [discovery.k8s.io]
    resources: [endpointslices/restricted]
    verbs: [create]
