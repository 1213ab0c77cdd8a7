#!/bin/bash
# millrace-recover works with this machine's tools and with BusyBox's, which apache/kafka has. A script stands in for Java here.
# level: ci
. "$(dirname "$0")/../stack/lib.sh"

set_up BusyBox "$MILLRACE_REPOSITORY/packaging/dependencies" nodes
mkdir "$scratch/busybox" && busybox --install -s "$scratch/busybox"
export MILLRACE_NODE=$scratch/node
data=$MILLRACE_NODE/disk/kafka-log0
log=$data/__cluster_metadata-0
id=AAAAAAAAAAAAAAAAAAAAAw

cat >"$scratch/java" <<-END
	#!$BASH
	printf '%s\n' "\$@" >$MILLRACE_NODE/arguments
	while [ "\$3" = kafka.Kafka ] && [ -e $MILLRACE_NODE/arguments ]; do sleep .1; done
	echo "Dumping $log/00000000000000001750-0000000012.checkpoint"
	echo "baseOffset: 0 lastOffset: 2 count: 3 partitionLeaderEpoch: 12 CreateTime: 1790000000000 isvalid: true"
	echo '| offset: 2 CreateTime: 1790000000000 KRaftVoters {"version":0,"voters":[{"voterId":10,"voterDirectoryId":"$id"}]}'
	echo "Dumping $log/00000000000000001750.log"
END
chmod +x "$scratch/java"

node_make() {
        rm -rf "$MILLRACE_NODE" && mkdir -p "$log" "$MILLRACE_NODE/libs" || return
        touch "$log"/00000000000000001750{-0000000012.checkpoint,.log}
        printf 'PK\0\0org/apache/kafka/tools/DumpLogSegments.class\0' >"$MILLRACE_NODE/libs/kafka-tools-4.3.1.jar"
        printf '%s\n' cluster.id=c directory.id=d >"$data/meta.properties"
        printf '%s\n' "java $scratch/java" "libs $MILLRACE_NODE/libs" "directory $data" >"$MILLRACE_NODE/launch"
        printf '%s\n' node.id=10 process.roles=broker,controller "metadata.log.dir=$data" controller.listener.names=CONTROL \
                listeners=PLAIN://:9092,control://:9090 advertised.listeners=PLAIN://a:9092 >"$MILLRACE_NODE/server.properties"
}
recover() { PATH=$tools "$BASH" "$MILLRACE_REPOSITORY/packaging/ssh/millrace-recover" "$@"; }
java_got() { grep -xF "$1" "$MILLRACE_NODE/arguments"; } # ARGUMENT
controllers() { pgrep -f "^$BASH $scratch/java" || [ $? = 1 ]; }

recovers_with() { # NAME PATH
        local check_prefix="$1: " tools=$2
        set_up "a node" node_make
        check "a log without records ends at its snapshot" same \
                "roles=broker,controller cluster=c directory=d epoch=12 offset=1750 time=1790000000 voter.10=$id" "$(recover inspect | xargs)"
        check "the log is read by the class that Kafka's jar has" java_got org.apache.kafka.tools.DumpLogSegments
        check "the log is exported and imported" eval 'recover export | recover import $id'
        check "a temporary controller starts" eval 'recover vote && wait_for 10 "the controller" java_got kafka.Kafka'
        check "the temporary controller has only its own listener" java_got listeners=control://:9090
        check "the copy becomes the node's log" eval 'recover finish && grep -x directory.id=$id "$data/meta.properties" && ls "$log"/*.log'
        check "the temporary controller has ended" prints_nothing controllers
}
recovers_with "this machine's tools" "$PATH"
recovers_with BusyBox "$scratch/busybox"
