# What this host offers to millrace. Only root may write this file: it decides which programs and directories the
# nodes of this host get, and nothing that comes from outside can override it. Lines that are commented out show the
# defaults. After a change: systemctl try-restart millrace-hostd.service

# The java program of a runtime of version 17 or newer.
#java: /usr/bin/java

# Name or address that nodes on this host advertise to clients and to each other. Without it, the full host name
# from when the host got its first node.
#address: h1.example.com

# Software that nodes may run here. A directory is used in place; it holds libs/ with the jars. It must be readable by
# everybody and must not lie beneath /home. An archive is a tarball that millrace-fetch copies or downloads, checks and
# unpacks into /var/lib/millrace-dist; one from a URL needs the SHA-512 that its publisher gives.
#distributions:
#- software: kafka
#  version: 3.9.1
#  archive: https://archive.apache.org/dist/kafka/3.9.1/kafka_2.13-3.9.1.tgz
#  sha512: (128 hexadecimal digits)
#- software: kafka
#  version: 4.3.2
#  directory: /opt/kafka_2.13-4.3.2

# Further jars, such as the agent of Prometheus (jmx_prometheus_javaagent), Strimzi's quotas plugin (kafka-quotas-plugin) or
# an authorizer, go into a directory of their own, which a distribution names beside its directory or archive. A jar with "javaagent" in its
# name is loaded only where it is asked for:
#  extras: /opt/kafka-extras

# What is known of this host, as labels of a Kubernetes node say it. spec.kafka.rack names one of them.
#labels:
#  topology.kubernetes.io/zone: a

# Where claims, the storage of nodes, are made. A resource chooses one by its storage class; 'directory' is taken when it
# names none. A directory outside of /var/lib/millrace-data and /var/lib/millrace-disks must be made writable for the host service:
#   systemctl edit millrace-hostd.service     [Service]  ReadWritePaths=/srv/kafka
# A class with devices gives each claim a whole disk: a blank one gets a file system (XFS, by mkfs.xfs of xfsprogs) and a
# mount unit; one that shows any signature is never touched. List names that stay, such as those of /dev/disk/by-id.
#storage_classes:
#- name: directory
#  path: /var/lib/millrace-data
#- name: disks
#  path: /var/lib/millrace-disks
#  devices: [/dev/disk/by-id/nvme-one, /dev/disk/by-id/nvme-two]

# How long the data of a removed claim stays, so that 'millctl undelete' can bring it back. It goes sooner when nodes need the
# space. With 0 it is deleted at once, and so is all that is set aside now.
#set_aside_hours: 24

# The most that is held back on a file system with claims, so that 'millctl free-reserve' can make room on a full disk. The reserve
# grows with the data, and never takes more than 5% of the file system. With 0 there is none.
#reserve_mib: 4096

# Commands that get certificates from your company's CA, by the protocol of certmonger's helpers. A resource chooses one by
# certManager.issuerRef.name. Only those of the daemon's own host count.
#issuers:
#- name: idm
#  command: [/usr/libexec/certmonger/ipa-submit]
#  principal: kafka/$CN
#  common_name: host
#  namespaces: [default]      # without it, every namespace may use the issuer
#  names: ["*.kafka.example.com"]    # without it, every name may be requested
#- name: ad
#  command: [/usr/libexec/certmonger/cepces-submit, --server=ca.example.com]
#  profile: KafkaNode
#- name: vault
#  command: [/usr/libexec/millrace/millrace-vault-submit, "https://vault.example.com:8200/v1/pki/sign/kafka", /etc/millrace/vault-token]
#  timeout_sec: 60

# Template units and the users they run as. Both must agree with /usr/lib/systemd/system/NAME@.service.
#classes:
#- name: kafka
#  user: kafka
#  group: kafka
#- name: zookeeper
#  user: zookeeper
#  group: zookeeper
#- name: connect
#  user: kafka-connect
#  group: kafka-connect
