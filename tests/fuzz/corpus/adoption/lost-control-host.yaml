# A cluster of millrace whose control host is lost, beside one that this daemon manages.
managed: {ours: true}
hosts:
- name: h1
  processes:
  - program: kafka
    unit: kafka@old-dual-0.service
    user: kafka
    uid: 993
    jars: [kafka_2.13-4.3.1.jar]
    options: [-XX:SharedArchiveFile=/a.jsa, -Xshare:auto, -Xmx256m, -XX:+ExitOnOutOfMemoryError]
    arguments: [/etc/millrace/nodes/old-dual-0/server.properties]
    files:
      /etc/millrace/nodes/old-dual-0/server.properties: |
        node.id=0
        process.roles=broker,controller
        log.dirs=/var/lib/millrace-data/data-old-dual-0/data/kafka-log0
        metadata.log.dir=/var/lib/millrace-data/data-old-dual-0/data/kafka-log0
        listeners=CONTROLPLANE-9090://0.0.0.0:9090,REPLICATION-9091://0.0.0.0:9091,TLS-9093://0.0.0.0:9093
        advertised.listeners=CONTROLPLANE-9090://h1:9090,REPLICATION-9091://h1:9091,TLS-9093://h1:9093
        listener.security.protocol.map=CONTROLPLANE-9090:SSL,REPLICATION-9091:SSL,TLS-9093:SSL
        controller.listener.names=CONTROLPLANE-9090
        inter.broker.listener.name=REPLICATION-9091
        controller.quorum.bootstrap.servers=h1:9090,h2:9090
        sasl.enabled.mechanisms=
        authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
        super.users=User:CN=old-kafka,O=io.strimzi
        listener.name.controlplane-9090.ssl.client.auth=required
        listener.name.controlplane-9090.ssl.keystore.location=/etc/millrace/nodes/old-dual-0/old-dual-0.pem
        listener.name.controlplane-9090.ssl.truststore.location=/etc/millrace/nodes/old-dual-0/cluster-ca.crt
        listener.name.replication-9091.ssl.client.auth=required
        listener.name.replication-9091.ssl.keystore.location=/etc/millrace/nodes/old-dual-0/old-dual-0.pem
        listener.name.replication-9091.ssl.truststore.location=/etc/millrace/nodes/old-dual-0/cluster-ca.crt
        listener.name.tls-9093.ssl.client.auth=required
        listener.name.tls-9093.ssl.keystore.location=/etc/millrace/nodes/old-dual-0/old-dual-0.pem
        listener.name.tls-9093.ssl.truststore.location=/etc/millrace/nodes/old-dual-0/cluster-ca.crt
      /etc/millrace/nodes/old-dual-0/old-dual-0.pem: key
      /etc/millrace/nodes/old-dual-0/cluster-ca.crt: trust
      /var/lib/millrace-data/data-old-dual-0/data/kafka-log0/meta.properties: cluster.id=MkU3OEVBNTcwNTJENDM2Qg
- name: h2
  processes:
  - program: kafka
    unit: kafka@old-dual-1.service
    user: kafka
    uid: 993
    jars: [kafka_2.13-4.3.1.jar]
    options: [-XX:SharedArchiveFile=/a.jsa, -Xshare:auto, -Xmx256m, -XX:+ExitOnOutOfMemoryError]
    arguments: [/etc/millrace/nodes/old-dual-1/server.properties]
    files:
      /etc/millrace/nodes/old-dual-1/server.properties: |
        node.id=1
        process.roles=broker,controller
        log.dirs=/var/lib/millrace-data/data-old-dual-1/data/kafka-log1
        metadata.log.dir=/var/lib/millrace-data/data-old-dual-1/data/kafka-log1
        listeners=CONTROLPLANE-9090://0.0.0.0:9090,REPLICATION-9091://0.0.0.0:9091,TLS-9093://0.0.0.0:9093
        advertised.listeners=CONTROLPLANE-9090://h2:9090,REPLICATION-9091://h2:9091,TLS-9093://h2:9093
        listener.security.protocol.map=CONTROLPLANE-9090:SSL,REPLICATION-9091:SSL,TLS-9093:SSL
        controller.listener.names=CONTROLPLANE-9090
        inter.broker.listener.name=REPLICATION-9091
        controller.quorum.bootstrap.servers=h1:9090,h2:9090
        sasl.enabled.mechanisms=
        authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
        super.users=User:CN=old-kafka,O=io.strimzi
        listener.name.controlplane-9090.ssl.client.auth=required
        listener.name.controlplane-9090.ssl.keystore.location=/etc/millrace/nodes/old-dual-1/old-dual-1.pem
        listener.name.controlplane-9090.ssl.truststore.location=/etc/millrace/nodes/old-dual-1/cluster-ca.crt
        listener.name.replication-9091.ssl.client.auth=required
        listener.name.replication-9091.ssl.keystore.location=/etc/millrace/nodes/old-dual-1/old-dual-1.pem
        listener.name.replication-9091.ssl.truststore.location=/etc/millrace/nodes/old-dual-1/cluster-ca.crt
        listener.name.tls-9093.ssl.client.auth=required
        listener.name.tls-9093.ssl.keystore.location=/etc/millrace/nodes/old-dual-1/old-dual-1.pem
        listener.name.tls-9093.ssl.truststore.location=/etc/millrace/nodes/old-dual-1/cluster-ca.crt
      /etc/millrace/nodes/old-dual-1/old-dual-1.pem: key
      /etc/millrace/nodes/old-dual-1/cluster-ca.crt: trust
      /var/lib/millrace-data/data-old-dual-1/data/kafka-log1/meta.properties: cluster.id=MkU3OEVBNTcwNTJENDM2Qg
  - program: kafka
    unit: kafka@ours-dual-0.service
    arguments: [/etc/millrace/nodes/ours-dual-0/server.properties]
    files: {/etc/millrace/nodes/ours-dual-0/server.properties: log.dirs=/a, /a/meta.properties: cluster.id=ours}
