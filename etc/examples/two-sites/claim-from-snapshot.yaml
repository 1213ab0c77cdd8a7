# For Kubernetes: one such claim for each volume, with the name, class and size that it had.
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data-my-cluster-dual-0}
spec:
  dataSource: {apiGroup: snapshot.storage.k8s.io, kind: VolumeSnapshot, name: data-my-cluster-dual-0}
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 1Gi}}
