# What the bundle says of itself. Deployment, rights and images are filled in from ../../openshift: see kustomization.yaml.
apiVersion: operators.coreos.com/v1alpha1
kind: ClusterServiceVersion
metadata:
  name: millrace.v0.10.0
  annotations:
    capabilities: Seamless Upgrades
    categories: Streaming & Messaging
    containerImage: ""
    description: Provisions Apache Kafka from one cluster spec, and keeps it true.
    olm.skipRange: <0.10.0
    operatorframework.io/suggested-namespace: millrace
    support: The millrace authors
    # One tested example of each kind, in the version that the bundle owns.
    alm-examples: |
      [
        {
          "apiVersion": "kafka.strimzi.io/v1",
          "kind": "Kafka",
          "metadata": {
            "name": "my-cluster",
            "annotations": {
              "strimzi.io/kraft": "enabled",
              "strimzi.io/node-pools": "enabled"
            }
          },
          "spec": {
            "kafka": {
              "version": "4.3.2",
              "listeners": [
                {
                  "name": "plain",
                  "port": 9092,
                  "type": "internal",
                  "tls": false
                },
                {
                  "name": "tls",
                  "port": 9093,
                  "type": "internal",
                  "tls": true
                }
              ]
            }
          }
        },
        {
          "apiVersion": "kafka.strimzi.io/v1",
          "kind": "KafkaNodePool",
          "metadata": {
            "name": "dual-role",
            "labels": {
              "strimzi.io/cluster": "my-cluster"
            }
          },
          "spec": {
            "replicas": 1,
            "roles": [
              "controller",
              "broker"
            ],
            "storage": {
              "type": "jbod",
              "volumes": [
                {
                  "id": 0,
                  "type": "persistent-claim",
                  "size": "10Gi",
                  "deleteClaim": false,
                  "kraftMetadata": "shared"
                }
              ]
            }
          }
        },
        {
          "apiVersion": "kafka.strimzi.io/v1",
          "kind": "KafkaUser",
          "metadata": {
            "name": "my-user",
            "labels": {
              "strimzi.io/cluster": "my-cluster"
            }
          },
          "spec": {
            "authentication": {
              "type": "tls"
            }
          }
        },
        {
          "apiVersion": "kafka.strimzi.io/v1",
          "kind": "KafkaTopic",
          "metadata": {
            "name": "payments",
            "labels": {
              "strimzi.io/cluster": "my-cluster"
            }
          },
          "spec": {
            "partitions": 12,
            "replicas": 3,
            "config": {
              "retention.ms": 604800000
            }
          }
        },
        {
          "apiVersion": "access.strimzi.io/v1alpha1",
          "kind": "KafkaAccess",
          "metadata": {"name": "kafka", "namespace": "web"},
          "spec": {
            "kafka": {"name": "my-cluster", "namespace": "default"},
            "user": {"apiGroup": "kafka.strimzi.io", "kind": "KafkaUser", "name": "shop", "namespace": "default"}
          }
        },
        {
          "apiVersion": "kafka.strimzi.io/v1",
          "kind": "KafkaRebalance",
          "metadata": {
            "name": "spread",
            "labels": {
              "strimzi.io/cluster": "my-cluster"
            }
          },
          "spec": {"mode": "full"}
        },
        {
          "apiVersion": "kafka.strimzi.io/v1",
          "kind": "KafkaBridge",
          "metadata": {
            "name": "my-bridge"
          },
          "spec": {
            "replicas": 1,
            "bootstrapServers": "my-cluster-kafka-bootstrap:9092",
            "http": {
              "port": 8080
            }
          }
        },
        {
          "apiVersion": "kafka.strimzi.io/v1",
          "kind": "KafkaConnect",
          "metadata": {
            "name": "my-connect",
            "annotations": {
              "strimzi.io/use-connector-resources": "true"
            }
          },
          "spec": {
            "version": "4.3.2",
            "replicas": 1,
            "bootstrapServers": "my-cluster-kafka-bootstrap:9092",
            "groupId": "my-connect",
            "configStorageTopic": "my-connect-configs",
            "offsetStorageTopic": "my-connect-offsets",
            "statusStorageTopic": "my-connect-status",
            "config": {
              "config.storage.replication.factor": -1,
              "offset.storage.replication.factor": -1,
              "status.storage.replication.factor": -1
            }
          }
        },
        {
          "apiVersion": "kafka.strimzi.io/v1",
          "kind": "KafkaConnector",
          "metadata": {
            "name": "my-sink",
            "labels": {
              "strimzi.io/cluster": "my-connect"
            }
          },
          "spec": {
            "class": "org.apache.kafka.connect.file.FileStreamSinkConnector",
            "tasksMax": 1,
            "autoRestart": {
              "enabled": true
            },
            "config": {
              "topics": "my-topic",
              "key.converter": "org.apache.kafka.connect.storage.StringConverter",
              "value.converter": "org.apache.kafka.connect.storage.StringConverter"
            }
          }
        },
        {
          "apiVersion": "kafka.strimzi.io/v1",
          "kind": "KafkaMirrorMaker2",
          "metadata": {
            "name": "my-mirror"
          },
          "spec": {
            "version": "4.3.2",
            "replicas": 1,
            "target": {
              "alias": "backup",
              "bootstrapServers": "my-backup-kafka-bootstrap:9092",
              "groupId": "my-mirror",
              "configStorageTopic": "my-mirror-configs",
              "offsetStorageTopic": "my-mirror-offsets",
              "statusStorageTopic": "my-mirror-status",
              "config": {
                "config.storage.replication.factor": -1,
                "offset.storage.replication.factor": -1,
                "status.storage.replication.factor": -1
              }
            },
            "mirrors": [
              {
                "source": {
                  "alias": "main",
                  "bootstrapServers": "my-cluster-kafka-bootstrap:9092"
                },
                "topicsPattern": ".*",
                "groupsPattern": ".*",
                "sourceConnector": {
                  "config": {
                    "replication.factor": -1,
                    "offset-syncs.topic.replication.factor": -1
                  }
                },
                "checkpointConnector": {
                  "config": {
                    "checkpoints.topic.replication.factor": -1,
                    "sync.group.offsets.enabled": true
                  }
                }
              }
            ]
          }
        },
        {
          "apiVersion": "kafka.strimzi.io/v1beta2",
          "kind": "KafkaMirrorMaker",
          "metadata": {
            "name": "m"
          },
          "spec": {
            "replicas": 1,
            "include": "orders|payments",
            "consumer": {
              "bootstrapServers": "east.example.com:9092",
              "groupId": "m",
              "numStreams": 2
            },
            "producer": {
              "bootstrapServers": "west-kafka-bootstrap:9092",
              "abortOnSendFailure": false
            }
          }
        }
      ]
