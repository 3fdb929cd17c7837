# What a user writes. Each service needs both `enabled` and `spec`, in which the real one has more than deploymentOverrides.
# With x-kubernetes-preserve-unknown-fields there, a server-side apply would take misspelled fields, and forget them.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: clusters.teranode.bsvblockchain.org}
spec:
  group: teranode.bsvblockchain.org
  names: {kind: Cluster, listKind: ClusterList, plural: clusters, singular: cluster}
  scope: Namespaced
  versions:
  - name: v1alpha1
    served: true
    storage: true
    subresources: {status: {}}
    schema:
      openAPIV3Schema:
        type: object
        properties:
          apiVersion: {type: string}
          kind: {type: string}
          metadata: {type: object}
          status: {type: object, x-kubernetes-preserve-unknown-fields: true}
          spec:
            type: object
            required: [alertSystem, asset, blockAssembly, blockPersister, blockValidator, blockchain, bootstrap, coinbase,
              legacy, peer, propagation, pruner, rpc, subtreeValidator, utxoPersister, validator,
              configMapName, sharedStorage]
            properties:
              enabled: {type: boolean}
              image: {type: string}
              configMapName: {type: string}
              env: &list {type: array, items: {type: object, x-kubernetes-preserve-unknown-fields: true}}
              envFrom: *list
              imagePullSecrets: *list
              additionalIngresses: *list
              sharedStorage:
                type: object
                properties:
                  storageClass: {type: string}
                  storageVolume: {type: string}
                  storageResources: &any {type: object, x-kubernetes-preserve-unknown-fields: true}
              alertSystem: &service
                type: object
                required: [enabled, spec]
                properties:
                  enabled: {type: boolean}
                  spec:
                    type: object
                    properties:
                      deploymentOverrides:
                        type: object
                        properties:
                          affinity: *any
                          args: &words {type: array, items: {type: string}}
                          command: *words
                          configMapName: {type: string}
                          env: *list
                          envFrom: *list
                          image: {type: string}
                          imagePullPolicy: {type: string}
                          imagePullSecrets: *list
                          nodeSelector: *any
                          replicas: {type: integer}
                          resources: *any
                          serviceAccount: {type: string}
                          strategy: *any
                          tolerations: *list
                          volumeMounts: *list
                          volumes: *list
              asset: *service
              blockAssembly: *service
              blockPersister: *service
              blockValidator: *service
              blockchain: *service
              bootstrap: *service
              coinbase: *service
              legacy: *service
              peer: *service
              propagation: *service
              pruner: *service
              rpc: *service
              subtreeValidator: *service
              utxoPersister: *service
              validator: *service
