# Everything that blocks is listed at once.
live: {nodes: {"8": h8}}
hosts:
- {name: h2, error: the host has not joined}
- {name: h8, processes: [], withheld: [kafka.service, ""]}
- name: h1
  processes:
  - &broker
    program: kafka
    pid: 4711
    uid: 990
    jars: [kafka_2.13-3.9.1.jar]
    options: [-Xmx1g]
    arguments: [/k]
    files:
      /k: |
        node.id=1
        process.roles=broker,controller
        log.dirs=/d
        controller.quorum.voters=1@h1:9093,9@h9:9093
        listeners=SASL_PLAINTEXT://:9092
        security.inter.broker.protocol=SASL_PLAINTEXT
        config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider
        broker.rack=${env:RACK}
      /d/meta.properties: cluster.id=a
  - <<: *broker
    unit: old.service
    jars: [kafka_2.13-3.8.0.jar]
    options: [-Xmx1g, -Djavax.net.ssl.keyStorePassword=hush]
    files: {/k: "broker.id=2\nzookeeper.metadata.migration.enable=true\n"}
  - {<<: *broker, unit: runuser.service, root_groups: docker, obstacles: [its unit has no User=, its data is private]}
  - {<<: *broker, unit: root.service, uid: 0, files: {}}
  - {<<: *broker, unit: confluent-server.service, jars: [kafka_2.13-7.9.1-ce.jar], files: {/k: {error: Permission denied}}}
