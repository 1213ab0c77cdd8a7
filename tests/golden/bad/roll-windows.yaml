apiVersion: kafka.strimzi.io/v1
kind: Kafka
metadata: {name: c, annotations: {millrace.io/roll-windows: '* * 2 ? * SUN; 0 2 * * *'}}
spec: {kafka: {listeners: [{name: plain, port: 9092, type: internal, tls: false}]}}
