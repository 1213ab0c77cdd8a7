# For Prometheus on the control host, with the section `http` in millraced.yaml. See monitoring.md in the manual.
rule_files:
- /usr/share/millrace/monitoring/rules.yaml
scrape_configs:
- job_name: millrace
  static_configs:
  - targets: ["127.0.0.1:8085"]
- job_name: millrace-nodes
  http_sd_configs:
  - url: http://127.0.0.1:8085/targets
