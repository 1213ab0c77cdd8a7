# spec.build of a KafkaConnect.
- op: add
  path: /rules/-
  value:
    apiGroups: [build.openshift.io]
    resources: [buildconfigs, builds]
    verbs: [get, list, watch, create, patch, delete]
# OpenShift checks this right for the strategy Docker.
- op: add
  path: /rules/-
  value:
    apiGroups: [build.openshift.io]
    resources: [builds/docker]
    verbs: [create]
