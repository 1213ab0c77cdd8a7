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
# Optional. A node keeps running if a quota of several projects has no room for its next pod.
- op: add
  path: /rules/-
  value:
    apiGroups: [quota.openshift.io]
    resources: [appliedclusterresourcequotas]
    verbs: [list]
# An image may be the tag of an ImageStream.
- op: add
  path: /rules/-
  value:
    apiGroups: [image.openshift.io]
    resources: [imagestreams]
    verbs: [list, watch]
