# The layout of the role amq_streams, with a JAAS file. Its ensemble has servers on other hosts.
hosts:
- host: {fqdn: amq.example}
  processes:
  - program: kafka
    unit: amq_streams_broker.service
    user: amq_streams_broker
    uid: 1001
    jars: [kafka_2.13-3.6.0.redhat-00005.jar]
    options: [-Xmx1G, -Djava.security.auth.login.config=/etc/broker-jaas.conf]
    arguments: [/etc/amq_streams_broker.properties]
    files:
      /etc/amq_streams_broker.properties: |
        broker.id=0
        listeners=PLAINTEXT://:9092,Authenticated://:9094
        listener.security.protocol.map=PLAINTEXT:PLAINTEXT, AUTHENTICATED:SASL_PLAINTEXT
        inter.broker.listener.name=AUTHENTICATED
        sasl.enabled.mechanisms=PLAIN,GSSAPI
        listener.name.authenticated.gssapi.sasl.jaas.config=Krb5LoginModule required keyTab="/etc/kafka.keytab";
        sasl.mechanism.inter.broker.protocol=PLAIN
        inter.broker.protocol.version=3.5
        authorizer.class.name=kafka.security.authorizer.AclAuthorizer
        log.dirs=/var/lib/amq_streams_broker/
        zookeeper.connect=localhost:2181
      /var/lib/amq_streams_broker//meta.properties: cluster.id=MkU3OEVBNTcwNTJENDM2Qg
      /etc/broker-jaas.conf: |
        Client { DigestLoginModule required username="zookeeper" password="hush-wrong"; };
        /* authenticated.KafkaServer { Old required username="old"; }; */
        KafkaServer {
            org.apache.kafka.common.security.plain.PlainLoginModule required
            username=admin // password="hush-wrong"
            password = "hush;\"//"
            user_alice="hush-alice";
        };
  - program: zookeeper
    unit: amq_streams_zookeeper.service
    uid: 1002
    arguments: [/etc/amq_streams_zookeeper.properties]
    files:
      /etc/amq_streams_zookeeper.properties: "dataDir=/z\nclientPort=2181\nserver.1=amq:2888:3888\nserver.2=b:2888:3888\n"
      /z/myid: "1"
