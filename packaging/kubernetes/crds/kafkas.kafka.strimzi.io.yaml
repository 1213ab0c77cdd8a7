---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  labels:
    app: strimzi
    strimzi.io/crd-install: "true"
  name: kafkas.kafka.strimzi.io
spec:
  conversion:
    strategy: None
  group: kafka.strimzi.io
  names:
    categories:
    - strimzi
    kind: Kafka
    listKind: KafkaList
    plural: kafkas
    shortNames:
    - k
    singular: kafka
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: READY
      type: string
    - jsonPath: .status.conditions[?(@.type=="NodesReady")].message
      name: NODES
      type: string
    - jsonPath: .spec.kafka.replicas
      name: KAFKA
      priority: 1
      type: integer
    - jsonPath: .spec.zookeeper.replicas
      name: ZOOKEEPER
      priority: 1
      type: integer
    - jsonPath: .status.kafkaVersion
      name: VERSION
      type: string
    - jsonPath: .status.kafkaMetadataState
      name: METADATA STATE
      type: string
    - jsonPath: .status.conditions[?(@.type=="Warning")].reason
      name: WARNINGS
      type: string
    - jsonPath: .status.clusterId
      name: CLUSTER ID
      priority: 1
      type: string
    - jsonPath: .metadata.annotations.strimzi\.io/pause-reconciliation
      name: PAUSED
      type: string
    - jsonPath: .status.verdict.state
      name: VERDICT
      type: string
    name: v1beta2
    schema:
      openAPIV3Schema:
        description: A Kafka cluster, with ZooKeeper or in KRaft mode.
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
              clientsCa:
                description: The CA that signs the certificates of users.
                properties:
                  certManager:
                    description: The issuer, for the type cert-manager.
                    properties:
                      caCertRef:
                        description: The certificate of the issuer's CA. Nodes trust only this.
                        properties:
                          certificate:
                            description: The key with the CA's certificate, as PEM.
                            pattern: ^[-._a-zA-Z0-9]{1,253}$
                            type: string
                          secretName:
                            description: Name of the Secret.
                            pattern: ^[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?$
                            type: string
                        required:
                        - secretName
                        - certificate
                        type: object
                      issuerRef:
                        description: The issuer that signs.
                        properties:
                          group:
                            description: 'API group of the issuer. Hosts need none. Default: cert-manager.io.'
                            pattern: ^[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?$
                            type: string
                          kind:
                            description: 'Issuer, ClusterIssuer, or the kind of an external issuer. Hosts need none. Default: Issuer.'
                            pattern: ^[A-Za-z0-9]{1,63}$
                            type: string
                          name:
                            description: Name of the issuer.
                            pattern: ^[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?$
                            type: string
                        required:
                        - name
                        type: object
                    required:
                    - issuerRef
                    - caCertRef
                    type: object
                  certificateExpirationPolicy:
                    description: 'Whether renewal keeps the CA''s key or creates a new one. renew-certificate: The CA keeps its key, so its certificates stay valid. replace-key: The CA gets a new key, and all its certificates are issued again. Default: renew-certificate.'
                    enum:
                    - renew-certificate
                    - replace-key
                    type: string
                  generateCertificateAuthority:
                    description: 'Whether millrace creates the CA. With false its two Secrets must exist before the cluster, unless an issuer signs. Default: true.'
                    type: boolean
                  generateSecretOwnerReference:
                    description: Whether the CA's Secrets are deleted with the cluster. By default they stay as long as its claims, and on hosts also with true. With false they stay after that, and the next cluster of its name reuses the CA.
                    type: boolean
                  renewalDays:
                    description: 'How long before they expire certificates are renewed. The default is 30 days, or half of validityDays if that is less. Unit: days.'
                    format: int64
                    maximum: 36500
                    minimum: 1
                    type: integer
                  type:
                    description: 'Who signs the certificates. strimzi: millrace signs, with its own CA or with yours. cert-manager: An issuer signs: one of cert-manager, or on hosts a command that root has configured. Default: strimzi.'
                    enum:
                    - strimzi
                    - cert-manager
                    type: string
                  validityDays:
                    description: 'How long the certificates that this CA signs are valid. If you set it, the CA itself lasts as long, and otherwise ten years. Unit: days. Default: 365.'
                    format: int64
                    maximum: 36500
                    minimum: 1
                    type: integer
                type: object
              clusterCa:
                description: The CA that signs the certificates of all nodes.
                properties:
                  certManager:
                    description: The issuer, for the type cert-manager.
                    properties:
                      caCertRef:
                        description: The certificate of the issuer's CA. Nodes trust only this.
                        properties:
                          certificate:
                            description: The key with the CA's certificate, as PEM.
                            pattern: ^[-._a-zA-Z0-9]{1,253}$
                            type: string
                          secretName:
                            description: Name of the Secret.
                            pattern: ^[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?$
                            type: string
                        required:
                        - secretName
                        - certificate
                        type: object
                      issuerRef:
                        description: The issuer that signs.
                        properties:
                          group:
                            description: 'API group of the issuer. Hosts need none. Default: cert-manager.io.'
                            pattern: ^[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?$
                            type: string
                          kind:
                            description: 'Issuer, ClusterIssuer, or the kind of an external issuer. Hosts need none. Default: Issuer.'
                            pattern: ^[A-Za-z0-9]{1,63}$
                            type: string
                          name:
                            description: Name of the issuer.
                            pattern: ^[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?$
                            type: string
                        required:
                        - name
                        type: object
                    required:
                    - issuerRef
                    - caCertRef
                    type: object
                  certificateExpirationPolicy:
                    description: 'Whether renewal keeps the CA''s key or creates a new one. renew-certificate: The CA keeps its key, so its certificates stay valid. replace-key: The CA gets a new key, and all its certificates are issued again. Default: renew-certificate.'
                    enum:
                    - renew-certificate
                    - replace-key
                    type: string
                  generateCertificateAuthority:
                    description: 'Whether millrace creates the CA. With false its two Secrets must exist before the cluster, unless an issuer signs. Default: true.'
                    type: boolean
                  generateSecretOwnerReference:
                    description: Whether the CA's Secrets are deleted with the cluster. By default they stay as long as its claims, and on hosts also with true. With false they stay after that, and the next cluster of its name reuses the CA.
                    type: boolean
                  renewalDays:
                    description: 'How long before they expire certificates are renewed. The default is 30 days, or half of validityDays if that is less. Unit: days.'
                    format: int64
                    maximum: 36500
                    minimum: 1
                    type: integer
                  type:
                    description: 'Who signs the certificates. strimzi: millrace signs, with its own CA or with yours. cert-manager: An issuer signs: one of cert-manager, or on hosts a command that root has configured. Default: strimzi.'
                    enum:
                    - strimzi
                    - cert-manager
                    type: string
                  validityDays:
                    description: 'How long the certificates that this CA signs are valid. If you set it, the CA itself lasts as long, and otherwise ten years. Unit: days. Default: 365.'
                    format: int64
                    maximum: 36500
                    minimum: 1
                    type: integer
                type: object
              cruiseControl:
                description: Automatic rebalances. millrace plans them itself, so no Cruise Control runs.
                properties:
                  apiUsers:
                    description: Further users of its interface.
                    properties:
                      type:
                        description: 'How names and passwords are written. hashLoginService: A file of names and passwords, as Jetty reads it.'
                        enum:
                        - hashLoginService
                        type: string
                      valueFrom:
                        description: Where they are stored.
                        properties:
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
                    required:
                    - type
                    - valueFrom
                    type: object
                  autoRebalance:
                    description: When partitions are rebalanced automatically.
                    items:
                      properties:
                        mode:
                          description: 'When partitions are rebalanced automatically. add-brokers: After brokers were added. remove-brokers: Before brokers are removed. imbalance: When a broker has been more than 20% off its share for a while.'
                          enum:
                          - add-brokers
                          - remove-brokers
                          - imbalance
                          type: string
                        template:
                          description: The options of these moves.
                          properties:
                            name:
                              description: Name of a KafkaRebalance with the annotation strimzi.io/rebalance-template.
                              type: string
                          type: object
                      required:
                      - mode
                      type: object
                    maxItems: 3
                    minItems: 1
                    type: array
                  brokerCapacity:
                    description: The capacity of the brokers.
                    properties:
                      cpu:
                        description: Processor time of a broker, such as 2 or 1500m.
                        pattern: ^(^[0-9]+([.][0-9]{0,3}|m)?$)$
                        type: string
                      cpuUtilization:
                        description: 'Share of its processors a broker may use; has no effect any more. Unit: percent. Obsolete: accepted, and without effect.'
                        format: int64
                        maximum: 100
                        minimum: 0
                        type: integer
                      disk:
                        description: 'Size of a broker''s disks; taken from its volumes instead. Obsolete: accepted, and without effect.'
                        pattern: ^(^[0-9]+([.][0-9]*)?([KMGTPE]i?|e[0-9]+)?$)$
                        type: string
                      inboundNetwork:
                        description: What a broker can receive, such as 10000KiB/s.
                        pattern: ^[0-9]+([KMG]i?)?B/s$
                        type: string
                      outboundNetwork:
                        description: What a broker can send, such as 10000KiB/s.
                        pattern: ^[0-9]+([KMG]i?)?B/s$
                        type: string
                      overrides:
                        description: Brokers that differ.
                        items:
                          properties:
                            brokers:
                              description: Ids of the brokers this is about.
                              items:
                                format: int64
                                maximum: 2147483647
                                minimum: 0
                                type: integer
                              type: array
                            cpu:
                              description: Processor time of a broker, such as 2 or 1500m.
                              pattern: ^(^[0-9]+([.][0-9]{0,3}|m)?$)$
                              type: string
                            inboundNetwork:
                              description: What a broker can receive, such as 10000KiB/s.
                              pattern: ^[0-9]+([KMG]i?)?B/s$
                              type: string
                            outboundNetwork:
                              description: What a broker can send, such as 10000KiB/s.
                              pattern: ^[0-9]+([KMG]i?)?B/s$
                              type: string
                          required:
                          - brokers
                          type: object
                        type: array
                    type: object
                  config:
                    description: Options of Cruise Control. Only anomaly.detection.interval.ms, default.replication.throttle and topics.excluded.from.partition.movement apply.
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  image:
                    description: Container image of Cruise Control.
                    type: string
                  jvmOptions:
                    description: Options of the Java virtual machine.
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
                  livenessProbe:
                    description: The liveness probe.
                    properties:
                      failureThreshold:
                        description: 'Consecutive failures that make the probe fail. Unit: answers.'
                        format: int64
                        maximum: 2147483647
                        minimum: 1
                        type: integer
                      initialDelaySeconds:
                        description: 'Seconds from the start to the first probe. Unit: seconds. Accepted and kept, but without effect yet.'
                        format: int64
                        maximum: 2147483647
                        minimum: 0
                        type: integer
                      periodSeconds:
                        description: 'Seconds between probes. Unit: seconds.'
                        format: int64
                        maximum: 2147483647
                        minimum: 1
                        type: integer
                      successThreshold:
                        description: 'Consecutive successes that make the probe pass. Unit: answers.'
                        format: int64
                        maximum: 2147483647
                        minimum: 1
                        type: integer
                      timeoutSeconds:
                        description: 'Timeout of one probe. Unit: seconds.'
                        format: int64
                        maximum: 2147483647
                        minimum: 1
                        type: integer
                    type: object
                  logging:
                    description: Levels of the loggers.
                    properties:
                      loggers:
                        description: 'With type inline: options of the logging library, which override the defaults, such as log4j.logger.kafka.log: DEBUG before Kafka 4 and logger.log.name: kafka.log, logger.log.level: DEBUG from 4 on. Levels may be written in either way.'
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      type:
                        description: 'Where the configuration of logging is: inline or external. inline: Levels in the spec. external: A whole configuration in a ConfigMap.'
                        enum:
                        - inline
                        - external
                        type: string
                      valueFrom:
                        description: 'With type external: where the configuration is, in the format of Java properties.'
                        properties:
                          configMapKeyRef:
                            description: A key of a ConfigMap of the same namespace.
                            properties:
                              key:
                                description: Key of the ConfigMap whose value is taken.
                                type: string
                              name:
                                description: Name of the ConfigMap.
                                type: string
                              optional:
                                description: 'Whether the ConfigMap or its key may be missing. Default: false.'
                                type: boolean
                            required:
                            - name
                            - key
                            type: object
                        type: object
                    required:
                    - type
                    type: object
                  metricsConfig:
                    description: Which metrics are exported.
                    properties:
                      type:
                        description: 'The exporter that serves the metrics. jmxPrometheusExporter: The Java agent of Prometheus. strimziMetricsReporter: Strimzi''s reporter inside Kafka.'
                        enum:
                        - jmxPrometheusExporter
                        - strimziMetricsReporter
                        type: string
                      valueFrom:
                        description: Rules of the agent of Prometheus, in its format. A changed rule is read again with the next scrape.
                        properties:
                          configMapKeyRef:
                            description: A key of a ConfigMap of the same namespace.
                            properties:
                              key:
                                description: Key of the ConfigMap whose value is taken.
                                type: string
                              name:
                                description: Name of the ConfigMap.
                                type: string
                              optional:
                                description: 'Whether the ConfigMap or its key may be missing. Default: false.'
                                type: boolean
                            required:
                            - name
                            - key
                            type: object
                        type: object
                      values:
                        description: Settings of Strimzi's reporter.
                        properties:
                          allowList:
                            description: Regular expressions for the names of metrics that are served; all metrics when absent.
                            items:
                              type: string
                            type: array
                        type: object
                    required:
                    - type
                    type: object
                    x-kubernetes-validations:
                    - message: valueFrom says which metrics the exporter shows; add it
                      rule: self.type != 'jmxPrometheusExporter' || has(self.valueFrom)
                    - message: strimziMetricsReporter runs only inside Kafka; use jmxPrometheusExporter here
                      rule: self.type != 'strimziMetricsReporter'
                  readinessProbe:
                    description: The readiness probe.
                    properties:
                      failureThreshold:
                        description: 'Consecutive failures that make the probe fail. Unit: answers.'
                        format: int64
                        maximum: 2147483647
                        minimum: 1
                        type: integer
                      initialDelaySeconds:
                        description: 'Seconds from the start to the first probe. Unit: seconds. Accepted and kept, but without effect yet.'
                        format: int64
                        maximum: 2147483647
                        minimum: 0
                        type: integer
                      periodSeconds:
                        description: 'Seconds between probes. Unit: seconds.'
                        format: int64
                        maximum: 2147483647
                        minimum: 1
                        type: integer
                      successThreshold:
                        description: 'Consecutive successes that make the probe pass. Unit: answers.'
                        format: int64
                        maximum: 2147483647
                        minimum: 1
                        type: integer
                      timeoutSeconds:
                        description: 'Timeout of one probe. Unit: seconds.'
                        format: int64
                        maximum: 2147483647
                        minimum: 1
                        type: integer
                    type: object
                  resources:
                    description: Memory and processor time.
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
                  template:
                    description: Details of the generated objects.
                    properties:
                      apiService:
                        description: The service of its interface.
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
                      cruiseControlContainer:
                        description: The container of Cruise Control.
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
                      deployment:
                        description: The Deployment of Cruise Control.
                        properties:
                          deploymentStrategy:
                            description: 'The deployment strategy. RollingUpdate: The new pod first. Recreate: The old pod goes first.'
                            enum:
                            - RollingUpdate
                            - Recreate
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
                      pod:
                        description: The pod of Cruise Control.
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
                            description: Further volumes, for mounting in containers.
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
                      podDisruptionBudget:
                        description: The PodDisruptionBudget.
                        properties:
                          maxUnavailable:
                            description: 'How many pods may be evicted at once. Default: 1.'
                            format: int64
                            maximum: 2147483647
                            minimum: 0
                            type: integer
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
                      serviceAccount:
                        description: The account the pod runs under.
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
                      tlsSidecarContainer:
                        description: 'The container of the sidecar. Obsolete: accepted, and without effect.'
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
                    type: object
                  tlsSidecar:
                    description: 'The TLS sidecar of older Strimzi releases. Obsolete: accepted, and without effect.'
                    properties:
                      image:
                        description: Container image of the sidecar. Accepted and kept, but without effect yet.
                        type: string
                      livenessProbe:
                        description: The liveness probe. Accepted and kept, but without effect yet.
                        properties:
                          failureThreshold:
                            description: 'Consecutive failures that make the probe fail. Unit: answers.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          initialDelaySeconds:
                            description: 'Seconds from the start to the first probe. Unit: seconds. Accepted and kept, but without effect yet.'
                            format: int64
                            maximum: 2147483647
                            minimum: 0
                            type: integer
                          periodSeconds:
                            description: 'Seconds between probes. Unit: seconds.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          successThreshold:
                            description: 'Consecutive successes that make the probe pass. Unit: answers.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          timeoutSeconds:
                            description: 'Timeout of one probe. Unit: seconds.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                        type: object
                      logLevel:
                        description: 'How much it logs. emerg: Only fatal errors. alert: And alerts. crit: And critical errors. err: And errors. warning: And warnings. notice: And notices. info: And information. debug: Everything.'
                        enum:
                        - emerg
                        - alert
                        - crit
                        - err
                        - warning
                        - notice
                        - info
                        - debug
                        type: string
                      readinessProbe:
                        description: The readiness probe. Accepted and kept, but without effect yet.
                        properties:
                          failureThreshold:
                            description: 'Consecutive failures that make the probe fail. Unit: answers.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          initialDelaySeconds:
                            description: 'Seconds from the start to the first probe. Unit: seconds. Accepted and kept, but without effect yet.'
                            format: int64
                            maximum: 2147483647
                            minimum: 0
                            type: integer
                          periodSeconds:
                            description: 'Seconds between probes. Unit: seconds.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          successThreshold:
                            description: 'Consecutive successes that make the probe pass. Unit: answers.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          timeoutSeconds:
                            description: 'Timeout of one probe. Unit: seconds.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                        type: object
                      resources:
                        description: Memory and processor time. Accepted and kept, but without effect yet.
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
                    type: object
                type: object
              entityOperator:
                description: Topics and users as resources of their own.
                properties:
                  template:
                    description: Details of the generated objects.
                    properties:
                      deployment:
                        description: The Deployment of the operators.
                        properties:
                          deploymentStrategy:
                            description: 'The deployment strategy. RollingUpdate: The new pod first. Recreate: The old pod goes first.'
                            enum:
                            - RollingUpdate
                            - Recreate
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
                      entityOperatorRole:
                        description: The Role of that account.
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
                        description: The pod of the operators.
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
                            description: Further volumes, for mounting in containers.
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
                      podDisruptionBudget:
                        description: The PodDisruptionBudget.
                        properties:
                          maxUnavailable:
                            description: 'How many pods may be evicted at once. Default: 1.'
                            format: int64
                            maximum: 2147483647
                            minimum: 0
                            type: integer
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
                      serviceAccount:
                        description: The account the pod runs under.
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
                      tlsSidecarContainer:
                        description: 'The container of the sidecar. Obsolete: accepted, and without effect.'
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
                      topicOperatorContainer:
                        description: The container of the topic operator.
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
                      topicOperatorRoleBinding:
                        description: The RoleBinding of the Topic Operator.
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
                      userOperatorContainer:
                        description: The container of the user operator.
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
                      userOperatorRoleBinding:
                        description: The RoleBinding of the User Operator.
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
                  tlsSidecar:
                    description: 'The TLS sidecar of older Strimzi releases. Obsolete: accepted, and without effect.'
                    properties:
                      image:
                        description: Container image of the sidecar. Accepted and kept, but without effect yet.
                        type: string
                      livenessProbe:
                        description: The liveness probe. Accepted and kept, but without effect yet.
                        properties:
                          failureThreshold:
                            description: 'Consecutive failures that make the probe fail. Unit: answers.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          initialDelaySeconds:
                            description: 'Seconds from the start to the first probe. Unit: seconds. Accepted and kept, but without effect yet.'
                            format: int64
                            maximum: 2147483647
                            minimum: 0
                            type: integer
                          periodSeconds:
                            description: 'Seconds between probes. Unit: seconds.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          successThreshold:
                            description: 'Consecutive successes that make the probe pass. Unit: answers.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          timeoutSeconds:
                            description: 'Timeout of one probe. Unit: seconds.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                        type: object
                      logLevel:
                        description: 'How much it logs. emerg: Only fatal errors. alert: And alerts. crit: And critical errors. err: And errors. warning: And warnings. notice: And notices. info: And information. debug: Everything.'
                        enum:
                        - emerg
                        - alert
                        - crit
                        - err
                        - warning
                        - notice
                        - info
                        - debug
                        type: string
                      readinessProbe:
                        description: The readiness probe. Accepted and kept, but without effect yet.
                        properties:
                          failureThreshold:
                            description: 'Consecutive failures that make the probe fail. Unit: answers.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          initialDelaySeconds:
                            description: 'Seconds from the start to the first probe. Unit: seconds. Accepted and kept, but without effect yet.'
                            format: int64
                            maximum: 2147483647
                            minimum: 0
                            type: integer
                          periodSeconds:
                            description: 'Seconds between probes. Unit: seconds.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          successThreshold:
                            description: 'Consecutive successes that make the probe pass. Unit: answers.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          timeoutSeconds:
                            description: 'Timeout of one probe. Unit: seconds.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                        type: object
                      resources:
                        description: Memory and processor time. Accepted and kept, but without effect yet.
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
                    type: object
                  topicOperator:
                    description: With this section, changes of topics in Kafka reach their resources. KafkaTopic works without it, one way.
                    properties:
                      image:
                        description: Container image of the operator.
                        type: string
                      jvmOptions:
                        description: Options of the Java virtual machine.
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
                      livenessProbe:
                        description: The liveness probe.
                        properties:
                          failureThreshold:
                            description: 'Consecutive failures that make the probe fail. Unit: answers.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          initialDelaySeconds:
                            description: 'Seconds from the start to the first probe. Unit: seconds. Accepted and kept, but without effect yet.'
                            format: int64
                            maximum: 2147483647
                            minimum: 0
                            type: integer
                          periodSeconds:
                            description: 'Seconds between probes. Unit: seconds.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          successThreshold:
                            description: 'Consecutive successes that make the probe pass. Unit: answers.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          timeoutSeconds:
                            description: 'Timeout of one probe. Unit: seconds.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                        type: object
                      logging:
                        description: Levels of the loggers.
                        properties:
                          loggers:
                            description: 'With type inline: options of the logging library, which override the defaults, such as log4j.logger.kafka.log: DEBUG before Kafka 4 and logger.log.name: kafka.log, logger.log.level: DEBUG from 4 on. Levels may be written in either way.'
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type:
                            description: 'Where the configuration of logging is: inline or external. inline: Levels in the spec. external: A whole configuration in a ConfigMap.'
                            enum:
                            - inline
                            - external
                            type: string
                          valueFrom:
                            description: 'With type external: where the configuration is, in the format of Java properties.'
                            properties:
                              configMapKeyRef:
                                description: A key of a ConfigMap of the same namespace.
                                properties:
                                  key:
                                    description: Key of the ConfigMap whose value is taken.
                                    type: string
                                  name:
                                    description: Name of the ConfigMap.
                                    type: string
                                  optional:
                                    description: 'Whether the ConfigMap or its key may be missing. Default: false.'
                                    type: boolean
                                required:
                                - name
                                - key
                                type: object
                            type: object
                        required:
                        - type
                        type: object
                      readinessProbe:
                        description: The readiness probe.
                        properties:
                          failureThreshold:
                            description: 'Consecutive failures that make the probe fail. Unit: answers.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          initialDelaySeconds:
                            description: 'Seconds from the start to the first probe. Unit: seconds. Accepted and kept, but without effect yet.'
                            format: int64
                            maximum: 2147483647
                            minimum: 0
                            type: integer
                          periodSeconds:
                            description: 'Seconds between probes. Unit: seconds.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          successThreshold:
                            description: 'Consecutive successes that make the probe pass. Unit: answers.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          timeoutSeconds:
                            description: 'Timeout of one probe. Unit: seconds.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                        type: object
                      reconciliationIntervalMs:
                        description: 'How often Kafka is checked for changes. Unit: ms.'
                        format: int64
                        maximum: 2147483647
                        minimum: 0
                        type: integer
                      reconciliationIntervalSeconds:
                        description: 'The same in seconds; reconciliationIntervalMs replaces it. Obsolete: accepted, and without effect.'
                        format: int64
                        maximum: 2147483647
                        minimum: 0
                        type: integer
                      resources:
                        description: Memory and processor time.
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
                      startupProbe:
                        description: The startup probe.
                        properties:
                          failureThreshold:
                            description: 'Consecutive failures that make the probe fail. Unit: answers.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          initialDelaySeconds:
                            description: 'Seconds from the start to the first probe. Unit: seconds. Accepted and kept, but without effect yet.'
                            format: int64
                            maximum: 2147483647
                            minimum: 0
                            type: integer
                          periodSeconds:
                            description: 'Seconds between probes. Unit: seconds.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          successThreshold:
                            description: 'Consecutive successes that make the probe pass. Unit: answers.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          timeoutSeconds:
                            description: 'Timeout of one probe. Unit: seconds.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                        type: object
                      topicMetadataMaxAttempts:
                        description: 'Number of attempts to read a topic''s metadata. Obsolete: accepted, and without effect.'
                        format: int64
                        maximum: 2147483647
                        minimum: 0
                        type: integer
                      watchedNamespace:
                        description: One more namespace that is watched, beside the cluster's own.
                        type: string
                      zookeeperSessionTimeoutSeconds:
                        description: 'Session of the operator with ZooKeeper, which it no longer has. Obsolete: accepted, and without effect.'
                        format: int64
                        maximum: 2147483647
                        minimum: 0
                        type: integer
                    type: object
                  userOperator:
                    description: With this section, users without a resource are reported. KafkaUser works without it.
                    properties:
                      image:
                        description: Container image of the operator.
                        type: string
                      jvmOptions:
                        description: Options of the Java virtual machine.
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
                      livenessProbe:
                        description: The liveness probe.
                        properties:
                          failureThreshold:
                            description: 'Consecutive failures that make the probe fail. Unit: answers.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          initialDelaySeconds:
                            description: 'Seconds from the start to the first probe. Unit: seconds. Accepted and kept, but without effect yet.'
                            format: int64
                            maximum: 2147483647
                            minimum: 0
                            type: integer
                          periodSeconds:
                            description: 'Seconds between probes. Unit: seconds.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          successThreshold:
                            description: 'Consecutive successes that make the probe pass. Unit: answers.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          timeoutSeconds:
                            description: 'Timeout of one probe. Unit: seconds.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                        type: object
                      logging:
                        description: Levels of the loggers.
                        properties:
                          loggers:
                            description: 'With type inline: options of the logging library, which override the defaults, such as log4j.logger.kafka.log: DEBUG before Kafka 4 and logger.log.name: kafka.log, logger.log.level: DEBUG from 4 on. Levels may be written in either way.'
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type:
                            description: 'Where the configuration of logging is: inline or external. inline: Levels in the spec. external: A whole configuration in a ConfigMap.'
                            enum:
                            - inline
                            - external
                            type: string
                          valueFrom:
                            description: 'With type external: where the configuration is, in the format of Java properties.'
                            properties:
                              configMapKeyRef:
                                description: A key of a ConfigMap of the same namespace.
                                properties:
                                  key:
                                    description: Key of the ConfigMap whose value is taken.
                                    type: string
                                  name:
                                    description: Name of the ConfigMap.
                                    type: string
                                  optional:
                                    description: 'Whether the ConfigMap or its key may be missing. Default: false.'
                                    type: boolean
                                required:
                                - name
                                - key
                                type: object
                            type: object
                        required:
                        - type
                        type: object
                      readinessProbe:
                        description: The readiness probe.
                        properties:
                          failureThreshold:
                            description: 'Consecutive failures that make the probe fail. Unit: answers.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          initialDelaySeconds:
                            description: 'Seconds from the start to the first probe. Unit: seconds. Accepted and kept, but without effect yet.'
                            format: int64
                            maximum: 2147483647
                            minimum: 0
                            type: integer
                          periodSeconds:
                            description: 'Seconds between probes. Unit: seconds.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          successThreshold:
                            description: 'Consecutive successes that make the probe pass. Unit: answers.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          timeoutSeconds:
                            description: 'Timeout of one probe. Unit: seconds.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                        type: object
                      reconciliationIntervalMs:
                        description: 'How often Kafka is checked for changes. Unit: ms.'
                        format: int64
                        maximum: 2147483647
                        minimum: 0
                        type: integer
                      reconciliationIntervalSeconds:
                        description: 'The same in seconds; reconciliationIntervalMs replaces it. Obsolete: accepted, and without effect.'
                        format: int64
                        maximum: 2147483647
                        minimum: 0
                        type: integer
                      resources:
                        description: Memory and processor time.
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
                      secretPrefix:
                        description: What the names of users' Secrets begin with.
                        type: string
                      watchedNamespace:
                        description: One more namespace that is watched, beside the cluster's own.
                        type: string
                      zookeeperSessionTimeoutSeconds:
                        description: 'Session of the operator with ZooKeeper, which it no longer has. Obsolete: accepted, and without effect.'
                        format: int64
                        maximum: 2147483647
                        minimum: 0
                        type: integer
                    type: object
                type: object
              inherited:
                description: What a cluster that was adopted on hosts keeps of its former installation. 'millctl adopt inspect' writes it, and it must stay.
                properties:
                  clusterId:
                    description: Id of the cluster.
                    pattern: ^[-_A-Za-z0-9]{1,22}$
                    type: string
                  config:
                    description: Options of all nodes, over which spec.kafka.config wins. Those that spec.kafka.config leaves out are allowed. A change causes a restart.
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  files:
                    description: Paths on the host that the options name, such as key stores.
                    items:
                      type: string
                    type: array
                  internalTraffic:
                    description: 'With mtls, three rolls move the traffic between nodes to millrace''s own listeners, once the adoption has finished. The third cannot be undone. Default: inherited.'
                    pattern: ^(^(inherited|mtls)$)$
                    type: string
                  listeners:
                    description: For a name in spec.kafka.listeners, the name that Kafka has for it. Such a listener gets its addresses and security from the inherited options.
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  nodes:
                    description: The adopted brokers and controllers.
                    items:
                      properties:
                        address:
                          description: Where a node runs that is on none of millrace's hosts. It is probed and counted, and never changed.
                          type: string
                        config:
                          description: Options of this node, which win over spec.kafka.config. Those that spec.kafka.config leaves out are allowed. A change causes a restart.
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        files:
                          description: Paths on the host that the options name, such as key stores.
                          items:
                            type: string
                          type: array
                        host:
                          description: Name of its Host, if there are several.
                          type: string
                        id:
                          description: Id of the node. A node pool must have it.
                          format: int64
                          maximum: 2147483647
                          minimum: 0
                          type: integer
                        logDirs:
                          description: Its log.dirs. They stand for the volumes 0, 1 and so on of its pool.
                          items:
                            type: string
                          type: array
                        metadataLogDir:
                          description: Its metadata.log.dir. Unless it is among logDirs, it stands for the next volume.
                          pattern: ^(/[^/,[:cntrl:]]+)+$
                          type: string
                        secretConfig:
                          description: Further options, whose values are in the Secret NAME-inherited under the key ID.OPTION, escaped as in a properties file.
                          items:
                            type: string
                          type: array
                        service:
                          description: The service that ran it. An entry without service and address only gives options to a node that is added later.
                          type: string
                      required:
                      - id
                      type: object
                    maxItems: 1000
                    minItems: 1
                    type: array
                  quorum:
                    description: 'What kept the metadata at the adoption: zookeeper, or a static or dynamic quorum of controllers.'
                    pattern: ^(^(zookeeper|static|dynamic)$)$
                    type: string
                  secretConfig:
                    description: Further options, whose values are in the Secret NAME-inherited under the key OPTION, escaped as in a properties file.
                    items:
                      type: string
                    type: array
                  version:
                    description: Release of the former jars. The nodes keep these jars while spec.kafka.version is the same.
                    type: string
                  zookeeper:
                    description: The ensemble that the brokers use.
                    properties:
                      config:
                        description: Options of all members, including reserved ones such as those for SASL.
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      connect:
                        description: The option zookeeper.connect of the brokers.
                        pattern: ^(([-0-9A-Za-z_.]+|\[[0-9A-Fa-f:.]+\])(:[1-9][0-9]{0,4})?(, *([-0-9A-Za-z_.]+|\[[0-9A-Fa-f:.]+\])(:[1-9][0-9]{0,4})?)*(/[-0-9A-Za-z_./]*)?)$
                        type: string
                      files:
                        description: Files on the hosts that the members read, such as a JAAS file.
                        items:
                          pattern: ^((/[-0-9A-Za-z_.+]+)+/?)$
                          type: string
                        type: array
                      members:
                        description: The adopted servers. The first is the node NAME-zookeeper-0, so keep their order. Without members, millrace does not run the ensemble.
                        items:
                          properties:
                            clientPort:
                              description: 'Its port for clients without TLS. Default: 2181.'
                              format: int64
                              maximum: 65535
                              minimum: 1
                              type: integer
                            config:
                              description: Options that only this member has.
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            dataDir:
                              description: The directory of its snapshots. millrace never deletes it.
                              pattern: ^((/[-0-9A-Za-z_.+]+)+/?)$
                              type: string
                            dataLogDir:
                              description: The directory of its transaction log, if that is another one.
                              pattern: ^((/[-0-9A-Za-z_.+]+)+/?)$
                              type: string
                            host:
                              description: Its Host. Omit it on a single machine.
                              type: string
                            id:
                              description: 'The number in its file myid. Default: 1.'
                              format: int64
                              maximum: 2147483647
                              minimum: 0
                              type: integer
                            server:
                              description: Its entry in the list of servers. A standalone server has none.
                              pattern: ^(([-0-9A-Za-z_.]+|\[[0-9A-Fa-f:.]+\]):[1-9][0-9]{0,4}:[1-9][0-9]{0,4})$
                              type: string
                            service:
                              description: The service that ran it. If its host is lost, keep only the id; the member then gets storage from millrace.
                              type: string
                          type: object
                        maxItems: 255
                        minItems: 0
                        type: array
                      secureClientPort:
                        description: 'The port for clients once internalTraffic is mtls. Default: 2182.'
                        format: int64
                        maximum: 65535
                        minimum: 1024
                        type: integer
                    required:
                    - connect
                    type: object
                required:
                - clusterId
                - version
                - quorum
                - nodes
                type: object
              jmxTrans:
                description: 'JmxTrans, which carried metrics elsewhere. Obsolete: accepted, and without effect.'
                properties:
                  image:
                    description: Container image of JmxTrans. Accepted and kept, but without effect yet.
                    type: string
                  kafkaQueries:
                    description: Which values were read.
                    items:
                      properties:
                        attributes:
                          description: Which of their attributes.
                          items:
                            type: string
                          type: array
                        outputs:
                          description: Where the values were written.
                          items:
                            type: string
                          type: array
                        targetMBean:
                          description: Which beans were read.
                          type: string
                      required:
                      - targetMBean
                      - attributes
                      - outputs
                      type: object
                    type: array
                  logLevel:
                    description: How much JmxTrans logged. Accepted and kept, but without effect yet.
                    type: string
                  outputDefinitions:
                    description: Where values were written.
                    items:
                      properties:
                        flushDelayInSeconds:
                          description: 'How long values were collected. Unit: seconds. Accepted and kept, but without effect yet.'
                          format: int64
                          maximum: 2147483647
                          minimum: 0
                          type: integer
                        host:
                          description: Host that received them. Accepted and kept, but without effect yet.
                          type: string
                        name:
                          description: Name, to which queries refer.
                          type: string
                        outputType:
                          description: Class that wrote the values.
                          type: string
                        port:
                          description: On which port.
                          format: int64
                          maximum: 65535
                          minimum: 1
                          type: integer
                        typeNames:
                          description: Types that became part of the name.
                          items:
                            type: string
                          type: array
                      required:
                      - name
                      - outputType
                      type: object
                    type: array
                  resources:
                    description: Memory and processor time. Accepted and kept, but without effect yet.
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
                  template:
                    description: Details of the generated objects.
                    properties:
                      container:
                        description: The container of JmxTrans.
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
                      deployment:
                        description: The Deployment of JmxTrans.
                        properties:
                          deploymentStrategy:
                            description: 'The deployment strategy. RollingUpdate: The new pod first. Recreate: The old pod goes first.'
                            enum:
                            - RollingUpdate
                            - Recreate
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
                      pod:
                        description: The pod of JmxTrans.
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
                            description: Further volumes, for mounting in containers.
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
                      serviceAccount:
                        description: The account the pod ran under.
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
                - outputDefinitions
                - kafkaQueries
                type: object
              kafka:
                description: The brokers.
                properties:
                  authorization:
                    description: The authorization of clients. Without it every client may do everything.
                    properties:
                      allowOnError:
                        description: 'Open Policy Agent: whether requests pass when it fails. Default: false.'
                        type: boolean
                      authorizerClass:
                        description: Class that decides, for the type custom; it must be among the jars of the distribution.
                        pattern: ^[A-Za-z_$][A-Za-z0-9_$]*(\.[A-Za-z_$][A-Za-z0-9_$]*)*$
                        type: string
                      clientId:
                        description: 'Keycloak: name of the broker.'
                        type: string
                      connectTimeoutSeconds:
                        description: 'Keycloak: how long connecting may take. Unit: seconds.'
                        format: int64
                        maximum: 2147483647
                        minimum: 1
                        type: integer
                      delegateToKafkaAcls:
                        description: 'Keycloak: whether Kafka''s ACLs decide when Keycloak denies. Default: false.'
                        type: boolean
                      disableTlsHostnameVerification:
                        description: 'Keycloak: whether its name goes unchecked. Default: false.'
                        type: boolean
                      enableMetrics:
                        description: 'Whether metrics of the authorizer are collected. Default: false.'
                        type: boolean
                      expireAfterMs:
                        description: 'Open Policy Agent: how long a decision is kept. Unit: ms. Default: 3600000.'
                        format: int64
                        maximum: 2147483647
                        minimum: 0
                        type: integer
                      grantsAlwaysLatest:
                        description: 'Keycloak: whether grants are fetched for each session. Default: false.'
                        type: boolean
                      grantsGcPeriodSeconds:
                        description: 'Keycloak: how often old grants are dropped. Unit: seconds.'
                        format: int64
                        maximum: 2147483647
                        minimum: 1
                        type: integer
                      grantsMaxIdleTimeSeconds:
                        description: 'Keycloak: how long unused grants are kept. Unit: seconds.'
                        format: int64
                        maximum: 2147483647
                        minimum: 1
                        type: integer
                      grantsRefreshPeriodSeconds:
                        description: 'Keycloak: how often grants are fetched again. Unit: seconds.'
                        format: int64
                        maximum: 2147483647
                        minimum: 0
                        type: integer
                      grantsRefreshPoolSize:
                        description: 'Keycloak: how many fetches run at once.'
                        format: int64
                        maximum: 2147483647
                        minimum: 1
                        type: integer
                      httpRetries:
                        description: 'Keycloak: how often a failed request is tried again.'
                        format: int64
                        maximum: 2147483647
                        minimum: 0
                        type: integer
                      includeAcceptHeader:
                        description: 'Keycloak: whether requests carry an Accept header. Default: true.'
                        type: boolean
                      initialCacheCapacity:
                        description: 'Open Policy Agent: decisions the cache starts with room for. Default: 5000.'
                        format: int64
                        maximum: 2147483647
                        minimum: 0
                        type: integer
                      maximumCacheSize:
                        description: 'Open Policy Agent: most decisions in the cache. Default: 50000.'
                        format: int64
                        maximum: 2147483647
                        minimum: 0
                        type: integer
                      readTimeoutSeconds:
                        description: 'Keycloak: how long an answer may take. Unit: seconds.'
                        format: int64
                        maximum: 2147483647
                        minimum: 1
                        type: integer
                      superUsers:
                        description: Users who may do everything, such as CN=admin for a client with that certificate, or the name of a user with a password.
                        items:
                          pattern: ^[^;[:cntrl:]]+$
                          type: string
                        maxItems: 1000
                        minItems: 0
                        type: array
                      supportsAdminApi:
                        description: Whether a custom authorizer takes access control lists through Kafka's own interface, so that those of users can be written to it.
                        type: boolean
                      tlsTrustedCertificates:
                        description: Certificates trusted for the server that decides.
                        items:
                          properties:
                            certificate:
                              description: Key in the Secret.
                              pattern: ^[A-Za-z0-9._-]{1,253}$
                              type: string
                            pattern:
                              description: Keys in the Secret, as a pattern with asterisks.
                              pattern: ^[]A-Za-z0-9._*?!^[-]{1,253}$
                              type: string
                            secretName:
                              description: Name of the Secret.
                              pattern: ^[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?$
                              type: string
                          required:
                          - secretName
                          type: object
                        maxItems: 100
                        minItems: 0
                        type: array
                      tokenEndpointUri:
                        description: 'Keycloak: the token endpoint.'
                        type: string
                      type:
                        description: 'The authorizer. simple: Kafka''s own access control lists. custom: A class of your own, named by authorizerClass. opa: Open Policy Agent. keycloak: Keycloak''s authorization services.'
                        enum:
                        - simple
                        - custom
                        - opa
                        - keycloak
                        type: string
                      url:
                        description: 'Open Policy Agent: the URL of the policy.'
                        type: string
                    required:
                    - type
                    type: object
                  brokerRackInitImage:
                    description: Container image that finds out the rack.
                    type: string
                  config:
                    description: Options of the brokers. Options that Kafka can change while it runs are changed without a restart; options that belong to millrace, such as listeners, are left out with a warning.
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  image:
                    description: Container image of the nodes.
                    type: string
                  jmxOptions:
                    description: Opens the JMX port of each node. Its users are in the secret NAME-kafka-jmx.
                    properties:
                      authentication:
                        description: Who may use the JMX port. Without it no remote client may, and on a host only root.
                        properties:
                          type:
                            description: 'How clients of the JMX port authenticate. password: A user and a password, in a secret.'
                            enum:
                            - password
                            type: string
                        required:
                        - type
                        type: object
                    type: object
                  jvmOptions:
                    description: Options of the Java virtual machine; a pool can have its own.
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
                  listeners:
                    description: 'Where clients connect: one entry for each port and kind of security.'
                    items:
                      properties:
                        authentication:
                          description: How clients authenticate. Without it they are anonymous.
                          properties:
                            accessTokenIsJwt:
                              description: 'OAuth: whether access tokens are JSON Web Tokens. Default: true.'
                              type: boolean
                            checkAccessTokenType:
                              description: 'OAuth: whether the type of access tokens is checked. Default: true.'
                              type: boolean
                            checkAudience:
                              description: 'OAuth: whether the audience of a token must name the broker. Default: false.'
                              type: boolean
                            checkIssuer:
                              description: 'OAuth: whether the issuer of a token is checked. Default: true.'
                              type: boolean
                            clientAudience:
                              description: 'OAuth: audience the broker asks tokens for.'
                              type: string
                            clientId:
                              description: 'OAuth: name of the broker at the authorization server.'
                              type: string
                            clientScope:
                              description: 'OAuth: scope the broker asks tokens for.'
                              type: string
                            clientSecret:
                              description: 'OAuth: secret of the broker at the authorization server.'
                              properties:
                                key:
                                  description: Key in the Secret.
                                  pattern: ^[A-Za-z0-9._-]{1,253}$
                                  type: string
                                secretName:
                                  description: Name of the Secret.
                                  pattern: ^[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?$
                                  type: string
                              required:
                              - secretName
                              - key
                              type: object
                            connectTimeoutSeconds:
                              description: 'OAuth: how long connecting to the authorization server may take. Unit: seconds.'
                              format: int64
                              maximum: 2147483647
                              minimum: 0
                              type: integer
                            customClaimCheck:
                              description: 'OAuth: a JSON path a token must match.'
                              type: string
                            disableTlsHostnameVerification:
                              description: 'OAuth: whether the authorization server''s name goes unchecked. Default: false.'
                              type: boolean
                            enableECDSA:
                              description: 'OAuth: no effect any more. Obsolete: accepted, and without effect.'
                              type: boolean
                            enableMetrics:
                              description: 'OAuth: whether metrics are collected. Default: false.'
                              type: boolean
                            enableOauthBearer:
                              description: 'OAuth: whether tokens are accepted with OAUTHBEARER. Default: true.'
                              type: boolean
                            enablePlain:
                              description: 'OAuth: whether tokens are accepted with PLAIN. Default: false.'
                              type: boolean
                            failFast:
                              description: 'OAuth: whether a broker exits when the authorization server fails at start. Default: true.'
                              type: boolean
                            fallbackUserNameClaim:
                              description: 'OAuth: claim with the user''s name when the first has none.'
                              type: string
                            fallbackUserNamePrefix:
                              description: 'OAuth: prefix of names from the fallback claim.'
                              type: string
                            groupsClaim:
                              description: 'OAuth: JSON path of the user''s groups.'
                              type: string
                            groupsClaimDelimiter:
                              description: 'OAuth: the separator of groups in a string claim.'
                              type: string
                            httpRetries:
                              description: 'OAuth: how often a failed request is tried again.'
                              format: int64
                              maximum: 2147483647
                              minimum: 0
                              type: integer
                            httpRetryPauseMs:
                              description: 'OAuth: pause before a request is tried again. Unit: ms.'
                              format: int64
                              maximum: 2147483647
                              minimum: 0
                              type: integer
                            includeAcceptHeader:
                              description: 'OAuth: whether requests carry an Accept header. Default: true.'
                              type: boolean
                            introspectionEndpointUri:
                              description: 'OAuth: where opaque tokens are checked.'
                              type: string
                            jwksEndpointUri:
                              description: 'OAuth: the JWKS endpoint with the signing keys.'
                              type: string
                            jwksExpirySeconds:
                              description: 'OAuth: how long keys are trusted without asking again. Unit: seconds.'
                              format: int64
                              maximum: 2147483647
                              minimum: 1
                              type: integer
                            jwksIgnoreKeyUse:
                              description: 'OAuth: whether the stated use of a key is ignored. Default: false.'
                              type: boolean
                            jwksMinRefreshPauseSeconds:
                              description: 'OAuth: shortest pause between two fetches of keys. Unit: seconds.'
                              format: int64
                              maximum: 2147483647
                              minimum: 0
                              type: integer
                            jwksRefreshSeconds:
                              description: 'OAuth: how often keys are fetched. Unit: seconds.'
                              format: int64
                              maximum: 2147483647
                              minimum: 1
                              type: integer
                            listenerConfig:
                              description: Options of the listener for a custom authentication. Each is written to the brokers' configuration behind the prefix of this listener; those that begin with ssl.keystore. are left out.
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            maxSecondsWithoutReauthentication:
                              description: 'OAuth: how long a session lasts without a new token. Unit: seconds.'
                              format: int64
                              maximum: 2147483647
                              minimum: 0
                              type: integer
                            readTimeoutSeconds:
                              description: 'OAuth: how long an answer of the authorization server may take. Unit: seconds.'
                              format: int64
                              maximum: 2147483647
                              minimum: 0
                              type: integer
                            sasl:
                              description: 'Whether a custom authentication uses SASL. Default: false.'
                              type: boolean
                            secrets:
                              description: Secrets a custom authentication needs as files. In listenerConfig they are named /opt/kafka/custom-authn-secrets/custom-listener-NAME-PORT/SECRET/KEY, which becomes the place where the file is.
                              items:
                                properties:
                                  key:
                                    description: Key in the Secret.
                                    pattern: ^[A-Za-z0-9._-]{1,253}$
                                    type: string
                                  secretName:
                                    description: Name of the Secret.
                                    pattern: ^[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?$
                                    type: string
                                required:
                                - secretName
                                - key
                                type: object
                              maxItems: 100
                              minItems: 0
                              type: array
                            serverBearerTokenLocation:
                              description: 'OAuth: file with the broker''s own token.'
                              type: string
                            tlsTrustedCertificates:
                              description: 'OAuth: certificates trusted for the authorization server.'
                              items:
                                properties:
                                  certificate:
                                    description: Key in the Secret.
                                    pattern: ^[A-Za-z0-9._-]{1,253}$
                                    type: string
                                  pattern:
                                    description: Keys in the Secret, as a pattern with asterisks.
                                    pattern: ^[]A-Za-z0-9._*?!^[-]{1,253}$
                                    type: string
                                  secretName:
                                    description: Name of the Secret.
                                    pattern: ^[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?$
                                    type: string
                                required:
                                - secretName
                                type: object
                              maxItems: 100
                              minItems: 0
                              type: array
                            tokenEndpointUri:
                              description: 'OAuth: the token endpoint.'
                              type: string
                            type:
                              description: 'How clients authenticate. tls: Clients present a certificate signed by the clients CA. scram-sha-512: Clients log in with a password. oauth: Clients present a token from an authorization server. custom: Whatever listenerConfig configures.'
                              enum:
                              - tls
                              - scram-sha-512
                              - oauth
                              - custom
                              type: string
                            userInfoEndpointUri:
                              description: 'OAuth: the user info endpoint.'
                              type: string
                            userNameClaim:
                              description: 'OAuth: claim with the user''s name.'
                              type: string
                            userNamePrefix:
                              description: 'OAuth: prefix of names from the claim.'
                              type: string
                            validIssuerUri:
                              description: 'OAuth: the issuer that is accepted.'
                              type: string
                            validTokenType:
                              description: 'OAuth: the type of token that introspection must report.'
                              type: string
                          required:
                          - type
                          type: object
                        configuration:
                          description: Details of the listener.
                          properties:
                            advertisedHostTemplate:
                              description: The advertisedHost of brokers that have none of their own, with the placeholders {nodeId} and {nodePodName}.
                              pattern: ^[A-Za-z0-9._:{}-]{1,253}$
                              type: string
                            advertisedPortTemplate:
                              description: 'The advertisedPort of brokers that have none of their own: a sum or product with the placeholder {nodeId}, such as 9000 + {nodeId}.'
                              pattern: ^[0-9(){}A-Za-z +*-]{1,253}$
                              type: string
                            allocateLoadBalancerNodePorts:
                              description: Whether load balancers take node ports.
                              type: boolean
                            bootstrap:
                              description: The bootstrap names and ports.
                              properties:
                                alternativeNames:
                                  description: Further names and addresses in the certificates of the brokers.
                                  items:
                                    pattern: ^[A-Za-z0-9.*_:-]{1,253}$
                                    type: string
                                  maxItems: 100
                                  minItems: 0
                                  type: array
                                annotations:
                                  additionalProperties:
                                    type: string
                                  description: Annotations of the bootstrap service, route or ingress.
                                  type: object
                                externalIPs:
                                  description: Addresses from which traffic is taken to the service.
                                  items:
                                    pattern: ^[0-9A-Fa-f.:]{2,45}$
                                    type: string
                                  maxItems: 100
                                  minItems: 0
                                  type: array
                                host:
                                  description: Bootstrap host of a route, tlsroute or ingress. It is added to the certificates and the status.
                                  pattern: ^(^(\[[0-9A-Fa-f:.]{2,45}\]|[0-9A-Fa-f.]*:[0-9A-Fa-f.]*:[0-9A-Fa-f:.]*|[A-Za-z0-9._-]{1,253})$)$
                                  type: string
                                labels:
                                  additionalProperties:
                                    type: string
                                  description: Labels of the bootstrap service, route or ingress.
                                  type: object
                                loadBalancerIP:
                                  description: Address the load balancer asks for.
                                  pattern: ^[0-9A-Fa-f.:]{2,45}$
                                  type: string
                                nodePort:
                                  description: Bootstrap port on every machine. On hosts, brokers without a nodePort of their own listen on it.
                                  format: int64
                                  maximum: 65535
                                  minimum: 1
                                  type: integer
                              type: object
                            brokerCertChainAndKey:
                              description: A certificate of your own for this listener. Without it, brokers use one signed by the cluster CA.
                              properties:
                                certificate:
                                  description: Key in the Secret with the certificate, followed by those of its authorities, as PEM.
                                  pattern: ^[A-Za-z0-9._-]{1,253}$
                                  type: string
                                key:
                                  description: Key in the Secret with the private key, as PEM.
                                  pattern: ^[A-Za-z0-9._-]{1,253}$
                                  type: string
                                secretName:
                                  description: Name of the Secret.
                                  pattern: ^[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?$
                                  type: string
                              required:
                              - secretName
                              - certificate
                              - key
                              type: object
                            brokers:
                              description: Names and ports of single brokers.
                              items:
                                properties:
                                  advertisedHost:
                                    description: Name or address under which clients find the broker, and which is in its certificate.
                                    pattern: ^(^(\[[0-9A-Fa-f:.]{2,45}\]|[0-9A-Fa-f.]*:[0-9A-Fa-f.]*:[0-9A-Fa-f:.]*|[A-Za-z0-9._-]{1,253})$)$
                                    type: string
                                  advertisedPort:
                                    description: Port under which clients find the broker.
                                    format: int64
                                    maximum: 65535
                                    minimum: 1
                                    type: integer
                                  annotations:
                                    additionalProperties:
                                      type: string
                                    description: Annotations of the broker's service, route or ingress.
                                    type: object
                                  broker:
                                    description: Id of the broker.
                                    format: int64
                                    maximum: 2147483647
                                    minimum: 0
                                    type: integer
                                  externalIPs:
                                    description: Addresses from which traffic is taken to the broker.
                                    items:
                                      pattern: ^[0-9A-Fa-f.:]{2,45}$
                                      type: string
                                    maxItems: 100
                                    minItems: 0
                                    type: array
                                  host:
                                    description: Name of the broker, of a route, tlsroute or ingress. Without an advertisedHost, clients find the broker under it.
                                    pattern: ^(^(\[[0-9A-Fa-f:.]{2,45}\]|[0-9A-Fa-f.]*:[0-9A-Fa-f.]*:[0-9A-Fa-f:.]*|[A-Za-z0-9._-]{1,253})$)$
                                    type: string
                                  labels:
                                    additionalProperties:
                                      type: string
                                    description: Labels of the broker's service, route or ingress.
                                    type: object
                                  loadBalancerIP:
                                    description: Address the broker's load balancer asks for.
                                    pattern: ^[0-9A-Fa-f.:]{2,45}$
                                    type: string
                                  nodePort:
                                    description: Port of the broker on every machine. On hosts, the broker listens on it.
                                    format: int64
                                    maximum: 65535
                                    minimum: 1
                                    type: integer
                                required:
                                - broker
                                type: object
                              maxItems: 1000
                              minItems: 0
                              type: array
                            class:
                              description: Class of load balancer or ingress.
                              type: string
                            createBootstrapService:
                              description: Whether there is a bootstrap load balancer.
                              type: boolean
                            externalTrafficPolicy:
                              description: 'Whether traffic may take a second hop inside the cluster. Cluster: Traffic may take a second hop. Local: Traffic goes only to brokers of the machine it reached.'
                              enum:
                              - Cluster
                              - Local
                              type: string
                            finalizers:
                              description: Finalizers of the load balancers.
                              items:
                                type: string
                              maxItems: 100
                              minItems: 0
                              type: array
                            hostTemplate:
                              description: The host of brokers that have none of their own, with the placeholders {nodeId} and {nodePodName}.
                              pattern: ^[A-Za-z0-9._:{}-]{1,253}$
                              type: string
                            ipFamilies:
                              description: Families of IP addresses.
                              items:
                                pattern: ^IPv[46]$
                                type: string
                              maxItems: 2
                              minItems: 0
                              type: array
                            ipFamilyPolicy:
                              description: 'One or two families of IP addresses. SingleStack: One family. PreferDualStack: Two where possible. RequireDualStack: Two.'
                              enum:
                              - SingleStack
                              - PreferDualStack
                              - RequireDualStack
                              type: string
                            loadBalancerSourceRanges:
                              description: Networks that may reach the load balancer.
                              items:
                                pattern: ^[0-9A-Fa-f.:]{2,45}/[0-9]{1,3}$
                                type: string
                              maxItems: 1000
                              minItems: 0
                              type: array
                            maxConnectionCreationRate:
                              description: 'Most new connections this listener of a broker accepts in a second. Changes without a restart. Unit: per second.'
                              format: int64
                              maximum: 2147483647
                              minimum: 1
                              type: integer
                            maxConnections:
                              description: Most connections this listener of a broker accepts. Changes without a restart.
                              format: int64
                              maximum: 2147483647
                              minimum: 1
                              type: integer
                            parentRefs:
                              description: Gateways the routes belong to.
                              items:
                                properties:
                                  group:
                                    description: Group of its kind.
                                    type: string
                                  kind:
                                    description: Kind of the object, Gateway by default.
                                    type: string
                                  name:
                                    description: Name of the object.
                                    type: string
                                  namespace:
                                    description: Namespace of the object.
                                    type: string
                                  port:
                                    description: Port of the object.
                                    format: int64
                                    maximum: 65535
                                    minimum: 1
                                    type: integer
                                  sectionName:
                                    description: Section of the object.
                                    type: string
                                type: object
                              maxItems: 100
                              minItems: 0
                              type: array
                            perBrokerAnnotationsTemplate:
                              additionalProperties:
                                type: string
                              description: Annotations of each broker's objects.
                              type: object
                            perBrokerLabelsTemplate:
                              additionalProperties:
                                type: string
                              description: Labels of each broker's objects.
                              type: object
                            preferredNodePortAddressType:
                              description: 'Which address of a machine is advertised first. ExternalDNS: Name outside. ExternalIP: Address outside. Hostname: Name of the host. InternalDNS: Name inside. InternalIP: Address inside.'
                              enum:
                              - ExternalDNS
                              - ExternalIP
                              - Hostname
                              - InternalDNS
                              - InternalIP
                              type: string
                            publishNotReadyAddresses:
                              description: Whether brokers that are not ready can be reached.
                              type: boolean
                            useServiceDnsDomain:
                              description: Whether advertised names carry the domain of the cluster.
                              type: boolean
                          type: object
                        name:
                          description: Name of the listener, unique within the cluster.
                          pattern: ^[a-z0-9]{1,11}$
                          type: string
                        networkPolicyPeers:
                          description: Who may reach the listener, enforced by the network. Without it any client may, but on hosts an internal listener without a login admits only the hosts.
                          items:
                            properties:
                              ipBlock:
                                description: All addresses of a network.
                                properties:
                                  cidr:
                                    description: Network that may connect, such as 10.0.0.0/8.
                                    pattern: ^[0-9A-Fa-f.:]{2,45}/[0-9]{1,3}$
                                    type: string
                                  except:
                                    description: Networks inside it that may not.
                                    items:
                                      pattern: ^[0-9A-Fa-f.:]{2,45}/[0-9]{1,3}$
                                      type: string
                                    maxItems: 100
                                    minItems: 0
                                    type: array
                                required:
                                - cidr
                                type: object
                              namespaceSelector:
                                description: Pods of namespaces with these labels.
                                properties:
                                  matchExpressions:
                                    description: Conditions on labels.
                                    items:
                                      properties:
                                        key:
                                          description: Name of the label.
                                          type: string
                                        operator:
                                          description: How it is compared.
                                          type: string
                                        values:
                                          description: The values to compare with.
                                          items:
                                            type: string
                                          maxItems: 1000
                                          minItems: 0
                                          type: array
                                      type: object
                                    maxItems: 100
                                    minItems: 0
                                    type: array
                                  matchLabels:
                                    additionalProperties:
                                      type: string
                                    description: Labels and their values.
                                    type: object
                                type: object
                              podSelector:
                                description: Pods with these labels.
                                properties:
                                  matchExpressions:
                                    description: Conditions on labels.
                                    items:
                                      properties:
                                        key:
                                          description: Name of the label.
                                          type: string
                                        operator:
                                          description: How it is compared.
                                          type: string
                                        values:
                                          description: The values to compare with.
                                          items:
                                            type: string
                                          maxItems: 1000
                                          minItems: 0
                                          type: array
                                      type: object
                                    maxItems: 100
                                    minItems: 0
                                    type: array
                                  matchLabels:
                                    additionalProperties:
                                      type: string
                                    description: Labels and their values.
                                    type: object
                                type: object
                            type: object
                          maxItems: 1000
                          minItems: 0
                          type: array
                        port:
                          description: Port of the listener, unique within the cluster. Where several nodes share a host, the first has this port and the others have one near it.
                          format: int64
                          maximum: 65535
                          minimum: 9092
                          type: integer
                        tls:
                          description: Whether the listener speaks TLS.
                          type: boolean
                        type:
                          description: 'From where clients reach the listener. On hosts every type is reached at the address of the host, unless the configuration says otherwise. internal: For clients that reach the nodes directly. cluster-ip: Behind a service address for each broker. route: Behind an OpenShift route for each broker; needs tls. tlsroute: Behind a TLSRoute of the Gateway API for each broker. ingress: Behind an ingress for each broker; needs tls. loadbalancer: Behind a load balancer for each broker. nodeport: On a port of every machine of the cluster.'
                          enum:
                          - internal
                          - cluster-ip
                          - route
                          - tlsroute
                          - ingress
                          - loadbalancer
                          - nodeport
                          type: string
                      required:
                      - name
                      - port
                      - type
                      - tls
                      type: object
                    maxItems: 100
                    minItems: 1
                    type: array
                  livenessProbe:
                    description: The liveness probe of a broker.
                    properties:
                      failureThreshold:
                        description: 'Consecutive failures that make the probe fail. Default: 3.'
                        format: int64
                        maximum: 86400
                        minimum: 1
                        type: integer
                      initialDelaySeconds:
                        description: 'Seconds from the start to the first probe. Default: 15.'
                        format: int64
                        maximum: 86400
                        minimum: 0
                        type: integer
                      periodSeconds:
                        description: 'Seconds between probes. Default: 10.'
                        format: int64
                        maximum: 86400
                        minimum: 1
                        type: integer
                      successThreshold:
                        description: 'Consecutive successes that make the probe pass. Default: 1.'
                        format: int64
                        maximum: 86400
                        minimum: 1
                        type: integer
                      timeoutSeconds:
                        description: 'Timeout of one probe, in seconds. Default: 5.'
                        format: int64
                        maximum: 86400
                        minimum: 1
                        type: integer
                    type: object
                  logging:
                    description: Levels of the loggers. Changed without a restart where Kafka can.
                    properties:
                      loggers:
                        description: 'With type inline: options of the logging library, which override the defaults, such as log4j.logger.kafka.log: DEBUG before Kafka 4 and logger.log.name: kafka.log, logger.log.level: DEBUG from 4 on. Levels may be written in either way.'
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      type:
                        description: 'Where the configuration of logging is: inline or external. inline: Levels in the spec. external: A whole configuration in a ConfigMap.'
                        enum:
                        - inline
                        - external
                        type: string
                      valueFrom:
                        description: 'With type external: where the configuration is, in the format of Java properties.'
                        properties:
                          configMapKeyRef:
                            description: A key of a ConfigMap of the same namespace.
                            properties:
                              key:
                                description: Key of the ConfigMap whose value is taken.
                                type: string
                              name:
                                description: Name of the ConfigMap.
                                type: string
                              optional:
                                description: 'Whether the ConfigMap or its key may be missing. Default: false.'
                                type: boolean
                            required:
                            - name
                            - key
                            type: object
                        type: object
                    required:
                    - type
                    type: object
                  metadataVersion:
                    description: Metadata version of a KRaft cluster, such as 4.3 or 4.3-IV0; by default that of the release.
                    pattern: ^[0-9]+\.[0-9]+(\.[0-9]+)*(-IV[0-9]+)?$
                    type: string
                  metricsConfig:
                    description: Metrics for Prometheus on port 9404 of each node.
                    properties:
                      type:
                        description: 'The exporter that serves the metrics. jmxPrometheusExporter: The Java agent of Prometheus. strimziMetricsReporter: Strimzi''s reporter inside Kafka.'
                        enum:
                        - jmxPrometheusExporter
                        - strimziMetricsReporter
                        type: string
                      valueFrom:
                        description: Rules of the agent of Prometheus, in its format. A changed rule is read again with the next scrape.
                        properties:
                          configMapKeyRef:
                            description: A key of a ConfigMap of the same namespace.
                            properties:
                              key:
                                description: Key of the ConfigMap whose value is taken.
                                type: string
                              name:
                                description: Name of the ConfigMap.
                                type: string
                              optional:
                                description: 'Whether the ConfigMap or its key may be missing. Default: false.'
                                type: boolean
                            required:
                            - name
                            - key
                            type: object
                        type: object
                      values:
                        description: Settings of Strimzi's reporter.
                        properties:
                          allowList:
                            description: Regular expressions for the names of metrics that are served; all metrics when absent.
                            items:
                              type: string
                            type: array
                        type: object
                    required:
                    - type
                    type: object
                    x-kubernetes-validations:
                    - message: valueFrom says which metrics the exporter shows; add it
                      rule: self.type != 'jmxPrometheusExporter' || has(self.valueFrom)
                  quotas:
                    description: Default limits for clients, enforced by the brokers.
                    properties:
                      consumerByteRate:
                        description: 'What consumers may fetch, counted likewise. Unit: bytes/s.'
                        format: int64
                        maximum: 9007199254740992
                        minimum: 0
                        type: integer
                      controllerMutationRate:
                        description: 'With type kafka: partitions each user may create or delete. Unit: mutations/s.'
                        type: number
                      excludedPrincipals:
                        description: 'With type strimzi: users that are exempt from the limits, such as User:my-user.'
                        items:
                          type: string
                        type: array
                      minAvailableBytesPerVolume:
                        description: 'With type strimzi: producers stop when a volume has less room than this. Unit: bytes.'
                        format: int64
                        maximum: 9007199254740992
                        minimum: 0
                        type: integer
                      minAvailableRatioPerVolume:
                        description: 'With type strimzi: producers stop when a smaller part of a volume than this is free.'
                        type: number
                      producerByteRate:
                        description: 'What producers may send: each user with type kafka, all of them together to one broker with type strimzi. Unit: bytes/s.'
                        format: int64
                        maximum: 9007199254740992
                        minimum: 0
                        type: integer
                      requestPercentage:
                        description: 'With type kafka: processor time of a broker each user may take. Unit: %.'
                        format: int64
                        maximum: 9007199254740992
                        minimum: 0
                        type: integer
                      type:
                        description: 'What enforces the limits: kafka or strimzi. kafka: Kafka''s own quotas, for each user. strimzi: Strimzi''s plugin: for all clients of a broker together.'
                        enum:
                        - kafka
                        - strimzi
                        type: string
                    required:
                    - type
                    type: object
                  rack:
                    description: How a broker learns in which rack or zone it is. Replicas are then spread over racks; with the option replica.selector.class consumers read from the nearest one.
                    properties:
                      envVarName:
                        description: 'With type environment-variable: the name of the variable.'
                        type: string
                      topologyKey:
                        description: The label that holds the rack or zone. Labels of a host are in its hostd.yaml.
                        type: string
                      type:
                        description: 'The source of the rack. On a host, both types read a label of the host. topology-label: A label of the machine where the node runs. environment-variable: A variable in the environment of the node. Default: topology-label.'
                        enum:
                        - topology-label
                        - environment-variable
                        type: string
                    type: object
                    x-kubernetes-validations:
                    - message: topologyKey is missing; name the label that holds the rack or zone
                      rule: (has(self.type) && self.type != 'topology-label') || (has(self.topologyKey) && self.topologyKey != '')
                    - message: envVarName is missing; name the variable that holds the rack
                      rule: '!has(self.type) || self.type != ''environment-variable'' || (has(self.envVarName) && self.envVarName != '''')'
                  readinessProbe:
                    description: The readiness probe of a broker.
                    properties:
                      failureThreshold:
                        description: 'Consecutive failures that make the probe fail. Default: 3.'
                        format: int64
                        maximum: 86400
                        minimum: 1
                        type: integer
                      initialDelaySeconds:
                        description: 'Seconds from the start to the first probe. Default: 15.'
                        format: int64
                        maximum: 86400
                        minimum: 0
                        type: integer
                      periodSeconds:
                        description: 'Seconds between probes. Default: 10.'
                        format: int64
                        maximum: 86400
                        minimum: 1
                        type: integer
                      successThreshold:
                        description: 'Consecutive successes that make the probe pass. Default: 1.'
                        format: int64
                        maximum: 86400
                        minimum: 1
                        type: integer
                      timeoutSeconds:
                        description: 'Timeout of one probe, in seconds. Default: 5.'
                        format: int64
                        maximum: 86400
                        minimum: 1
                        type: integer
                    type: object
                  replicas:
                    description: Number of brokers, where no node pools are used.
                    format: int64
                    maximum: 1000
                    minimum: 1
                    type: integer
                  resources:
                    description: Memory and processor time of each broker; a pool can have its own.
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
                  storage:
                    description: Where a broker keeps its data, where no node pools are used.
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
                      bootstrapService:
                        description: The bootstrap service for internal clients.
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
                      brokersService:
                        description: The headless service that gives each node a DNS name.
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
                      clusterCaCert:
                        description: The Secret with the certificate of the cluster CA.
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
                      clusterRoleBinding:
                        description: The ClusterRoleBinding that lets pods read their Node.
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
                      externalBootstrapIngress:
                        description: The bootstrap ingress.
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
                      externalBootstrapRoute:
                        description: The bootstrap route.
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
                      externalBootstrapService:
                        description: The bootstrap service for external clients.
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
                      jmxSecret:
                        description: The Secret with the name and password for JMX.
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
                      podDisruptionBudget:
                        description: The PodDisruptionBudget.
                        properties:
                          maxUnavailable:
                            description: 'How many pods may be evicted at once. Default: 1.'
                            format: int64
                            maximum: 2147483647
                            minimum: 0
                            type: integer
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
                      serviceAccount:
                        description: The account the pods run under.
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
                      statefulset:
                        description: 'The stateful set of the brokers; there are none any more. Obsolete: accepted, and without effect.'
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
                          podManagementPolicy:
                            description: 'In which order pods were started, when nodes were in stateful sets. OrderedReady: One after the other. Parallel: All at once.'
                            enum:
                            - OrderedReady
                            - Parallel
                            type: string
                        type: object
                    type: object
                  tieredStorage:
                    description: Older segments in remote storage, through a plugin.
                    properties:
                      remoteStorageManager:
                        description: The plugin that keeps them.
                        properties:
                          className:
                            description: Class of the plugin.
                            pattern: ^[A-Za-z_$][A-Za-z0-9_$]*(\.[A-Za-z_$][A-Za-z0-9_$]*)*$
                            type: string
                          classPath:
                            description: Where its jars are, as Java writes a class path. Not needed for jars in libs or extras of the distribution.
                            type: string
                          config:
                            description: Its options, with the prefix rsm.config. added.
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                        type: object
                      type:
                        description: 'Where older segments are kept. custom: A plugin of your own.'
                        enum:
                        - custom
                        type: string
                    required:
                    - type
                    type: object
                  version:
                    description: Release of Kafka to run, such as 4.3.2. By default a new cluster gets 4.3.2, or 3.9.1 with ZooKeeper. Where only other releases are installed or have images, it gets the newest of these. An upgrade of millrace changes no cluster's release.
                    pattern: ^[0-9]+\.[0-9]+\.[0-9]+([.-][A-Za-z0-9._-]{1,40})?$
                    type: string
                required:
                - listeners
                type: object
              kafkaExporter:
                description: Adds consumer lag and topic offsets to the daemon's metrics.
                properties:
                  enableSaramaLogging:
                    description: Whether its Kafka client logs as well.
                    type: boolean
                  groupExcludeRegex:
                    description: Consumer groups that are left out.
                    type: string
                  groupRegex:
                    description: 'Consumer groups that are reported. Default: .*.'
                    type: string
                  image:
                    description: Container image of the exporter.
                    type: string
                  livenessProbe:
                    description: The liveness probe.
                    properties:
                      failureThreshold:
                        description: 'Consecutive failures that make the probe fail. Unit: answers.'
                        format: int64
                        maximum: 2147483647
                        minimum: 1
                        type: integer
                      initialDelaySeconds:
                        description: 'Seconds from the start to the first probe. Unit: seconds. Accepted and kept, but without effect yet.'
                        format: int64
                        maximum: 2147483647
                        minimum: 0
                        type: integer
                      periodSeconds:
                        description: 'Seconds between probes. Unit: seconds.'
                        format: int64
                        maximum: 2147483647
                        minimum: 1
                        type: integer
                      successThreshold:
                        description: 'Consecutive successes that make the probe pass. Unit: answers.'
                        format: int64
                        maximum: 2147483647
                        minimum: 1
                        type: integer
                      timeoutSeconds:
                        description: 'Timeout of one probe. Unit: seconds.'
                        format: int64
                        maximum: 2147483647
                        minimum: 1
                        type: integer
                    type: object
                  logging:
                    description: 'How much the exporter logs. Default: info.'
                    type: string
                  readinessProbe:
                    description: The readiness probe.
                    properties:
                      failureThreshold:
                        description: 'Consecutive failures that make the probe fail. Unit: answers.'
                        format: int64
                        maximum: 2147483647
                        minimum: 1
                        type: integer
                      initialDelaySeconds:
                        description: 'Seconds from the start to the first probe. Unit: seconds. Accepted and kept, but without effect yet.'
                        format: int64
                        maximum: 2147483647
                        minimum: 0
                        type: integer
                      periodSeconds:
                        description: 'Seconds between probes. Unit: seconds.'
                        format: int64
                        maximum: 2147483647
                        minimum: 1
                        type: integer
                      successThreshold:
                        description: 'Consecutive successes that make the probe pass. Unit: answers.'
                        format: int64
                        maximum: 2147483647
                        minimum: 1
                        type: integer
                      timeoutSeconds:
                        description: 'Timeout of one probe. Unit: seconds.'
                        format: int64
                        maximum: 2147483647
                        minimum: 1
                        type: integer
                    type: object
                  resources:
                    description: Memory and processor time.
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
                  showAllOffsets:
                    description: Whether offsets of partitions without a consumer are reported; true when absent.
                    type: boolean
                  template:
                    description: Details of the generated objects.
                    properties:
                      container:
                        description: The container of the exporter.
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
                      deployment:
                        description: The Deployment of the exporter.
                        properties:
                          deploymentStrategy:
                            description: 'The deployment strategy. RollingUpdate: The new pod first. Recreate: The old pod goes first.'
                            enum:
                            - RollingUpdate
                            - Recreate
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
                      pod:
                        description: The pod of the exporter.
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
                            description: Further volumes, for mounting in containers.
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
                      podDisruptionBudget:
                        description: The PodDisruptionBudget.
                        properties:
                          maxUnavailable:
                            description: 'How many pods may be evicted at once. Default: 1.'
                            format: int64
                            maximum: 2147483647
                            minimum: 0
                            type: integer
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
                      service:
                        description: The service of the exporter.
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
                      serviceAccount:
                        description: The account the pod runs under.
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
                  topicExcludeRegex:
                    description: Topics that are left out.
                    type: string
                  topicRegex:
                    description: 'Topics that are reported. Default: .*.'
                    type: string
                type: object
              maintenanceTimeWindows:
                description: When certificates that expire soon may be renewed, as cron expressions of Quartz in UTC, such as "* * 2-4 ? * SUN". At any time when absent; an unusable certificate is replaced at once.
                items:
                  type: string
                type: array
              zookeeper:
                description: The ZooKeeper ensemble of a cluster before Kafka 4. Without it the cluster runs in KRaft mode and its nodes come from node pools.
                properties:
                  config:
                    description: Options of ZooKeeper, such as tickTime. Addresses, ports, directories and security are set by millrace; options that touch them are left out with a warning.
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  image:
                    description: Container image of the members.
                    type: string
                  jmxOptions:
                    description: Opens the JMX port of each member. Its users are in the secret NAME-zookeeper-jmx.
                    properties:
                      authentication:
                        description: Who may use the JMX port. Without it no remote client may, and on a host only root.
                        properties:
                          type:
                            description: 'How clients of the JMX port authenticate. password: A user and a password, in a secret.'
                            enum:
                            - password
                            type: string
                        required:
                        - type
                        type: object
                    type: object
                  jvmOptions:
                    description: Options of the Java virtual machine.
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
                  livenessProbe:
                    description: The liveness probe of a member.
                    properties:
                      failureThreshold:
                        description: 'Consecutive failures that make the probe fail. Default: 3.'
                        format: int64
                        maximum: 86400
                        minimum: 1
                        type: integer
                      initialDelaySeconds:
                        description: 'Seconds from the start to the first probe. Default: 15.'
                        format: int64
                        maximum: 86400
                        minimum: 0
                        type: integer
                      periodSeconds:
                        description: 'Seconds between probes. Default: 10.'
                        format: int64
                        maximum: 86400
                        minimum: 1
                        type: integer
                      successThreshold:
                        description: 'Consecutive successes that make the probe pass. Default: 1.'
                        format: int64
                        maximum: 86400
                        minimum: 1
                        type: integer
                      timeoutSeconds:
                        description: 'Timeout of one probe, in seconds. Default: 5.'
                        format: int64
                        maximum: 86400
                        minimum: 1
                        type: integer
                    type: object
                  logging:
                    description: Levels of the loggers. ZooKeeper reads them when it starts, so a change restarts the members one by one.
                    properties:
                      loggers:
                        description: 'With type inline: options of the logging library, which override the defaults, such as log4j.logger.kafka.log: DEBUG before Kafka 4 and logger.log.name: kafka.log, logger.log.level: DEBUG from 4 on. Levels may be written in either way.'
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      type:
                        description: 'Where the configuration of logging is: inline or external. inline: Levels in the spec. external: A whole configuration in a ConfigMap.'
                        enum:
                        - inline
                        - external
                        type: string
                      valueFrom:
                        description: 'With type external: where the configuration is, in the format of Java properties.'
                        properties:
                          configMapKeyRef:
                            description: A key of a ConfigMap of the same namespace.
                            properties:
                              key:
                                description: Key of the ConfigMap whose value is taken.
                                type: string
                              name:
                                description: Name of the ConfigMap.
                                type: string
                              optional:
                                description: 'Whether the ConfigMap or its key may be missing. Default: false.'
                                type: boolean
                            required:
                            - name
                            - key
                            type: object
                        type: object
                    required:
                    - type
                    type: object
                  metricsConfig:
                    description: Metrics for Prometheus on port 9404 of each member.
                    properties:
                      type:
                        description: 'The exporter that serves the metrics. jmxPrometheusExporter: The Java agent of Prometheus. strimziMetricsReporter: Strimzi''s reporter inside Kafka.'
                        enum:
                        - jmxPrometheusExporter
                        - strimziMetricsReporter
                        type: string
                      valueFrom:
                        description: Rules of the agent of Prometheus, in its format. A changed rule is read again with the next scrape.
                        properties:
                          configMapKeyRef:
                            description: A key of a ConfigMap of the same namespace.
                            properties:
                              key:
                                description: Key of the ConfigMap whose value is taken.
                                type: string
                              name:
                                description: Name of the ConfigMap.
                                type: string
                              optional:
                                description: 'Whether the ConfigMap or its key may be missing. Default: false.'
                                type: boolean
                            required:
                            - name
                            - key
                            type: object
                        type: object
                    required:
                    - type
                    type: object
                    x-kubernetes-validations:
                    - message: valueFrom says which metrics the exporter shows; add it
                      rule: self.type != 'jmxPrometheusExporter' || has(self.valueFrom)
                    - message: strimziMetricsReporter runs only inside Kafka; use jmxPrometheusExporter here
                      rule: self.type != 'strimziMetricsReporter'
                  readinessProbe:
                    description: The readiness probe of a member.
                    properties:
                      failureThreshold:
                        description: 'Consecutive failures that make the probe fail. Default: 3.'
                        format: int64
                        maximum: 86400
                        minimum: 1
                        type: integer
                      initialDelaySeconds:
                        description: 'Seconds from the start to the first probe. Default: 15.'
                        format: int64
                        maximum: 86400
                        minimum: 0
                        type: integer
                      periodSeconds:
                        description: 'Seconds between probes. Default: 10.'
                        format: int64
                        maximum: 86400
                        minimum: 1
                        type: integer
                      successThreshold:
                        description: 'Consecutive successes that make the probe pass. Default: 1.'
                        format: int64
                        maximum: 86400
                        minimum: 1
                        type: integer
                      timeoutSeconds:
                        description: 'Timeout of one probe, in seconds. Default: 5.'
                        format: int64
                        maximum: 86400
                        minimum: 1
                        type: integer
                    type: object
                  replicas:
                    description: 'Members of the ensemble. Odd numbers make sense: 1, 3 or 5.'
                    format: int64
                    maximum: 255
                    minimum: 1
                    type: integer
                  resources:
                    description: Memory and processor time of each member.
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
                  storage:
                    description: Where a member keeps its snapshots and transaction log.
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
                        description: 'Kind of storage each node gets. ephemeral: Empty whenever the node is created again. persistent-claim: Survives the node; found again by its name and identity.'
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
                  template:
                    description: Labels, annotations and details of the generated objects.
                    properties:
                      clientService:
                        description: The service for the brokers.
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
                      jmxSecret:
                        description: The Secret with the name and password for JMX.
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
                      nodesService:
                        description: The headless service that gives each member a DNS name.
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
                        description: The claims of the members.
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
                        description: The pod of each member.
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
                            description: Further volumes, for mounting in containers.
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
                      podDisruptionBudget:
                        description: The PodDisruptionBudget.
                        properties:
                          maxUnavailable:
                            description: 'How many pods may be evicted at once. Default: 1.'
                            format: int64
                            maximum: 2147483647
                            minimum: 0
                            type: integer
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
                      serviceAccount:
                        description: The account the pods run under.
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
                      statefulset:
                        description: 'The stateful set of the members; there are none any more. Obsolete: accepted, and without effect.'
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
                          podManagementPolicy:
                            description: 'In which order pods were started, when nodes were in stateful sets. OrderedReady: One after the other. Parallel: All at once.'
                            enum:
                            - OrderedReady
                            - Parallel
                            type: string
                        type: object
                      zookeeperContainer:
                        description: The container of ZooKeeper.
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
                    type: object
                required:
                - replicas
                - storage
                type: object
            required:
            - kafka
            type: object
          status:
            description: The last observed state. Only millrace writes it.
            properties:
              admits:
                description: Who may connect, by the name of a listener or port.
                type: object
                x-kubernetes-preserve-unknown-fields: true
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
              approvedLosses:
                description: The partitions that an approval to empty a broker covers, while their best replicas are elected.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              autoRebalance:
                description: How partitions move when brokers come, go or are uneven.
                properties:
                  lastTransitionTime:
                    description: Since when, in UTC.
                    type: string
                  modes:
                    description: For which brokers it is done.
                    items:
                      properties:
                        brokers:
                          description: Ids of these brokers.
                          items:
                            format: int64
                            type: integer
                          type: array
                        mode:
                          description: Whether brokers were added, are removed, or are uneven.
                          type: string
                      type: object
                    type: array
                  moved:
                    description: Where partitions were before the mode imbalance moved them. It does not move them back there.
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  movedAt:
                    description: When it last moved any, in seconds since 1970. The list ends a week later.
                    format: int64
                    type: integer
                  state:
                    description: What is under way.
                    type: string
                type: object
              brokerFaults:
                description: Volumes that were full or offline since their broker started, and cancelled copies between volumes. One restart of the broker heals these.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              brokerStarts:
                description: Whether each broker has caught up and got its leaders back since it started.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              clusterId:
                description: Id the cluster gave itself.
                type: string
              clusterSecurity:
                description: How traffic between the nodes is secured.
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
              cordonedBrokers:
                description: Ids that a scale-down has cordoned. A broker that stays or returns with such an id loses its cordon.
                items:
                  format: int64
                  type: integer
                type: array
              defaultConfig:
                description: Options that spec.kafka.config leaves out, with the safe values that millrace has chosen for them.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              defaultsGeneration:
                description: 2 if it was created by millrace 0.10 or later, so the safe defaults of 0.10 apply too.
                format: int64
                type: integer
              droppedClaims:
                description: Claims that version 0.2 kept (Kept), and the one that the annotation discard-claim no longer releases (Spent).
                type: object
                x-kubernetes-preserve-unknown-fields: true
              inForce:
                description: 'What a change of the spec is compared with: the listeners, and whether topics use tiered storage.'
                type: object
                x-kubernetes-preserve-unknown-fields: true
              inheritedOverrides:
                description: Dynamic options and default quotas that Kafka had at its adoption, each with the spec's value at that time. They stay until the spec has another value.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              internalTopics:
                description: For each of Kafka's own topics, FACTOR/BROKERS as the spec last had them. If either rises, the topic gets the replicas that it lacks.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              kafkaMetadataState:
                description: ZooKeeper or KRaft. A migration passes KRaftMigration, KRaftDualWriting, KRaftPostMigration and PreKRaft.
                type: string
              kafkaMetadataVersion:
                description: Version of the metadata.
                type: string
              kafkaNodePools:
                description: Node pools of the cluster.
                items:
                  properties:
                    name:
                      description: Name of the pool.
                      type: string
                  type: object
                type: array
              kafkaVersion:
                description: 'Version of Kafka that runs: the former one until every node has the new one.'
                type: string
              listenerChecks:
                description: For each listener, which advertised names and ports have answered the daemon, and which of those fail now.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              listeners:
                description: Where and how clients reach the brokers.
                items:
                  properties:
                    addresses:
                      description: Where it is reached.
                      items:
                        properties:
                          host:
                            description: Name or address.
                            type: string
                          port:
                            description: Port at that address.
                            format: int64
                            type: integer
                        type: object
                      type: array
                    bootstrapServers:
                      description: The addresses as a value for bootstrap.servers.
                      type: string
                    certificates:
                      description: Certificates to trust, as PEM.
                      items:
                        type: string
                      type: array
                    name:
                      description: Name of the listener.
                      type: string
                    type:
                      description: 'The former field for the name of the listener. Obsolete: accepted, and without effect.'
                      type: string
                  type: object
                type: array
              machineAddresses:
                description: Addresses of the machines in the certificate of node ports.
                items:
                  type: string
                type: array
              mayMigrate:
                description: No request to migrate is left from an earlier version of millrace.
                type: boolean
              minInsyncReplicas:
                description: The cluster-wide min.insync.replicas that Kafka last had from the spec.
                type: string
              observedGeneration:
                description: The generation of the resource that this status is about.
                format: int64
                type: integer
              operatorLastSuccessfulBuild:
                description: Id of that millrace's build. It tells two builds of one version apart.
                type: string
              operatorLastSuccessfulVersion:
                description: Version of millrace that last found or made the cluster ready.
                type: string
              procedure:
                description: 'Long work under way, such as a scale-down: its kind, phase and progress, and what it must undo.'
                type: object
                x-kubernetes-preserve-unknown-fields: true
              quorum:
                description: The controller quorum or the ZooKeeper ensemble.
                properties:
                  startsEmpty:
                    description: Every disk was lost, and the renewed controllers form a new quorum.
                    type: boolean
                  voters:
                    description: The voters as their leader last reported them.
                    items:
                      properties:
                        directoryId:
                          description: Id of the disk that votes. A static quorum has none.
                          type: string
                        hadData:
                          description: Whether its claim has ever held data.
                          type: boolean
                        nodeId:
                          description: Id of the controller.
                          format: int64
                          type: integer
                      type: object
                    type: array
                  zookeeperSizes:
                    description: The least and the greatest spec.zookeeper.replicas since the ensemble last matched it. Only an ensemble in this range is resized.
                    items:
                      format: int64
                      type: integer
                    type: array
                type: object
              recentDeletions:
                description: When topics with messages and users were deleted, for the last ten minutes.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              registeredNodeIds:
                description: Ids of the brokers that are registered in a KRaft cluster.
                items:
                  format: int64
                  type: integer
                type: array
              relocation:
                description: 'A move to or from another daemon: its phase, and what each side tells the other.'
                type: object
                x-kubernetes-preserve-unknown-fields: true
              remedies:
                description: 'What millrace does by itself against a fault: for each remedy, its tries, and the last request.'
                type: object
                x-kubernetes-preserve-unknown-fields: true
              requests:
                description: Pending requests and held nodes.
                items:
                  properties:
                    action:
                      description: hold, restart, discard or renew.
                      type: string
                    node:
                      description: Name of the node.
                      type: string
                    reason:
                      description: The reason that the user gave.
                      type: string
                    run:
                      description: The pod that the request applies to.
                      type: string
                  type: object
                type: array
              safeDefaults:
                description: It was created empty by millrace 0.9 or later, so the safe defaults of 0.9 apply.
                type: boolean
              specifiedNodes:
                description: Nodes that millrace has seen in the spec, as POOL/ID or ID. A scale-down empties only these.
                items:
                  type: string
                type: array
              specifiedRetention:
                description: For each option of retention, the values from the spec that brokers may still have. Another override that keeps more changes only after an approval.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              specifiedSizes:
                description: The bytes that the spec last had for each claim in pods. A claim may be larger, but the spec must not fall below this.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              specifiedVolumes:
                description: JBOD volumes that millrace has seen in the spec, as POOL/ID, with Delete or Retain for their claims. Only these are emptied.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              stopPhase:
                description: Stopping, Stopped, Starting or StartedByHand, after a request to stop the whole cluster.
                type: string
              stopProcesses:
                description: 'While the cluster is stopping: the process that the stop has found on each node.'
                type: object
                x-kubernetes-preserve-unknown-fields: true
              teams:
                description: The usage and the limits of each namespace in millrace.io/teams.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              teamsSizedAt:
                description: 'When the bytes of the teams were last measured. Unit: seconds since the epoch.'
                format: int64
                type: integer
              upgrade:
                description: The older metadata version or protocol that the cluster keeps. Without a pin, undoUntil says when it rises.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              verdict:
                description: The worst that is true of the cluster and its data.
                properties:
                  affected:
                    description: The names of up to ten things that the state is about.
                    items:
                      type: string
                    type: array
                  details:
                    description: The rest of a long reason.
                    type: string
                  message:
                    description: The reason, in one short sentence.
                    type: string
                  state:
                    description: 'From worst to best: Offline, WritesRefused, Failed, Unknown, RedundancyLost, WaitingForYou, Changing or Healthy. Stopped is on request.'
                    type: string
                type: object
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
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: READY
      type: string
    - jsonPath: .status.conditions[?(@.type=="NodesReady")].message
      name: NODES
      type: string
    - jsonPath: .spec.kafka.replicas
      name: KAFKA
      priority: 1
      type: integer
    - jsonPath: .spec.zookeeper.replicas
      name: ZOOKEEPER
      priority: 1
      type: integer
    - jsonPath: .status.kafkaVersion
      name: VERSION
      type: string
    - jsonPath: .status.kafkaMetadataState
      name: METADATA STATE
      type: string
    - jsonPath: .status.conditions[?(@.type=="Warning")].reason
      name: WARNINGS
      type: string
    - jsonPath: .status.clusterId
      name: CLUSTER ID
      priority: 1
      type: string
    - jsonPath: .metadata.annotations.strimzi\.io/pause-reconciliation
      name: PAUSED
      type: string
    - jsonPath: .status.verdict.state
      name: VERDICT
      type: string
    name: v1
    schema:
      openAPIV3Schema:
        description: A Kafka cluster, with ZooKeeper or in KRaft mode.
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
              clientsCa:
                description: The CA that signs the certificates of users.
                properties:
                  certManager:
                    description: The issuer, for the type cert-manager.
                    properties:
                      caCertRef:
                        description: The certificate of the issuer's CA. Nodes trust only this.
                        properties:
                          certificate:
                            description: The key with the CA's certificate, as PEM.
                            pattern: ^[-._a-zA-Z0-9]{1,253}$
                            type: string
                          secretName:
                            description: Name of the Secret.
                            pattern: ^[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?$
                            type: string
                        required:
                        - secretName
                        - certificate
                        type: object
                      issuerRef:
                        description: The issuer that signs.
                        properties:
                          group:
                            description: 'API group of the issuer. Hosts need none. Default: cert-manager.io.'
                            pattern: ^[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?$
                            type: string
                          kind:
                            description: 'Issuer, ClusterIssuer, or the kind of an external issuer. Hosts need none. Default: Issuer.'
                            pattern: ^[A-Za-z0-9]{1,63}$
                            type: string
                          name:
                            description: Name of the issuer.
                            pattern: ^[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?$
                            type: string
                        required:
                        - name
                        type: object
                    required:
                    - issuerRef
                    - caCertRef
                    type: object
                  certificateExpirationPolicy:
                    description: 'Whether renewal keeps the CA''s key or creates a new one. renew-certificate: The CA keeps its key, so its certificates stay valid. replace-key: The CA gets a new key, and all its certificates are issued again. Default: renew-certificate.'
                    enum:
                    - renew-certificate
                    - replace-key
                    type: string
                  generateCertificateAuthority:
                    description: 'Whether millrace creates the CA. With false its two Secrets must exist before the cluster, unless an issuer signs. Default: true.'
                    type: boolean
                  generateSecretOwnerReference:
                    description: Whether the CA's Secrets are deleted with the cluster. By default they stay as long as its claims, and on hosts also with true. With false they stay after that, and the next cluster of its name reuses the CA.
                    type: boolean
                  renewalDays:
                    description: 'How long before they expire certificates are renewed. The default is 30 days, or half of validityDays if that is less. Unit: days.'
                    format: int64
                    maximum: 36500
                    minimum: 1
                    type: integer
                  type:
                    description: 'Who signs the certificates. strimzi: millrace signs, with its own CA or with yours. cert-manager: An issuer signs: one of cert-manager, or on hosts a command that root has configured. Default: strimzi.'
                    enum:
                    - strimzi
                    - cert-manager
                    type: string
                  validityDays:
                    description: 'How long the certificates that this CA signs are valid. If you set it, the CA itself lasts as long, and otherwise ten years. Unit: days. Default: 365.'
                    format: int64
                    maximum: 36500
                    minimum: 1
                    type: integer
                type: object
              clusterCa:
                description: The CA that signs the certificates of all nodes.
                properties:
                  certManager:
                    description: The issuer, for the type cert-manager.
                    properties:
                      caCertRef:
                        description: The certificate of the issuer's CA. Nodes trust only this.
                        properties:
                          certificate:
                            description: The key with the CA's certificate, as PEM.
                            pattern: ^[-._a-zA-Z0-9]{1,253}$
                            type: string
                          secretName:
                            description: Name of the Secret.
                            pattern: ^[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?$
                            type: string
                        required:
                        - secretName
                        - certificate
                        type: object
                      issuerRef:
                        description: The issuer that signs.
                        properties:
                          group:
                            description: 'API group of the issuer. Hosts need none. Default: cert-manager.io.'
                            pattern: ^[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?$
                            type: string
                          kind:
                            description: 'Issuer, ClusterIssuer, or the kind of an external issuer. Hosts need none. Default: Issuer.'
                            pattern: ^[A-Za-z0-9]{1,63}$
                            type: string
                          name:
                            description: Name of the issuer.
                            pattern: ^[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?$
                            type: string
                        required:
                        - name
                        type: object
                    required:
                    - issuerRef
                    - caCertRef
                    type: object
                  certificateExpirationPolicy:
                    description: 'Whether renewal keeps the CA''s key or creates a new one. renew-certificate: The CA keeps its key, so its certificates stay valid. replace-key: The CA gets a new key, and all its certificates are issued again. Default: renew-certificate.'
                    enum:
                    - renew-certificate
                    - replace-key
                    type: string
                  generateCertificateAuthority:
                    description: 'Whether millrace creates the CA. With false its two Secrets must exist before the cluster, unless an issuer signs. Default: true.'
                    type: boolean
                  generateSecretOwnerReference:
                    description: Whether the CA's Secrets are deleted with the cluster. By default they stay as long as its claims, and on hosts also with true. With false they stay after that, and the next cluster of its name reuses the CA.
                    type: boolean
                  renewalDays:
                    description: 'How long before they expire certificates are renewed. The default is 30 days, or half of validityDays if that is less. Unit: days.'
                    format: int64
                    maximum: 36500
                    minimum: 1
                    type: integer
                  type:
                    description: 'Who signs the certificates. strimzi: millrace signs, with its own CA or with yours. cert-manager: An issuer signs: one of cert-manager, or on hosts a command that root has configured. Default: strimzi.'
                    enum:
                    - strimzi
                    - cert-manager
                    type: string
                  validityDays:
                    description: 'How long the certificates that this CA signs are valid. If you set it, the CA itself lasts as long, and otherwise ten years. Unit: days. Default: 365.'
                    format: int64
                    maximum: 36500
                    minimum: 1
                    type: integer
                type: object
              cruiseControl:
                description: Automatic rebalances. millrace plans them itself, so no Cruise Control runs.
                properties:
                  apiUsers:
                    description: Further users of its interface.
                    properties:
                      type:
                        description: 'How names and passwords are written. hashLoginService: A file of names and passwords, as Jetty reads it.'
                        enum:
                        - hashLoginService
                        type: string
                      valueFrom:
                        description: Where they are stored.
                        properties:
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
                    required:
                    - type
                    - valueFrom
                    type: object
                  autoRebalance:
                    description: When partitions are rebalanced automatically.
                    items:
                      properties:
                        mode:
                          description: 'When partitions are rebalanced automatically. add-brokers: After brokers were added. remove-brokers: Before brokers are removed. imbalance: When a broker has been more than 20% off its share for a while.'
                          enum:
                          - add-brokers
                          - remove-brokers
                          - imbalance
                          type: string
                        template:
                          description: The options of these moves.
                          properties:
                            name:
                              description: Name of a KafkaRebalance with the annotation strimzi.io/rebalance-template.
                              type: string
                          type: object
                      required:
                      - mode
                      type: object
                    maxItems: 3
                    minItems: 1
                    type: array
                  brokerCapacity:
                    description: The capacity of the brokers.
                    properties:
                      cpu:
                        description: Processor time of a broker, such as 2 or 1500m.
                        pattern: ^(^[0-9]+([.][0-9]{0,3}|m)?$)$
                        type: string
                      cpuUtilization:
                        description: 'Share of its processors a broker may use; has no effect any more. Unit: percent. Obsolete: accepted, and without effect.'
                        format: int64
                        maximum: 100
                        minimum: 0
                        type: integer
                      disk:
                        description: 'Size of a broker''s disks; taken from its volumes instead. Obsolete: accepted, and without effect.'
                        pattern: ^(^[0-9]+([.][0-9]*)?([KMGTPE]i?|e[0-9]+)?$)$
                        type: string
                      inboundNetwork:
                        description: What a broker can receive, such as 10000KiB/s.
                        pattern: ^[0-9]+([KMG]i?)?B/s$
                        type: string
                      outboundNetwork:
                        description: What a broker can send, such as 10000KiB/s.
                        pattern: ^[0-9]+([KMG]i?)?B/s$
                        type: string
                      overrides:
                        description: Brokers that differ.
                        items:
                          properties:
                            brokers:
                              description: Ids of the brokers this is about.
                              items:
                                format: int64
                                maximum: 2147483647
                                minimum: 0
                                type: integer
                              type: array
                            cpu:
                              description: Processor time of a broker, such as 2 or 1500m.
                              pattern: ^(^[0-9]+([.][0-9]{0,3}|m)?$)$
                              type: string
                            inboundNetwork:
                              description: What a broker can receive, such as 10000KiB/s.
                              pattern: ^[0-9]+([KMG]i?)?B/s$
                              type: string
                            outboundNetwork:
                              description: What a broker can send, such as 10000KiB/s.
                              pattern: ^[0-9]+([KMG]i?)?B/s$
                              type: string
                          required:
                          - brokers
                          type: object
                        type: array
                    type: object
                  config:
                    description: Options of Cruise Control. Only anomaly.detection.interval.ms, default.replication.throttle and topics.excluded.from.partition.movement apply.
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  image:
                    description: Container image of Cruise Control.
                    type: string
                  jvmOptions:
                    description: Options of the Java virtual machine.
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
                  livenessProbe:
                    description: The liveness probe.
                    properties:
                      failureThreshold:
                        description: 'Consecutive failures that make the probe fail. Unit: answers.'
                        format: int64
                        maximum: 2147483647
                        minimum: 1
                        type: integer
                      initialDelaySeconds:
                        description: 'Seconds from the start to the first probe. Unit: seconds. Accepted and kept, but without effect yet.'
                        format: int64
                        maximum: 2147483647
                        minimum: 0
                        type: integer
                      periodSeconds:
                        description: 'Seconds between probes. Unit: seconds.'
                        format: int64
                        maximum: 2147483647
                        minimum: 1
                        type: integer
                      successThreshold:
                        description: 'Consecutive successes that make the probe pass. Unit: answers.'
                        format: int64
                        maximum: 2147483647
                        minimum: 1
                        type: integer
                      timeoutSeconds:
                        description: 'Timeout of one probe. Unit: seconds.'
                        format: int64
                        maximum: 2147483647
                        minimum: 1
                        type: integer
                    type: object
                  logging:
                    description: Levels of the loggers.
                    properties:
                      loggers:
                        description: 'With type inline: options of the logging library, which override the defaults, such as log4j.logger.kafka.log: DEBUG before Kafka 4 and logger.log.name: kafka.log, logger.log.level: DEBUG from 4 on. Levels may be written in either way.'
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      type:
                        description: 'Where the configuration of logging is: inline or external. inline: Levels in the spec. external: A whole configuration in a ConfigMap.'
                        enum:
                        - inline
                        - external
                        type: string
                      valueFrom:
                        description: 'With type external: where the configuration is, in the format of Java properties.'
                        properties:
                          configMapKeyRef:
                            description: A key of a ConfigMap of the same namespace.
                            properties:
                              key:
                                description: Key of the ConfigMap whose value is taken.
                                type: string
                              name:
                                description: Name of the ConfigMap.
                                type: string
                              optional:
                                description: 'Whether the ConfigMap or its key may be missing. Default: false.'
                                type: boolean
                            required:
                            - name
                            - key
                            type: object
                        type: object
                    required:
                    - type
                    type: object
                  metricsConfig:
                    description: Which metrics are exported.
                    properties:
                      type:
                        description: 'The exporter that serves the metrics. jmxPrometheusExporter: The Java agent of Prometheus. strimziMetricsReporter: Strimzi''s reporter inside Kafka.'
                        enum:
                        - jmxPrometheusExporter
                        - strimziMetricsReporter
                        type: string
                      valueFrom:
                        description: Rules of the agent of Prometheus, in its format. A changed rule is read again with the next scrape.
                        properties:
                          configMapKeyRef:
                            description: A key of a ConfigMap of the same namespace.
                            properties:
                              key:
                                description: Key of the ConfigMap whose value is taken.
                                type: string
                              name:
                                description: Name of the ConfigMap.
                                type: string
                              optional:
                                description: 'Whether the ConfigMap or its key may be missing. Default: false.'
                                type: boolean
                            required:
                            - name
                            - key
                            type: object
                        type: object
                      values:
                        description: Settings of Strimzi's reporter.
                        properties:
                          allowList:
                            description: Regular expressions for the names of metrics that are served; all metrics when absent.
                            items:
                              type: string
                            type: array
                        type: object
                    required:
                    - type
                    type: object
                    x-kubernetes-validations:
                    - message: valueFrom says which metrics the exporter shows; add it
                      rule: self.type != 'jmxPrometheusExporter' || has(self.valueFrom)
                    - message: strimziMetricsReporter runs only inside Kafka; use jmxPrometheusExporter here
                      rule: self.type != 'strimziMetricsReporter'
                  readinessProbe:
                    description: The readiness probe.
                    properties:
                      failureThreshold:
                        description: 'Consecutive failures that make the probe fail. Unit: answers.'
                        format: int64
                        maximum: 2147483647
                        minimum: 1
                        type: integer
                      initialDelaySeconds:
                        description: 'Seconds from the start to the first probe. Unit: seconds. Accepted and kept, but without effect yet.'
                        format: int64
                        maximum: 2147483647
                        minimum: 0
                        type: integer
                      periodSeconds:
                        description: 'Seconds between probes. Unit: seconds.'
                        format: int64
                        maximum: 2147483647
                        minimum: 1
                        type: integer
                      successThreshold:
                        description: 'Consecutive successes that make the probe pass. Unit: answers.'
                        format: int64
                        maximum: 2147483647
                        minimum: 1
                        type: integer
                      timeoutSeconds:
                        description: 'Timeout of one probe. Unit: seconds.'
                        format: int64
                        maximum: 2147483647
                        minimum: 1
                        type: integer
                    type: object
                  resources:
                    description: Memory and processor time.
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
                  template:
                    description: Details of the generated objects.
                    properties:
                      apiService:
                        description: The service of its interface.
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
                      cruiseControlContainer:
                        description: The container of Cruise Control.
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
                      deployment:
                        description: The Deployment of Cruise Control.
                        properties:
                          deploymentStrategy:
                            description: 'The deployment strategy. RollingUpdate: The new pod first. Recreate: The old pod goes first.'
                            enum:
                            - RollingUpdate
                            - Recreate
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
                      pod:
                        description: The pod of Cruise Control.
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
                            description: Further volumes, for mounting in containers.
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
                      podDisruptionBudget:
                        description: The PodDisruptionBudget.
                        properties:
                          maxUnavailable:
                            description: 'How many pods may be evicted at once. Default: 1.'
                            format: int64
                            maximum: 2147483647
                            minimum: 0
                            type: integer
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
                      serviceAccount:
                        description: The account the pod runs under.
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
                      tlsSidecarContainer:
                        description: 'The container of the sidecar. Obsolete: accepted, and without effect.'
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
                    type: object
                  tlsSidecar:
                    description: 'The TLS sidecar of older Strimzi releases. Obsolete: accepted, and without effect.'
                    properties:
                      image:
                        description: Container image of the sidecar. Accepted and kept, but without effect yet.
                        type: string
                      livenessProbe:
                        description: The liveness probe. Accepted and kept, but without effect yet.
                        properties:
                          failureThreshold:
                            description: 'Consecutive failures that make the probe fail. Unit: answers.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          initialDelaySeconds:
                            description: 'Seconds from the start to the first probe. Unit: seconds. Accepted and kept, but without effect yet.'
                            format: int64
                            maximum: 2147483647
                            minimum: 0
                            type: integer
                          periodSeconds:
                            description: 'Seconds between probes. Unit: seconds.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          successThreshold:
                            description: 'Consecutive successes that make the probe pass. Unit: answers.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          timeoutSeconds:
                            description: 'Timeout of one probe. Unit: seconds.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                        type: object
                      logLevel:
                        description: 'How much it logs. emerg: Only fatal errors. alert: And alerts. crit: And critical errors. err: And errors. warning: And warnings. notice: And notices. info: And information. debug: Everything.'
                        enum:
                        - emerg
                        - alert
                        - crit
                        - err
                        - warning
                        - notice
                        - info
                        - debug
                        type: string
                      readinessProbe:
                        description: The readiness probe. Accepted and kept, but without effect yet.
                        properties:
                          failureThreshold:
                            description: 'Consecutive failures that make the probe fail. Unit: answers.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          initialDelaySeconds:
                            description: 'Seconds from the start to the first probe. Unit: seconds. Accepted and kept, but without effect yet.'
                            format: int64
                            maximum: 2147483647
                            minimum: 0
                            type: integer
                          periodSeconds:
                            description: 'Seconds between probes. Unit: seconds.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          successThreshold:
                            description: 'Consecutive successes that make the probe pass. Unit: answers.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          timeoutSeconds:
                            description: 'Timeout of one probe. Unit: seconds.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                        type: object
                      resources:
                        description: Memory and processor time. Accepted and kept, but without effect yet.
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
                    type: object
                type: object
              entityOperator:
                description: Topics and users as resources of their own.
                properties:
                  template:
                    description: Details of the generated objects.
                    properties:
                      deployment:
                        description: The Deployment of the operators.
                        properties:
                          deploymentStrategy:
                            description: 'The deployment strategy. RollingUpdate: The new pod first. Recreate: The old pod goes first.'
                            enum:
                            - RollingUpdate
                            - Recreate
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
                      entityOperatorRole:
                        description: The Role of that account.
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
                        description: The pod of the operators.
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
                            description: Further volumes, for mounting in containers.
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
                      podDisruptionBudget:
                        description: The PodDisruptionBudget.
                        properties:
                          maxUnavailable:
                            description: 'How many pods may be evicted at once. Default: 1.'
                            format: int64
                            maximum: 2147483647
                            minimum: 0
                            type: integer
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
                      serviceAccount:
                        description: The account the pod runs under.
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
                      tlsSidecarContainer:
                        description: 'The container of the sidecar. Obsolete: accepted, and without effect.'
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
                      topicOperatorContainer:
                        description: The container of the topic operator.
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
                      topicOperatorRoleBinding:
                        description: The RoleBinding of the Topic Operator.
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
                      userOperatorContainer:
                        description: The container of the user operator.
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
                      userOperatorRoleBinding:
                        description: The RoleBinding of the User Operator.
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
                  tlsSidecar:
                    description: 'The TLS sidecar of older Strimzi releases. Obsolete: accepted, and without effect.'
                    properties:
                      image:
                        description: Container image of the sidecar. Accepted and kept, but without effect yet.
                        type: string
                      livenessProbe:
                        description: The liveness probe. Accepted and kept, but without effect yet.
                        properties:
                          failureThreshold:
                            description: 'Consecutive failures that make the probe fail. Unit: answers.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          initialDelaySeconds:
                            description: 'Seconds from the start to the first probe. Unit: seconds. Accepted and kept, but without effect yet.'
                            format: int64
                            maximum: 2147483647
                            minimum: 0
                            type: integer
                          periodSeconds:
                            description: 'Seconds between probes. Unit: seconds.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          successThreshold:
                            description: 'Consecutive successes that make the probe pass. Unit: answers.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          timeoutSeconds:
                            description: 'Timeout of one probe. Unit: seconds.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                        type: object
                      logLevel:
                        description: 'How much it logs. emerg: Only fatal errors. alert: And alerts. crit: And critical errors. err: And errors. warning: And warnings. notice: And notices. info: And information. debug: Everything.'
                        enum:
                        - emerg
                        - alert
                        - crit
                        - err
                        - warning
                        - notice
                        - info
                        - debug
                        type: string
                      readinessProbe:
                        description: The readiness probe. Accepted and kept, but without effect yet.
                        properties:
                          failureThreshold:
                            description: 'Consecutive failures that make the probe fail. Unit: answers.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          initialDelaySeconds:
                            description: 'Seconds from the start to the first probe. Unit: seconds. Accepted and kept, but without effect yet.'
                            format: int64
                            maximum: 2147483647
                            minimum: 0
                            type: integer
                          periodSeconds:
                            description: 'Seconds between probes. Unit: seconds.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          successThreshold:
                            description: 'Consecutive successes that make the probe pass. Unit: answers.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          timeoutSeconds:
                            description: 'Timeout of one probe. Unit: seconds.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                        type: object
                      resources:
                        description: Memory and processor time. Accepted and kept, but without effect yet.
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
                    type: object
                  topicOperator:
                    description: With this section, changes of topics in Kafka reach their resources. KafkaTopic works without it, one way.
                    properties:
                      image:
                        description: Container image of the operator.
                        type: string
                      jvmOptions:
                        description: Options of the Java virtual machine.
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
                      livenessProbe:
                        description: The liveness probe.
                        properties:
                          failureThreshold:
                            description: 'Consecutive failures that make the probe fail. Unit: answers.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          initialDelaySeconds:
                            description: 'Seconds from the start to the first probe. Unit: seconds. Accepted and kept, but without effect yet.'
                            format: int64
                            maximum: 2147483647
                            minimum: 0
                            type: integer
                          periodSeconds:
                            description: 'Seconds between probes. Unit: seconds.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          successThreshold:
                            description: 'Consecutive successes that make the probe pass. Unit: answers.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          timeoutSeconds:
                            description: 'Timeout of one probe. Unit: seconds.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                        type: object
                      logging:
                        description: Levels of the loggers.
                        properties:
                          loggers:
                            description: 'With type inline: options of the logging library, which override the defaults, such as log4j.logger.kafka.log: DEBUG before Kafka 4 and logger.log.name: kafka.log, logger.log.level: DEBUG from 4 on. Levels may be written in either way.'
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type:
                            description: 'Where the configuration of logging is: inline or external. inline: Levels in the spec. external: A whole configuration in a ConfigMap.'
                            enum:
                            - inline
                            - external
                            type: string
                          valueFrom:
                            description: 'With type external: where the configuration is, in the format of Java properties.'
                            properties:
                              configMapKeyRef:
                                description: A key of a ConfigMap of the same namespace.
                                properties:
                                  key:
                                    description: Key of the ConfigMap whose value is taken.
                                    type: string
                                  name:
                                    description: Name of the ConfigMap.
                                    type: string
                                  optional:
                                    description: 'Whether the ConfigMap or its key may be missing. Default: false.'
                                    type: boolean
                                required:
                                - name
                                - key
                                type: object
                            type: object
                        required:
                        - type
                        type: object
                      readinessProbe:
                        description: The readiness probe.
                        properties:
                          failureThreshold:
                            description: 'Consecutive failures that make the probe fail. Unit: answers.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          initialDelaySeconds:
                            description: 'Seconds from the start to the first probe. Unit: seconds. Accepted and kept, but without effect yet.'
                            format: int64
                            maximum: 2147483647
                            minimum: 0
                            type: integer
                          periodSeconds:
                            description: 'Seconds between probes. Unit: seconds.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          successThreshold:
                            description: 'Consecutive successes that make the probe pass. Unit: answers.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          timeoutSeconds:
                            description: 'Timeout of one probe. Unit: seconds.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                        type: object
                      reconciliationIntervalMs:
                        description: 'How often Kafka is checked for changes. Unit: ms.'
                        format: int64
                        maximum: 2147483647
                        minimum: 0
                        type: integer
                      reconciliationIntervalSeconds:
                        description: 'The same in seconds; reconciliationIntervalMs replaces it. Obsolete: accepted, and without effect.'
                        format: int64
                        maximum: 2147483647
                        minimum: 0
                        type: integer
                      resources:
                        description: Memory and processor time.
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
                      startupProbe:
                        description: The startup probe.
                        properties:
                          failureThreshold:
                            description: 'Consecutive failures that make the probe fail. Unit: answers.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          initialDelaySeconds:
                            description: 'Seconds from the start to the first probe. Unit: seconds. Accepted and kept, but without effect yet.'
                            format: int64
                            maximum: 2147483647
                            minimum: 0
                            type: integer
                          periodSeconds:
                            description: 'Seconds between probes. Unit: seconds.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          successThreshold:
                            description: 'Consecutive successes that make the probe pass. Unit: answers.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          timeoutSeconds:
                            description: 'Timeout of one probe. Unit: seconds.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                        type: object
                      topicMetadataMaxAttempts:
                        description: 'Number of attempts to read a topic''s metadata. Obsolete: accepted, and without effect.'
                        format: int64
                        maximum: 2147483647
                        minimum: 0
                        type: integer
                      watchedNamespace:
                        description: One more namespace that is watched, beside the cluster's own.
                        type: string
                      zookeeperSessionTimeoutSeconds:
                        description: 'Session of the operator with ZooKeeper, which it no longer has. Obsolete: accepted, and without effect.'
                        format: int64
                        maximum: 2147483647
                        minimum: 0
                        type: integer
                    type: object
                  userOperator:
                    description: With this section, users without a resource are reported. KafkaUser works without it.
                    properties:
                      image:
                        description: Container image of the operator.
                        type: string
                      jvmOptions:
                        description: Options of the Java virtual machine.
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
                      livenessProbe:
                        description: The liveness probe.
                        properties:
                          failureThreshold:
                            description: 'Consecutive failures that make the probe fail. Unit: answers.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          initialDelaySeconds:
                            description: 'Seconds from the start to the first probe. Unit: seconds. Accepted and kept, but without effect yet.'
                            format: int64
                            maximum: 2147483647
                            minimum: 0
                            type: integer
                          periodSeconds:
                            description: 'Seconds between probes. Unit: seconds.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          successThreshold:
                            description: 'Consecutive successes that make the probe pass. Unit: answers.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          timeoutSeconds:
                            description: 'Timeout of one probe. Unit: seconds.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                        type: object
                      logging:
                        description: Levels of the loggers.
                        properties:
                          loggers:
                            description: 'With type inline: options of the logging library, which override the defaults, such as log4j.logger.kafka.log: DEBUG before Kafka 4 and logger.log.name: kafka.log, logger.log.level: DEBUG from 4 on. Levels may be written in either way.'
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type:
                            description: 'Where the configuration of logging is: inline or external. inline: Levels in the spec. external: A whole configuration in a ConfigMap.'
                            enum:
                            - inline
                            - external
                            type: string
                          valueFrom:
                            description: 'With type external: where the configuration is, in the format of Java properties.'
                            properties:
                              configMapKeyRef:
                                description: A key of a ConfigMap of the same namespace.
                                properties:
                                  key:
                                    description: Key of the ConfigMap whose value is taken.
                                    type: string
                                  name:
                                    description: Name of the ConfigMap.
                                    type: string
                                  optional:
                                    description: 'Whether the ConfigMap or its key may be missing. Default: false.'
                                    type: boolean
                                required:
                                - name
                                - key
                                type: object
                            type: object
                        required:
                        - type
                        type: object
                      readinessProbe:
                        description: The readiness probe.
                        properties:
                          failureThreshold:
                            description: 'Consecutive failures that make the probe fail. Unit: answers.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          initialDelaySeconds:
                            description: 'Seconds from the start to the first probe. Unit: seconds. Accepted and kept, but without effect yet.'
                            format: int64
                            maximum: 2147483647
                            minimum: 0
                            type: integer
                          periodSeconds:
                            description: 'Seconds between probes. Unit: seconds.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          successThreshold:
                            description: 'Consecutive successes that make the probe pass. Unit: answers.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          timeoutSeconds:
                            description: 'Timeout of one probe. Unit: seconds.'
                            format: int64
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                        type: object
                      reconciliationIntervalMs:
                        description: 'How often Kafka is checked for changes. Unit: ms.'
                        format: int64
                        maximum: 2147483647
                        minimum: 0
                        type: integer
                      reconciliationIntervalSeconds:
                        description: 'The same in seconds; reconciliationIntervalMs replaces it. Obsolete: accepted, and without effect.'
                        format: int64
                        maximum: 2147483647
                        minimum: 0
                        type: integer
                      resources:
                        description: Memory and processor time.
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
                      secretPrefix:
                        description: What the names of users' Secrets begin with.
                        type: string
                      watchedNamespace:
                        description: One more namespace that is watched, beside the cluster's own.
                        type: string
                      zookeeperSessionTimeoutSeconds:
                        description: 'Session of the operator with ZooKeeper, which it no longer has. Obsolete: accepted, and without effect.'
                        format: int64
                        maximum: 2147483647
                        minimum: 0
                        type: integer
                    type: object
                type: object
              inherited:
                description: What a cluster that was adopted on hosts keeps of its former installation. 'millctl adopt inspect' writes it, and it must stay.
                properties:
                  clusterId:
                    description: Id of the cluster.
                    pattern: ^[-_A-Za-z0-9]{1,22}$
                    type: string
                  config:
                    description: Options of all nodes, over which spec.kafka.config wins. Those that spec.kafka.config leaves out are allowed. A change causes a restart.
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  files:
                    description: Paths on the host that the options name, such as key stores.
                    items:
                      type: string
                    type: array
                  internalTraffic:
                    description: 'With mtls, three rolls move the traffic between nodes to millrace''s own listeners, once the adoption has finished. The third cannot be undone. Default: inherited.'
                    pattern: ^(^(inherited|mtls)$)$
                    type: string
                  listeners:
                    description: For a name in spec.kafka.listeners, the name that Kafka has for it. Such a listener gets its addresses and security from the inherited options.
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  nodes:
                    description: The adopted brokers and controllers.
                    items:
                      properties:
                        address:
                          description: Where a node runs that is on none of millrace's hosts. It is probed and counted, and never changed.
                          type: string
                        config:
                          description: Options of this node, which win over spec.kafka.config. Those that spec.kafka.config leaves out are allowed. A change causes a restart.
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        files:
                          description: Paths on the host that the options name, such as key stores.
                          items:
                            type: string
                          type: array
                        host:
                          description: Name of its Host, if there are several.
                          type: string
                        id:
                          description: Id of the node. A node pool must have it.
                          format: int64
                          maximum: 2147483647
                          minimum: 0
                          type: integer
                        logDirs:
                          description: Its log.dirs. They stand for the volumes 0, 1 and so on of its pool.
                          items:
                            type: string
                          type: array
                        metadataLogDir:
                          description: Its metadata.log.dir. Unless it is among logDirs, it stands for the next volume.
                          pattern: ^(/[^/,[:cntrl:]]+)+$
                          type: string
                        secretConfig:
                          description: Further options, whose values are in the Secret NAME-inherited under the key ID.OPTION, escaped as in a properties file.
                          items:
                            type: string
                          type: array
                        service:
                          description: The service that ran it. An entry without service and address only gives options to a node that is added later.
                          type: string
                      required:
                      - id
                      type: object
                    maxItems: 1000
                    minItems: 1
                    type: array
                  quorum:
                    description: 'What kept the metadata at the adoption: zookeeper, or a static or dynamic quorum of controllers.'
                    pattern: ^(^(zookeeper|static|dynamic)$)$
                    type: string
                  secretConfig:
                    description: Further options, whose values are in the Secret NAME-inherited under the key OPTION, escaped as in a properties file.
                    items:
                      type: string
                    type: array
                  version:
                    description: Release of the former jars. The nodes keep these jars while spec.kafka.version is the same.
                    type: string
                  zookeeper:
                    description: The ensemble that the brokers use.
                    properties:
                      config:
                        description: Options of all members, including reserved ones such as those for SASL.
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      connect:
                        description: The option zookeeper.connect of the brokers.
                        pattern: ^(([-0-9A-Za-z_.]+|\[[0-9A-Fa-f:.]+\])(:[1-9][0-9]{0,4})?(, *([-0-9A-Za-z_.]+|\[[0-9A-Fa-f:.]+\])(:[1-9][0-9]{0,4})?)*(/[-0-9A-Za-z_./]*)?)$
                        type: string
                      files:
                        description: Files on the hosts that the members read, such as a JAAS file.
                        items:
                          pattern: ^((/[-0-9A-Za-z_.+]+)+/?)$
                          type: string
                        type: array
                      members:
                        description: The adopted servers. The first is the node NAME-zookeeper-0, so keep their order. Without members, millrace does not run the ensemble.
                        items:
                          properties:
                            clientPort:
                              description: 'Its port for clients without TLS. Default: 2181.'
                              format: int64
                              maximum: 65535
                              minimum: 1
                              type: integer
                            config:
                              description: Options that only this member has.
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            dataDir:
                              description: The directory of its snapshots. millrace never deletes it.
                              pattern: ^((/[-0-9A-Za-z_.+]+)+/?)$
                              type: string
                            dataLogDir:
                              description: The directory of its transaction log, if that is another one.
                              pattern: ^((/[-0-9A-Za-z_.+]+)+/?)$
                              type: string
                            host:
                              description: Its Host. Omit it on a single machine.
                              type: string
                            id:
                              description: 'The number in its file myid. Default: 1.'
                              format: int64
                              maximum: 2147483647
                              minimum: 0
                              type: integer
                            server:
                              description: Its entry in the list of servers. A standalone server has none.
                              pattern: ^(([-0-9A-Za-z_.]+|\[[0-9A-Fa-f:.]+\]):[1-9][0-9]{0,4}:[1-9][0-9]{0,4})$
                              type: string
                            service:
                              description: The service that ran it. If its host is lost, keep only the id; the member then gets storage from millrace.
                              type: string
                          type: object
                        maxItems: 255
                        minItems: 0
                        type: array
                      secureClientPort:
                        description: 'The port for clients once internalTraffic is mtls. Default: 2182.'
                        format: int64
                        maximum: 65535
                        minimum: 1024
                        type: integer
                    required:
                    - connect
                    type: object
                required:
                - clusterId
                - version
                - quorum
                - nodes
                type: object
              jmxTrans:
                description: 'JmxTrans, which carried metrics elsewhere. Obsolete: accepted, and without effect.'
                properties:
                  image:
                    description: Container image of JmxTrans. Accepted and kept, but without effect yet.
                    type: string
                  kafkaQueries:
                    description: Which values were read.
                    items:
                      properties:
                        attributes:
                          description: Which of their attributes.
                          items:
                            type: string
                          type: array
                        outputs:
                          description: Where the values were written.
                          items:
                            type: string
                          type: array
                        targetMBean:
                          description: Which beans were read.
                          type: string
                      required:
                      - targetMBean
                      - attributes
                      - outputs
                      type: object
                    type: array
                  logLevel:
                    description: How much JmxTrans logged. Accepted and kept, but without effect yet.
                    type: string
                  outputDefinitions:
                    description: Where values were written.
                    items:
                      properties:
                        flushDelayInSeconds:
                          description: 'How long values were collected. Unit: seconds. Accepted and kept, but without effect yet.'
                          format: int64
                          maximum: 2147483647
                          minimum: 0
                          type: integer
                        host:
                          description: Host that received them. Accepted and kept, but without effect yet.
                          type: string
                        name:
                          description: Name, to which queries refer.
                          type: string
                        outputType:
                          description: Class that wrote the values.
                          type: string
                        port:
                          description: On which port.
                          format: int64
                          maximum: 65535
                          minimum: 1
                          type: integer
                        typeNames:
                          description: Types that became part of the name.
                          items:
                            type: string
                          type: array
                      required:
                      - name
                      - outputType
                      type: object
                    type: array
                  resources:
                    description: Memory and processor time. Accepted and kept, but without effect yet.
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
                  template:
                    description: Details of the generated objects.
                    properties:
                      container:
                        description: The container of JmxTrans.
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
                      deployment:
                        description: The Deployment of JmxTrans.
                        properties:
                          deploymentStrategy:
                            description: 'The deployment strategy. RollingUpdate: The new pod first. Recreate: The old pod goes first.'
                            enum:
                            - RollingUpdate
                            - Recreate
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
                      pod:
                        description: The pod of JmxTrans.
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
                            description: Further volumes, for mounting in containers.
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
                      serviceAccount:
                        description: The account the pod ran under.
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
                - outputDefinitions
                - kafkaQueries
                type: object
              kafka:
                description: The brokers.
                properties:
                  authorization:
                    description: The authorization of clients. Without it every client may do everything.
                    properties:
                      allowOnError:
                        description: 'Open Policy Agent: whether requests pass when it fails. Default: false.'
                        type: boolean
                      authorizerClass:
                        description: Class that decides, for the type custom; it must be among the jars of the distribution.
                        pattern: ^[A-Za-z_$][A-Za-z0-9_$]*(\.[A-Za-z_$][A-Za-z0-9_$]*)*$
                        type: string
                      clientId:
                        description: 'Keycloak: name of the broker.'
                        type: string
                      connectTimeoutSeconds:
                        description: 'Keycloak: how long connecting may take. Unit: seconds.'
                        format: int64
                        maximum: 2147483647
                        minimum: 1
                        type: integer
                      delegateToKafkaAcls:
                        description: 'Keycloak: whether Kafka''s ACLs decide when Keycloak denies. Default: false.'
                        type: boolean
                      disableTlsHostnameVerification:
                        description: 'Keycloak: whether its name goes unchecked. Default: false.'
                        type: boolean
                      enableMetrics:
                        description: 'Whether metrics of the authorizer are collected. Default: false.'
                        type: boolean
                      expireAfterMs:
                        description: 'Open Policy Agent: how long a decision is kept. Unit: ms. Default: 3600000.'
                        format: int64
                        maximum: 2147483647
                        minimum: 0
                        type: integer
                      grantsAlwaysLatest:
                        description: 'Keycloak: whether grants are fetched for each session. Default: false.'
                        type: boolean
                      grantsGcPeriodSeconds:
                        description: 'Keycloak: how often old grants are dropped. Unit: seconds.'
                        format: int64
                        maximum: 2147483647
                        minimum: 1
                        type: integer
                      grantsMaxIdleTimeSeconds:
                        description: 'Keycloak: how long unused grants are kept. Unit: seconds.'
                        format: int64
                        maximum: 2147483647
                        minimum: 1
                        type: integer
                      grantsRefreshPeriodSeconds:
                        description: 'Keycloak: how often grants are fetched again. Unit: seconds.'
                        format: int64
                        maximum: 2147483647
                        minimum: 0
                        type: integer
                      grantsRefreshPoolSize:
                        description: 'Keycloak: how many fetches run at once.'
                        format: int64
                        maximum: 2147483647
                        minimum: 1
                        type: integer
                      httpRetries:
                        description: 'Keycloak: how often a failed request is tried again.'
                        format: int64
                        maximum: 2147483647
                        minimum: 0
                        type: integer
                      includeAcceptHeader:
                        description: 'Keycloak: whether requests carry an Accept header. Default: true.'
                        type: boolean
                      initialCacheCapacity:
                        description: 'Open Policy Agent: decisions the cache starts with room for. Default: 5000.'
                        format: int64
                        maximum: 2147483647
                        minimum: 0
                        type: integer
                      maximumCacheSize:
                        description: 'Open Policy Agent: most decisions in the cache. Default: 50000.'
                        format: int64
                        maximum: 2147483647
                        minimum: 0
                        type: integer
                      readTimeoutSeconds:
                        description: 'Keycloak: how long an answer may take. Unit: seconds.'
                        format: int64
                        maximum: 2147483647
                        minimum: 1
                        type: integer
                      superUsers:
                        description: Users who may do everything, such as CN=admin for a client with that certificate, or the name of a user with a password.
                        items:
                          pattern: ^[^;[:cntrl:]]+$
                          type: string
                        maxItems: 1000
                        minItems: 0
                        type: array
                      supportsAdminApi:
                        description: Whether a custom authorizer takes access control lists through Kafka's own interface, so that those of users can be written to it.
                        type: boolean
                      tlsTrustedCertificates:
                        description: Certificates trusted for the server that decides.
                        items:
                          properties:
                            certificate:
                              description: Key in the Secret.
                              pattern: ^[A-Za-z0-9._-]{1,253}$
                              type: string
                            pattern:
                              description: Keys in the Secret, as a pattern with asterisks.
                              pattern: ^[]A-Za-z0-9._*?!^[-]{1,253}$
                              type: string
                            secretName:
                              description: Name of the Secret.
                              pattern: ^[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?$
                              type: string
                          required:
                          - secretName
                          type: object
                        maxItems: 100
                        minItems: 0
                        type: array
                      tokenEndpointUri:
                        description: 'Keycloak: the token endpoint.'
                        type: string
                      type:
                        description: 'The authorizer. simple: Kafka''s own access control lists. custom: A class of your own, named by authorizerClass. opa: Open Policy Agent. keycloak: Keycloak''s authorization services.'
                        enum:
                        - simple
                        - custom
                        - opa
                        - keycloak
                        type: string
                      url:
                        description: 'Open Policy Agent: the URL of the policy.'
                        type: string
                    required:
                    - type
                    type: object
                  brokerRackInitImage:
                    description: Container image that finds out the rack.
                    type: string
                  config:
                    description: Options of the brokers. Options that Kafka can change while it runs are changed without a restart; options that belong to millrace, such as listeners, are left out with a warning.
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  image:
                    description: Container image of the nodes.
                    type: string
                  jmxOptions:
                    description: Opens the JMX port of each node. Its users are in the secret NAME-kafka-jmx.
                    properties:
                      authentication:
                        description: Who may use the JMX port. Without it no remote client may, and on a host only root.
                        properties:
                          type:
                            description: 'How clients of the JMX port authenticate. password: A user and a password, in a secret.'
                            enum:
                            - password
                            type: string
                        required:
                        - type
                        type: object
                    type: object
                  jvmOptions:
                    description: Options of the Java virtual machine; a pool can have its own.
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
                  listeners:
                    description: 'Where clients connect: one entry for each port and kind of security.'
                    items:
                      properties:
                        authentication:
                          description: How clients authenticate. Without it they are anonymous.
                          properties:
                            accessTokenIsJwt:
                              description: 'OAuth: whether access tokens are JSON Web Tokens. Default: true.'
                              type: boolean
                            checkAccessTokenType:
                              description: 'OAuth: whether the type of access tokens is checked. Default: true.'
                              type: boolean
                            checkAudience:
                              description: 'OAuth: whether the audience of a token must name the broker. Default: false.'
                              type: boolean
                            checkIssuer:
                              description: 'OAuth: whether the issuer of a token is checked. Default: true.'
                              type: boolean
                            clientAudience:
                              description: 'OAuth: audience the broker asks tokens for.'
                              type: string
                            clientId:
                              description: 'OAuth: name of the broker at the authorization server.'
                              type: string
                            clientScope:
                              description: 'OAuth: scope the broker asks tokens for.'
                              type: string
                            clientSecret:
                              description: 'OAuth: secret of the broker at the authorization server.'
                              properties:
                                key:
                                  description: Key in the Secret.
                                  pattern: ^[A-Za-z0-9._-]{1,253}$
                                  type: string
                                secretName:
                                  description: Name of the Secret.
                                  pattern: ^[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?$
                                  type: string
                              required:
                              - secretName
                              - key
                              type: object
                            connectTimeoutSeconds:
                              description: 'OAuth: how long connecting to the authorization server may take. Unit: seconds.'
                              format: int64
                              maximum: 2147483647
                              minimum: 0
                              type: integer
                            customClaimCheck:
                              description: 'OAuth: a JSON path a token must match.'
                              type: string
                            disableTlsHostnameVerification:
                              description: 'OAuth: whether the authorization server''s name goes unchecked. Default: false.'
                              type: boolean
                            enableECDSA:
                              description: 'OAuth: no effect any more. Obsolete: accepted, and without effect.'
                              type: boolean
                            enableMetrics:
                              description: 'OAuth: whether metrics are collected. Default: false.'
                              type: boolean
                            enableOauthBearer:
                              description: 'OAuth: whether tokens are accepted with OAUTHBEARER. Default: true.'
                              type: boolean
                            enablePlain:
                              description: 'OAuth: whether tokens are accepted with PLAIN. Default: false.'
                              type: boolean
                            failFast:
                              description: 'OAuth: whether a broker exits when the authorization server fails at start. Default: true.'
                              type: boolean
                            fallbackUserNameClaim:
                              description: 'OAuth: claim with the user''s name when the first has none.'
                              type: string
                            fallbackUserNamePrefix:
                              description: 'OAuth: prefix of names from the fallback claim.'
                              type: string
                            groupsClaim:
                              description: 'OAuth: JSON path of the user''s groups.'
                              type: string
                            groupsClaimDelimiter:
                              description: 'OAuth: the separator of groups in a string claim.'
                              type: string
                            httpRetries:
                              description: 'OAuth: how often a failed request is tried again.'
                              format: int64
                              maximum: 2147483647
                              minimum: 0
                              type: integer
                            httpRetryPauseMs:
                              description: 'OAuth: pause before a request is tried again. Unit: ms.'
                              format: int64
                              maximum: 2147483647
                              minimum: 0
                              type: integer
                            includeAcceptHeader:
                              description: 'OAuth: whether requests carry an Accept header. Default: true.'
                              type: boolean
                            introspectionEndpointUri:
                              description: 'OAuth: where opaque tokens are checked.'
                              type: string
                            jwksEndpointUri:
                              description: 'OAuth: the JWKS endpoint with the signing keys.'
                              type: string
                            jwksExpirySeconds:
                              description: 'OAuth: how long keys are trusted without asking again. Unit: seconds.'
                              format: int64
                              maximum: 2147483647
                              minimum: 1
                              type: integer
                            jwksIgnoreKeyUse:
                              description: 'OAuth: whether the stated use of a key is ignored. Default: false.'
                              type: boolean
                            jwksMinRefreshPauseSeconds:
                              description: 'OAuth: shortest pause between two fetches of keys. Unit: seconds.'
                              format: int64
                              maximum: 2147483647
                              minimum: 0
                              type: integer
                            jwksRefreshSeconds:
                              description: 'OAuth: how often keys are fetched. Unit: seconds.'
                              format: int64
                              maximum: 2147483647
                              minimum: 1
                              type: integer
                            listenerConfig:
                              description: Options of the listener for a custom authentication. Each is written to the brokers' configuration behind the prefix of this listener; those that begin with ssl.keystore. are left out.
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            maxSecondsWithoutReauthentication:
                              description: 'OAuth: how long a session lasts without a new token. Unit: seconds.'
                              format: int64
                              maximum: 2147483647
                              minimum: 0
                              type: integer
                            readTimeoutSeconds:
                              description: 'OAuth: how long an answer of the authorization server may take. Unit: seconds.'
                              format: int64
                              maximum: 2147483647
                              minimum: 0
                              type: integer
                            sasl:
                              description: 'Whether a custom authentication uses SASL. Default: false.'
                              type: boolean
                            secrets:
                              description: Secrets a custom authentication needs as files. In listenerConfig they are named /opt/kafka/custom-authn-secrets/custom-listener-NAME-PORT/SECRET/KEY, which becomes the place where the file is.
                              items:
                                properties:
                                  key:
                                    description: Key in the Secret.
                                    pattern: ^[A-Za-z0-9._-]{1,253}$
                                    type: string
                                  secretName:
                                    description: Name of the Secret.
                                    pattern: ^[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?$
                                    type: string
                                required:
                                - secretName
                                - key
                                type: object
                              maxItems: 100
                              minItems: 0
                              type: array
                            serverBearerTokenLocation:
                              description: 'OAuth: file with the broker''s own token.'
                              type: string
                            tlsTrustedCertificates:
                              description: 'OAuth: certificates trusted for the authorization server.'
                              items:
                                properties:
                                  certificate:
                                    description: Key in the Secret.
                                    pattern: ^[A-Za-z0-9._-]{1,253}$
                                    type: string
                                  pattern:
                                    description: Keys in the Secret, as a pattern with asterisks.
                                    pattern: ^[]A-Za-z0-9._*?!^[-]{1,253}$
                                    type: string
                                  secretName:
                                    description: Name of the Secret.
                                    pattern: ^[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?$
                                    type: string
                                required:
                                - secretName
                                type: object
                              maxItems: 100
                              minItems: 0
                              type: array
                            tokenEndpointUri:
                              description: 'OAuth: the token endpoint.'
                              type: string
                            type:
                              description: 'How clients authenticate. tls: Clients present a certificate signed by the clients CA. scram-sha-512: Clients log in with a password. oauth: Clients present a token from an authorization server. custom: Whatever listenerConfig configures.'
                              enum:
                              - tls
                              - scram-sha-512
                              - oauth
                              - custom
                              type: string
                            userInfoEndpointUri:
                              description: 'OAuth: the user info endpoint.'
                              type: string
                            userNameClaim:
                              description: 'OAuth: claim with the user''s name.'
                              type: string
                            userNamePrefix:
                              description: 'OAuth: prefix of names from the claim.'
                              type: string
                            validIssuerUri:
                              description: 'OAuth: the issuer that is accepted.'
                              type: string
                            validTokenType:
                              description: 'OAuth: the type of token that introspection must report.'
                              type: string
                          required:
                          - type
                          type: object
                        configuration:
                          description: Details of the listener.
                          properties:
                            advertisedHostTemplate:
                              description: The advertisedHost of brokers that have none of their own, with the placeholders {nodeId} and {nodePodName}.
                              pattern: ^[A-Za-z0-9._:{}-]{1,253}$
                              type: string
                            advertisedPortTemplate:
                              description: 'The advertisedPort of brokers that have none of their own: a sum or product with the placeholder {nodeId}, such as 9000 + {nodeId}.'
                              pattern: ^[0-9(){}A-Za-z +*-]{1,253}$
                              type: string
                            allocateLoadBalancerNodePorts:
                              description: Whether load balancers take node ports.
                              type: boolean
                            bootstrap:
                              description: The bootstrap names and ports.
                              properties:
                                alternativeNames:
                                  description: Further names and addresses in the certificates of the brokers.
                                  items:
                                    pattern: ^[A-Za-z0-9.*_:-]{1,253}$
                                    type: string
                                  maxItems: 100
                                  minItems: 0
                                  type: array
                                annotations:
                                  additionalProperties:
                                    type: string
                                  description: Annotations of the bootstrap service, route or ingress.
                                  type: object
                                externalIPs:
                                  description: Addresses from which traffic is taken to the service.
                                  items:
                                    pattern: ^[0-9A-Fa-f.:]{2,45}$
                                    type: string
                                  maxItems: 100
                                  minItems: 0
                                  type: array
                                host:
                                  description: Bootstrap host of a route, tlsroute or ingress. It is added to the certificates and the status.
                                  pattern: ^(^(\[[0-9A-Fa-f:.]{2,45}\]|[0-9A-Fa-f.]*:[0-9A-Fa-f.]*:[0-9A-Fa-f:.]*|[A-Za-z0-9._-]{1,253})$)$
                                  type: string
                                labels:
                                  additionalProperties:
                                    type: string
                                  description: Labels of the bootstrap service, route or ingress.
                                  type: object
                                loadBalancerIP:
                                  description: Address the load balancer asks for.
                                  pattern: ^[0-9A-Fa-f.:]{2,45}$
                                  type: string
                                nodePort:
                                  description: Bootstrap port on every machine. On hosts, brokers without a nodePort of their own listen on it.
                                  format: int64
                                  maximum: 65535
                                  minimum: 1
                                  type: integer
                              type: object
                            brokerCertChainAndKey:
                              description: A certificate of your own for this listener. Without it, brokers use one signed by the cluster CA.
                              properties:
                                certificate:
                                  description: Key in the Secret with the certificate, followed by those of its authorities, as PEM.
                                  pattern: ^[A-Za-z0-9._-]{1,253}$
                                  type: string
                                key:
                                  description: Key in the Secret with the private key, as PEM.
                                  pattern: ^[A-Za-z0-9._-]{1,253}$
                                  type: string
                                secretName:
                                  description: Name of the Secret.
                                  pattern: ^[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?$
                                  type: string
                              required:
                              - secretName
                              - certificate
                              - key
                              type: object
                            brokers:
                              description: Names and ports of single brokers.
                              items:
                                properties:
                                  advertisedHost:
                                    description: Name or address under which clients find the broker, and which is in its certificate.
                                    pattern: ^(^(\[[0-9A-Fa-f:.]{2,45}\]|[0-9A-Fa-f.]*:[0-9A-Fa-f.]*:[0-9A-Fa-f:.]*|[A-Za-z0-9._-]{1,253})$)$
                                    type: string
                                  advertisedPort:
                                    description: Port under which clients find the broker.
                                    format: int64
                                    maximum: 65535
                                    minimum: 1
                                    type: integer
                                  annotations:
                                    additionalProperties:
                                      type: string
                                    description: Annotations of the broker's service, route or ingress.
                                    type: object
                                  broker:
                                    description: Id of the broker.
                                    format: int64
                                    maximum: 2147483647
                                    minimum: 0
                                    type: integer
                                  externalIPs:
                                    description: Addresses from which traffic is taken to the broker.
                                    items:
                                      pattern: ^[0-9A-Fa-f.:]{2,45}$
                                      type: string
                                    maxItems: 100
                                    minItems: 0
                                    type: array
                                  host:
                                    description: Name of the broker, of a route, tlsroute or ingress. Without an advertisedHost, clients find the broker under it.
                                    pattern: ^(^(\[[0-9A-Fa-f:.]{2,45}\]|[0-9A-Fa-f.]*:[0-9A-Fa-f.]*:[0-9A-Fa-f:.]*|[A-Za-z0-9._-]{1,253})$)$
                                    type: string
                                  labels:
                                    additionalProperties:
                                      type: string
                                    description: Labels of the broker's service, route or ingress.
                                    type: object
                                  loadBalancerIP:
                                    description: Address the broker's load balancer asks for.
                                    pattern: ^[0-9A-Fa-f.:]{2,45}$
                                    type: string
                                  nodePort:
                                    description: Port of the broker on every machine. On hosts, the broker listens on it.
                                    format: int64
                                    maximum: 65535
                                    minimum: 1
                                    type: integer
                                required:
                                - broker
                                type: object
                              maxItems: 1000
                              minItems: 0
                              type: array
                            class:
                              description: Class of load balancer or ingress.
                              type: string
                            createBootstrapService:
                              description: Whether there is a bootstrap load balancer.
                              type: boolean
                            externalTrafficPolicy:
                              description: 'Whether traffic may take a second hop inside the cluster. Cluster: Traffic may take a second hop. Local: Traffic goes only to brokers of the machine it reached.'
                              enum:
                              - Cluster
                              - Local
                              type: string
                            finalizers:
                              description: Finalizers of the load balancers.
                              items:
                                type: string
                              maxItems: 100
                              minItems: 0
                              type: array
                            hostTemplate:
                              description: The host of brokers that have none of their own, with the placeholders {nodeId} and {nodePodName}.
                              pattern: ^[A-Za-z0-9._:{}-]{1,253}$
                              type: string
                            ipFamilies:
                              description: Families of IP addresses.
                              items:
                                pattern: ^IPv[46]$
                                type: string
                              maxItems: 2
                              minItems: 0
                              type: array
                            ipFamilyPolicy:
                              description: 'One or two families of IP addresses. SingleStack: One family. PreferDualStack: Two where possible. RequireDualStack: Two.'
                              enum:
                              - SingleStack
                              - PreferDualStack
                              - RequireDualStack
                              type: string
                            loadBalancerSourceRanges:
                              description: Networks that may reach the load balancer.
                              items:
                                pattern: ^[0-9A-Fa-f.:]{2,45}/[0-9]{1,3}$
                                type: string
                              maxItems: 1000
                              minItems: 0
                              type: array
                            maxConnectionCreationRate:
                              description: 'Most new connections this listener of a broker accepts in a second. Changes without a restart. Unit: per second.'
                              format: int64
                              maximum: 2147483647
                              minimum: 1
                              type: integer
                            maxConnections:
                              description: Most connections this listener of a broker accepts. Changes without a restart.
                              format: int64
                              maximum: 2147483647
                              minimum: 1
                              type: integer
                            parentRefs:
                              description: Gateways the routes belong to.
                              items:
                                properties:
                                  group:
                                    description: Group of its kind.
                                    type: string
                                  kind:
                                    description: Kind of the object, Gateway by default.
                                    type: string
                                  name:
                                    description: Name of the object.
                                    type: string
                                  namespace:
                                    description: Namespace of the object.
                                    type: string
                                  port:
                                    description: Port of the object.
                                    format: int64
                                    maximum: 65535
                                    minimum: 1
                                    type: integer
                                  sectionName:
                                    description: Section of the object.
                                    type: string
                                type: object
                              maxItems: 100
                              minItems: 0
                              type: array
                            perBrokerAnnotationsTemplate:
                              additionalProperties:
                                type: string
                              description: Annotations of each broker's objects.
                              type: object
                            perBrokerLabelsTemplate:
                              additionalProperties:
                                type: string
                              description: Labels of each broker's objects.
                              type: object
                            preferredNodePortAddressType:
                              description: 'Which address of a machine is advertised first. ExternalDNS: Name outside. ExternalIP: Address outside. Hostname: Name of the host. InternalDNS: Name inside. InternalIP: Address inside.'
                              enum:
                              - ExternalDNS
                              - ExternalIP
                              - Hostname
                              - InternalDNS
                              - InternalIP
                              type: string
                            publishNotReadyAddresses:
                              description: Whether brokers that are not ready can be reached.
                              type: boolean
                            useServiceDnsDomain:
                              description: Whether advertised names carry the domain of the cluster.
                              type: boolean
                          type: object
                        name:
                          description: Name of the listener, unique within the cluster.
                          pattern: ^[a-z0-9]{1,11}$
                          type: string
                        networkPolicyPeers:
                          description: Who may reach the listener, enforced by the network. Without it any client may, but on hosts an internal listener without a login admits only the hosts.
                          items:
                            properties:
                              ipBlock:
                                description: All addresses of a network.
                                properties:
                                  cidr:
                                    description: Network that may connect, such as 10.0.0.0/8.
                                    pattern: ^[0-9A-Fa-f.:]{2,45}/[0-9]{1,3}$
                                    type: string
                                  except:
                                    description: Networks inside it that may not.
                                    items:
                                      pattern: ^[0-9A-Fa-f.:]{2,45}/[0-9]{1,3}$
                                      type: string
                                    maxItems: 100
                                    minItems: 0
                                    type: array
                                required:
                                - cidr
                                type: object
                              namespaceSelector:
                                description: Pods of namespaces with these labels.
                                properties:
                                  matchExpressions:
                                    description: Conditions on labels.
                                    items:
                                      properties:
                                        key:
                                          description: Name of the label.
                                          type: string
                                        operator:
                                          description: How it is compared.
                                          type: string
                                        values:
                                          description: The values to compare with.
                                          items:
                                            type: string
                                          maxItems: 1000
                                          minItems: 0
                                          type: array
                                      type: object
                                    maxItems: 100
                                    minItems: 0
                                    type: array
                                  matchLabels:
                                    additionalProperties:
                                      type: string
                                    description: Labels and their values.
                                    type: object
                                type: object
                              podSelector:
                                description: Pods with these labels.
                                properties:
                                  matchExpressions:
                                    description: Conditions on labels.
                                    items:
                                      properties:
                                        key:
                                          description: Name of the label.
                                          type: string
                                        operator:
                                          description: How it is compared.
                                          type: string
                                        values:
                                          description: The values to compare with.
                                          items:
                                            type: string
                                          maxItems: 1000
                                          minItems: 0
                                          type: array
                                      type: object
                                    maxItems: 100
                                    minItems: 0
                                    type: array
                                  matchLabels:
                                    additionalProperties:
                                      type: string
                                    description: Labels and their values.
                                    type: object
                                type: object
                            type: object
                          maxItems: 1000
                          minItems: 0
                          type: array
                        port:
                          description: Port of the listener, unique within the cluster. Where several nodes share a host, the first has this port and the others have one near it.
                          format: int64
                          maximum: 65535
                          minimum: 9092
                          type: integer
                        tls:
                          description: Whether the listener speaks TLS.
                          type: boolean
                        type:
                          description: 'From where clients reach the listener. On hosts every type is reached at the address of the host, unless the configuration says otherwise. internal: For clients that reach the nodes directly. cluster-ip: Behind a service address for each broker. route: Behind an OpenShift route for each broker; needs tls. tlsroute: Behind a TLSRoute of the Gateway API for each broker. ingress: Behind an ingress for each broker; needs tls. loadbalancer: Behind a load balancer for each broker. nodeport: On a port of every machine of the cluster.'
                          enum:
                          - internal
                          - cluster-ip
                          - route
                          - tlsroute
                          - ingress
                          - loadbalancer
                          - nodeport
                          type: string
                      required:
                      - name
                      - port
                      - type
                      - tls
                      type: object
                    maxItems: 100
                    minItems: 1
                    type: array
                  livenessProbe:
                    description: The liveness probe of a broker.
                    properties:
                      failureThreshold:
                        description: 'Consecutive failures that make the probe fail. Default: 3.'
                        format: int64
                        maximum: 86400
                        minimum: 1
                        type: integer
                      initialDelaySeconds:
                        description: 'Seconds from the start to the first probe. Default: 15.'
                        format: int64
                        maximum: 86400
                        minimum: 0
                        type: integer
                      periodSeconds:
                        description: 'Seconds between probes. Default: 10.'
                        format: int64
                        maximum: 86400
                        minimum: 1
                        type: integer
                      successThreshold:
                        description: 'Consecutive successes that make the probe pass. Default: 1.'
                        format: int64
                        maximum: 86400
                        minimum: 1
                        type: integer
                      timeoutSeconds:
                        description: 'Timeout of one probe, in seconds. Default: 5.'
                        format: int64
                        maximum: 86400
                        minimum: 1
                        type: integer
                    type: object
                  logging:
                    description: Levels of the loggers. Changed without a restart where Kafka can.
                    properties:
                      loggers:
                        description: 'With type inline: options of the logging library, which override the defaults, such as log4j.logger.kafka.log: DEBUG before Kafka 4 and logger.log.name: kafka.log, logger.log.level: DEBUG from 4 on. Levels may be written in either way.'
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      type:
                        description: 'Where the configuration of logging is: inline or external. inline: Levels in the spec. external: A whole configuration in a ConfigMap.'
                        enum:
                        - inline
                        - external
                        type: string
                      valueFrom:
                        description: 'With type external: where the configuration is, in the format of Java properties.'
                        properties:
                          configMapKeyRef:
                            description: A key of a ConfigMap of the same namespace.
                            properties:
                              key:
                                description: Key of the ConfigMap whose value is taken.
                                type: string
                              name:
                                description: Name of the ConfigMap.
                                type: string
                              optional:
                                description: 'Whether the ConfigMap or its key may be missing. Default: false.'
                                type: boolean
                            required:
                            - name
                            - key
                            type: object
                        type: object
                    required:
                    - type
                    type: object
                  metadataVersion:
                    description: Metadata version of a KRaft cluster, such as 4.3 or 4.3-IV0; by default that of the release.
                    pattern: ^[0-9]+\.[0-9]+(\.[0-9]+)*(-IV[0-9]+)?$
                    type: string
                  metricsConfig:
                    description: Metrics for Prometheus on port 9404 of each node.
                    properties:
                      type:
                        description: 'The exporter that serves the metrics. jmxPrometheusExporter: The Java agent of Prometheus. strimziMetricsReporter: Strimzi''s reporter inside Kafka.'
                        enum:
                        - jmxPrometheusExporter
                        - strimziMetricsReporter
                        type: string
                      valueFrom:
                        description: Rules of the agent of Prometheus, in its format. A changed rule is read again with the next scrape.
                        properties:
                          configMapKeyRef:
                            description: A key of a ConfigMap of the same namespace.
                            properties:
                              key:
                                description: Key of the ConfigMap whose value is taken.
                                type: string
                              name:
                                description: Name of the ConfigMap.
                                type: string
                              optional:
                                description: 'Whether the ConfigMap or its key may be missing. Default: false.'
                                type: boolean
                            required:
                            - name
                            - key
                            type: object
                        type: object
                      values:
                        description: Settings of Strimzi's reporter.
                        properties:
                          allowList:
                            description: Regular expressions for the names of metrics that are served; all metrics when absent.
                            items:
                              type: string
                            type: array
                        type: object
                    required:
                    - type
                    type: object
                    x-kubernetes-validations:
                    - message: valueFrom says which metrics the exporter shows; add it
                      rule: self.type != 'jmxPrometheusExporter' || has(self.valueFrom)
                  quotas:
                    description: Default limits for clients, enforced by the brokers.
                    properties:
                      consumerByteRate:
                        description: 'What consumers may fetch, counted likewise. Unit: bytes/s.'
                        format: int64
                        maximum: 9007199254740992
                        minimum: 0
                        type: integer
                      controllerMutationRate:
                        description: 'With type kafka: partitions each user may create or delete. Unit: mutations/s.'
                        type: number
                      excludedPrincipals:
                        description: 'With type strimzi: users that are exempt from the limits, such as User:my-user.'
                        items:
                          type: string
                        type: array
                      minAvailableBytesPerVolume:
                        description: 'With type strimzi: producers stop when a volume has less room than this. Unit: bytes.'
                        format: int64
                        maximum: 9007199254740992
                        minimum: 0
                        type: integer
                      minAvailableRatioPerVolume:
                        description: 'With type strimzi: producers stop when a smaller part of a volume than this is free.'
                        type: number
                      producerByteRate:
                        description: 'What producers may send: each user with type kafka, all of them together to one broker with type strimzi. Unit: bytes/s.'
                        format: int64
                        maximum: 9007199254740992
                        minimum: 0
                        type: integer
                      requestPercentage:
                        description: 'With type kafka: processor time of a broker each user may take. Unit: %.'
                        format: int64
                        maximum: 9007199254740992
                        minimum: 0
                        type: integer
                      type:
                        description: 'What enforces the limits: kafka or strimzi. kafka: Kafka''s own quotas, for each user. strimzi: Strimzi''s plugin: for all clients of a broker together.'
                        enum:
                        - kafka
                        - strimzi
                        type: string
                    required:
                    - type
                    type: object
                  rack:
                    description: How a broker learns in which rack or zone it is. Replicas are then spread over racks; with the option replica.selector.class consumers read from the nearest one.
                    properties:
                      envVarName:
                        description: 'With type environment-variable: the name of the variable.'
                        type: string
                      topologyKey:
                        description: The label that holds the rack or zone. Labels of a host are in its hostd.yaml.
                        type: string
                      type:
                        description: 'The source of the rack. On a host, both types read a label of the host. topology-label: A label of the machine where the node runs. environment-variable: A variable in the environment of the node. Default: topology-label.'
                        enum:
                        - topology-label
                        - environment-variable
                        type: string
                    type: object
                    x-kubernetes-validations:
                    - message: topologyKey is missing; name the label that holds the rack or zone
                      rule: (has(self.type) && self.type != 'topology-label') || (has(self.topologyKey) && self.topologyKey != '')
                    - message: envVarName is missing; name the variable that holds the rack
                      rule: '!has(self.type) || self.type != ''environment-variable'' || (has(self.envVarName) && self.envVarName != '''')'
                  readinessProbe:
                    description: The readiness probe of a broker.
                    properties:
                      failureThreshold:
                        description: 'Consecutive failures that make the probe fail. Default: 3.'
                        format: int64
                        maximum: 86400
                        minimum: 1
                        type: integer
                      initialDelaySeconds:
                        description: 'Seconds from the start to the first probe. Default: 15.'
                        format: int64
                        maximum: 86400
                        minimum: 0
                        type: integer
                      periodSeconds:
                        description: 'Seconds between probes. Default: 10.'
                        format: int64
                        maximum: 86400
                        minimum: 1
                        type: integer
                      successThreshold:
                        description: 'Consecutive successes that make the probe pass. Default: 1.'
                        format: int64
                        maximum: 86400
                        minimum: 1
                        type: integer
                      timeoutSeconds:
                        description: 'Timeout of one probe, in seconds. Default: 5.'
                        format: int64
                        maximum: 86400
                        minimum: 1
                        type: integer
                    type: object
                  replicas:
                    description: Number of brokers, where no node pools are used.
                    format: int64
                    maximum: 1000
                    minimum: 1
                    type: integer
                  resources:
                    description: Memory and processor time of each broker; a pool can have its own.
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
                  storage:
                    description: Where a broker keeps its data, where no node pools are used.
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
                      bootstrapService:
                        description: The bootstrap service for internal clients.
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
                      brokersService:
                        description: The headless service that gives each node a DNS name.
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
                      clusterCaCert:
                        description: The Secret with the certificate of the cluster CA.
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
                      clusterRoleBinding:
                        description: The ClusterRoleBinding that lets pods read their Node.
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
                      externalBootstrapIngress:
                        description: The bootstrap ingress.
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
                      externalBootstrapRoute:
                        description: The bootstrap route.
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
                      externalBootstrapService:
                        description: The bootstrap service for external clients.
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
                      jmxSecret:
                        description: The Secret with the name and password for JMX.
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
                      podDisruptionBudget:
                        description: The PodDisruptionBudget.
                        properties:
                          maxUnavailable:
                            description: 'How many pods may be evicted at once. Default: 1.'
                            format: int64
                            maximum: 2147483647
                            minimum: 0
                            type: integer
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
                      serviceAccount:
                        description: The account the pods run under.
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
                      statefulset:
                        description: 'The stateful set of the brokers; there are none any more. Obsolete: accepted, and without effect.'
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
                          podManagementPolicy:
                            description: 'In which order pods were started, when nodes were in stateful sets. OrderedReady: One after the other. Parallel: All at once.'
                            enum:
                            - OrderedReady
                            - Parallel
                            type: string
                        type: object
                    type: object
                  tieredStorage:
                    description: Older segments in remote storage, through a plugin.
                    properties:
                      remoteStorageManager:
                        description: The plugin that keeps them.
                        properties:
                          className:
                            description: Class of the plugin.
                            pattern: ^[A-Za-z_$][A-Za-z0-9_$]*(\.[A-Za-z_$][A-Za-z0-9_$]*)*$
                            type: string
                          classPath:
                            description: Where its jars are, as Java writes a class path. Not needed for jars in libs or extras of the distribution.
                            type: string
                          config:
                            description: Its options, with the prefix rsm.config. added.
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                        type: object
                      type:
                        description: 'Where older segments are kept. custom: A plugin of your own.'
                        enum:
                        - custom
                        type: string
                    required:
                    - type
                    type: object
                  version:
                    description: Release of Kafka to run, such as 4.3.2. By default a new cluster gets 4.3.2, or 3.9.1 with ZooKeeper. Where only other releases are installed or have images, it gets the newest of these. An upgrade of millrace changes no cluster's release.
                    pattern: ^[0-9]+\.[0-9]+\.[0-9]+([.-][A-Za-z0-9._-]{1,40})?$
                    type: string
                required:
                - listeners
                type: object
              kafkaExporter:
                description: Adds consumer lag and topic offsets to the daemon's metrics.
                properties:
                  enableSaramaLogging:
                    description: Whether its Kafka client logs as well.
                    type: boolean
                  groupExcludeRegex:
                    description: Consumer groups that are left out.
                    type: string
                  groupRegex:
                    description: 'Consumer groups that are reported. Default: .*.'
                    type: string
                  image:
                    description: Container image of the exporter.
                    type: string
                  livenessProbe:
                    description: The liveness probe.
                    properties:
                      failureThreshold:
                        description: 'Consecutive failures that make the probe fail. Unit: answers.'
                        format: int64
                        maximum: 2147483647
                        minimum: 1
                        type: integer
                      initialDelaySeconds:
                        description: 'Seconds from the start to the first probe. Unit: seconds. Accepted and kept, but without effect yet.'
                        format: int64
                        maximum: 2147483647
                        minimum: 0
                        type: integer
                      periodSeconds:
                        description: 'Seconds between probes. Unit: seconds.'
                        format: int64
                        maximum: 2147483647
                        minimum: 1
                        type: integer
                      successThreshold:
                        description: 'Consecutive successes that make the probe pass. Unit: answers.'
                        format: int64
                        maximum: 2147483647
                        minimum: 1
                        type: integer
                      timeoutSeconds:
                        description: 'Timeout of one probe. Unit: seconds.'
                        format: int64
                        maximum: 2147483647
                        minimum: 1
                        type: integer
                    type: object
                  logging:
                    description: 'How much the exporter logs. Default: info.'
                    type: string
                  readinessProbe:
                    description: The readiness probe.
                    properties:
                      failureThreshold:
                        description: 'Consecutive failures that make the probe fail. Unit: answers.'
                        format: int64
                        maximum: 2147483647
                        minimum: 1
                        type: integer
                      initialDelaySeconds:
                        description: 'Seconds from the start to the first probe. Unit: seconds. Accepted and kept, but without effect yet.'
                        format: int64
                        maximum: 2147483647
                        minimum: 0
                        type: integer
                      periodSeconds:
                        description: 'Seconds between probes. Unit: seconds.'
                        format: int64
                        maximum: 2147483647
                        minimum: 1
                        type: integer
                      successThreshold:
                        description: 'Consecutive successes that make the probe pass. Unit: answers.'
                        format: int64
                        maximum: 2147483647
                        minimum: 1
                        type: integer
                      timeoutSeconds:
                        description: 'Timeout of one probe. Unit: seconds.'
                        format: int64
                        maximum: 2147483647
                        minimum: 1
                        type: integer
                    type: object
                  resources:
                    description: Memory and processor time.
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
                  showAllOffsets:
                    description: Whether offsets of partitions without a consumer are reported; true when absent.
                    type: boolean
                  template:
                    description: Details of the generated objects.
                    properties:
                      container:
                        description: The container of the exporter.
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
                      deployment:
                        description: The Deployment of the exporter.
                        properties:
                          deploymentStrategy:
                            description: 'The deployment strategy. RollingUpdate: The new pod first. Recreate: The old pod goes first.'
                            enum:
                            - RollingUpdate
                            - Recreate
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
                      pod:
                        description: The pod of the exporter.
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
                            description: Further volumes, for mounting in containers.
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
                      podDisruptionBudget:
                        description: The PodDisruptionBudget.
                        properties:
                          maxUnavailable:
                            description: 'How many pods may be evicted at once. Default: 1.'
                            format: int64
                            maximum: 2147483647
                            minimum: 0
                            type: integer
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
                      service:
                        description: The service of the exporter.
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
                      serviceAccount:
                        description: The account the pod runs under.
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
                  topicExcludeRegex:
                    description: Topics that are left out.
                    type: string
                  topicRegex:
                    description: 'Topics that are reported. Default: .*.'
                    type: string
                type: object
              maintenanceTimeWindows:
                description: When certificates that expire soon may be renewed, as cron expressions of Quartz in UTC, such as "* * 2-4 ? * SUN". At any time when absent; an unusable certificate is replaced at once.
                items:
                  type: string
                type: array
              zookeeper:
                description: The ZooKeeper ensemble of a cluster before Kafka 4. Without it the cluster runs in KRaft mode and its nodes come from node pools.
                properties:
                  config:
                    description: Options of ZooKeeper, such as tickTime. Addresses, ports, directories and security are set by millrace; options that touch them are left out with a warning.
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  image:
                    description: Container image of the members.
                    type: string
                  jmxOptions:
                    description: Opens the JMX port of each member. Its users are in the secret NAME-zookeeper-jmx.
                    properties:
                      authentication:
                        description: Who may use the JMX port. Without it no remote client may, and on a host only root.
                        properties:
                          type:
                            description: 'How clients of the JMX port authenticate. password: A user and a password, in a secret.'
                            enum:
                            - password
                            type: string
                        required:
                        - type
                        type: object
                    type: object
                  jvmOptions:
                    description: Options of the Java virtual machine.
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
                  livenessProbe:
                    description: The liveness probe of a member.
                    properties:
                      failureThreshold:
                        description: 'Consecutive failures that make the probe fail. Default: 3.'
                        format: int64
                        maximum: 86400
                        minimum: 1
                        type: integer
                      initialDelaySeconds:
                        description: 'Seconds from the start to the first probe. Default: 15.'
                        format: int64
                        maximum: 86400
                        minimum: 0
                        type: integer
                      periodSeconds:
                        description: 'Seconds between probes. Default: 10.'
                        format: int64
                        maximum: 86400
                        minimum: 1
                        type: integer
                      successThreshold:
                        description: 'Consecutive successes that make the probe pass. Default: 1.'
                        format: int64
                        maximum: 86400
                        minimum: 1
                        type: integer
                      timeoutSeconds:
                        description: 'Timeout of one probe, in seconds. Default: 5.'
                        format: int64
                        maximum: 86400
                        minimum: 1
                        type: integer
                    type: object
                  logging:
                    description: Levels of the loggers. ZooKeeper reads them when it starts, so a change restarts the members one by one.
                    properties:
                      loggers:
                        description: 'With type inline: options of the logging library, which override the defaults, such as log4j.logger.kafka.log: DEBUG before Kafka 4 and logger.log.name: kafka.log, logger.log.level: DEBUG from 4 on. Levels may be written in either way.'
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      type:
                        description: 'Where the configuration of logging is: inline or external. inline: Levels in the spec. external: A whole configuration in a ConfigMap.'
                        enum:
                        - inline
                        - external
                        type: string
                      valueFrom:
                        description: 'With type external: where the configuration is, in the format of Java properties.'
                        properties:
                          configMapKeyRef:
                            description: A key of a ConfigMap of the same namespace.
                            properties:
                              key:
                                description: Key of the ConfigMap whose value is taken.
                                type: string
                              name:
                                description: Name of the ConfigMap.
                                type: string
                              optional:
                                description: 'Whether the ConfigMap or its key may be missing. Default: false.'
                                type: boolean
                            required:
                            - name
                            - key
                            type: object
                        type: object
                    required:
                    - type
                    type: object
                  metricsConfig:
                    description: Metrics for Prometheus on port 9404 of each member.
                    properties:
                      type:
                        description: 'The exporter that serves the metrics. jmxPrometheusExporter: The Java agent of Prometheus. strimziMetricsReporter: Strimzi''s reporter inside Kafka.'
                        enum:
                        - jmxPrometheusExporter
                        - strimziMetricsReporter
                        type: string
                      valueFrom:
                        description: Rules of the agent of Prometheus, in its format. A changed rule is read again with the next scrape.
                        properties:
                          configMapKeyRef:
                            description: A key of a ConfigMap of the same namespace.
                            properties:
                              key:
                                description: Key of the ConfigMap whose value is taken.
                                type: string
                              name:
                                description: Name of the ConfigMap.
                                type: string
                              optional:
                                description: 'Whether the ConfigMap or its key may be missing. Default: false.'
                                type: boolean
                            required:
                            - name
                            - key
                            type: object
                        type: object
                    required:
                    - type
                    type: object
                    x-kubernetes-validations:
                    - message: valueFrom says which metrics the exporter shows; add it
                      rule: self.type != 'jmxPrometheusExporter' || has(self.valueFrom)
                    - message: strimziMetricsReporter runs only inside Kafka; use jmxPrometheusExporter here
                      rule: self.type != 'strimziMetricsReporter'
                  readinessProbe:
                    description: The readiness probe of a member.
                    properties:
                      failureThreshold:
                        description: 'Consecutive failures that make the probe fail. Default: 3.'
                        format: int64
                        maximum: 86400
                        minimum: 1
                        type: integer
                      initialDelaySeconds:
                        description: 'Seconds from the start to the first probe. Default: 15.'
                        format: int64
                        maximum: 86400
                        minimum: 0
                        type: integer
                      periodSeconds:
                        description: 'Seconds between probes. Default: 10.'
                        format: int64
                        maximum: 86400
                        minimum: 1
                        type: integer
                      successThreshold:
                        description: 'Consecutive successes that make the probe pass. Default: 1.'
                        format: int64
                        maximum: 86400
                        minimum: 1
                        type: integer
                      timeoutSeconds:
                        description: 'Timeout of one probe, in seconds. Default: 5.'
                        format: int64
                        maximum: 86400
                        minimum: 1
                        type: integer
                    type: object
                  replicas:
                    description: 'Members of the ensemble. Odd numbers make sense: 1, 3 or 5.'
                    format: int64
                    maximum: 255
                    minimum: 1
                    type: integer
                  resources:
                    description: Memory and processor time of each member.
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
                  storage:
                    description: Where a member keeps its snapshots and transaction log.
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
                        description: 'Kind of storage each node gets. ephemeral: Empty whenever the node is created again. persistent-claim: Survives the node; found again by its name and identity.'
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
                  template:
                    description: Labels, annotations and details of the generated objects.
                    properties:
                      clientService:
                        description: The service for the brokers.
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
                      jmxSecret:
                        description: The Secret with the name and password for JMX.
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
                      nodesService:
                        description: The headless service that gives each member a DNS name.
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
                        description: The claims of the members.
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
                        description: The pod of each member.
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
                            description: Further volumes, for mounting in containers.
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
                      podDisruptionBudget:
                        description: The PodDisruptionBudget.
                        properties:
                          maxUnavailable:
                            description: 'How many pods may be evicted at once. Default: 1.'
                            format: int64
                            maximum: 2147483647
                            minimum: 0
                            type: integer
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
                      serviceAccount:
                        description: The account the pods run under.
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
                      statefulset:
                        description: 'The stateful set of the members; there are none any more. Obsolete: accepted, and without effect.'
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
                          podManagementPolicy:
                            description: 'In which order pods were started, when nodes were in stateful sets. OrderedReady: One after the other. Parallel: All at once.'
                            enum:
                            - OrderedReady
                            - Parallel
                            type: string
                        type: object
                      zookeeperContainer:
                        description: The container of ZooKeeper.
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
                    type: object
                required:
                - replicas
                - storage
                type: object
            required:
            - kafka
            type: object
          status:
            description: The last observed state. Only millrace writes it.
            properties:
              admits:
                description: Who may connect, by the name of a listener or port.
                type: object
                x-kubernetes-preserve-unknown-fields: true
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
              approvedLosses:
                description: The partitions that an approval to empty a broker covers, while their best replicas are elected.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              autoRebalance:
                description: How partitions move when brokers come, go or are uneven.
                properties:
                  lastTransitionTime:
                    description: Since when, in UTC.
                    type: string
                  modes:
                    description: For which brokers it is done.
                    items:
                      properties:
                        brokers:
                          description: Ids of these brokers.
                          items:
                            format: int64
                            type: integer
                          type: array
                        mode:
                          description: Whether brokers were added, are removed, or are uneven.
                          type: string
                      type: object
                    type: array
                  moved:
                    description: Where partitions were before the mode imbalance moved them. It does not move them back there.
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  movedAt:
                    description: When it last moved any, in seconds since 1970. The list ends a week later.
                    format: int64
                    type: integer
                  state:
                    description: What is under way.
                    type: string
                type: object
              brokerFaults:
                description: Volumes that were full or offline since their broker started, and cancelled copies between volumes. One restart of the broker heals these.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              brokerStarts:
                description: Whether each broker has caught up and got its leaders back since it started.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              clusterId:
                description: Id the cluster gave itself.
                type: string
              clusterSecurity:
                description: How traffic between the nodes is secured.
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
              cordonedBrokers:
                description: Ids that a scale-down has cordoned. A broker that stays or returns with such an id loses its cordon.
                items:
                  format: int64
                  type: integer
                type: array
              defaultConfig:
                description: Options that spec.kafka.config leaves out, with the safe values that millrace has chosen for them.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              defaultsGeneration:
                description: 2 if it was created by millrace 0.10 or later, so the safe defaults of 0.10 apply too.
                format: int64
                type: integer
              droppedClaims:
                description: Claims that version 0.2 kept (Kept), and the one that the annotation discard-claim no longer releases (Spent).
                type: object
                x-kubernetes-preserve-unknown-fields: true
              inForce:
                description: 'What a change of the spec is compared with: the listeners, and whether topics use tiered storage.'
                type: object
                x-kubernetes-preserve-unknown-fields: true
              inheritedOverrides:
                description: Dynamic options and default quotas that Kafka had at its adoption, each with the spec's value at that time. They stay until the spec has another value.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              internalTopics:
                description: For each of Kafka's own topics, FACTOR/BROKERS as the spec last had them. If either rises, the topic gets the replicas that it lacks.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              kafkaMetadataState:
                description: ZooKeeper or KRaft. A migration passes KRaftMigration, KRaftDualWriting, KRaftPostMigration and PreKRaft.
                type: string
              kafkaMetadataVersion:
                description: Version of the metadata.
                type: string
              kafkaNodePools:
                description: Node pools of the cluster.
                items:
                  properties:
                    name:
                      description: Name of the pool.
                      type: string
                  type: object
                type: array
              kafkaVersion:
                description: 'Version of Kafka that runs: the former one until every node has the new one.'
                type: string
              listenerChecks:
                description: For each listener, which advertised names and ports have answered the daemon, and which of those fail now.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              listeners:
                description: Where and how clients reach the brokers.
                items:
                  properties:
                    addresses:
                      description: Where it is reached.
                      items:
                        properties:
                          host:
                            description: Name or address.
                            type: string
                          port:
                            description: Port at that address.
                            format: int64
                            type: integer
                        type: object
                      type: array
                    bootstrapServers:
                      description: The addresses as a value for bootstrap.servers.
                      type: string
                    certificates:
                      description: Certificates to trust, as PEM.
                      items:
                        type: string
                      type: array
                    name:
                      description: Name of the listener.
                      type: string
                    type:
                      description: 'The former field for the name of the listener. Obsolete: accepted, and without effect.'
                      type: string
                  type: object
                type: array
              machineAddresses:
                description: Addresses of the machines in the certificate of node ports.
                items:
                  type: string
                type: array
              mayMigrate:
                description: No request to migrate is left from an earlier version of millrace.
                type: boolean
              minInsyncReplicas:
                description: The cluster-wide min.insync.replicas that Kafka last had from the spec.
                type: string
              observedGeneration:
                description: The generation of the resource that this status is about.
                format: int64
                type: integer
              operatorLastSuccessfulBuild:
                description: Id of that millrace's build. It tells two builds of one version apart.
                type: string
              operatorLastSuccessfulVersion:
                description: Version of millrace that last found or made the cluster ready.
                type: string
              procedure:
                description: 'Long work under way, such as a scale-down: its kind, phase and progress, and what it must undo.'
                type: object
                x-kubernetes-preserve-unknown-fields: true
              quorum:
                description: The controller quorum or the ZooKeeper ensemble.
                properties:
                  startsEmpty:
                    description: Every disk was lost, and the renewed controllers form a new quorum.
                    type: boolean
                  voters:
                    description: The voters as their leader last reported them.
                    items:
                      properties:
                        directoryId:
                          description: Id of the disk that votes. A static quorum has none.
                          type: string
                        hadData:
                          description: Whether its claim has ever held data.
                          type: boolean
                        nodeId:
                          description: Id of the controller.
                          format: int64
                          type: integer
                      type: object
                    type: array
                  zookeeperSizes:
                    description: The least and the greatest spec.zookeeper.replicas since the ensemble last matched it. Only an ensemble in this range is resized.
                    items:
                      format: int64
                      type: integer
                    type: array
                type: object
              recentDeletions:
                description: When topics with messages and users were deleted, for the last ten minutes.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              registeredNodeIds:
                description: Ids of the brokers that are registered in a KRaft cluster.
                items:
                  format: int64
                  type: integer
                type: array
              relocation:
                description: 'A move to or from another daemon: its phase, and what each side tells the other.'
                type: object
                x-kubernetes-preserve-unknown-fields: true
              remedies:
                description: 'What millrace does by itself against a fault: for each remedy, its tries, and the last request.'
                type: object
                x-kubernetes-preserve-unknown-fields: true
              requests:
                description: Pending requests and held nodes.
                items:
                  properties:
                    action:
                      description: hold, restart, discard or renew.
                      type: string
                    node:
                      description: Name of the node.
                      type: string
                    reason:
                      description: The reason that the user gave.
                      type: string
                    run:
                      description: The pod that the request applies to.
                      type: string
                  type: object
                type: array
              safeDefaults:
                description: It was created empty by millrace 0.9 or later, so the safe defaults of 0.9 apply.
                type: boolean
              specifiedNodes:
                description: Nodes that millrace has seen in the spec, as POOL/ID or ID. A scale-down empties only these.
                items:
                  type: string
                type: array
              specifiedRetention:
                description: For each option of retention, the values from the spec that brokers may still have. Another override that keeps more changes only after an approval.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              specifiedSizes:
                description: The bytes that the spec last had for each claim in pods. A claim may be larger, but the spec must not fall below this.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              specifiedVolumes:
                description: JBOD volumes that millrace has seen in the spec, as POOL/ID, with Delete or Retain for their claims. Only these are emptied.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              stopPhase:
                description: Stopping, Stopped, Starting or StartedByHand, after a request to stop the whole cluster.
                type: string
              stopProcesses:
                description: 'While the cluster is stopping: the process that the stop has found on each node.'
                type: object
                x-kubernetes-preserve-unknown-fields: true
              teams:
                description: The usage and the limits of each namespace in millrace.io/teams.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              teamsSizedAt:
                description: 'When the bytes of the teams were last measured. Unit: seconds since the epoch.'
                format: int64
                type: integer
              upgrade:
                description: The older metadata version or protocol that the cluster keeps. Without a pin, undoUntil says when it rises.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              verdict:
                description: The worst that is true of the cluster and its data.
                properties:
                  affected:
                    description: The names of up to ten things that the state is about.
                    items:
                      type: string
                    type: array
                  details:
                    description: The rest of a long reason.
                    type: string
                  message:
                    description: The reason, in one short sentence.
                    type: string
                  state:
                    description: 'From worst to best: Offline, WritesRefused, Failed, Unknown, RedundancyLost, WaitingForYou, Changing or Healthy. Stopped is on request.'
                    type: string
                type: object
            type: object
            x-kubernetes-preserve-unknown-fields: true
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources:
      status: {}