spec:
  displayName: millrace
  version: 0.10.0
  replaces: millrace.v0.9.0
  maturity: alpha
  # Rules of the definitions are written in CEL.
  minKubeVersion: 1.25.0
  provider:
    name: The millrace authors
  maintainers:
  - name: The millrace authors
    email: maintainers@millrace.example
  links:
  - name: Apache Kafka
    url: https://kafka.apache.org/documentation/
  keywords: [kafka, zookeeper, streaming, messaging, strimzi]
  icon:
  - mediatype: image/svg+xml
    base64data: PHN2ZyB4bWxucz0iaHR0cDovL3d3dy53My5vcmcvMjAwMC9zdmciIHZpZXdCb3g9IjAgMCA0OCA0OCI+PGcgZmlsbD0ibm9uZSIgc3Ryb2tlPSIjMWI0ZjcyIiBzdHJva2Utd2lkdGg9IjQiPjxjaXJjbGUgY3g9IjI0IiBjeT0iMjAiIHI9IjE1Ii8+PHBhdGggZD0iTTI0IDV2MzBNOSAyMGgzME0xMy40IDkuNGwyMS4yIDIxLjJNMzQuNjAwIDkuNEwxMy40IDMwLjYwMCIvPjwvZz48cGF0aCBkPSJNMiA0MnE1LjUwMC02IDExIDB0MTEgMCAxMSAwIDExIDAiIGZpbGw9Im5vbmUiIHN0cm9rZT0iIzJlODZjMSIgc3Ryb2tlLXdpZHRoPSI0Ii8+PC9zdmc+
  description: |
    Apache Kafka, with ZooKeeper or without, from the resources that Strimzi knows: clusters, topics, users, Connect and mirrors.

    - A restart waits for its turn: one node at a time, only when its static configuration changed, and only when every partition
      it hosts can spare it.
    - Routes, and pods that restricted-v2 accepts.
    - Claims carry the identity of their cluster, and stay until somebody removes them on purpose.
    - What runs does not depend on the operator: nodes go on when it is stopped or upgraded.

    Images of Kafka are those of the Apache Kafka project, unless the Subscription's `spec.config.env` names others in
    `STRIMZI_KAFKA_IMAGES`, a line `VERSION=IMAGE` for each version.
  relatedImages:
  - name: millraced
    image: ""
  # The defaults, for mirroring. Other Kafka releases are left out, because each is a large download.
  - {name: kafka-3-9-1, image: "docker.io/apache/kafka:3.9.1"}
  - {name: kafka-4-3-2, image: "docker.io/apache/kafka:4.3.2"}
  # The default up to 0.3. Clusters that name no version keep it.
  - {name: kafka-4-3-1, image: "docker.io/apache/kafka:4.3.1"}
  - {name: bridge, image: "quay.io/strimzi/kafka-bridge:1.3.0"}
  - {name: buildah, image: "quay.io/containers/buildah:v1.41.4"}
  - {name: maven, image: "docker.io/library/maven:3.9-eclipse-temurin-21"}
  installModes:
  - {type: OwnNamespace, supported: true}
  - {type: SingleNamespace, supported: true}
  - {type: MultiNamespace, supported: true}
  - {type: AllNamespaces, supported: true}
  customresourcedefinitions:
    owned:
    - name: kafkas.kafka.strimzi.io
      kind: Kafka
      version: v1
      displayName: Kafka
      description: A Kafka cluster, with ZooKeeper or with controllers.
    - name: kafkanodepools.kafka.strimzi.io
      kind: KafkaNodePool
      version: v1
      displayName: Kafka node pool
      description: Nodes of a cluster that are alike, with their roles and storage.
    - name: kafkarebalances.kafka.strimzi.io
      kind: KafkaRebalance
      version: v1
      displayName: Kafka rebalance
      description: A proposal to move partitions, which runs once it is approved.
    - name: kafkaaccesses.access.strimzi.io
      kind: KafkaAccess
      version: v1alpha1
      displayName: Kafka access
      description: A Secret with the addresses, the CA and the credentials for an application.
    - name: kafkatopics.kafka.strimzi.io
      kind: KafkaTopic
      version: v1
      displayName: Kafka topic
      description: A topic of a cluster, with its partitions, replicas and options.
    - name: kafkausers.kafka.strimzi.io
      kind: KafkaUser
      version: v1
      displayName: Kafka user
      description: A client of a cluster, with its certificate or password.
    - name: kafkaconnectors.kafka.strimzi.io
      kind: KafkaConnector
      version: v1
      displayName: Kafka Connector
      description: A connector on the workers of a Kafka Connect.
    - name: kafkaconnects.kafka.strimzi.io
      kind: KafkaConnect
      version: v1
      displayName: Kafka Connect
      description: Workers that run connectors.
    - name: kafkamirrormaker2s.kafka.strimzi.io
      kind: KafkaMirrorMaker2
      version: v1
      displayName: Kafka MirrorMaker 2
      description: Copies topics and the offsets of groups between clusters.
    - name: kafkamirrormakers.kafka.strimzi.io
      kind: KafkaMirrorMaker
      version: v1beta2
      displayName: Kafka MirrorMaker
      description: The first MirrorMaker, of Kafka 3.
    - name: kafkabridges.kafka.strimzi.io
      kind: KafkaBridge
      version: v1
      displayName: Kafka bridge
      description: Lets clients produce and consume over HTTP.
  install:
    strategy: deployment
    spec:
      permissions:
      - serviceAccountName: millrace
        rules: []
      # For adoptions. OLM makes a Role of each entry.
      - serviceAccountName: millrace
        rules: []
      # For cert-manager.
      - serviceAccountName: millrace
        rules: []
      clusterPermissions:
      - serviceAccountName: millrace
        rules: []
      deployments:
      - name: millrace
        label:
          app.kubernetes.io/name: millrace
        spec: {}
