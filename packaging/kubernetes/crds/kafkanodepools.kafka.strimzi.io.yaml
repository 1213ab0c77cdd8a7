---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  labels:
    app: strimzi
    strimzi.io/crd-install: "true"
  name: kafkanodepools.kafka.strimzi.io
spec:
  conversion:
    strategy: None
  group: kafka.strimzi.io
  names:
    categories:
    - strimzi
    kind: KafkaNodePool
    listKind: KafkaNodePoolList
    plural: kafkanodepools
    shortNames:
    - knp
    singular: kafkanodepool
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.replicas
      name: DESIRED REPLICAS
      type: integer
    - jsonPath: .status.conditions[?(@.type=="NodesReady")].message
      name: NODES
      type: string
    - jsonPath: .status.roles
      name: ROLES
      type: string
    - jsonPath: .status.nodeIds
      name: NODEIDS
      type: string
    name: v1beta2
    schema:
      openAPIV3Schema:
        description: A group of identical nodes of a Kafka cluster; the label strimzi.io/cluster names the cluster.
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
              jvmOptions:
                description: Options of the Java virtual machine; those of the cluster when absent.
                properties:
                  -XX:
                    description: 'Flags of the virtual machine by name: true and false turn a flag on and off, and other values are assigned. MaxRAMPercentage and InitialRAMPercentage replace the defaults of -Xmx and -Xms. Any other flag replaces the default flags, which select and tune G1.'
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  -Xms:
                    description: Initial heap size, such as 512m; 128M by default.
                    pattern: ^[0-9]+[mMgG]?$
                    type: string
                  -Xmx:
                    description: 'Maximum heap size. The default is a share of the memory limit: half for Kafka, at most 5 GiB, three quarters for ZooKeeper, at most 2 GiB. Without a limit it is 1 GiB and 512 MiB on hosts, and Java''s default in a container.'
                    pattern: ^[0-9]+[mMgG]?$
                    type: string
                  gcLoggingEnabled:
                    description: 'Writes the garbage collector''s log to the log of the node. Default: false.'
                    type: boolean
                  javaSystemProperties:
                    description: More system properties of the process.
                    items:
                      properties:
                        name:
                          description: Name of the system property, as in -Dname=value.
                          pattern: ^[A-Za-z0-9][A-Za-z0-9._-]*$
                          type: string
                        value:
                          description: Value of the system property.
                          type: string
                      required:
                      - name
                      type: object
                    type: array
                type: object
              replicas:
                description: Number of nodes in the pool.
                format: int64
                maximum: 1000
                minimum: 0
                type: integer
              resources:
                description: Memory and processor time of each node; those of the cluster when absent.
                properties:
                  claims:
                    description: Claims of dynamically allocated devices. Accepted and kept, but without effect yet.
                    x-kubernetes-preserve-unknown-fields: true
                  limits:
                    description: The limits of one node. A change applies to the running process.
                    properties:
                      cpu:
                        description: 'Processor time, for example 500m for half a core. Unit: cores.'
                        x-kubernetes-int-or-string: true
                      ephemeral-storage:
                        description: Scratch space on the node's disk.
                        x-kubernetes-preserve-unknown-fields: true
                      memory:
                        description: 'Memory, for example 2Gi. Unit: bytes.'
                        x-kubernetes-int-or-string: true
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  requests:
                    description: The resources that are reserved for one node.
                    properties:
                      cpu:
                        description: 'Processor time, for example 500m for half a core. Unit: cores.'
                        x-kubernetes-int-or-string: true
                      ephemeral-storage:
                        description: Scratch space on the node's disk.
                        x-kubernetes-preserve-unknown-fields: true
                      memory:
                        description: 'Memory, for example 2Gi. Unit: bytes.'
                        x-kubernetes-int-or-string: true
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                type: object
              roles:
                description: 'What the nodes do: broker, controller, or both. Beside ZooKeeper there are only brokers.'
                items:
                  pattern: ^(^(controller|broker)$)$
                  type: string
                type: array
              storage:
                description: Where each node of the pool keeps its data.
                properties:
                  class:
                    description: Storage class of the claim; the platform's default when absent.
                    type: string
                  deleteClaim:
                    description: 'Whether the data is deleted with the node. By default a claim outlives its node. Default: false.'
                    type: boolean
                  id:
                    description: Number of the disk, unique within a jbod.
                    format: int64
                    maximum: 2147483647
                    minimum: 0
                    type: integer
                  kraftMetadata:
                    description: 'Marks the volume that holds the metadata log of KRaft; of several it is the first. Without a mark, it is the persistent volume with the lowest id. shared: The metadata log shares this volume with the partitions.'
                    enum:
                    - shared
                    type: string
                  overrides:
                    description: Storage classes of single nodes; use pools for that. Deprecated.
                    items:
                      properties:
                        broker:
                          description: Id of the node.
                          format: int64
                          maximum: 2147483647
                          minimum: 0
                          type: integer
                        class:
                          description: Its storage class; that of the others when absent.
                          type: string
                      type: object
                    maxItems: 1000
                    minItems: 0
                    type: array
                  selector:
                    description: Labels that a volume needs to be bound to the claim.
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  size:
                    description: 'Size of a persistent claim, for example 100Gi. Unit: bytes.'
                    x-kubernetes-int-or-string: true
                  sizeLimit:
                    description: 'Size limit of an ephemeral volume. Where it is not enforced, exceeding it gives a warning. Unit: bytes.'
                    x-kubernetes-int-or-string: true
                  type:
                    description: 'Kind of storage each node gets. ephemeral: Empty whenever the node is created again. persistent-claim: Survives the node; found again by its name and identity. jbod: Several disks, each with its own log directory.'
                    enum:
                    - ephemeral
                    - persistent-claim
                    - jbod
                    type: string
                  volumeAttributesClass:
                    description: Class of volume attributes that may change while the volume is in use.
                    type: string
                  volumes:
                    description: Disks of a jbod, each with its id.
                    items:
                      properties:
                        class:
                          description: Storage class of the claim; the platform's default when absent.
                          type: string
                        deleteClaim:
                          description: 'Whether the data is deleted with the node. By default a claim outlives its node. Default: false.'
                          type: boolean
                        id:
                          description: Number of the disk, unique within a jbod.
                          format: int64
                          maximum: 2147483647
                          minimum: 0
                          type: integer
                        kraftMetadata:
                          description: 'Marks the volume that holds the metadata log of KRaft; of several it is the first. Without a mark, it is the persistent volume with the lowest id. shared: The metadata log shares this volume with the partitions.'
                          enum:
                          - shared
                          type: string
                        overrides:
                          description: Storage classes of single nodes; use pools for that. Deprecated.
                          items:
                            properties:
                              broker:
                                description: Id of the node.
                                format: int64
                                maximum: 2147483647
                                minimum: 0
                                type: integer
                              class:
                                description: Its storage class; that of the others when absent.
                                type: string
                            type: object
                          maxItems: 1000
                          minItems: 0
                          type: array
                        selector:
                          description: Labels that a volume needs to be bound to the claim.
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        size:
                          description: 'Size of a persistent claim, for example 100Gi. Unit: bytes.'
                          x-kubernetes-int-or-string: true
                        sizeLimit:
                          description: 'Size limit of an ephemeral volume. Where it is not enforced, exceeding it gives a warning. Unit: bytes.'
                          x-kubernetes-int-or-string: true
                        type:
                          description: 'Kind of this disk. ephemeral: Empty whenever the node is created again. persistent-claim: Survives the node; found again by its name and identity.'
                          enum:
                          - ephemeral
                          - persistent-claim
                          type: string
                        volumeAttributesClass:
                          description: Class of volume attributes that may change while the volume is in use.
                          type: string
                      required:
                      - type
                      type: object
                    type: array
                required:
                - type
                type: object
              template:
                description: Labels, annotations and details of the generated objects.
                properties:
                  initContainer:
                    description: The init container that reads the rack and addresses.
                    properties:
                      env:
                        description: Environment variables of the container.
                        items:
                          properties:
                            name:
                              description: Name of the environment variable.
                              type: string
                            value:
                              description: Its value.
                              type: string
                            valueFrom:
                              description: Where its value comes from instead.
                              properties:
                                configMapKeyRef:
                                  description: A key of a ConfigMap.
                                  properties:
                                    key:
                                      description: Key in that object.
                                      type: string
                                    name:
                                      description: Name of the object in the same namespace.
                                      type: string
                                    optional:
                                      description: Whether it may be missing.
                                      type: boolean
                                  type: object
                                secretKeyRef:
                                  description: A key of a Secret.
                                  properties:
                                    key:
                                      description: Key in that object.
                                      type: string
                                    name:
                                      description: Name of the object in the same namespace.
                                      type: string
                                    optional:
                                      description: Whether it may be missing.
                                      type: boolean
                                  type: object
                              type: object
                          type: object
                        type: array
                      securityContext:
                        description: User and privileges of the container.
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      volumeMounts:
                        description: Where further volumes appear.
                        items:
                          properties:
                            mountPath:
                              description: Where in the container it appears.
                              type: string
                            mountPropagation:
                              description: How later mounts propagate between the machine and the container.
                              type: string
                            name:
                              description: Name of the volume.
                              type: string
                            readOnly:
                              description: Whether it is mounted for reading only.
                              type: boolean
                            recursiveReadOnly:
                              description: Whether mounts below it are for reading only as well.
                              type: string
                            subPath:
                              description: Directory within the volume to mount instead of all of it.
                              type: string
                            subPathExpr:
                              description: The same, where environment variables are replaced.
                              type: string
                          type: object
                        type: array
                    type: object
                  kafkaContainer:
                    description: The container of Kafka.
                    properties:
                      env:
                        description: Environment variables; on hosts only for ${strimzienv:NAME}.
                        items:
                          properties:
                            name:
                              description: Name of the environment variable.
                              type: string
                            value:
                              description: Its value.
                              type: string
                            valueFrom:
                              description: Where its value comes from instead.
                              properties:
                                configMapKeyRef:
                                  description: A key of a ConfigMap.
                                  properties:
                                    key:
                                      description: Key in that object.
                                      type: string
                                    name:
                                      description: Name of the object in the same namespace.
                                      type: string
                                    optional:
                                      description: Whether it may be missing.
                                      type: boolean
                                  type: object
                                secretKeyRef:
                                  description: A key of a Secret.
                                  properties:
                                    key:
                                      description: Key in that object.
                                      type: string
                                    name:
                                      description: Name of the object in the same namespace.
                                      type: string
                                    optional:
                                      description: Whether it may be missing.
                                      type: boolean
                                  type: object
                              type: object
                          type: object
                        type: array
                      securityContext:
                        description: User and privileges of the container.
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      volumeMounts:
                        description: Where further volumes appear; on hosts below /mnt.
                        items:
                          properties:
                            mountPath:
                              description: Where in the container it appears.
                              type: string
                            mountPropagation:
                              description: How later mounts propagate between the machine and the container.
                              type: string
                            name:
                              description: Name of the volume.
                              type: string
                            readOnly:
                              description: Whether it is mounted for reading only.
                              type: boolean
                            recursiveReadOnly:
                              description: Whether mounts below it are for reading only as well.
                              type: string
                            subPath:
                              description: Directory within the volume to mount instead of all of it.
                              type: string
                            subPathExpr:
                              description: The same, where environment variables are replaced.
                              type: string
                          type: object
                        type: array
                    type: object
                  perPodIngress:
                    description: The ingress of each broker.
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
                  perPodRoute:
                    description: The route of each broker.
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
                  perPodService:
                    description: The service of each broker for clients from outside.
                    properties:
                      ipFamilies:
                        description: Families of addresses, the preferred one first.
                        items:
                          pattern: ^(^(IPv4|IPv6)$)$
                          type: string
                        type: array
                      ipFamilyPolicy:
                        description: 'One or two families of addresses. SingleStack: One family of addresses. PreferDualStack: Both families, if the network has them. RequireDualStack: Both families are required.'
                        enum:
                        - SingleStack
                        - PreferDualStack
                        - RequireDualStack
                        type: string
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
                  persistentVolumeClaim:
                    description: The claims of the nodes.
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
                  pod:
                    description: The pod of each node.
                    properties:
                      affinity:
                        description: Affinity and anti-affinity rules of the pod.
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      automountServiceAccountToken:
                        description: Whether the pod gets the token of its service account. By default it does if the spec uses it.
                        type: boolean
                      dnsConfig:
                        description: Name servers and search domains of the pod.
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      dnsPolicy:
                        description: 'How the pod resolves names. ClusterFirst: The cluster''s names first. ClusterFirstWithHostNet: The same for pods in the network of their machine. Default: As the machine resolves names. None: Only as dnsConfig says.'
                        enum:
                        - ClusterFirst
                        - ClusterFirstWithHostNet
                        - Default
                        - None
                        type: string
                      enableServiceLinks:
                        description: Whether services become environment variables.
                        type: boolean
                      hostAliases:
                        description: Further lines of the pod's /etc/hosts.
                        items:
                          x-kubernetes-preserve-unknown-fields: true
                        type: array
                      hostUsers:
                        description: Whether the pod shares the user ids of its machine.
                        type: boolean
                      imagePullSecrets:
                        description: Secrets with credentials for fetching images.
                        items:
                          properties:
                            name:
                              description: Name of the object in the same namespace.
                              type: string
                          type: object
                        type: array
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
                      priorityClassName:
                        description: The priority class of the pod.
                        type: string
                      schedulerName:
                        description: The scheduler of the pod.
                        type: string
                      securityContext:
                        description: Users, groups and privileges of the pod.
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      templatedVolumes:
                        description: 'Further volumes whose names differ from node to node: {nodeId} and {nodePodName} are replaced.'
                        items:
                          properties:
                            configMap:
                              description: Keys of a ConfigMap as files.
                              properties:
                                defaultMode:
                                  description: Permissions of files that name none.
                                  format: int64
                                  maximum: 511
                                  minimum: 0
                                  type: integer
                                items:
                                  description: Keys that become files; all of them when absent.
                                  items:
                                    properties:
                                      key:
                                        description: Key whose value becomes a file.
                                        type: string
                                      mode:
                                        description: Permissions of the file.
                                        format: int64
                                        maximum: 511
                                        minimum: 0
                                        type: integer
                                      path:
                                        description: Path of the file within the volume.
                                        type: string
                                    type: object
                                  type: array
                                name:
                                  description: Name of the ConfigMap.
                                  type: string
                                optional:
                                  description: Whether the ConfigMap may be missing.
                                  type: boolean
                              type: object
                            name:
                              description: Name of the volume, to which mounts refer.
                              type: string
                            persistentVolumeClaim:
                              description: A claim that exists.
                              properties:
                                claimName:
                                  description: Name of the claim.
                                  type: string
                                readOnly:
                                  description: Whether it is mounted for reading only.
                                  type: boolean
                              type: object
                            secret:
                              description: Keys of a Secret as files.
                              properties:
                                defaultMode:
                                  description: Permissions of files that name none.
                                  format: int64
                                  maximum: 511
                                  minimum: 0
                                  type: integer
                                items:
                                  description: Keys that become files; all of them when absent.
                                  items:
                                    properties:
                                      key:
                                        description: Key whose value becomes a file.
                                        type: string
                                      mode:
                                        description: Permissions of the file.
                                        format: int64
                                        maximum: 511
                                        minimum: 0
                                        type: integer
                                      path:
                                        description: Path of the file within the volume.
                                        type: string
                                    type: object
                                  type: array
                                optional:
                                  description: Whether the Secret may be missing.
                                  type: boolean
                                secretName:
                                  description: Name of the Secret.
                                  type: string
                              type: object
                          type: object
                        type: array
                      terminationGracePeriodSeconds:
                        description: 'How long a graceful shutdown may take before the node is killed. Unit: seconds.'
                        format: int64
                        maximum: 2147483647
                        minimum: 0
                        type: integer
                      tmpDirSizeLimit:
                        description: 'Size limit of the directory for temporary files. Unit: bytes.'
                        x-kubernetes-int-or-string: true
                      tolerations:
                        description: Taints that the pod tolerates.
                        items:
                          x-kubernetes-preserve-unknown-fields: true
                        type: array
                      topologySpreadConstraints:
                        description: How evenly pods spread over zones.
                        items:
                          x-kubernetes-preserve-unknown-fields: true
                        type: array
                      volumes:
                        description: Further volumes. Those of Secrets and ConfigMaps work on hosts, too.
                        items:
                          properties:
                            configMap:
                              description: Keys of a ConfigMap as files.
                              properties:
                                defaultMode:
                                  description: Permissions of files that name none.
                                  format: int64
                                  maximum: 511
                                  minimum: 0
                                  type: integer
                                items:
                                  description: Keys that become files; all of them when absent.
                                  items:
                                    properties:
                                      key:
                                        description: Key whose value becomes a file.
                                        type: string
                                      mode:
                                        description: Permissions of the file.
                                        format: int64
                                        maximum: 511
                                        minimum: 0
                                        type: integer
                                      path:
                                        description: Path of the file within the volume.
                                        type: string
                                    type: object
                                  type: array
                                name:
                                  description: Name of the ConfigMap.
                                  type: string
                                optional:
                                  description: Whether the ConfigMap may be missing.
                                  type: boolean
                              type: object
                            csi:
                              description: An ephemeral volume from a CSI driver.
                              properties:
                                driver:
                                  description: Name of the storage driver.
                                  type: string
                                fsType:
                                  description: File system to mount.
                                  type: string
                                nodePublishSecretRef:
                                  description: Secret the driver is given.
                                  properties:
                                    name:
                                      description: Name of the object in the same namespace.
                                      type: string
                                  type: object
                                readOnly:
                                  description: Whether it is mounted for reading only.
                                  type: boolean
                                volumeAttributes:
                                  additionalProperties:
                                    type: string
                                  description: Attributes for the driver, by name.
                                  type: object
                              type: object
                            emptyDir:
                              description: A temporary directory that is deleted with the pod.
                              properties:
                                medium:
                                  description: 'Where the content is kept. Memory: In memory. "": On the disk of the machine.'
                                  enum:
                                  - Memory
                                  - ""
                                  type: string
                                sizeLimit:
                                  description: Its size limit, such as 1Gi.
                                  x-kubernetes-preserve-unknown-fields: true
                              type: object
                            image:
                              description: Content of an image.
                              properties:
                                pullPolicy:
                                  description: 'When the image is fetched. Always: With each start. IfNotPresent: When it is not there yet. Never: Never: it must be there.'
                                  enum:
                                  - Always
                                  - IfNotPresent
                                  - Never
                                  type: string
                                reference:
                                  description: Name of the image.
                                  type: string
                              type: object
                            name:
                              description: Name of the volume, to which mounts refer.
                              type: string
                            persistentVolumeClaim:
                              description: A claim that exists.
                              properties:
                                claimName:
                                  description: Name of the claim.
                                  type: string
                                readOnly:
                                  description: Whether it is mounted for reading only.
                                  type: boolean
                              type: object
                            projected:
                              description: Several sources in one directory.
                              properties:
                                defaultMode:
                                  description: Permissions of files that name none.
                                  format: int64
                                  maximum: 511
                                  minimum: 0
                                  type: integer
                                sources:
                                  description: Tokens of the service account, Secrets, ConfigMaps and so on.
                                  items:
                                    x-kubernetes-preserve-unknown-fields: true
                                  type: array
                              type: object
                            secret:
                              description: Keys of a Secret as files.
                              properties:
                                defaultMode:
                                  description: Permissions of files that name none.
                                  format: int64
                                  maximum: 511
                                  minimum: 0
                                  type: integer
                                items:
                                  description: Keys that become files; all of them when absent.
                                  items:
                                    properties:
                                      key:
                                        description: Key whose value becomes a file.
                                        type: string
                                      mode:
                                        description: Permissions of the file.
                                        format: int64
                                        maximum: 511
                                        minimum: 0
                                        type: integer
                                      path:
                                        description: Path of the file within the volume.
                                        type: string
                                    type: object
                                  type: array
                                optional:
                                  description: Whether the Secret may be missing.
                                  type: boolean
                                secretName:
                                  description: Name of the Secret.
                                  type: string
                              type: object
                          type: object
                        type: array
                    type: object
                  podSet:
                    description: The StrimziPodSet.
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
            required:
            - replicas
            - roles
            - storage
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
              clusterId:
                description: Id of the cluster the pool belongs to.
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
              labelSelector:
                description: Selector of the pods of the pool.
                type: string
              nodeIds:
                description: Ids of the nodes of the pool.
                items:
                  format: int64
                  type: integer
                type: array
              observedGeneration:
                description: The generation of the resource that this status is about.
                format: int64
                type: integer
              replicas:
                description: Number of nodes there are.
                format: int64
                type: integer
              roles:
                description: Roles the nodes have.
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
        labelSelectorPath: .status.labelSelector
        specReplicasPath: .spec.replicas
        statusReplicasPath: .status.replicas
      status: {}
  - additionalPrinterColumns:
    - jsonPath: .spec.replicas
      name: DESIRED REPLICAS
      type: integer
    - jsonPath: .status.conditions[?(@.type=="NodesReady")].message
      name: NODES
      type: string
    - jsonPath: .status.roles
      name: ROLES
      type: string
    - jsonPath: .status.nodeIds
      name: NODEIDS
      type: string
    name: v1
    schema:
      openAPIV3Schema:
        description: A group of identical nodes of a Kafka cluster; the label strimzi.io/cluster names the cluster.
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
              jvmOptions:
                description: Options of the Java virtual machine; those of the cluster when absent.
                properties:
                  -XX:
                    description: 'Flags of the virtual machine by name: true and false turn a flag on and off, and other values are assigned. MaxRAMPercentage and InitialRAMPercentage replace the defaults of -Xmx and -Xms. Any other flag replaces the default flags, which select and tune G1.'
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  -Xms:
                    description: Initial heap size, such as 512m; 128M by default.
                    pattern: ^[0-9]+[mMgG]?$
                    type: string
                  -Xmx:
                    description: 'Maximum heap size. The default is a share of the memory limit: half for Kafka, at most 5 GiB, three quarters for ZooKeeper, at most 2 GiB. Without a limit it is 1 GiB and 512 MiB on hosts, and Java''s default in a container.'
                    pattern: ^[0-9]+[mMgG]?$
                    type: string
                  gcLoggingEnabled:
                    description: 'Writes the garbage collector''s log to the log of the node. Default: false.'
                    type: boolean
                  javaSystemProperties:
                    description: More system properties of the process.
                    items:
                      properties:
                        name:
                          description: Name of the system property, as in -Dname=value.
                          pattern: ^[A-Za-z0-9][A-Za-z0-9._-]*$
                          type: string
                        value:
                          description: Value of the system property.
                          type: string
                      required:
                      - name
                      type: object
                    type: array
                type: object
              replicas:
                description: Number of nodes in the pool.
                format: int64
                maximum: 1000
                minimum: 0
                type: integer
              resources:
                description: Memory and processor time of each node; those of the cluster when absent.
                properties:
                  claims:
                    description: Claims of dynamically allocated devices. Accepted and kept, but without effect yet.
                    x-kubernetes-preserve-unknown-fields: true
                  limits:
                    description: The limits of one node. A change applies to the running process.
                    properties:
                      cpu:
                        description: 'Processor time, for example 500m for half a core. Unit: cores.'
                        x-kubernetes-int-or-string: true
                      ephemeral-storage:
                        description: Scratch space on the node's disk.
                        x-kubernetes-preserve-unknown-fields: true
                      memory:
                        description: 'Memory, for example 2Gi. Unit: bytes.'
                        x-kubernetes-int-or-string: true
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  requests:
                    description: The resources that are reserved for one node.
                    properties:
                      cpu:
                        description: 'Processor time, for example 500m for half a core. Unit: cores.'
                        x-kubernetes-int-or-string: true
                      ephemeral-storage:
                        description: Scratch space on the node's disk.
                        x-kubernetes-preserve-unknown-fields: true
                      memory:
                        description: 'Memory, for example 2Gi. Unit: bytes.'
                        x-kubernetes-int-or-string: true
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                type: object
              roles:
                description: 'What the nodes do: broker, controller, or both. Beside ZooKeeper there are only brokers.'
                items:
                  pattern: ^(^(controller|broker)$)$
                  type: string
                type: array
              storage:
                description: Where each node of the pool keeps its data.
                properties:
                  class:
                    description: Storage class of the claim; the platform's default when absent.
                    type: string
                  deleteClaim:
                    description: 'Whether the data is deleted with the node. By default a claim outlives its node. Default: false.'
                    type: boolean
                  id:
                    description: Number of the disk, unique within a jbod.
                    format: int64
                    maximum: 2147483647
                    minimum: 0
                    type: integer
                  kraftMetadata:
                    description: 'Marks the volume that holds the metadata log of KRaft; of several it is the first. Without a mark, it is the persistent volume with the lowest id. shared: The metadata log shares this volume with the partitions.'
                    enum:
                    - shared
                    type: string
                  overrides:
                    description: Storage classes of single nodes; use pools for that. Deprecated.
                    items:
                      properties:
                        broker:
                          description: Id of the node.
                          format: int64
                          maximum: 2147483647
                          minimum: 0
                          type: integer
                        class:
                          description: Its storage class; that of the others when absent.
                          type: string
                      type: object
                    maxItems: 1000
                    minItems: 0
                    type: array
                  selector:
                    description: Labels that a volume needs to be bound to the claim.
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  size:
                    description: 'Size of a persistent claim, for example 100Gi. Unit: bytes.'
                    x-kubernetes-int-or-string: true
                  sizeLimit:
                    description: 'Size limit of an ephemeral volume. Where it is not enforced, exceeding it gives a warning. Unit: bytes.'
                    x-kubernetes-int-or-string: true
                  type:
                    description: 'Kind of storage each node gets. ephemeral: Empty whenever the node is created again. persistent-claim: Survives the node; found again by its name and identity. jbod: Several disks, each with its own log directory.'
                    enum:
                    - ephemeral
                    - persistent-claim
                    - jbod
                    type: string
                  volumeAttributesClass:
                    description: Class of volume attributes that may change while the volume is in use.
                    type: string
                  volumes:
                    description: Disks of a jbod, each with its id.
                    items:
                      properties:
                        class:
                          description: Storage class of the claim; the platform's default when absent.
                          type: string
                        deleteClaim:
                          description: 'Whether the data is deleted with the node. By default a claim outlives its node. Default: false.'
                          type: boolean
                        id:
                          description: Number of the disk, unique within a jbod.
                          format: int64
                          maximum: 2147483647
                          minimum: 0
                          type: integer
                        kraftMetadata:
                          description: 'Marks the volume that holds the metadata log of KRaft; of several it is the first. Without a mark, it is the persistent volume with the lowest id. shared: The metadata log shares this volume with the partitions.'
                          enum:
                          - shared
                          type: string
                        overrides:
                          description: Storage classes of single nodes; use pools for that. Deprecated.
                          items:
                            properties:
                              broker:
                                description: Id of the node.
                                format: int64
                                maximum: 2147483647
                                minimum: 0
                                type: integer
                              class:
                                description: Its storage class; that of the others when absent.
                                type: string
                            type: object
                          maxItems: 1000
                          minItems: 0
                          type: array
                        selector:
                          description: Labels that a volume needs to be bound to the claim.
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        size:
                          description: 'Size of a persistent claim, for example 100Gi. Unit: bytes.'
                          x-kubernetes-int-or-string: true
                        sizeLimit:
                          description: 'Size limit of an ephemeral volume. Where it is not enforced, exceeding it gives a warning. Unit: bytes.'
                          x-kubernetes-int-or-string: true
                        type:
                          description: 'Kind of this disk. ephemeral: Empty whenever the node is created again. persistent-claim: Survives the node; found again by its name and identity.'
                          enum:
                          - ephemeral
                          - persistent-claim
                          type: string
                        volumeAttributesClass:
                          description: Class of volume attributes that may change while the volume is in use.
                          type: string
                      required:
                      - type
                      type: object
                    type: array
                required:
                - type
                type: object
              template:
                description: Labels, annotations and details of the generated objects.
                properties:
                  initContainer:
                    description: The init container that reads the rack and addresses.
                    properties:
                      env:
                        description: Environment variables of the container.
                        items:
                          properties:
                            name:
                              description: Name of the environment variable.
                              type: string
                            value:
                              description: Its value.
                              type: string
                            valueFrom:
                              description: Where its value comes from instead.
                              properties:
                                configMapKeyRef:
                                  description: A key of a ConfigMap.
                                  properties:
                                    key:
                                      description: Key in that object.
                                      type: string
                                    name:
                                      description: Name of the object in the same namespace.
                                      type: string
                                    optional:
                                      description: Whether it may be missing.
                                      type: boolean
                                  type: object
                                secretKeyRef:
                                  description: A key of a Secret.
                                  properties:
                                    key:
                                      description: Key in that object.
                                      type: string
                                    name:
                                      description: Name of the object in the same namespace.
                                      type: string
                                    optional:
                                      description: Whether it may be missing.
                                      type: boolean
                                  type: object
                              type: object
                          type: object
                        type: array
                      securityContext:
                        description: User and privileges of the container.
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      volumeMounts:
                        description: Where further volumes appear.
                        items:
                          properties:
                            mountPath:
                              description: Where in the container it appears.
                              type: string
                            mountPropagation:
                              description: How later mounts propagate between the machine and the container.
                              type: string
                            name:
                              description: Name of the volume.
                              type: string
                            readOnly:
                              description: Whether it is mounted for reading only.
                              type: boolean
                            recursiveReadOnly:
                              description: Whether mounts below it are for reading only as well.
                              type: string
                            subPath:
                              description: Directory within the volume to mount instead of all of it.
                              type: string
                            subPathExpr:
                              description: The same, where environment variables are replaced.
                              type: string
                          type: object
                        type: array
                    type: object
                  kafkaContainer:
                    description: The container of Kafka.
                    properties:
                      env:
                        description: Environment variables; on hosts only for ${strimzienv:NAME}.
                        items:
                          properties:
                            name:
                              description: Name of the environment variable.
                              type: string
                            value:
                              description: Its value.
                              type: string
                            valueFrom:
                              description: Where its value comes from instead.
                              properties:
                                configMapKeyRef:
                                  description: A key of a ConfigMap.
                                  properties:
                                    key:
                                      description: Key in that object.
                                      type: string
                                    name:
                                      description: Name of the object in the same namespace.
                                      type: string
                                    optional:
                                      description: Whether it may be missing.
                                      type: boolean
                                  type: object
                                secretKeyRef:
                                  description: A key of a Secret.
                                  properties:
                                    key:
                                      description: Key in that object.
                                      type: string
                                    name:
                                      description: Name of the object in the same namespace.
                                      type: string
                                    optional:
                                      description: Whether it may be missing.
                                      type: boolean
                                  type: object
                              type: object
                          type: object
                        type: array
                      securityContext:
                        description: User and privileges of the container.
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      volumeMounts:
                        description: Where further volumes appear; on hosts below /mnt.
                        items:
                          properties:
                            mountPath:
                              description: Where in the container it appears.
                              type: string
                            mountPropagation:
                              description: How later mounts propagate between the machine and the container.
                              type: string
                            name:
                              description: Name of the volume.
                              type: string
                            readOnly:
                              description: Whether it is mounted for reading only.
                              type: boolean
                            recursiveReadOnly:
                              description: Whether mounts below it are for reading only as well.
                              type: string
                            subPath:
                              description: Directory within the volume to mount instead of all of it.
                              type: string
                            subPathExpr:
                              description: The same, where environment variables are replaced.
                              type: string
                          type: object
                        type: array
                    type: object
                  perPodIngress:
                    description: The ingress of each broker.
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
                  perPodRoute:
                    description: The route of each broker.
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
                  perPodService:
                    description: The service of each broker for clients from outside.
                    properties:
                      ipFamilies:
                        description: Families of addresses, the preferred one first.
                        items:
                          pattern: ^(^(IPv4|IPv6)$)$
                          type: string
                        type: array
                      ipFamilyPolicy:
                        description: 'One or two families of addresses. SingleStack: One family of addresses. PreferDualStack: Both families, if the network has them. RequireDualStack: Both families are required.'
                        enum:
                        - SingleStack
                        - PreferDualStack
                        - RequireDualStack
                        type: string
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
                  persistentVolumeClaim:
                    description: The claims of the nodes.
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
                  pod:
                    description: The pod of each node.
                    properties:
                      affinity:
                        description: Affinity and anti-affinity rules of the pod.
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      automountServiceAccountToken:
                        description: Whether the pod gets the token of its service account. By default it does if the spec uses it.
                        type: boolean
                      dnsConfig:
                        description: Name servers and search domains of the pod.
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      dnsPolicy:
                        description: 'How the pod resolves names. ClusterFirst: The cluster''s names first. ClusterFirstWithHostNet: The same for pods in the network of their machine. Default: As the machine resolves names. None: Only as dnsConfig says.'
                        enum:
                        - ClusterFirst
                        - ClusterFirstWithHostNet
                        - Default
                        - None
                        type: string
                      enableServiceLinks:
                        description: Whether services become environment variables.
                        type: boolean
                      hostAliases:
                        description: Further lines of the pod's /etc/hosts.
                        items:
                          x-kubernetes-preserve-unknown-fields: true
                        type: array
                      hostUsers:
                        description: Whether the pod shares the user ids of its machine.
                        type: boolean
                      imagePullSecrets:
                        description: Secrets with credentials for fetching images.
                        items:
                          properties:
                            name:
                              description: Name of the object in the same namespace.
                              type: string
                          type: object
                        type: array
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
                      priorityClassName:
                        description: The priority class of the pod.
                        type: string
                      schedulerName:
                        description: The scheduler of the pod.
                        type: string
                      securityContext:
                        description: Users, groups and privileges of the pod.
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      templatedVolumes:
                        description: 'Further volumes whose names differ from node to node: {nodeId} and {nodePodName} are replaced.'
                        items:
                          properties:
                            configMap:
                              description: Keys of a ConfigMap as files.
                              properties:
                                defaultMode:
                                  description: Permissions of files that name none.
                                  format: int64
                                  maximum: 511
                                  minimum: 0
                                  type: integer
                                items:
                                  description: Keys that become files; all of them when absent.
                                  items:
                                    properties:
                                      key:
                                        description: Key whose value becomes a file.
                                        type: string
                                      mode:
                                        description: Permissions of the file.
                                        format: int64
                                        maximum: 511
                                        minimum: 0
                                        type: integer
                                      path:
                                        description: Path of the file within the volume.
                                        type: string
                                    type: object
                                  type: array
                                name:
                                  description: Name of the ConfigMap.
                                  type: string
                                optional:
                                  description: Whether the ConfigMap may be missing.
                                  type: boolean
                              type: object
                            name:
                              description: Name of the volume, to which mounts refer.
                              type: string
                            persistentVolumeClaim:
                              description: A claim that exists.
                              properties:
                                claimName:
                                  description: Name of the claim.
                                  type: string
                                readOnly:
                                  description: Whether it is mounted for reading only.
                                  type: boolean
                              type: object
                            secret:
                              description: Keys of a Secret as files.
                              properties:
                                defaultMode:
                                  description: Permissions of files that name none.
                                  format: int64
                                  maximum: 511
                                  minimum: 0
                                  type: integer
                                items:
                                  description: Keys that become files; all of them when absent.
                                  items:
                                    properties:
                                      key:
                                        description: Key whose value becomes a file.
                                        type: string
                                      mode:
                                        description: Permissions of the file.
                                        format: int64
                                        maximum: 511
                                        minimum: 0
                                        type: integer
                                      path:
                                        description: Path of the file within the volume.
                                        type: string
                                    type: object
                                  type: array
                                optional:
                                  description: Whether the Secret may be missing.
                                  type: boolean
                                secretName:
                                  description: Name of the Secret.
                                  type: string
                              type: object
                          type: object
                        type: array
                      terminationGracePeriodSeconds:
                        description: 'How long a graceful shutdown may take before the node is killed. Unit: seconds.'
                        format: int64
                        maximum: 2147483647
                        minimum: 0
                        type: integer
                      tmpDirSizeLimit:
                        description: 'Size limit of the directory for temporary files. Unit: bytes.'
                        x-kubernetes-int-or-string: true
                      tolerations:
                        description: Taints that the pod tolerates.
                        items:
                          x-kubernetes-preserve-unknown-fields: true
                        type: array
                      topologySpreadConstraints:
                        description: How evenly pods spread over zones.
                        items:
                          x-kubernetes-preserve-unknown-fields: true
                        type: array
                      volumes:
                        description: Further volumes. Those of Secrets and ConfigMaps work on hosts, too.
                        items:
                          properties:
                            configMap:
                              description: Keys of a ConfigMap as files.
                              properties:
                                defaultMode:
                                  description: Permissions of files that name none.
                                  format: int64
                                  maximum: 511
                                  minimum: 0
                                  type: integer
                                items:
                                  description: Keys that become files; all of them when absent.
                                  items:
                                    properties:
                                      key:
                                        description: Key whose value becomes a file.
                                        type: string
                                      mode:
                                        description: Permissions of the file.
                                        format: int64
                                        maximum: 511
                                        minimum: 0
                                        type: integer
                                      path:
                                        description: Path of the file within the volume.
                                        type: string
                                    type: object
                                  type: array
                                name:
                                  description: Name of the ConfigMap.
                                  type: string
                                optional:
                                  description: Whether the ConfigMap may be missing.
                                  type: boolean
                              type: object
                            csi:
                              description: An ephemeral volume from a CSI driver.
                              properties:
                                driver:
                                  description: Name of the storage driver.
                                  type: string
                                fsType:
                                  description: File system to mount.
                                  type: string
                                nodePublishSecretRef:
                                  description: Secret the driver is given.
                                  properties:
                                    name:
                                      description: Name of the object in the same namespace.
                                      type: string
                                  type: object
                                readOnly:
                                  description: Whether it is mounted for reading only.
                                  type: boolean
                                volumeAttributes:
                                  additionalProperties:
                                    type: string
                                  description: Attributes for the driver, by name.
                                  type: object
                              type: object
                            emptyDir:
                              description: A temporary directory that is deleted with the pod.
                              properties:
                                medium:
                                  description: 'Where the content is kept. Memory: In memory. "": On the disk of the machine.'
                                  enum:
                                  - Memory
                                  - ""
                                  type: string
                                sizeLimit:
                                  description: Its size limit, such as 1Gi.
                                  x-kubernetes-preserve-unknown-fields: true
                              type: object
                            image:
                              description: Content of an image.
                              properties:
                                pullPolicy:
                                  description: 'When the image is fetched. Always: With each start. IfNotPresent: When it is not there yet. Never: Never: it must be there.'
                                  enum:
                                  - Always
                                  - IfNotPresent
                                  - Never
                                  type: string
                                reference:
                                  description: Name of the image.
                                  type: string
                              type: object
                            name:
                              description: Name of the volume, to which mounts refer.
                              type: string
                            persistentVolumeClaim:
                              description: A claim that exists.
                              properties:
                                claimName:
                                  description: Name of the claim.
                                  type: string
                                readOnly:
                                  description: Whether it is mounted for reading only.
                                  type: boolean
                              type: object
                            projected:
                              description: Several sources in one directory.
                              properties:
                                defaultMode:
                                  description: Permissions of files that name none.
                                  format: int64
                                  maximum: 511
                                  minimum: 0
                                  type: integer
                                sources:
                                  description: Tokens of the service account, Secrets, ConfigMaps and so on.
                                  items:
                                    x-kubernetes-preserve-unknown-fields: true
                                  type: array
                              type: object
                            secret:
                              description: Keys of a Secret as files.
                              properties:
                                defaultMode:
                                  description: Permissions of files that name none.
                                  format: int64
                                  maximum: 511
                                  minimum: 0
                                  type: integer
                                items:
                                  description: Keys that become files; all of them when absent.
                                  items:
                                    properties:
                                      key:
                                        description: Key whose value becomes a file.
                                        type: string
                                      mode:
                                        description: Permissions of the file.
                                        format: int64
                                        maximum: 511
                                        minimum: 0
                                        type: integer
                                      path:
                                        description: Path of the file within the volume.
                                        type: string
                                    type: object
                                  type: array
                                optional:
                                  description: Whether the Secret may be missing.
                                  type: boolean
                                secretName:
                                  description: Name of the Secret.
                                  type: string
                              type: object
                          type: object
                        type: array
                    type: object
                  podSet:
                    description: The StrimziPodSet.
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
            required:
            - replicas
            - roles
            - storage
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
              clusterId:
                description: Id of the cluster the pool belongs to.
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
              labelSelector:
                description: Selector of the pods of the pool.
                type: string
              nodeIds:
                description: Ids of the nodes of the pool.
                items:
                  format: int64
                  type: integer
                type: array
              observedGeneration:
                description: The generation of the resource that this status is about.
                format: int64
                type: integer
              replicas:
                description: Number of nodes there are.
                format: int64
                type: integer
              roles:
                description: Roles the nodes have.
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
        labelSelectorPath: .status.labelSelector
        specReplicasPath: .spec.replicas
        statusReplicasPath: .status.replicas
      status: {}
