apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [volume.yaml, shards.yaml, merge.yaml]
# To hunt instead of running a scenario, enable this line, and put your design into hunt/kustomization.yaml.
# components: [hunt]
images:
  # The image that you have built from the Dockerfile. Give each version its own tag, so that all pods run the same one.
  - name: your-project
    newName: registry.example.com/your-project
    newTag: "1"
