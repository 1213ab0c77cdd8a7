tolerations: {a: [1]}
nodeSelector: [1, {a: b}]
affinity:
  nodeAffinity:
    requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [1, {matchExpressions: [2, {key: 3, operator: Lt, values: {}}]}]}
  podAffinity:
    requiredDuringSchedulingIgnoredDuringExecution: [null, {topologyKey: x, labelSelector: {matchLabels: [a]}, matchLabelKeys: [1]}]
    preferredDuringSchedulingIgnoredDuringExecution: [{weight: 9223372036854775807}]
topologySpreadConstraints: [{maxSkew: 9223372036854775807, minDomains: -1, topologyKey: cores, labelSelector: {}}]
