apiVersion: kafka.strimzi.io/v1
kind: Kafka
metadata: {name: c, annotations: {millrace.io/roll-pause.update: 5m}}
spec: {kafka: {listeners: [{name: plain, port: 9092, type: internal, tls: false}]}}
