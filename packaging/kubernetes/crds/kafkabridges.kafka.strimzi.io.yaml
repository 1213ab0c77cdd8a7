---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  labels:
    app: strimzi
    strimzi.io/crd-install: "true"
  name: kafkabridges.kafka.strimzi.io
spec:
  conversion:
    strategy: None
  group: kafka.strimzi.io
  names:
    categories:
    - strimzi
    kind: KafkaBridge
    listKind: KafkaBridgeList
    plural: kafkabridges
    shortNames:
    - kb
    singular: kafkabridge
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.replicas
      name: DESIRED REPLICAS
      type: integer
    - jsonPath: .status.conditions[?(@.type=="NodesReady")].message
      name: NODES
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: READY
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
        description: An HTTP bridge, through which clients produce and consume without Kafka's protocol.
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
              adminClient:
                description: The client that describes and creates topics.
                properties:
                  config:
                    description: Options of this Kafka client.
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                type: object
              authentication:
                description: How the client proves who it is.
                properties:
                  accessToken:
                    description: 'OAuth: a token that was obtained beforehand.'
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
                  accessTokenIsJwt:
                    description: 'OAuth: whether access tokens are JSON Web Tokens. Default: true.'
                    type: boolean
                  accessTokenLocation:
                    description: 'OAuth: file with an access token.'
                    type: string
                  audience:
                    description: 'OAuth: audience of the requested tokens.'
                    type: string
                  certificateAndKey:
                    description: 'With type tls: the client''s certificate and key.'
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
                  clientAssertion:
                    description: 'OAuth: an assertion that replaces the client''s secret.'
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
                  clientAssertionLocation:
                    description: 'OAuth: file with that assertion.'
                    type: string
                  clientAssertionType:
                    description: 'OAuth: type of that assertion.'
                    type: string
                  clientId:
                    description: 'OAuth: name of the client at the authorization server.'
                    type: string
                  clientSecret:
                    description: 'OAuth: secret of the client at the authorization server.'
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
                  config:
                    description: 'With type custom: options that begin with sasl. or ssl.keystore.'
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  connectTimeoutSeconds:
                    description: 'OAuth: how long connecting to the authorization server may take. Unit: seconds.'
                    format: int64
                    maximum: 2147483647
                    minimum: 0
                    type: integer
                  disableTlsHostnameVerification:
                    description: 'OAuth: whether the authorization server''s name goes unchecked. Default: false.'
                    type: boolean
                  enableMetrics:
                    description: 'OAuth: whether metrics are collected. Default: false.'
                    type: boolean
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
                  maxTokenExpirySeconds:
                    description: 'OAuth: longest time a token is used. Unit: seconds.'
                    format: int64
                    maximum: 2147483647
                    minimum: 0
                    type: integer
                  passwordSecret:
                    description: The user's password.
                    properties:
                      password:
                        description: Key in the Secret with the password.
                        pattern: ^[A-Za-z0-9._-]{1,253}$
                        type: string
                      secretName:
                        description: Name of the Secret.
                        pattern: ^[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?$
                        type: string
                    required:
                    - secretName
                    - password
                    type: object
                  readTimeoutSeconds:
                    description: 'OAuth: how long an answer of the authorization server may take. Unit: seconds.'
                    format: int64
                    maximum: 2147483647
                    minimum: 0
                    type: integer
                  refreshToken:
                    description: 'OAuth: a token that is exchanged for access tokens.'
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
                  sasl:
                    description: 'With type custom: whether the client uses SASL. Default: false.'
                    type: boolean
                  saslExtensions:
                    description: 'OAuth: further values that are sent to the broker.'
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  scope:
                    description: 'OAuth: scope of the requested tokens.'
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
                    description: 'The kind of authentication. tls: A client certificate. scram-sha-256: A password, with SCRAM-SHA-256. scram-sha-512: A password, with SCRAM-SHA-512. plain: A password, sent as it is. oauth: A token of an authorization server. custom: The options in config.'
                    enum:
                    - tls
                    - scram-sha-256
                    - scram-sha-512
                    - plain
                    - oauth
                    - custom
                    type: string
                  username:
                    description: Name of the user.
                    pattern: ^[^[:cntrl:]]+$
                    type: string
                required:
                - type
                type: object
              bootstrapServers:
                description: Addresses of the Kafka cluster. NAME-kafka-bootstrap:PORT means the listener with that port of the Kafka NAME, on hosts too.
                pattern: ^ *[]A-Za-z0-9._:/%${}[-]+( *, *[]A-Za-z0-9._:/%${}[-]+)* *$
                type: string
              clientRackInitImage:
                description: 'Has no effect: the launcher''s image finds out the rack. Obsolete: accepted, and without effect.'
                type: string
              config:
                description: Options of the bridge itself, such as bridge.executor.pool.size.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              consumer:
                description: The consumers that HTTP clients create.
                properties:
                  config:
                    description: Options of this Kafka client.
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  enabled:
                    description: 'Whether clients may consume. Default: true.'
                    type: boolean
                  timeoutSeconds:
                    description: 'Time after which an unused consumer is deleted; -1 is never. Unit: seconds. Default: -1.'
                    format: int64
                    maximum: 2147483647
                    minimum: -1
                    type: integer
                type: object
              enableMetrics:
                description: 'Serves the bridge''s default metrics, unless metricsConfig is set. Default: false.'
                type: boolean
              http:
                description: The server for HTTP clients.
                properties:
                  cors:
                    description: Web pages of other origins that may use the bridge.
                    properties:
                      allowedMethods:
                        description: Methods of HTTP that they may use.
                        items:
                          type: string
                        type: array
                      allowedOrigins:
                        description: Origins, or regular expressions for them.
                        items:
                          type: string
                        type: array
                    required:
                    - allowedOrigins
                    - allowedMethods
                    type: object
                  port:
                    description: 'Port of the REST API. Default: 8080.'
                    format: int64
                    maximum: 65535
                    minimum: 1023
                    type: integer
                  tls:
                    description: Serves HTTPS.
                    properties:
                      certificateAndKey:
                        description: The server's certificate and key.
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
                      config:
                        description: The options ssl.enabled.protocols and ssl.enabled.cipher.suites.
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                    required:
                    - certificateAndKey
                    type: object
                type: object
              image:
                description: Container image of the nodes.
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
                description: When a node counts as dead.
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
                description: Levels of the loggers. Before Kafka 4 a change restarts the nodes.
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
                description: Metrics of each node for Prometheus.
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
              producer:
                description: The producer for all HTTP clients.
                properties:
                  config:
                    description: Options of this Kafka client.
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  enabled:
                    description: 'Whether clients may produce. Default: true.'
                    type: boolean
                type: object
              rack:
                description: How a node learns its rack, to read from the nearest replica.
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
                description: When a node counts as ready.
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
                description: 'Number of nodes. Default: 1.'
                format: int64
                maximum: 1000
                minimum: 0
                type: integer
              resources:
                description: Memory and processor time of each node.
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
                description: Labels, annotations and details of the generated objects.
                properties:
                  apiService:
                    description: The service of the REST API.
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
                  bridgeContainer:
                    description: The container of a node.
                    properties:
                      env:
                        description: Environment variables of the process.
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
                  clusterRoleBinding:
                    description: What lets the pods' account read the racks of machines.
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
                  deployment:
                    description: The object that runs each pod.
                    properties:
                      deploymentStrategy:
                        description: 'Has no effect: nodes restart one at a time. Obsolete: accepted, and without effect.'
                        type: string
                      metadata:
                        description: Labels and annotations of the object.
                        properties:
                          annotations:
                            additionalProperties:
                              type: string
                            description: Further annotations.
                            type: object
                          labels:
                            additionalProperties:
                              type: string
                            description: Further labels.
                            type: object
                        type: object
                    type: object
                  initContainer:
                    description: The container that finds out the rack first.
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
                type: object
              tls:
                description: Connects with TLS.
                properties:
                  trustedCertificates:
                    description: Certificates of the authorities to trust; those of the JVM when absent.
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
                type: object
              tracing:
                description: Traces messages. It needs Strimzi's jars for tracing.
                properties:
                  type:
                    description: 'The tracing system. opentelemetry: OpenTelemetry. jaeger: OpenTracing, which is no longer supported. It has no effect.'
                    enum:
                    - opentelemetry
                    - jaeger
                    type: string
                required:
                - type
                type: object
            required:
            - bootstrapServers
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
              defaultsGeneration:
                description: 2 if it was created by millrace 0.10 or later, so the safe defaults of 0.10 apply too.
                format: int64
                type: integer
              labelSelector:
                description: Selector of the nodes' pods.
                type: string
              observedGeneration:
                description: The generation of the resource that this status is about.
                format: int64
                type: integer
              procedure:
                description: 'A take-over or hand-back under way: its phase and progress.'
                type: object
                x-kubernetes-preserve-unknown-fields: true
              replicas:
                description: Number of nodes.
                format: int64
                type: integer
              safeDefaults:
                description: It was created empty by millrace 0.9 or later, so the safe defaults of 0.9 apply.
                type: boolean
              url:
                description: Address of the REST API.
                type: string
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
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: READY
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
        description: An HTTP bridge, through which clients produce and consume without Kafka's protocol.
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
              adminClient:
                description: The client that describes and creates topics.
                properties:
                  config:
                    description: Options of this Kafka client.
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                type: object
              authentication:
                description: How the client proves who it is.
                properties:
                  accessToken:
                    description: 'OAuth: a token that was obtained beforehand.'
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
                  accessTokenIsJwt:
                    description: 'OAuth: whether access tokens are JSON Web Tokens. Default: true.'
                    type: boolean
                  accessTokenLocation:
                    description: 'OAuth: file with an access token.'
                    type: string
                  audience:
                    description: 'OAuth: audience of the requested tokens.'
                    type: string
                  certificateAndKey:
                    description: 'With type tls: the client''s certificate and key.'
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
                  clientAssertion:
                    description: 'OAuth: an assertion that replaces the client''s secret.'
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
                  clientAssertionLocation:
                    description: 'OAuth: file with that assertion.'
                    type: string
                  clientAssertionType:
                    description: 'OAuth: type of that assertion.'
                    type: string
                  clientId:
                    description: 'OAuth: name of the client at the authorization server.'
                    type: string
                  clientSecret:
                    description: 'OAuth: secret of the client at the authorization server.'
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
                  config:
                    description: 'With type custom: options that begin with sasl. or ssl.keystore.'
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  connectTimeoutSeconds:
                    description: 'OAuth: how long connecting to the authorization server may take. Unit: seconds.'
                    format: int64
                    maximum: 2147483647
                    minimum: 0
                    type: integer
                  disableTlsHostnameVerification:
                    description: 'OAuth: whether the authorization server''s name goes unchecked. Default: false.'
                    type: boolean
                  enableMetrics:
                    description: 'OAuth: whether metrics are collected. Default: false.'
                    type: boolean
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
                  maxTokenExpirySeconds:
                    description: 'OAuth: longest time a token is used. Unit: seconds.'
                    format: int64
                    maximum: 2147483647
                    minimum: 0
                    type: integer
                  passwordSecret:
                    description: The user's password.
                    properties:
                      password:
                        description: Key in the Secret with the password.
                        pattern: ^[A-Za-z0-9._-]{1,253}$
                        type: string
                      secretName:
                        description: Name of the Secret.
                        pattern: ^[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?$
                        type: string
                    required:
                    - secretName
                    - password
                    type: object
                  readTimeoutSeconds:
                    description: 'OAuth: how long an answer of the authorization server may take. Unit: seconds.'
                    format: int64
                    maximum: 2147483647
                    minimum: 0
                    type: integer
                  refreshToken:
                    description: 'OAuth: a token that is exchanged for access tokens.'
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
                  sasl:
                    description: 'With type custom: whether the client uses SASL. Default: false.'
                    type: boolean
                  saslExtensions:
                    description: 'OAuth: further values that are sent to the broker.'
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  scope:
                    description: 'OAuth: scope of the requested tokens.'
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
                    description: 'The kind of authentication. tls: A client certificate. scram-sha-256: A password, with SCRAM-SHA-256. scram-sha-512: A password, with SCRAM-SHA-512. plain: A password, sent as it is. oauth: A token of an authorization server. custom: The options in config.'
                    enum:
                    - tls
                    - scram-sha-256
                    - scram-sha-512
                    - plain
                    - oauth
                    - custom
                    type: string
                  username:
                    description: Name of the user.
                    pattern: ^[^[:cntrl:]]+$
                    type: string
                required:
                - type
                type: object
              bootstrapServers:
                description: Addresses of the Kafka cluster. NAME-kafka-bootstrap:PORT means the listener with that port of the Kafka NAME, on hosts too.
                pattern: ^ *[]A-Za-z0-9._:/%${}[-]+( *, *[]A-Za-z0-9._:/%${}[-]+)* *$
                type: string
              clientRackInitImage:
                description: 'Has no effect: the launcher''s image finds out the rack. Obsolete: accepted, and without effect.'
                type: string
              config:
                description: Options of the bridge itself, such as bridge.executor.pool.size.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              consumer:
                description: The consumers that HTTP clients create.
                properties:
                  config:
                    description: Options of this Kafka client.
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  enabled:
                    description: 'Whether clients may consume. Default: true.'
                    type: boolean
                  timeoutSeconds:
                    description: 'Time after which an unused consumer is deleted; -1 is never. Unit: seconds. Default: -1.'
                    format: int64
                    maximum: 2147483647
                    minimum: -1
                    type: integer
                type: object
              enableMetrics:
                description: 'Serves the bridge''s default metrics, unless metricsConfig is set. Default: false.'
                type: boolean
              http:
                description: The server for HTTP clients.
                properties:
                  cors:
                    description: Web pages of other origins that may use the bridge.
                    properties:
                      allowedMethods:
                        description: Methods of HTTP that they may use.
                        items:
                          type: string
                        type: array
                      allowedOrigins:
                        description: Origins, or regular expressions for them.
                        items:
                          type: string
                        type: array
                    required:
                    - allowedOrigins
                    - allowedMethods
                    type: object
                  port:
                    description: 'Port of the REST API. Default: 8080.'
                    format: int64
                    maximum: 65535
                    minimum: 1023
                    type: integer
                  tls:
                    description: Serves HTTPS.
                    properties:
                      certificateAndKey:
                        description: The server's certificate and key.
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
                      config:
                        description: The options ssl.enabled.protocols and ssl.enabled.cipher.suites.
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                    required:
                    - certificateAndKey
                    type: object
                type: object
              image:
                description: Container image of the nodes.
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
                description: When a node counts as dead.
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
                description: Levels of the loggers. Before Kafka 4 a change restarts the nodes.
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
                description: Metrics of each node for Prometheus.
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
              producer:
                description: The producer for all HTTP clients.
                properties:
                  config:
                    description: Options of this Kafka client.
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  enabled:
                    description: 'Whether clients may produce. Default: true.'
                    type: boolean
                type: object
              rack:
                description: How a node learns its rack, to read from the nearest replica.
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
                description: When a node counts as ready.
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
                description: 'Number of nodes. Default: 1.'
                format: int64
                maximum: 1000
                minimum: 0
                type: integer
              resources:
                description: Memory and processor time of each node.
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
                description: Labels, annotations and details of the generated objects.
                properties:
                  apiService:
                    description: The service of the REST API.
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
                  bridgeContainer:
                    description: The container of a node.
                    properties:
                      env:
                        description: Environment variables of the process.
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
                  clusterRoleBinding:
                    description: What lets the pods' account read the racks of machines.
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
                  deployment:
                    description: The object that runs each pod.
                    properties:
                      deploymentStrategy:
                        description: 'Has no effect: nodes restart one at a time. Obsolete: accepted, and without effect.'
                        type: string
                      metadata:
                        description: Labels and annotations of the object.
                        properties:
                          annotations:
                            additionalProperties:
                              type: string
                            description: Further annotations.
                            type: object
                          labels:
                            additionalProperties:
                              type: string
                            description: Further labels.
                            type: object
                        type: object
                    type: object
                  initContainer:
                    description: The container that finds out the rack first.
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
                type: object
              tls:
                description: Connects with TLS.
                properties:
                  trustedCertificates:
                    description: Certificates of the authorities to trust; those of the JVM when absent.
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
                type: object
              tracing:
                description: Traces messages. It needs Strimzi's jars for tracing.
                properties:
                  type:
                    description: 'The tracing system. opentelemetry: OpenTelemetry. jaeger: OpenTracing, which is no longer supported. It has no effect.'
                    enum:
                    - opentelemetry
                    - jaeger
                    type: string
                required:
                - type
                type: object
            required:
            - bootstrapServers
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
              defaultsGeneration:
                description: 2 if it was created by millrace 0.10 or later, so the safe defaults of 0.10 apply too.
                format: int64
                type: integer
              labelSelector:
                description: Selector of the nodes' pods.
                type: string
              observedGeneration:
                description: The generation of the resource that this status is about.
                format: int64
                type: integer
              procedure:
                description: 'A take-over or hand-back under way: its phase and progress.'
                type: object
                x-kubernetes-preserve-unknown-fields: true
              replicas:
                description: Number of nodes.
                format: int64
                type: integer
              safeDefaults:
                description: It was created empty by millrace 0.9 or later, so the safe defaults of 0.9 apply.
                type: boolean
              url:
                description: Address of the REST API.
                type: string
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
      scale:
        labelSelectorPath: .status.labelSelector
        specReplicasPath: .spec.replicas
        statusReplicasPath: .status.replicas
      status: {}
