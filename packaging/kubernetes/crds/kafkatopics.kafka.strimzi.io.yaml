---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  labels:
    app: strimzi
    strimzi.io/crd-install: "true"
  name: kafkatopics.kafka.strimzi.io
spec:
  conversion:
    strategy: None
  group: kafka.strimzi.io
  names:
    categories:
    - strimzi
    kind: KafkaTopic
    listKind: KafkaTopicList
    plural: kafkatopics
    shortNames:
    - kt
    singular: kafkatopic
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .metadata.labels.strimzi\.io/cluster
      name: CLUSTER
      type: string
    - jsonPath: .spec.partitions
      name: PARTITIONS
      type: integer
    - jsonPath: .spec.replicas
      name: REPLICATION FACTOR
      type: integer
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: READY
      type: string
    - jsonPath: .status.topicName
      name: TOPIC
      priority: 1
      type: string
    - jsonPath: .metadata.annotations.strimzi\.io/pause-reconciliation
      name: PAUSED
      type: string
    name: v1beta2
    schema:
      openAPIV3Schema:
        description: A topic of a Kafka cluster; the label strimzi.io/cluster names the cluster.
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
              config:
                description: Options of the topic, such as retention.ms. The brokers' defaults apply to all others.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              partitions:
                description: Number of partitions; the brokers' num.partitions when absent. It can only grow.
                format: int64
                maximum: 2147483647
                minimum: 1
                type: integer
              replicas:
                description: Copies of each partition; the brokers' default.replication.factor when absent. A change moves data.
                format: int64
                maximum: 32767
                minimum: 1
                type: integer
              topicName:
                description: Name of the topic in Kafka; metadata.name when absent. It cannot change.
                type: string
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
              cluster:
                description: Namespace and name of its Kafka.
                type: string
              clusterId:
                description: Id of the cluster that has the topic.
                type: string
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
              observedGeneration:
                description: The generation of the resource that this status is about.
                format: int64
                type: integer
              replicasChange:
                description: A change of spec.replicas that is under way.
                properties:
                  message:
                    description: How far the change is.
                    type: string
                  sessionId:
                    description: Set while the procedure of the Kafka carries out the change.
                    type: string
                  state:
                    description: Either pending or ongoing.
                    type: string
                  targetReplicas:
                    description: The number of replicas after the change.
                    format: int64
                    type: integer
                type: object
              sync:
                description: The state of the three-way merge.
                properties:
                  agreed:
                    description: The last values on which the resource and Kafka agreed.
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  deletedInKafka:
                    description: The topic is gone, so the resource is being deleted.
                    type: boolean
                  givenMinimum:
                    description: millrace has set min.insync.replicas to 1, because the topic has fewer than three replicas.
                    type: boolean
                  recreated:
                    description: Another client deleted the topic and created it again, so deleting the resource keeps it.
                    type: boolean
                  sending:
                    description: Fields that are being changed in Kafka.
                    items:
                      type: string
                    type: array
                  taken:
                    description: Options that the resource took from Kafka. An edit of one that could lose messages needs an approval.
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  taking:
                    description: Fields that are being changed in the resource.
                    items:
                      type: string
                    type: array
                  target:
                    description: New values of the fields that are being changed.
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                type: object
              topicId:
                description: Id of the topic. Deleting the resource deletes only the topic with this id.
                type: string
              topicName:
                description: Name of the topic in Kafka.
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
    - jsonPath: .spec.partitions
      name: PARTITIONS
      type: integer
    - jsonPath: .spec.replicas
      name: REPLICATION FACTOR
      type: integer
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: READY
      type: string
    - jsonPath: .status.topicName
      name: TOPIC
      priority: 1
      type: string
    - jsonPath: .metadata.annotations.strimzi\.io/pause-reconciliation
      name: PAUSED
      type: string
    name: v1
    schema:
      openAPIV3Schema:
        description: A topic of a Kafka cluster; the label strimzi.io/cluster names the cluster.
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
              config:
                description: Options of the topic, such as retention.ms. The brokers' defaults apply to all others.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              partitions:
                description: Number of partitions; the brokers' num.partitions when absent. It can only grow.
                format: int64
                maximum: 2147483647
                minimum: 1
                type: integer
              replicas:
                description: Copies of each partition; the brokers' default.replication.factor when absent. A change moves data.
                format: int64
                maximum: 32767
                minimum: 1
                type: integer
              topicName:
                description: Name of the topic in Kafka; metadata.name when absent. It cannot change.
                type: string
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
              cluster:
                description: Namespace and name of its Kafka.
                type: string
              clusterId:
                description: Id of the cluster that has the topic.
                type: string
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
              observedGeneration:
                description: The generation of the resource that this status is about.
                format: int64
                type: integer
              replicasChange:
                description: A change of spec.replicas that is under way.
                properties:
                  message:
                    description: How far the change is.
                    type: string
                  sessionId:
                    description: Set while the procedure of the Kafka carries out the change.
                    type: string
                  state:
                    description: Either pending or ongoing.
                    type: string
                  targetReplicas:
                    description: The number of replicas after the change.
                    format: int64
                    type: integer
                type: object
              sync:
                description: The state of the three-way merge.
                properties:
                  agreed:
                    description: The last values on which the resource and Kafka agreed.
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  deletedInKafka:
                    description: The topic is gone, so the resource is being deleted.
                    type: boolean
                  givenMinimum:
                    description: millrace has set min.insync.replicas to 1, because the topic has fewer than three replicas.
                    type: boolean
                  recreated:
                    description: Another client deleted the topic and created it again, so deleting the resource keeps it.
                    type: boolean
                  sending:
                    description: Fields that are being changed in Kafka.
                    items:
                      type: string
                    type: array
                  taken:
                    description: Options that the resource took from Kafka. An edit of one that could lose messages needs an approval.
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  taking:
                    description: Fields that are being changed in the resource.
                    items:
                      type: string
                    type: array
                  target:
                    description: New values of the fields that are being changed.
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                type: object
              topicId:
                description: Id of the topic. Deleting the resource deletes only the topic with this id.
                type: string
              topicName:
                description: Name of the topic in Kafka.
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
  - additionalPrinterColumns:
    - jsonPath: .metadata.labels.strimzi\.io/cluster
      name: CLUSTER
      type: string
    - jsonPath: .spec.partitions
      name: PARTITIONS
      type: integer
    - jsonPath: .spec.replicas
      name: REPLICATION FACTOR
      type: integer
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: READY
      type: string
    - jsonPath: .status.topicName
      name: TOPIC
      priority: 1
      type: string
    - jsonPath: .metadata.annotations.strimzi\.io/pause-reconciliation
      name: PAUSED
      type: string
    name: v1beta1
    schema:
      openAPIV3Schema:
        description: A topic of a Kafka cluster; the label strimzi.io/cluster names the cluster.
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
              config:
                description: Options of the topic, such as retention.ms. The brokers' defaults apply to all others.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              partitions:
                description: Number of partitions; the brokers' num.partitions when absent. It can only grow.
                format: int64
                maximum: 2147483647
                minimum: 1
                type: integer
              replicas:
                description: Copies of each partition; the brokers' default.replication.factor when absent. A change moves data.
                format: int64
                maximum: 32767
                minimum: 1
                type: integer
              topicName:
                description: Name of the topic in Kafka; metadata.name when absent. It cannot change.
                type: string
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
              cluster:
                description: Namespace and name of its Kafka.
                type: string
              clusterId:
                description: Id of the cluster that has the topic.
                type: string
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
              observedGeneration:
                description: The generation of the resource that this status is about.
                format: int64
                type: integer
              replicasChange:
                description: A change of spec.replicas that is under way.
                properties:
                  message:
                    description: How far the change is.
                    type: string
                  sessionId:
                    description: Set while the procedure of the Kafka carries out the change.
                    type: string
                  state:
                    description: Either pending or ongoing.
                    type: string
                  targetReplicas:
                    description: The number of replicas after the change.
                    format: int64
                    type: integer
                type: object
              sync:
                description: The state of the three-way merge.
                properties:
                  agreed:
                    description: The last values on which the resource and Kafka agreed.
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  deletedInKafka:
                    description: The topic is gone, so the resource is being deleted.
                    type: boolean
                  givenMinimum:
                    description: millrace has set min.insync.replicas to 1, because the topic has fewer than three replicas.
                    type: boolean
                  recreated:
                    description: Another client deleted the topic and created it again, so deleting the resource keeps it.
                    type: boolean
                  sending:
                    description: Fields that are being changed in Kafka.
                    items:
                      type: string
                    type: array
                  taken:
                    description: Options that the resource took from Kafka. An edit of one that could lose messages needs an approval.
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  taking:
                    description: Fields that are being changed in the resource.
                    items:
                      type: string
                    type: array
                  target:
                    description: New values of the fields that are being changed.
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                type: object
              topicId:
                description: Id of the topic. Deleting the resource deletes only the topic with this id.
                type: string
              topicName:
                description: Name of the topic in Kafka.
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
    - jsonPath: .spec.partitions
      name: PARTITIONS
      type: integer
    - jsonPath: .spec.replicas
      name: REPLICATION FACTOR
      type: integer
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: READY
      type: string
    - jsonPath: .status.topicName
      name: TOPIC
      priority: 1
      type: string
    - jsonPath: .metadata.annotations.strimzi\.io/pause-reconciliation
      name: PAUSED
      type: string
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: A topic of a Kafka cluster; the label strimzi.io/cluster names the cluster.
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
              config:
                description: Options of the topic, such as retention.ms. The brokers' defaults apply to all others.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              partitions:
                description: Number of partitions; the brokers' num.partitions when absent. It can only grow.
                format: int64
                maximum: 2147483647
                minimum: 1
                type: integer
              replicas:
                description: Copies of each partition; the brokers' default.replication.factor when absent. A change moves data.
                format: int64
                maximum: 32767
                minimum: 1
                type: integer
              topicName:
                description: Name of the topic in Kafka; metadata.name when absent. It cannot change.
                type: string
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
              cluster:
                description: Namespace and name of its Kafka.
                type: string
              clusterId:
                description: Id of the cluster that has the topic.
                type: string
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
              observedGeneration:
                description: The generation of the resource that this status is about.
                format: int64
                type: integer
              replicasChange:
                description: A change of spec.replicas that is under way.
                properties:
                  message:
                    description: How far the change is.
                    type: string
                  sessionId:
                    description: Set while the procedure of the Kafka carries out the change.
                    type: string
                  state:
                    description: Either pending or ongoing.
                    type: string
                  targetReplicas:
                    description: The number of replicas after the change.
                    format: int64
                    type: integer
                type: object
              sync:
                description: The state of the three-way merge.
                properties:
                  agreed:
                    description: The last values on which the resource and Kafka agreed.
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  deletedInKafka:
                    description: The topic is gone, so the resource is being deleted.
                    type: boolean
                  givenMinimum:
                    description: millrace has set min.insync.replicas to 1, because the topic has fewer than three replicas.
                    type: boolean
                  recreated:
                    description: Another client deleted the topic and created it again, so deleting the resource keeps it.
                    type: boolean
                  sending:
                    description: Fields that are being changed in Kafka.
                    items:
                      type: string
                    type: array
                  taken:
                    description: Options that the resource took from Kafka. An edit of one that could lose messages needs an approval.
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  taking:
                    description: Fields that are being changed in the resource.
                    items:
                      type: string
                    type: array
                  target:
                    description: New values of the fields that are being changed.
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                type: object
              topicId:
                description: Id of the topic. Deleting the resource deletes only the topic with this id.
                type: string
              topicName:
                description: Name of the topic in Kafka.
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
