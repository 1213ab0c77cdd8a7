---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  labels:
    app: strimzi
    strimzi.io/crd-install: "true"
  name: kafkaconnectors.kafka.strimzi.io
spec:
  conversion:
    strategy: None
  group: kafka.strimzi.io
  names:
    categories:
    - strimzi
    kind: KafkaConnector
    listKind: KafkaConnectorList
    plural: kafkaconnectors
    shortNames:
    - kctr
    singular: kafkaconnector
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .metadata.labels.strimzi\.io/cluster
      name: CLUSTER
      type: string
    - jsonPath: .spec.class
      name: CONNECTOR CLASS
      type: string
    - jsonPath: .spec.tasksMax
      name: MAX TASKS
      type: integer
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: READY
      type: string
    - jsonPath: .status.connectorStatus.connector.state
      name: STATE
      priority: 1
      type: string
    - jsonPath: .metadata.annotations.strimzi\.io/pause-reconciliation
      name: PAUSED
      type: string
    name: v1beta2
    schema:
      openAPIV3Schema:
        description: A connector of a KafkaConnect; the label strimzi.io/cluster names that.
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
              alterOffsets:
                description: Where new offsets come from.
                properties:
                  fromConfigMap:
                    description: The ConfigMap with the new offsets.
                    properties:
                      name:
                        description: Name of the ConfigMap.
                        type: string
                    type: object
                required:
                - fromConfigMap
                type: object
              autoRestart:
                description: Restarts the connector and its tasks when they fail. MirrorMaker's connectors have that by default.
                properties:
                  enabled:
                    description: 'Whether failures cause a restart. Default: true.'
                    type: boolean
                  maxRestarts:
                    description: Most restarts in a row; no limit when absent.
                    format: int64
                    maximum: 2147483647
                    minimum: 0
                    type: integer
                type: object
              class:
                description: Java class of the connector; status.connectorPlugins of the KafkaConnect lists them.
                type: string
              config:
                description: Options of the connector.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              listOffsets:
                description: Where offsets are listed.
                properties:
                  toConfigMap:
                    description: The ConfigMap that gets the offsets.
                    properties:
                      name:
                        description: Name of the ConfigMap.
                        type: string
                    type: object
                required:
                - toConfigMap
                type: object
              pause:
                description: Pauses the connector; use state. Deprecated.
                type: boolean
              state:
                description: 'Whether the connector runs. running: The connector and its tasks run. paused: The tasks stay, but do no work. stopped: There are no tasks.'
                enum:
                - running
                - paused
                - stopped
                type: string
              tasksMax:
                description: Most tasks of the connector.
                format: int64
                maximum: 2147483647
                minimum: 1
                type: integer
              version:
                description: Version or range of versions of the plugin, from Kafka 4.1 on.
                type: string
            required:
            - class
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
              autoRestart:
                description: Automatic restarts since the connector last ran without failure.
                properties:
                  connectorName:
                    description: Name of the connector.
                    type: string
                  count:
                    description: Number of automatic restarts.
                    format: int64
                    type: integer
                  lastRestartTimestamp:
                    description: Time of the last one.
                    type: string
                type: object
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
              connectorStatus:
                description: State of the connector and its tasks, as Connect reports it.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              observedGeneration:
                description: The generation of the resource that this status is about.
                format: int64
                type: integer
              sync:
                description: Requests and restarts that are done, by connector.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              tasksMax:
                description: That of the spec, or else the number of tasks.
                format: int64
                type: integer
              topics:
                description: Topics that the connector has used.
                items:
                  type: string
                type: array
            type: object
            x-kubernetes-preserve-unknown-fields: true
        required:
        - spec
        type: object
    served: true
    storage: false
    subresources:
      scale:
        specReplicasPath: .spec.tasksMax
        statusReplicasPath: .status.tasksMax
      status: {}
  - additionalPrinterColumns:
    - jsonPath: .metadata.labels.strimzi\.io/cluster
      name: CLUSTER
      type: string
    - jsonPath: .spec.class
      name: CONNECTOR CLASS
      type: string
    - jsonPath: .spec.tasksMax
      name: MAX TASKS
      type: integer
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: READY
      type: string
    - jsonPath: .status.connectorStatus.connector.state
      name: STATE
      priority: 1
      type: string
    - jsonPath: .metadata.annotations.strimzi\.io/pause-reconciliation
      name: PAUSED
      type: string
    name: v1
    schema:
      openAPIV3Schema:
        description: A connector of a KafkaConnect; the label strimzi.io/cluster names that.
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
              alterOffsets:
                description: Where new offsets come from.
                properties:
                  fromConfigMap:
                    description: The ConfigMap with the new offsets.
                    properties:
                      name:
                        description: Name of the ConfigMap.
                        type: string
                    type: object
                required:
                - fromConfigMap
                type: object
              autoRestart:
                description: Restarts the connector and its tasks when they fail. MirrorMaker's connectors have that by default.
                properties:
                  enabled:
                    description: 'Whether failures cause a restart. Default: true.'
                    type: boolean
                  maxRestarts:
                    description: Most restarts in a row; no limit when absent.
                    format: int64
                    maximum: 2147483647
                    minimum: 0
                    type: integer
                type: object
              class:
                description: Java class of the connector; status.connectorPlugins of the KafkaConnect lists them.
                type: string
              config:
                description: Options of the connector.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              listOffsets:
                description: Where offsets are listed.
                properties:
                  toConfigMap:
                    description: The ConfigMap that gets the offsets.
                    properties:
                      name:
                        description: Name of the ConfigMap.
                        type: string
                    type: object
                required:
                - toConfigMap
                type: object
              pause:
                description: Pauses the connector; use state. Deprecated.
                type: boolean
              state:
                description: 'Whether the connector runs. running: The connector and its tasks run. paused: The tasks stay, but do no work. stopped: There are no tasks.'
                enum:
                - running
                - paused
                - stopped
                type: string
              tasksMax:
                description: Most tasks of the connector.
                format: int64
                maximum: 2147483647
                minimum: 1
                type: integer
              version:
                description: Version or range of versions of the plugin, from Kafka 4.1 on.
                type: string
            required:
            - class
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
              autoRestart:
                description: Automatic restarts since the connector last ran without failure.
                properties:
                  connectorName:
                    description: Name of the connector.
                    type: string
                  count:
                    description: Number of automatic restarts.
                    format: int64
                    type: integer
                  lastRestartTimestamp:
                    description: Time of the last one.
                    type: string
                type: object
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
              connectorStatus:
                description: State of the connector and its tasks, as Connect reports it.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              observedGeneration:
                description: The generation of the resource that this status is about.
                format: int64
                type: integer
              sync:
                description: Requests and restarts that are done, by connector.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              tasksMax:
                description: That of the spec, or else the number of tasks.
                format: int64
                type: integer
              topics:
                description: Topics that the connector has used.
                items:
                  type: string
                type: array
            type: object
            x-kubernetes-preserve-unknown-fields: true
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources:
      scale:
        specReplicasPath: .spec.tasksMax
        statusReplicasPath: .status.tasksMax
      status: {}
