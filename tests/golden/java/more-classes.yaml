apiVersion: kafka.strimzi.io/v1
kind: KafkaConnect
metadata: {name: c}
spec:
  replicas: 1
  bootstrapServers: k:9092
  config:
    consumer.isolation.level: read_uncommitted
    config.providers: env
    config.providers.env.class: io.strimzi.kafka.EnvVarConfigProvider
    client.id: ${strimzisecrets:s:k}
    producer.sasl.login.callback.handler.class: io.strimzi.kafka.oauth.client.JaasClientOauthLoginCallbackHandler
