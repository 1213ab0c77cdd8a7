# What OpenShift adds to the role admin of Kubernetes, and to the rights of every user, in the API groups that the daemon uses.
# The controller manager aggregates it.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: openshift-admin
  labels: {rbac.authorization.k8s.io/aggregate-to-admin: "true"}
rules:
- {apiGroups: [build.openshift.io], resources: [buildconfigs, builds], verbs: &all [get, list, watch, create, update, patch, delete, deletecollection]}
- {apiGroups: [build.openshift.io], resources: [builds/docker], verbs: [create]}
- {apiGroups: [image.openshift.io], resources: [imagestreams], verbs: *all}
- {apiGroups: [quota.openshift.io], resources: [appliedclusterresourcequotas], verbs: [get, list, watch]}
- {apiGroups: [route.openshift.io], resources: [routes], verbs: *all}
- {apiGroups: [route.openshift.io], resources: [routes/custom-host], verbs: [create]}
- {apiGroups: [route.openshift.io], resources: [routes/status], verbs: [get, list, watch, update]}
