# The description of the bundle, with what ../../openshift/cluster-wide has. OLM makes accounts and rights by itself: a Role for
# each namespace an OperatorGroup names, or one for all of them.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../../openshift/cluster-wide
- csv.yaml
replacements:
- source: {kind: Deployment, name: millrace, fieldPath: spec}
  targets:
  - select: {kind: ClusterServiceVersion}
    fieldPaths: [spec.install.spec.deployments.0.spec]
- source: {kind: Deployment, name: millrace, fieldPath: spec.template.spec.containers.0.image}
  targets:
  - select: {kind: ClusterServiceVersion}
    fieldPaths: [spec.relatedImages.0.image, metadata.annotations.containerImage]
- source: {kind: ClusterRole, name: millrace, fieldPath: rules}
  targets:
  - select: {kind: ClusterServiceVersion}
    fieldPaths: [spec.install.spec.permissions.0.rules]
- source: {kind: ClusterRole, name: millrace-adoption, fieldPath: rules}
  targets:
  - select: {kind: ClusterServiceVersion}
    fieldPaths: [spec.install.spec.permissions.1.rules]
- source: {kind: ClusterRole, name: millrace-cert-manager, fieldPath: rules}
  targets:
  - select: {kind: ClusterServiceVersion}
    fieldPaths: [spec.install.spec.permissions.2.rules]
- source: {kind: ClusterRole, name: millrace-machines, fieldPath: rules}
  targets:
  - select: {kind: ClusterServiceVersion}
    fieldPaths: [spec.install.spec.clusterPermissions.0.rules]
