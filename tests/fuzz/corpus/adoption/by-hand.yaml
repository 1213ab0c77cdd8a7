# ZooKeeper and Kafka in hand-written units, with every form that Java's properties have.
live:
  nodes: {"1": h1, "1002": h2}
  users: {alice: true}
  options:
    "1": &dynamic {min.insync.replicas: "2", leader.replication.throttled.rate: "1000"}
    "1002": *dynamic
hosts:
- name: h1
  processes:
  - &broker
    program: kafka
    unit: kafka.service
    user: kafka
    uid: 990
    cwd: /opt/kafka
    jars: [kafka-clients-3.6.2.jar, kafka_2.13-3.6.2.jar]
    options: [-Xmx1G, -Xms524288k, -server, "-XX:+UseG1GC", "-XX:MaxGCPauseMillis=20", "-Xlog:gc*:file=/var/log/gc.log",
      -Dcom.sun.management.jmxremote.port=9010, "-javaagent:/opt/exporter.jar=hush", -Dkafka.logs.dir=/var/log/kafka]
    variables: [PATH, JAVA_TOOL_OPTIONS]
    arguments: [config/server.properties, --override, num.io.threads=4]
    directories: {/srv/a/: 107374182400}
    files:
      config/server.properties: "# a comment \\\r\nbroker.id : 1 \r\n! another\r\nlog.dirs=/srv/a/, \\\r\n   /srv/b\r\n\
        num.partitions=1\rnum.partitions\t3\r\n  min.insync.replicas = 1\r\nbroker.rack=z\\u00fcrich\r\nhush\r\n\
        zookeeper.connect=h1\\:2181,h2\\:2181/kafka"
      /srv/a//meta.properties: &meta "cluster.id=MkU3OEVBNTcwNTJENDM2Qg\nbroker.id=1\n"
      /srv/b/meta.properties: *meta
  - &member
    program: zookeeper
    unit: zookeeper.service
    user: kafka
    uid: 990
    options: [-Xmx512M]
    arguments: [/etc/zoo.cfg]
    files:
      /etc/zoo.cfg:
      - &zoo "dataDir=/var/lib/zookeeper\ndataLogDir=/srv/log\ninitLimit=10\nsyncLimit=5\n4lw.commands.whitelist=*\n"
      - "server.10=0.0.0.0:2888:3888:participant;2181\nserver.20=h2:2888:3888;2181\n"
      /var/lib/zookeeper/myid: "10\n"
- name: h2
  processes:
  - <<: *broker
    files:
      config/server.properties: "log.dir=/srv/a\nnum.partitions=3\nzookeeper.connect=h1:2181,h2:2181/kafka\n"
      /srv/a/meta.properties: "cluster.id=MkU3OEVBNTcwNTJENDM2Qg\nbroker.id=1002\n"
  - <<: *member
    files:
      /etc/zoo.cfg: [*zoo, "server.10=h1:2888:3888\nserver.20=h2:2888:3888\nclientPort=2181\n"]
      /var/lib/zookeeper/myid: "20"
