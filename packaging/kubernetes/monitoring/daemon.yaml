apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: millrace
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: millrace
  endpoints:
  - port: http
    path: /metrics
    # Metrics carry the namespace of their resource.
    honorLabels: true
