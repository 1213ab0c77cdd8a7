---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  labels:
    app: strimzi
    strimzi.io/crd-install: "true"
  name: kafkausers.kafka.strimzi.io
spec:
  conversion:
    strategy: None
  group: kafka.strimzi.io
  names:
    categories:
    - strimzi
    kind: KafkaUser
    listKind: KafkaUserList
    plural: kafkausers
    shortNames:
    - ku
    singular: kafkauser
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .metadata.labels.strimzi\.io/cluster
      name: CLUSTER
      type: string
    - jsonPath: .spec.authentication.type
      name: AUTHENTICATION
      type: string
    - jsonPath: .spec.authorization.type
      name: AUTHORIZATION
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: READY
      type: string
    - jsonPath: .metadata.annotations.strimzi\.io/pause-reconciliation
      name: PAUSED
      type: string
    name: v1beta2
    schema:
      openAPIV3Schema:
        description: A user of a Kafka cluster; the label strimzi.io/cluster names the cluster.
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
              authentication:
                description: How the user authenticates. Without it no credentials are made.
                properties:
                  password:
                    description: A password of your choice; one is generated when absent.
                    properties:
                      valueFrom:
                        description: Where the password is stored.
                        properties:
                          secretKeyRef:
                            description: A key of a Secret in the user's namespace.
                            properties:
                              key:
                                description: The key that holds the password.
                                type: string
                              name:
                                description: Name of the Secret.
                                type: string
                              optional:
                                description: Whether a password is generated while the key is missing.
                                type: boolean
                            required:
                            - name
                            - key
                            type: object
                        required:
                        - secretKeyRef
                        type: object
                    required:
                    - valueFrom
                    type: object
                  renewalDays:
                    description: 'How long before it expires the certificate is renewed; given together with validityDays. Unit: days.'
                    format: int64
                    maximum: 36500
                    minimum: 1
                    type: integer
                  type:
                    description: 'How the user authenticates. tls: millrace issues a key and a certificate. tls-external: The user brings a certificate issued elsewhere. scram-sha-512: The user has a password.'
                    enum:
                    - tls
                    - tls-external
                    - scram-sha-512
                    type: string
                  validityDays:
                    description: 'How long the certificate is valid; the validity of the clients CA when absent. Unit: days.'
                    format: int64
                    maximum: 36500
                    minimum: 1
                    type: integer
                required:
                - type
                type: object
                x-kubernetes-validations:
                - message: validityDays and renewalDays belong to type tls; remove them
                  rule: self.type == 'tls' || (!has(self.validityDays) && !has(self.renewalDays))
                - message: validityDays and renewalDays go together; set both or none
                  rule: has(self.renewalDays) == has(self.validityDays)
                - message: renewalDays must be less than validityDays
                  rule: '!has(self.renewalDays) || !has(self.validityDays) || self.renewalDays < self.validityDays'
              authorization:
                description: What the user may do.
                properties:
                  acls:
                    description: All rules of the user. Other rules for this user are removed from Kafka.
                    items:
                      properties:
                        host:
                          description: IP address of the client; every address when absent or "*".
                          type: string
                        operation:
                          description: A single operation; use operations instead. Deprecated.
                          pattern: ^(^(Read|Write|Create|Delete|Alter|Describe|ClusterAction|AlterConfigs|DescribeConfigs|IdempotentWrite|All)$)$
                          type: string
                        operations:
                          description: What is allowed or denied.
                          items:
                            pattern: ^(^(Read|Write|Create|Delete|Alter|Describe|ClusterAction|AlterConfigs|DescribeConfigs|IdempotentWrite|All)$)$
                            type: string
                          type: array
                        resource:
                          description: What the rule applies to.
                          properties:
                            name:
                              description: Its name. The cluster has none.
                              type: string
                            patternType:
                              description: 'How the name is matched. literal: Exactly this name, or every name for "*". prefix: Every name that begins with this text. Default: literal.'
                              enum:
                              - literal
                              - prefix
                              type: string
                            type:
                              description: 'The kind of resource in Kafka. topic: A topic. group: A consumer group. cluster: The cluster as a whole. transactionalId: The id of a transactional producer.'
                              enum:
                              - topic
                              - group
                              - cluster
                              - transactionalId
                              type: string
                          required:
                          - type
                          type: object
                        type:
                          description: 'Whether the rule allows or denies. allow: The user may do it. deny: The user may not do it, even if another rule allows it. Default: allow.'
                          enum:
                          - allow
                          - deny
                          type: string
                      required:
                      - resource
                      type: object
                    type: array
                  type:
                    description: 'The kind of authorization. simple: ACLs that Kafka''s authorizer keeps.'
                    enum:
                    - simple
                    type: string
                required:
                - type
                type: object
              quotas:
                description: How much the user may use.
                properties:
                  consumerByteRate:
                    description: 'How fast the user may read from each broker. Unit: bytes per second.'
                    format: int64
                    maximum: 2147483647
                    minimum: 0
                    type: integer
                  controllerMutationRate:
                    description: 'How fast the user may create and delete partitions. Unit: partitions per second.'
                    type: number
                  producerByteRate:
                    description: 'How fast the user may write to each broker. Unit: bytes per second.'
                    format: int64
                    maximum: 2147483647
                    minimum: 0
                    type: integer
                  requestPercentage:
                    description: 'How much time each broker may spend on the user''s requests. Unit: percent of one thread.'
                    format: int64
                    maximum: 2147483647
                    minimum: 0
                    type: integer
                type: object
              template:
                description: Labels and annotations of the user's Secret.
                properties:
                  secret:
                    description: The Secret with the user's credentials.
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
              manages:
                description: What the resource manages in Kafka (acls, scram, quotas), and under which name. Further keys record what Kafka last had.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              observedGeneration:
                description: The generation of the resource that this status is about.
                format: int64
                type: integer
              scramRevision:
                description: A salted digest of the password that was last written to Kafka.
                type: string
              secret:
                description: Secret that holds the credentials.
                type: string
              username:
                description: The user's name in Kafka.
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
    - jsonPath: .spec.authentication.type
      name: AUTHENTICATION
      type: string
    - jsonPath: .spec.authorization.type
      name: AUTHORIZATION
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: READY
      type: string
    - jsonPath: .metadata.annotations.strimzi\.io/pause-reconciliation
      name: PAUSED
      type: string
    name: v1
    schema:
      openAPIV3Schema:
        description: A user of a Kafka cluster; the label strimzi.io/cluster names the cluster.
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
              authentication:
                description: How the user authenticates. Without it no credentials are made.
                properties:
                  password:
                    description: A password of your choice; one is generated when absent.
                    properties:
                      valueFrom:
                        description: Where the password is stored.
                        properties:
                          secretKeyRef:
                            description: A key of a Secret in the user's namespace.
                            properties:
                              key:
                                description: The key that holds the password.
                                type: string
                              name:
                                description: Name of the Secret.
                                type: string
                              optional:
                                description: Whether a password is generated while the key is missing.
                                type: boolean
                            required:
                            - name
                            - key
                            type: object
                        required:
                        - secretKeyRef
                        type: object
                    required:
                    - valueFrom
                    type: object
                  renewalDays:
                    description: 'How long before it expires the certificate is renewed; given together with validityDays. Unit: days.'
                    format: int64
                    maximum: 36500
                    minimum: 1
                    type: integer
                  type:
                    description: 'How the user authenticates. tls: millrace issues a key and a certificate. tls-external: The user brings a certificate issued elsewhere. scram-sha-512: The user has a password.'
                    enum:
                    - tls
                    - tls-external
                    - scram-sha-512
                    type: string
                  validityDays:
                    description: 'How long the certificate is valid; the validity of the clients CA when absent. Unit: days.'
                    format: int64
                    maximum: 36500
                    minimum: 1
                    type: integer
                required:
                - type
                type: object
                x-kubernetes-validations:
                - message: validityDays and renewalDays belong to type tls; remove them
                  rule: self.type == 'tls' || (!has(self.validityDays) && !has(self.renewalDays))
                - message: validityDays and renewalDays go together; set both or none
                  rule: has(self.renewalDays) == has(self.validityDays)
                - message: renewalDays must be less than validityDays
                  rule: '!has(self.renewalDays) || !has(self.validityDays) || self.renewalDays < self.validityDays'
              authorization:
                description: What the user may do.
                properties:
                  acls:
                    description: All rules of the user. Other rules for this user are removed from Kafka.
                    items:
                      properties:
                        host:
                          description: IP address of the client; every address when absent or "*".
                          type: string
                        operation:
                          description: A single operation; use operations instead. Deprecated.
                          pattern: ^(^(Read|Write|Create|Delete|Alter|Describe|ClusterAction|AlterConfigs|DescribeConfigs|IdempotentWrite|All)$)$
                          type: string
                        operations:
                          description: What is allowed or denied.
                          items:
                            pattern: ^(^(Read|Write|Create|Delete|Alter|Describe|ClusterAction|AlterConfigs|DescribeConfigs|IdempotentWrite|All)$)$
                            type: string
                          type: array
                        resource:
                          description: What the rule applies to.
                          properties:
                            name:
                              description: Its name. The cluster has none.
                              type: string
                            patternType:
                              description: 'How the name is matched. literal: Exactly this name, or every name for "*". prefix: Every name that begins with this text. Default: literal.'
                              enum:
                              - literal
                              - prefix
                              type: string
                            type:
                              description: 'The kind of resource in Kafka. topic: A topic. group: A consumer group. cluster: The cluster as a whole. transactionalId: The id of a transactional producer.'
                              enum:
                              - topic
                              - group
                              - cluster
                              - transactionalId
                              type: string
                          required:
                          - type
                          type: object
                        type:
                          description: 'Whether the rule allows or denies. allow: The user may do it. deny: The user may not do it, even if another rule allows it. Default: allow.'
                          enum:
                          - allow
                          - deny
                          type: string
                      required:
                      - resource
                      type: object
                    type: array
                  type:
                    description: 'The kind of authorization. simple: ACLs that Kafka''s authorizer keeps.'
                    enum:
                    - simple
                    type: string
                required:
                - type
                type: object
              quotas:
                description: How much the user may use.
                properties:
                  consumerByteRate:
                    description: 'How fast the user may read from each broker. Unit: bytes per second.'
                    format: int64
                    maximum: 2147483647
                    minimum: 0
                    type: integer
                  controllerMutationRate:
                    description: 'How fast the user may create and delete partitions. Unit: partitions per second.'
                    type: number
                  producerByteRate:
                    description: 'How fast the user may write to each broker. Unit: bytes per second.'
                    format: int64
                    maximum: 2147483647
                    minimum: 0
                    type: integer
                  requestPercentage:
                    description: 'How much time each broker may spend on the user''s requests. Unit: percent of one thread.'
                    format: int64
                    maximum: 2147483647
                    minimum: 0
                    type: integer
                type: object
              template:
                description: Labels and annotations of the user's Secret.
                properties:
                  secret:
                    description: The Secret with the user's credentials.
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
              manages:
                description: What the resource manages in Kafka (acls, scram, quotas), and under which name. Further keys record what Kafka last had.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              observedGeneration:
                description: The generation of the resource that this status is about.
                format: int64
                type: integer
              scramRevision:
                description: A salted digest of the password that was last written to Kafka.
                type: string
              secret:
                description: Secret that holds the credentials.
                type: string
              username:
                description: The user's name in Kafka.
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
    - jsonPath: .spec.authentication.type
      name: AUTHENTICATION
      type: string
    - jsonPath: .spec.authorization.type
      name: AUTHORIZATION
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: READY
      type: string
    - jsonPath: .metadata.annotations.strimzi\.io/pause-reconciliation
      name: PAUSED
      type: string
    name: v1beta1
    schema:
      openAPIV3Schema:
        description: A user of a Kafka cluster; the label strimzi.io/cluster names the cluster.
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
              authentication:
                description: How the user authenticates. Without it no credentials are made.
                properties:
                  password:
                    description: A password of your choice; one is generated when absent.
                    properties:
                      valueFrom:
                        description: Where the password is stored.
                        properties:
                          secretKeyRef:
                            description: A key of a Secret in the user's namespace.
                            properties:
                              key:
                                description: The key that holds the password.
                                type: string
                              name:
                                description: Name of the Secret.
                                type: string
                              optional:
                                description: Whether a password is generated while the key is missing.
                                type: boolean
                            required:
                            - name
                            - key
                            type: object
                        required:
                        - secretKeyRef
                        type: object
                    required:
                    - valueFrom
                    type: object
                  renewalDays:
                    description: 'How long before it expires the certificate is renewed; given together with validityDays. Unit: days.'
                    format: int64
                    maximum: 36500
                    minimum: 1
                    type: integer
                  type:
                    description: 'How the user authenticates. tls: millrace issues a key and a certificate. tls-external: The user brings a certificate issued elsewhere. scram-sha-512: The user has a password.'
                    enum:
                    - tls
                    - tls-external
                    - scram-sha-512
                    type: string
                  validityDays:
                    description: 'How long the certificate is valid; the validity of the clients CA when absent. Unit: days.'
                    format: int64
                    maximum: 36500
                    minimum: 1
                    type: integer
                required:
                - type
                type: object
                x-kubernetes-validations:
                - message: validityDays and renewalDays belong to type tls; remove them
                  rule: self.type == 'tls' || (!has(self.validityDays) && !has(self.renewalDays))
                - message: validityDays and renewalDays go together; set both or none
                  rule: has(self.renewalDays) == has(self.validityDays)
                - message: renewalDays must be less than validityDays
                  rule: '!has(self.renewalDays) || !has(self.validityDays) || self.renewalDays < self.validityDays'
              authorization:
                description: What the user may do.
                properties:
                  acls:
                    description: All rules of the user. Other rules for this user are removed from Kafka.
                    items:
                      properties:
                        host:
                          description: IP address of the client; every address when absent or "*".
                          type: string
                        operation:
                          description: A single operation; use operations instead. Deprecated.
                          pattern: ^(^(Read|Write|Create|Delete|Alter|Describe|ClusterAction|AlterConfigs|DescribeConfigs|IdempotentWrite|All)$)$
                          type: string
                        operations:
                          description: What is allowed or denied.
                          items:
                            pattern: ^(^(Read|Write|Create|Delete|Alter|Describe|ClusterAction|AlterConfigs|DescribeConfigs|IdempotentWrite|All)$)$
                            type: string
                          type: array
                        resource:
                          description: What the rule applies to.
                          properties:
                            name:
                              description: Its name. The cluster has none.
                              type: string
                            patternType:
                              description: 'How the name is matched. literal: Exactly this name, or every name for "*". prefix: Every name that begins with this text. Default: literal.'
                              enum:
                              - literal
                              - prefix
                              type: string
                            type:
                              description: 'The kind of resource in Kafka. topic: A topic. group: A consumer group. cluster: The cluster as a whole. transactionalId: The id of a transactional producer.'
                              enum:
                              - topic
                              - group
                              - cluster
                              - transactionalId
                              type: string
                          required:
                          - type
                          type: object
                        type:
                          description: 'Whether the rule allows or denies. allow: The user may do it. deny: The user may not do it, even if another rule allows it. Default: allow.'
                          enum:
                          - allow
                          - deny
                          type: string
                      required:
                      - resource
                      type: object
                    type: array
                  type:
                    description: 'The kind of authorization. simple: ACLs that Kafka''s authorizer keeps.'
                    enum:
                    - simple
                    type: string
                required:
                - type
                type: object
              quotas:
                description: How much the user may use.
                properties:
                  consumerByteRate:
                    description: 'How fast the user may read from each broker. Unit: bytes per second.'
                    format: int64
                    maximum: 2147483647
                    minimum: 0
                    type: integer
                  controllerMutationRate:
                    description: 'How fast the user may create and delete partitions. Unit: partitions per second.'
                    type: number
                  producerByteRate:
                    description: 'How fast the user may write to each broker. Unit: bytes per second.'
                    format: int64
                    maximum: 2147483647
                    minimum: 0
                    type: integer
                  requestPercentage:
                    description: 'How much time each broker may spend on the user''s requests. Unit: percent of one thread.'
                    format: int64
                    maximum: 2147483647
                    minimum: 0
                    type: integer
                type: object
              template:
                description: Labels and annotations of the user's Secret.
                properties:
                  secret:
                    description: The Secret with the user's credentials.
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
              manages:
                description: What the resource manages in Kafka (acls, scram, quotas), and under which name. Further keys record what Kafka last had.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              observedGeneration:
                description: The generation of the resource that this status is about.
                format: int64
                type: integer
              scramRevision:
                description: A salted digest of the password that was last written to Kafka.
                type: string
              secret:
                description: Secret that holds the credentials.
                type: string
              username:
                description: The user's name in Kafka.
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
    - jsonPath: .spec.authentication.type
      name: AUTHENTICATION
      type: string
    - jsonPath: .spec.authorization.type
      name: AUTHORIZATION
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
        description: A user of a Kafka cluster; the label strimzi.io/cluster names the cluster.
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
              authentication:
                description: How the user authenticates. Without it no credentials are made.
                properties:
                  password:
                    description: A password of your choice; one is generated when absent.
                    properties:
                      valueFrom:
                        description: Where the password is stored.
                        properties:
                          secretKeyRef:
                            description: A key of a Secret in the user's namespace.
                            properties:
                              key:
                                description: The key that holds the password.
                                type: string
                              name:
                                description: Name of the Secret.
                                type: string
                              optional:
                                description: Whether a password is generated while the key is missing.
                                type: boolean
                            required:
                            - name
                            - key
                            type: object
                        required:
                        - secretKeyRef
                        type: object
                    required:
                    - valueFrom
                    type: object
                  renewalDays:
                    description: 'How long before it expires the certificate is renewed; given together with validityDays. Unit: days.'
                    format: int64
                    maximum: 36500
                    minimum: 1
                    type: integer
                  type:
                    description: 'How the user authenticates. tls: millrace issues a key and a certificate. tls-external: The user brings a certificate issued elsewhere. scram-sha-512: The user has a password.'
                    enum:
                    - tls
                    - tls-external
                    - scram-sha-512
                    type: string
                  validityDays:
                    description: 'How long the certificate is valid; the validity of the clients CA when absent. Unit: days.'
                    format: int64
                    maximum: 36500
                    minimum: 1
                    type: integer
                required:
                - type
                type: object
                x-kubernetes-validations:
                - message: validityDays and renewalDays belong to type tls; remove them
                  rule: self.type == 'tls' || (!has(self.validityDays) && !has(self.renewalDays))
                - message: validityDays and renewalDays go together; set both or none
                  rule: has(self.renewalDays) == has(self.validityDays)
                - message: renewalDays must be less than validityDays
                  rule: '!has(self.renewalDays) || !has(self.validityDays) || self.renewalDays < self.validityDays'
              authorization:
                description: What the user may do.
                properties:
                  acls:
                    description: All rules of the user. Other rules for this user are removed from Kafka.
                    items:
                      properties:
                        host:
                          description: IP address of the client; every address when absent or "*".
                          type: string
                        operation:
                          description: A single operation; use operations instead. Deprecated.
                          pattern: ^(^(Read|Write|Create|Delete|Alter|Describe|ClusterAction|AlterConfigs|DescribeConfigs|IdempotentWrite|All)$)$
                          type: string
                        operations:
                          description: What is allowed or denied.
                          items:
                            pattern: ^(^(Read|Write|Create|Delete|Alter|Describe|ClusterAction|AlterConfigs|DescribeConfigs|IdempotentWrite|All)$)$
                            type: string
                          type: array
                        resource:
                          description: What the rule applies to.
                          properties:
                            name:
                              description: Its name. The cluster has none.
                              type: string
                            patternType:
                              description: 'How the name is matched. literal: Exactly this name, or every name for "*". prefix: Every name that begins with this text. Default: literal.'
                              enum:
                              - literal
                              - prefix
                              type: string
                            type:
                              description: 'The kind of resource in Kafka. topic: A topic. group: A consumer group. cluster: The cluster as a whole. transactionalId: The id of a transactional producer.'
                              enum:
                              - topic
                              - group
                              - cluster
                              - transactionalId
                              type: string
                          required:
                          - type
                          type: object
                        type:
                          description: 'Whether the rule allows or denies. allow: The user may do it. deny: The user may not do it, even if another rule allows it. Default: allow.'
                          enum:
                          - allow
                          - deny
                          type: string
                      required:
                      - resource
                      type: object
                    type: array
                  type:
                    description: 'The kind of authorization. simple: ACLs that Kafka''s authorizer keeps.'
                    enum:
                    - simple
                    type: string
                required:
                - type
                type: object
              quotas:
                description: How much the user may use.
                properties:
                  consumerByteRate:
                    description: 'How fast the user may read from each broker. Unit: bytes per second.'
                    format: int64
                    maximum: 2147483647
                    minimum: 0
                    type: integer
                  controllerMutationRate:
                    description: 'How fast the user may create and delete partitions. Unit: partitions per second.'
                    type: number
                  producerByteRate:
                    description: 'How fast the user may write to each broker. Unit: bytes per second.'
                    format: int64
                    maximum: 2147483647
                    minimum: 0
                    type: integer
                  requestPercentage:
                    description: 'How much time each broker may spend on the user''s requests. Unit: percent of one thread.'
                    format: int64
                    maximum: 2147483647
                    minimum: 0
                    type: integer
                type: object
              template:
                description: Labels and annotations of the user's Secret.
                properties:
                  secret:
                    description: The Secret with the user's credentials.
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
              manages:
                description: What the resource manages in Kafka (acls, scram, quotas), and under which name. Further keys record what Kafka last had.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              observedGeneration:
                description: The generation of the resource that this status is about.
                format: int64
                type: integer
              scramRevision:
                description: A salted digest of the password that was last written to Kafka.
                type: string
              secret:
                description: Secret that holds the credentials.
                type: string
              username:
                description: The user's name in Kafka.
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
