deployment:
  replicaCount: 1
  image:
    repository: ghcr.io/bsv-blockchain/teranode-operator
    tag: ""
    pullPolicy: IfNotPresent
  env:
    watch_namespace: ""  # a list with commas
