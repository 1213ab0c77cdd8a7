tolerations: [{key: k, operator: Exists, effect: NoSchedule, tolerationSeconds: 1}]
affinity:
  nodeAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      nodeSelectorTerms:
      - matchExpressions: [{key: cores, operator: Gt, values: ["4"]}]
      - matchFields: [{key: metadata.name, operator: NotIn, values: [h1]}]
    preferredDuringSchedulingIgnoredDuringExecution:
    - {weight: 5, preference: {matchExpressions: [{key: cores, operator: Exists}]}}
  podAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
    - {labelSelector: {}, namespaceSelector: {}, topologyKey: topology.kubernetes.io/zone}
  podAntiAffinity:
    preferredDuringSchedulingIgnoredDuringExecution:
    - weight: 100
      podAffinityTerm: {labelSelector: {matchLabels: {app: data}}, matchLabelKeys: [app], topologyKey: kubernetes.io/hostname}
topologySpreadConstraints:
- {maxSkew: 1, minDomains: 2, topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: data}}, nodeTaintsPolicy: Honor}
