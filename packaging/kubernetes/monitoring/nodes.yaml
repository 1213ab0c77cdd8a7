# Scrapes the nodes with metricsConfig in this namespace, with the labels that Strimzi's dashboards need.
# Apply it in each namespace that has such nodes.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: millrace-nodes
spec:
  selector:
    matchLabels:
      app.kubernetes.io/managed-by: millrace
  podMetricsEndpoints:
  - port: tcp-prometheus
    path: /metrics
    relabelings:
    - {action: labelmap, regex: __meta_kubernetes_pod_label_(strimzi_io_.+)}
    - {sourceLabels: [strimzi_io_pod_name], targetLabel: kubernetes_pod_name}
    - {sourceLabels: [strimzi_io_pod_name], targetLabel: node}
    - {sourceLabels: [__meta_kubernetes_pod_node_name], targetLabel: node_name}
    - {sourceLabels: [__meta_kubernetes_pod_host_ip], targetLabel: node_ip}
  # The HTTP bridge. It has this port without metrics too, and would then fire TargetDown.
  - port: rest-api-mgmt
    path: /metrics
    relabelings:
    - {action: keep, sourceLabels: [__meta_kubernetes_pod_annotation_millrace_io_settings], regex: '.*"bridge\.metrics".*'}
    - {action: labelmap, regex: __meta_kubernetes_pod_label_(strimzi_io_.+)}
    - {sourceLabels: [strimzi_io_pod_name], targetLabel: kubernetes_pod_name}
    - {sourceLabels: [strimzi_io_pod_name], targetLabel: node}
    - {sourceLabels: [__meta_kubernetes_pod_node_name], targetLabel: node_name}
    - {sourceLabels: [__meta_kubernetes_pod_host_ip], targetLabel: node_ip}
    - {sourceLabels: [strimzi_io_name], targetLabel: container}
