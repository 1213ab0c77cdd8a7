apiVersion: kafka.strimzi.io/v1
kind: KafkaConnect
metadata: {name: c}
spec:
  config: {consumer.isolation.level: read_uncommitted}
  replicas: 1
  bootstrapServers: k:9092
  template:
    connectContainer:
      env:
      - {name: A, value: one}
      - {name: KAFKA_OPTS, value: "-Da=$(A) -Db=$$(A) -Dc=$(LATER) -agentlib:jdwp=x -XX:OnError=x"}
      - {name: LATER, value: "{lib}"}
      - {name: STRIMZI_JAVA_SYSTEM_PROPERTIES, value: "-Dd=@$(LATER)"}
      - {name: KAFKA_JMX_OPTS, value: -De=f}
      - {name: KAFKA_HEAP_OPTS, valueFrom: {secretKeyRef: {name: s, key: k, optional: true}}}
      - {name: B, value: "$(A)$(A)$(A)$(A)$(A)$(A)$(A)$(A)"}
      - {name: C, value: "$(B)$(B)$(B)$(B)$(B)$(B)$(B)$(B)"}
      - {name: HUGE, value: "$(C)$(C)$(C)$(C)$(C)$(C)$(C)$(C)"}
