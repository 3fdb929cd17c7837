# The kinds that the operator makes of a Cluster, one for each service. They require nothing.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: alertsystems.teranode.bsvblockchain.org}
spec:
  group: teranode.bsvblockchain.org
  names: {kind: AlertSystem, listKind: AlertSystemList, plural: alertsystems, singular: alertsystem}
  scope: Namespaced
  versions:
  - name: v1alpha1
    served: true
    storage: true
    subresources: {status: {}}
    schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: assets.teranode.bsvblockchain.org}
spec:
  group: teranode.bsvblockchain.org
  names: {kind: Asset, listKind: AssetList, plural: assets, singular: asset}
  scope: Namespaced
  versions:
  - name: v1alpha1
    served: true
    storage: true
    subresources: {status: {}}
    schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: blockassemblies.teranode.bsvblockchain.org}
spec:
  group: teranode.bsvblockchain.org
  names: {kind: BlockAssembly, listKind: BlockAssemblyList, plural: blockassemblies, singular: blockassembly}
  scope: Namespaced
  versions:
  - name: v1alpha1
    served: true
    storage: true
    subresources: {status: {}}
    schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: blockchains.teranode.bsvblockchain.org}
spec:
  group: teranode.bsvblockchain.org
  names: {kind: Blockchain, listKind: BlockchainList, plural: blockchains, singular: blockchain}
  scope: Namespaced
  versions:
  - name: v1alpha1
    served: true
    storage: true
    subresources: {status: {}}
    schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: blockpersisters.teranode.bsvblockchain.org}
spec:
  group: teranode.bsvblockchain.org
  names: {kind: BlockPersister, listKind: BlockPersisterList, plural: blockpersisters, singular: blockpersister}
  scope: Namespaced
  versions:
  - name: v1alpha1
    served: true
    storage: true
    subresources: {status: {}}
    schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: blockvalidators.teranode.bsvblockchain.org}
spec:
  group: teranode.bsvblockchain.org
  names: {kind: BlockValidator, listKind: BlockValidatorList, plural: blockvalidators, singular: blockvalidator}
  scope: Namespaced
  versions:
  - name: v1alpha1
    served: true
    storage: true
    subresources: {status: {}}
    schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: bootstraps.teranode.bsvblockchain.org}
spec:
  group: teranode.bsvblockchain.org
  names: {kind: Bootstrap, listKind: BootstrapList, plural: bootstraps, singular: bootstrap}
  scope: Namespaced
  versions:
  - name: v1alpha1
    served: true
    storage: true
    subresources: {status: {}}
    schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: coinbases.teranode.bsvblockchain.org}
spec:
  group: teranode.bsvblockchain.org
  names: {kind: Coinbase, listKind: CoinbaseList, plural: coinbases, singular: coinbase}
  scope: Namespaced
  versions:
  - name: v1alpha1
    served: true
    storage: true
    subresources: {status: {}}
    schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: faucets.teranode.bsvblockchain.org}
spec:
  group: teranode.bsvblockchain.org
  names: {kind: Faucet, listKind: FaucetList, plural: faucets, singular: faucet}
  scope: Namespaced
  versions:
  - name: v1alpha1
    served: true
    storage: true
    subresources: {status: {}}
    schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: legacies.teranode.bsvblockchain.org}
spec:
  group: teranode.bsvblockchain.org
  names: {kind: Legacy, listKind: LegacyList, plural: legacies, singular: legacy}
  scope: Namespaced
  versions:
  - name: v1alpha1
    served: true
    storage: true
    subresources: {status: {}}
    schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: peers.teranode.bsvblockchain.org}
spec:
  group: teranode.bsvblockchain.org
  names: {kind: Peer, listKind: PeerList, plural: peers, singular: peer}
  scope: Namespaced
  versions:
  - name: v1alpha1
    served: true
    storage: true
    subresources: {status: {}}
    schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: propagations.teranode.bsvblockchain.org}
spec:
  group: teranode.bsvblockchain.org
  names: {kind: Propagation, listKind: PropagationList, plural: propagations, singular: propagation}
  scope: Namespaced
  versions:
  - name: v1alpha1
    served: true
    storage: true
    subresources: {status: {}}
    schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: pruners.teranode.bsvblockchain.org}
spec:
  group: teranode.bsvblockchain.org
  names: {kind: Pruner, listKind: PrunerList, plural: pruners, singular: pruner}
  scope: Namespaced
  versions:
  - name: v1alpha1
    served: true
    storage: true
    subresources: {status: {}}
    schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: rpcs.teranode.bsvblockchain.org}
spec:
  group: teranode.bsvblockchain.org
  names: {kind: RPC, listKind: RPCList, plural: rpcs, singular: rpc}
  scope: Namespaced
  versions:
  - name: v1alpha1
    served: true
    storage: true
    subresources: {status: {}}
    schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: subtreevalidators.teranode.bsvblockchain.org}
spec:
  group: teranode.bsvblockchain.org
  names: {kind: SubtreeValidator, listKind: SubtreeValidatorList, plural: subtreevalidators, singular: subtreevalidator}
  scope: Namespaced
  versions:
  - name: v1alpha1
    served: true
    storage: true
    subresources: {status: {}}
    schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: utxopersisters.teranode.bsvblockchain.org}
spec:
  group: teranode.bsvblockchain.org
  names: {kind: UtxoPersister, listKind: UtxoPersisterList, plural: utxopersisters, singular: utxopersister}
  scope: Namespaced
  versions:
  - name: v1alpha1
    served: true
    storage: true
    subresources: {status: {}}
    schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: validators.teranode.bsvblockchain.org}
spec:
  group: teranode.bsvblockchain.org
  names: {kind: Validator, listKind: ValidatorList, plural: validators, singular: validator}
  scope: Namespaced
  versions:
  - name: v1alpha1
    served: true
    storage: true
    subresources: {status: {}}
    schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
