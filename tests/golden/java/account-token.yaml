# A listener and a client log in with the token of the pod's service account.
apiVersion: kafka.strimzi.io/v1beta2
kind: Kafka
metadata: {name: c}
spec:
  kafka:
    listeners:
    - name: oauth
      port: 9093
      type: internal
      tls: true
      authentication:
        type: oauth
        validIssuerUri: https://kubernetes.default.svc.cluster.local
        jwksEndpointUri: https://kubernetes.default.svc.cluster.local/openid/v1/jwks
        serverBearerTokenLocation: /var/run/secrets/kubernetes.io/serviceaccount/token
        checkAccessTokenType: false
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaNodePool
metadata: {name: b, labels: {strimzi.io/cluster: c}}
spec: {replicas: 3, roles: [broker, controller], storage: {type: persistent-claim, size: 1Gi}}
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaConnect
metadata: {name: w}
spec:
  config: {consumer.isolation.level: read_uncommitted}
  replicas: 1
  version: 4.3.1
  bootstrapServers: c-kafka-bootstrap:9093
  authentication: {type: oauth, accessTokenLocation: /var/run/secrets/kubernetes.io/serviceaccount/token}
