apiVersion: v2
name: millrace
description: Provisions Apache Kafka from one cluster spec, and keeps it true
type: application
# Both are the version of meson.build; tests/cluster/packaging.sh compares them.
version: 0.10.0
appVersion: "0.10.0"
# Rules of the definitions are written in CEL.
kubeVersion: ">=1.25.0-0"
keywords: [kafka, zookeeper, strimzi]
annotations:
  licenses: Apache-2.0
