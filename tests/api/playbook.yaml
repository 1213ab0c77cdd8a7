# hosts/api.sh runs this twice. The second run must change nothing.
- hosts: localhost
  gather_facts: false
  module_defaults:
    group/kubernetes.core.k8s:
      kubeconfig: /root/edit.kubeconfig
      namespace: default
  tasks:
  - name: Keep a topic
    kubernetes.core.k8s:
      wait: true
      wait_sleep: 1
      wait_condition: {type: Ready}
      definition:
        apiVersion: kafka.strimzi.io/v1beta2
        kind: KafkaTopic
        metadata: {name: orders, labels: {strimzi.io/cluster: my-cluster}}
        spec: {partitions: 2, replicas: 1}
  - name: Change it
    kubernetes.core.k8s:
      api_version: kafka.strimzi.io/v1beta2
      kind: KafkaTopic
      name: orders
      definition: {spec: {config: {retention.ms: 3600000}}}
  - name: Apply on the server
    kubernetes.core.k8s:
      apply: true
      server_side_apply: {field_manager: ansible}
      definition: {apiVersion: v1, kind: ConfigMap, metadata: {name: notes}, data: {a: b}}
  - name: Delete a ConfigMap
    kubernetes.core.k8s: {kind: ConfigMap, name: old, state: absent, wait: true, wait_sleep: 1}
  - name: Read as a viewer
    kubernetes.core.k8s_info:
      kubeconfig: /root/view.kubeconfig
      api_version: kafka.strimzi.io/v1beta2
      kind: KafkaTopic
    register: topics
    failed_when: topics.resources[0].spec.config['retention.ms'] != 3600000
