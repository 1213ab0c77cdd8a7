---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  labels:
    app: strimzi
    servicebinding.io/provisioned-service: "true"
    strimzi.io/crd-install: "true"
  name: kafkaaccesses.access.strimzi.io
spec:
  conversion:
    strategy: None
  group: access.strimzi.io
  names:
    categories:
    - strimzi
    kind: KafkaAccess
    listKind: KafkaAccessList
    plural: kafkaaccesses
    shortNames:
    - ka
    singular: kafkaaccess
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.kafka.listener
      name: LISTENER
      type: string
    - jsonPath: .spec.kafka.name
      name: CLUSTER
      type: string
    - jsonPath: .spec.user.name
      name: USER
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: READY
      type: string
    - jsonPath: .metadata.annotations.strimzi\.io/pause-reconciliation
      name: PAUSED
      type: string
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: A Secret with the addresses and the CA of a Kafka cluster, and a user's credentials.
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
              kafka:
                description: The cluster that the application connects to.
                properties:
                  listener:
                    description: Name of a listener. The default is the first by name that suits the user, and internal listeners come first.
                    type: string
                  name:
                    description: Name of the Kafka.
                    type: string
                  namespace:
                    description: Its namespace; that of the KafkaAccess when absent.
                    type: string
                required:
                - name
                type: object
              secretName:
                description: Name of the Secret; that of the KafkaAccess when absent.
                type: string
              template:
                description: Labels and annotations of the Secret.
                properties:
                  secret:
                    description: The Secret for the application.
                    properties:
                      metadata:
                        description: Labels and annotations of the object.
                        properties:
                          annotations:
                            additionalProperties:
                              type: string
                            description: Annotations, beside those that millrace sets.
                            type: object
                          labels:
                            additionalProperties:
                              type: string
                            description: Labels, beside those that millrace sets.
                            type: object
                        type: object
                    type: object
                type: object
              user:
                description: Whose credentials the Secret has. A user of another namespace must list this one in its annotation millrace.io/access-namespaces.
                properties:
                  apiGroup:
                    description: API group of the user.
                    pattern: ^kafka\.strimzi\.io$
                    type: string
                  kind:
                    description: Kind of the user.
                    pattern: ^KafkaUser$
                    type: string
                  name:
                    description: Name of the KafkaUser.
                    type: string
                  namespace:
                    description: Its namespace; that of the KafkaAccess when absent.
                    type: string
                required:
                - apiGroup
                - kind
                - name
                type: object
            required:
            - kafka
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
              binding:
                description: The Secret, as the Service Binding specification names it.
                properties:
                  name:
                    description: Name of the Secret.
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
              observedGeneration:
                description: The generation of the resource that this status is about.
                format: int64
                type: integer
              sourceWithoutConsent:
                description: NAMESPACE/SECRET/KEY that a copy from before millrace 0.5 follows without the consent of that Secret; or none, or unknown.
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
