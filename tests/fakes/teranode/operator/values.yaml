deployment:
  replicaCount: 1
  image:
    repository: ghcr.io/bsv-blockchain/teranode-operator
    tag: ""
    pullPolicy: IfNotPresent
  env:
    watch_namespace: ""  # a list with commas

# Only in this fake: the node has cached the proxy image that gcr.io has deleted, so the operator's pod can start.
proxyIsCached: false
