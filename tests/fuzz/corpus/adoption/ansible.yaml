# The layout of cp-ansible, with Apache Kafka: a separate controller, and SCRAM over TLS on port 9091.
hosts:
- name: h1
  processes:
  - &broker
    program: kafka
    unit: confluent-kafka.service
    user: cp-kafka
    uid: 995
    jars: [kafka_2.13-3.9.1.jar]
    options: [-Xmx6g]
    arguments: [/etc/kafka/server.properties]
    files:
      /etc/kafka/server.properties:
      - &all |
        controller.quorum.voters=9991@h1:9093
        controller.listener.names=CONTROLLER
        listener.security.protocol.map=CONTROLLER:SSL,INTERNAL:SSL,BROKER:SASL_SSL
        ssl.truststore.location=/var/ssl/private/trust.jks
        ssl.truststore.password=hush\\trust
      - |
        node.id=1
        process.roles=broker
        log.dirs=/var/lib/kafka/data
        metadata.log.dir=/var/lib/kafka/metadata
        default.replication.factor=1
        listeners=INTERNAL://:9092,BROKER://:9091
        advertised.listeners=INTERNAL://h1:9092,BROKER://[fd00::1]:9091
        inter.broker.listener.name=BROKER
        config.providers=file
        config.providers.file.class=org.apache.kafka.common.config.provider.FileConfigProvider
        sasl.mechanism.inter.broker.protocol=SCRAM-SHA-512
        listener.name.internal.ssl.client.auth=required
        listener.name.broker.ssl.endpoint.identification.algorithm=
        listener.name.broker.ssl.keystore.location=/var/ssl/private/broker.jks
        listener.name.broker.ssl.keystore.password=hush-store
        listener.name.broker.sasl.enabled.mechanisms=SCRAM-SHA-512
        listener.name.broker.scram-sha-512.sasl.jaas.config=ScramLoginModule required \
          username="admin" password="${file:/var/ssl/private/secrets:admin}";
      /var/ssl/private/secrets: admin=hush-admin
      /var/ssl/private/broker.jks: key
      /var/ssl/private/trust.jks: trust
      /var/lib/kafka/data/meta.properties: &meta cluster.id=MkU3OEVBNTcwNTJENDM2Qg
  - <<: *broker
    unit: confluent-kcontroller.service
    arguments: [/etc/controller/server.properties]
    files:
      /etc/controller/server.properties:
      - *all
      - "node.id=9991\nprocess.roles=controller\nlisteners=CONTROLLER://:9093\nlog.dirs=/var/lib/controller/data\n"
      /var/lib/controller/data/meta.properties: *meta
