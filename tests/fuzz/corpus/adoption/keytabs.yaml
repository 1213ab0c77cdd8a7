# Each broker names a keytab of its own.
hosts:
- name: h1
  processes:
  - &broker
    program: kafka
    unit: kafka.service
    user: kafka
    uid: 990
    jars: [kafka_2.13-3.9.1.jar]
    arguments: [/etc/kafka.properties]
    files:
      /etc/kafka.properties:
      - &all "listeners=PLAINTEXT://:9092,SASL_PLAINTEXT://:9094\nlog.dirs=/srv/a\nzookeeper.connect=z:2181\n"
      - |
        broker.id=1
        listener.name.sasl_plaintext.gssapi.sasl.jaas.config=Krb5LoginModule required keyTab="/etc/h1.keytab";
      /srv/a/meta.properties: &meta cluster.id=MkU3OEVBNTcwNTJENDM2Qg
- name: h2
  processes:
  - <<: *broker
    files:
      /etc/kafka.properties:
      - *all
      - |
        broker.id=2
        listener.name.sasl_plaintext.gssapi.sasl.jaas.config=Krb5LoginModule required keyTab="/etc/h2.keytab";
      /srv/a/meta.properties: *meta
