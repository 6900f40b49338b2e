apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [volume.yaml, shards.yaml, merge.yaml]
images:
  # The image that you have built from the Dockerfile. Give each version its own tag, so that all pods run the same one.
  - name: your-project
    newName: registry.example.com/your-project
    newTag: "1"
