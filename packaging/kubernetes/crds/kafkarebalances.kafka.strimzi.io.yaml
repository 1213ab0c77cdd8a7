---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  labels:
    app: strimzi
    strimzi.io/crd-install: "true"
  name: kafkarebalances.kafka.strimzi.io
spec:
  conversion:
    strategy: None
  group: kafka.strimzi.io
  names:
    categories:
    - strimzi
    kind: KafkaRebalance
    listKind: KafkaRebalanceList
    plural: kafkarebalances
    shortNames:
    - kr
    singular: kafkarebalance
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .metadata.labels.strimzi\.io/cluster
      name: CLUSTER
      type: string
    - jsonPath: .metadata.annotations.strimzi\.io/rebalance-template
      name: TEMPLATE
      type: string
    - jsonPath: .status.state
      name: STATUS
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].message
      name: MESSAGE
      priority: 1
      type: string
    name: v1beta2
    schema:
      openAPIV3Schema:
        description: A proposal to move partitions, which runs once it is approved; the label strimzi.io/cluster names the cluster.
        properties:
          apiVersion:
            type: string
          kind:
            type: string
          metadata:
            type: object
          spec:
            description: The desired state.
            properties:
              brokers:
                description: Ids of the brokers for add-brokers and remove-brokers.
                items:
                  format: int64
                  maximum: 2147483647
                  minimum: 0
                  type: integer
                type: array
              concurrentIntraBrokerPartitionMovements:
                description: Cruise Control's limit for moves between volumes.
                format: int64
                maximum: 2147483647
                minimum: 0
                type: integer
              concurrentLeaderMovements:
                description: Cruise Control's limit for changes of leaders.
                format: int64
                maximum: 2147483647
                minimum: 0
                type: integer
              concurrentPartitionMovementsPerBroker:
                description: Large replicas that a broker sends or receives in one batch; 5 if absent or 0.
                format: int64
                maximum: 2147483647
                minimum: 0
                type: integer
              excludedTopics:
                description: A regular expression for whole names. These topics move only off a broker or volume that is emptied.
                type: string
              goals:
                description: Goals of Cruise Control. If all are goals for leaders, such as PreferredLeaderElectionGoal, no replica moves. Others have no effect.
                items:
                  type: string
                type: array
              mode:
                description: 'What the rebalance does. full: Balances all brokers. add-brokers: Gives the listed brokers their share. remove-brokers: Empties the listed brokers. remove-disks: Empties volumes onto others of the same broker. Default: full.'
                enum:
                - full
                - add-brokers
                - remove-brokers
                - remove-disks
                type: string
              moveReplicasOffVolumes:
                description: The volumes for remove-disks.
                items:
                  properties:
                    brokerId:
                      description: Id of the broker.
                      format: int64
                      maximum: 2147483647
                      minimum: 0
                      type: integer
                    volumeIds:
                      description: Ids of its volumes to empty.
                      items:
                        format: int64
                        maximum: 2147483647
                        minimum: 0
                        type: integer
                      type: array
                  required:
                  - brokerId
                  - volumeIds
                  type: object
                maxItems: 1000
                minItems: 1
                type: array
              rebalanceDisk:
                description: 'Whether the mode full balances the volumes within each broker instead. Default: false.'
                type: boolean
              replicaMovementStrategies:
                description: The order of moves in Cruise Control.
                items:
                  type: string
                type: array
              replicationThrottle:
                description: 'The most that a broker copies. The cluster''s rate applies if this is absent or 0. Unit: bytes per second.'
                format: int64
                maximum: 1125899906842624
                minimum: 0
                type: integer
              skipHardGoalCheck:
                description: Whether Cruise Control may skip its hard goals.
                type: boolean
            type: object
          status:
            description: The last observed state. Only millrace writes it.
            properties:
              approvalRecord:
                description: Keeps a token from approving a later loss.
                properties:
                  annotation:
                    description: A digest of the last value of millrace.io/approve.
                    type: string
                  round:
                    description: Rises when a token is used up.
                    format: int64
                    type: integer
                type: object
              approvals:
                description: What waits for the user's approval, with what would be lost.
                items:
                  properties:
                    approvedBy:
                      description: command or annotation. It is absent while the approval is open.
                      type: string
                    causes:
                      description: Why a deletion waits, as words with commas between.
                      type: string
                    command:
                      description: The command that approves it.
                      type: string
                    id:
                      description: Identifies the loss for millrace.
                      type: string
                    loss:
                      description: What would be lost.
                      type: string
                    reason:
                      description: The kind of loss, in one word.
                      type: string
                    subject:
                      description: The node, claim or other object.
                      type: string
                    token:
                      description: Approves this loss, and no other.
                      type: string
                  type: object
                type: array
              brokerLoad:
                description: The data, replicas, leaders and their writes of each broker, before and after.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              conditions:
                description: The current conditions.
                items:
                  properties:
                    lastTransitionTime:
                      description: When the condition last changed, in UTC.
                      type: string
                    message:
                      description: The reason, as a message.
                      type: string
                    reason:
                      description: The reason, in one word.
                      type: string
                    status:
                      description: True, False or Unknown.
                      type: string
                    type:
                      description: The type of the condition.
                      type: string
                  type: object
                type: array
              handled:
                description: The spec and the annotation that led to this state.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              observedGeneration:
                description: The generation of the resource that this status is about.
                format: int64
                type: integer
              optimizationResult:
                description: What the proposal moves, in numbers.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              progress:
                description: How far the moves are.
                properties:
                  percent:
                    description: The share of the bytes that has moved.
                    format: int64
                    type: integer
                  rebalanceProgressConfigMap:
                    description: The ConfigMap with the progress.
                    type: string
                type: object
              proposal:
                description: The moves that an approval starts.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              sessionId:
                description: Changes with each proposal.
                type: string
              state:
                description: PendingProposal, ProposalReady, Rebalancing, Ready, Stopped or NotReady.
                type: string
            type: object
            x-kubernetes-preserve-unknown-fields: true
        required:
        - spec
        type: object
    served: true
    storage: false
    subresources:
      status: {}
  - additionalPrinterColumns:
    - jsonPath: .metadata.labels.strimzi\.io/cluster
      name: CLUSTER
      type: string
    - jsonPath: .metadata.annotations.strimzi\.io/rebalance-template
      name: TEMPLATE
      type: string
    - jsonPath: .status.state
      name: STATUS
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].message
      name: MESSAGE
      priority: 1
      type: string
    name: v1
    schema:
      openAPIV3Schema:
        description: A proposal to move partitions, which runs once it is approved; the label strimzi.io/cluster names the cluster.
        properties:
          apiVersion:
            type: string
          kind:
            type: string
          metadata:
            type: object
          spec:
            description: The desired state.
            properties:
              brokers:
                description: Ids of the brokers for add-brokers and remove-brokers.
                items:
                  format: int64
                  maximum: 2147483647
                  minimum: 0
                  type: integer
                type: array
              concurrentIntraBrokerPartitionMovements:
                description: Cruise Control's limit for moves between volumes.
                format: int64
                maximum: 2147483647
                minimum: 0
                type: integer
              concurrentLeaderMovements:
                description: Cruise Control's limit for changes of leaders.
                format: int64
                maximum: 2147483647
                minimum: 0
                type: integer
              concurrentPartitionMovementsPerBroker:
                description: Large replicas that a broker sends or receives in one batch; 5 if absent or 0.
                format: int64
                maximum: 2147483647
                minimum: 0
                type: integer
              excludedTopics:
                description: A regular expression for whole names. These topics move only off a broker or volume that is emptied.
                type: string
              goals:
                description: Goals of Cruise Control. If all are goals for leaders, such as PreferredLeaderElectionGoal, no replica moves. Others have no effect.
                items:
                  type: string
                type: array
              mode:
                description: 'What the rebalance does. full: Balances all brokers. add-brokers: Gives the listed brokers their share. remove-brokers: Empties the listed brokers. remove-disks: Empties volumes onto others of the same broker. Default: full.'
                enum:
                - full
                - add-brokers
                - remove-brokers
                - remove-disks
                type: string
              moveReplicasOffVolumes:
                description: The volumes for remove-disks.
                items:
                  properties:
                    brokerId:
                      description: Id of the broker.
                      format: int64
                      maximum: 2147483647
                      minimum: 0
                      type: integer
                    volumeIds:
                      description: Ids of its volumes to empty.
                      items:
                        format: int64
                        maximum: 2147483647
                        minimum: 0
                        type: integer
                      type: array
                  required:
                  - brokerId
                  - volumeIds
                  type: object
                maxItems: 1000
                minItems: 1
                type: array
              rebalanceDisk:
                description: 'Whether the mode full balances the volumes within each broker instead. Default: false.'
                type: boolean
              replicaMovementStrategies:
                description: The order of moves in Cruise Control.
                items:
                  type: string
                type: array
              replicationThrottle:
                description: 'The most that a broker copies. The cluster''s rate applies if this is absent or 0. Unit: bytes per second.'
                format: int64
                maximum: 1125899906842624
                minimum: 0
                type: integer
              skipHardGoalCheck:
                description: Whether Cruise Control may skip its hard goals.
                type: boolean
            type: object
          status:
            description: The last observed state. Only millrace writes it.
            properties:
              approvalRecord:
                description: Keeps a token from approving a later loss.
                properties:
                  annotation:
                    description: A digest of the last value of millrace.io/approve.
                    type: string
                  round:
                    description: Rises when a token is used up.
                    format: int64
                    type: integer
                type: object
              approvals:
                description: What waits for the user's approval, with what would be lost.
                items:
                  properties:
                    approvedBy:
                      description: command or annotation. It is absent while the approval is open.
                      type: string
                    causes:
                      description: Why a deletion waits, as words with commas between.
                      type: string
                    command:
                      description: The command that approves it.
                      type: string
                    id:
                      description: Identifies the loss for millrace.
                      type: string
                    loss:
                      description: What would be lost.
                      type: string
                    reason:
                      description: The kind of loss, in one word.
                      type: string
                    subject:
                      description: The node, claim or other object.
                      type: string
                    token:
                      description: Approves this loss, and no other.
                      type: string
                  type: object
                type: array
              brokerLoad:
                description: The data, replicas, leaders and their writes of each broker, before and after.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              conditions:
                description: The current conditions.
                items:
                  properties:
                    lastTransitionTime:
                      description: When the condition last changed, in UTC.
                      type: string
                    message:
                      description: The reason, as a message.
                      type: string
                    reason:
                      description: The reason, in one word.
                      type: string
                    status:
                      description: True, False or Unknown.
                      type: string
                    type:
                      description: The type of the condition.
                      type: string
                  type: object
                type: array
              handled:
                description: The spec and the annotation that led to this state.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              observedGeneration:
                description: The generation of the resource that this status is about.
                format: int64
                type: integer
              optimizationResult:
                description: What the proposal moves, in numbers.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              progress:
                description: How far the moves are.
                properties:
                  percent:
                    description: The share of the bytes that has moved.
                    format: int64
                    type: integer
                  rebalanceProgressConfigMap:
                    description: The ConfigMap with the progress.
                    type: string
                type: object
              proposal:
                description: The moves that an approval starts.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              sessionId:
                description: Changes with each proposal.
                type: string
              state:
                description: PendingProposal, ProposalReady, Rebalancing, Ready, Stopped or NotReady.
                type: string
            type: object
            x-kubernetes-preserve-unknown-fields: true
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources:
      status: {}
