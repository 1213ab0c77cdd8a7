# A pod's template asks for the token, for a projected volume, and for a volume that the CRDs lack.
apiVersion: kafka.strimzi.io/v1
kind: KafkaConnect
metadata: {name: w}
spec:
  replicas: 1
  bootstrapServers: 127.0.0.1:9
  groupId: g
  configStorageTopic: c
  offsetStorageTopic: o
  statusStorageTopic: s
  template:
    pod:
      automountServiceAccountToken: true
      volumes:
      - {name: host, hostPath: {path: /srv/example}}
      - {name: tok, projected: {sources: [{serviceAccountToken: {path: token}}]}}
    connectContainer:
      volumeMounts: [{name: host, mountPath: /mnt/host}, {name: tok, mountPath: /mnt/tok}]
      workingDir: /nowhere
