# A third cluster is millrace's own.
hosts:
- processes:
  - &broker
    program: kafka
    unit: a.service
    uid: 990
    jars: [kafka_2.13-3.9.1.jar]
    arguments: [/k]
    files: {/k: &options "broker.id=1\nlog.dirs=/d\nzookeeper.connect=z:2181", /d/meta.properties: cluster.id=a}
  - {<<: *broker, unit: b.service, files: {/k: *options, /d/meta.properties: cluster.id=b}}
  - {<<: *broker, unit: kafka@c-kafka-0.service, arguments: [/etc/millrace/nodes/c-kafka-0/server.properties]}
