# The parts' progress and results, and the merged report.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: faultline-results
spec:
  # Pods on several nodes write to it. The default class of many clusters cannot do that: add the storageClassName of one
  # that can, such as NFS. User 1000 must be able to write to the volume, because with this access mode most
  # drivers ignore fsGroup.
  accessModes: [ReadWriteMany]
  resources:
    requests: { storage: 1Gi }
