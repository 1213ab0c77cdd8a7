# For clusters with the Prometheus Operator, as OpenShift has it. Nothing needs it.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: millrace
resources:
- daemon.yaml
- nodes.yaml
- rules.yaml
- service.yaml
# Grafana's sidecar loads ConfigMaps with this label.
configMapGenerator:
- name: millrace-dashboard
  files: [millrace.json=dashboard.json]
  options:
    disableNameSuffixHash: true
    labels: {grafana_dashboard: "1"}
labels:
- pairs:
    app.kubernetes.io/name: millrace
