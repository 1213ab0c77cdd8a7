# What OpenShift asks for beside ../../kubernetes, whatever the daemon looks at.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
- target:
    kind: (Cluster)?Role
    name: millrace
  path: routes.yaml
- target:
    kind: (Cluster)?Role
    name: millrace
  path: builds.yaml
- target:
    kind: (Cluster)?Role
    name: millrace
  path: aliases.yaml
- target:
    kind: ConfigMap
    name: millrace-settings
  patch: |
    apiVersion: v1
    kind: ConfigMap
    metadata:
      name: millrace-settings
    data:
      millraced.yaml: |
        platform: openshift
        platform_config:
          lease: {name: millrace}
        state: ":memory:"
        resources: /etc/millrace/resources.d
        http:
          address: "::"
          port: 8085
