# Every type of listener, with everything that can be declared about where it is reached.
apiVersion: kafka.strimzi.io/v1
kind: KafkaNodePool
metadata:
  name: controllers
  labels:
    strimzi.io/cluster: my-cluster
spec:
  replicas: 1
  roles: [controller]
  storage: {type: ephemeral}
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaNodePool
metadata:
  name: brokers
  labels:
    strimzi.io/cluster: my-cluster
spec:
  replicas: 2
  roles: [broker]
  storage: {type: ephemeral}
---
apiVersion: kafka.strimzi.io/v1
kind: Kafka
metadata:
  name: my-cluster
spec:
  kafka:
    version: 4.3.1
    config:
      listener.name.plain-9092.max.connections: 500
    authorization:
      type: simple
      superUsers: [CN=admin, ann]
    listeners:
    # Nothing declared: the address of the host.
    - name: plain
      port: 9092
      type: internal
      tls: false
      networkPolicyPeers:
      - ipBlock: {cidr: 10.0.0.0/8, except: [10.1.0.0/16]}
      - podSelector: {matchLabels: {app: client}}
    # A name for one broker; the other keeps the address of its host.
    - name: tls
      port: 9093
      type: internal
      tls: true
      authentication: {type: tls}
      configuration:
        useServiceDnsDomain: true
        brokers:
        - {broker: 0, advertisedHost: first.example.com}
    - name: service
      port: 9094
      type: cluster-ip
      tls: true
      configuration:
        bootstrap:
          alternativeNames: [kafka.example.com, "*.kafka.example.com", 10.0.0.7, "2001:db8::7"]
    # Names from a template; clients come to port 443 of something that forwards by name.
    - name: route
      port: 9095
      type: route
      tls: true
      configuration:
        bootstrap: {host: bootstrap.routes.example.com}
        hostTemplate: "{nodePodName}.routes.example.com"
        advertisedPortTemplate: "443"
    - name: ingress
      port: 9096
      type: ingress
      tls: true
      authentication: {type: scram-sha-512}
      configuration:
        class: nginx
        bootstrap: {host: bootstrap.ingress.example.com}
        brokers:
        - {broker: 0, host: zero.ingress.example.com, advertisedPort: 8443}
        - {broker: 1, host: one.ingress.example.com, advertisedHost: uno.ingress.example.com}
    - name: gateway
      port: 9097
      type: tlsroute
      tls: true
      configuration:
        parentRefs: [{name: my-gateway, sectionName: kafka}]
        bootstrap: {host: bootstrap.gateway.example.com}
        hostTemplate: broker-{nodeId}.gateway.example.com
        brokers:
        - {broker: 0, host: first.gateway.example.com}
    # One address, and a port for each broker.
    - name: balancer
      port: 9098
      type: loadbalancer
      tls: true
      configuration:
        brokerCertChainAndKey: {secretName: balancer-certificate, certificate: tls.crt, key: tls.key}
        advertisedHostTemplate: balancer.example.com
        advertisedPortTemplate: "9200 + 10 * ({nodeId} - 1)"
        createBootstrapService: false
        maxConnections: 1000
        maxConnectionCreationRate: 50
    # The brokers listen on their node ports: broker 0 on its own, the other on that of the first contact.
    - name: nodes
      port: 9099
      type: nodeport
      tls: false
      configuration:
        preferredNodePortAddressType: InternalIP
        bootstrap: {nodePort: 32100}
        brokers:
        - {broker: 0, nodePort: 32000, advertisedHost: "[2001:db8::1]"}
        - {broker: 7, nodePort: 32007}
    - name: custom
      port: 9100
      type: internal
      tls: true
      authentication:
        type: custom
        sasl: true
        listenerConfig:
          sasl.enabled.mechanisms: PLAIN
          plain.sasl.jaas.config: org.example.Login required file="/opt/kafka/custom-authn-secrets/custom-listener-custom-9100/passwords/users" other="@{file:x}";
          ssl.client.auth: requested
          ssl.keystore.location: /tmp/mine
        secrets:
        - {secretName: passwords, key: users}
---
# What the listeners need beside their files; a masked key is not checked.
apiVersion: v1
kind: Secret
metadata:
  name: balancer-certificate
stringData:
  tls.crt: |
    -----BEGIN CERTIFICATE-----
    MIIBDDCBs6ADAgECAgEBMAoGCCqGSM49BAMCMA8xDTALBgNVBAMMBHRlc3QwIBcN
    MjAwMTAxMDAwMDAwWhgPMjEyMDAxMDEwMDAwMDBaMA8xDTALBgNVBAMMBHRlc3Qw
    WTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAAQGER+z4/nH6A/JVj4tsezHzSzWhBeX
    mZXlJ9wDapJxYsJucAIriX3kWsNudDB5tIKWQ/zmjksphXYzf4VuKICAMAoGCCqG
    SM49BAMCA0gAMEUCIQCTvdxtQoFB0Bir2D0/vn1OiW83Jr0WpuAXerTXCK1uuAIg
    TkdmiZR9IT4SyFUoGNPVvtLAoP4aQEYLWu355cYAZps=
    -----END CERTIFICATE-----
  tls.key: |
    -----BEGIN PRIVATE KEY-----
    (masked in this file)
    -----END PRIVATE KEY-----
---
apiVersion: v1
kind: Secret
metadata:
  name: passwords
stringData:
  users: ann=secret
