# Kafka as people install it by hand, for the tests of adoption.
#
#   own_install h1 3.6.2                     the user, and /opt/kafka with jars and scripts
#   own_zookeeper h1 11 LINE...              zookeeper.service with this myid; "" for a standalone server
#   own_broker h1 1 LINE...                  kafka.service, which requires zookeeper.service if the host has it
#   own_kraft h1 1 CLUSTER-ID LINE...        kafka.service, formatted with the further arguments in OWN_FORMAT
#   own_start h1 zookeeper kafka             enables and starts them
#
# Each LINE goes into $OWN_HOME/config/UNIT.properties, in place of a default with its key. Data is in /var/lib/UNIT, logs are in
# /var/log/UNIT. OWN_UNIT renames the unit, OWN_OPTIONS is its KAFKA_OPTS, and OWN_USER and OWN_HOME change the layout.

OWN_USER=${OWN_USER:-streams}
OWN_HOME=${OWN_HOME:-/opt/kafka}

own_write() { install -D -m "$2" /dev/stdin "$(root_of "$1")$3"; } # HOST MODE PATH
own_directory() { on "$1" install -d -m 0750 -o "$OWN_USER" -g "$OWN_USER" "${@:2}"; } # HOST PATH...
own_start() { on "$1" systemctl daemon-reload && on "$1" systemctl enable -q --now "${@:2}"; } # HOST UNIT...

own_install() { # HOST VERSION
        local dist home=${OWN_HOME}_2.13-$2
        dist=$("$MILLRACE_REPOSITORY/tests/stack/distribution" "$2") &&
                on "$1" sh -ec "id $OWN_USER >/dev/null 2>&1 || useradd -r -U -d $OWN_HOME -s /usr/sbin/nologin $OWN_USER
                        mkdir -p $home; cp -r $dist/libs $home; ln -sfn ${home##*/} $OWN_HOME" &&
                own_scripts "$1" "$2" && own_logging "$1" && on "$1" chown -R "$OWN_USER:" "$home"
}

# Like Kafka's own, they name each jar, through bin/.. and the link to the release.
own_scripts() { # HOST VERSION
        local name logging='-Dlog4j.configuration=file:$base/config/log4j.properties'
        [[ $2 == 3.* ]] || logging='-Dlog4j2.configurationFile=$base/config/log4j2.properties'
        own_write "$1" 0755 "$OWN_HOME/bin/kafka-run-class.sh" <<EOF
#!/bin/bash
base=\$(dirname "\$0")/..
for jar in "\$base"/libs/*.jar; do CLASSPATH=\${CLASSPATH:+\$CLASSPATH:}\$jar; done
exec java \${KAFKA_HEAP_OPTS:--Xmx128m} -server -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Djava.awt.headless=true \\
        \${LOG_DIR:+"-Xlog:gc*:file=\$LOG_DIR/gc.log:time,tags:filecount=10,filesize=100M"} \\
        "-Dkafka.logs.dir=\${LOG_DIR:-\$base/logs}" "$logging" -cp "\$CLASSPATH" \$KAFKA_OPTS "\$@"
EOF
        for name in kafka-server-start:kafka.Kafka kafka-storage:kafka.tools.StorageTool \
                zookeeper-server-start:org.apache.zookeeper.server.quorum.QuorumPeerMain; do
                printf '#!/bin/sh\nexec "$(dirname "$0")/kafka-run-class.sh" %s "$@"\n' "${name#*:}" |
                        own_write "$1" 0755 "$OWN_HOME/bin/${name%:*}.sh"
        done
        for name in kafka zookeeper; do
                printf '#!/bin/sh\n[ -n "$MAINPID" ] || { echo "No server to stop"; exit 1; }\nkill "$MAINPID"\n' |
                        own_write "$1" 0755 "$OWN_HOME/bin/$name-server-stop.sh"
        done
}

own_logging() { # HOST
        printf 'log4j.%s\n' 'rootLogger=INFO, file' appender.file{=org.apache.log4j.FileAppender,'.File=${kafka.logs.dir}/server.log'} \
                appender.file.layout{=org.apache.log4j.PatternLayout,'.ConversionPattern=[%d] %p %m (%c)%n'} |
                own_write "$1" 0644 "$OWN_HOME/config/log4j.properties"
        printf '%s\n' 'rootLogger=INFO, file' appender.file.{type=File,name=file,'fileName=${sys:kafka.logs.dir}/server.log'} \
                appender.file.layout.{type=PatternLayout,'pattern=[%d] %p %m (%c)%n'} |
                own_write "$1" 0644 "$OWN_HOME/config/log4j2.properties"
}

own_unit() { # HOST UNIT kafka|zookeeper REQUIRED-UNIT LINE...
        local file=$OWN_HOME/config/$2.properties
        printf '%s\n' "${@:5}" | tac | awk -F= '!seen[$1]++' | tac | own_write "$1" 0640 "$file"
        own_write "$1" 0644 "/etc/systemd/system/$2.service" <<EOF
[Unit]
Description=Apache $3
${4:+Requires=$4}
After=network.target $4

[Service]
User=$OWN_USER
Group=$OWN_USER
Environment="KAFKA_HEAP_OPTS=-Xms64m -Xmx256m" LOG_DIR=/var/log/$2 "KAFKA_OPTS=${OWN_OPTIONS:-}"
ExecStart=$OWN_HOME/bin/$3-server-start.sh $file
ExecStop=$OWN_HOME/bin/$3-server-stop.sh
Restart=on-abnormal
LimitNOFILE=16384

[Install]
WantedBy=multi-user.target
EOF
        # shellcheck disable=SC2046
        on "$1" chown "$OWN_USER:" "$file" && own_directory "$1" "/var/log/$2" \
                $(sed -nE 's/^(dataDir|dataLogDir|log\.dirs|metadata\.log\.dir)=//p' "$(root_of "$1")$file" | tr , ' ')
}

own_zookeeper() { # HOST MYID LINE...
        local unit=${OWN_UNIT:-zookeeper}
        own_unit "$1" "$unit" zookeeper "" "dataDir=/var/lib/$unit" clientPort=2181 maxClientCnxns=0 admin.enableServer=false \
                tickTime=2000 initLimit=10 syncLimit=5 "${@:3}" || return
        [ -z "$2" ] || on "$1" runuser -u "$OWN_USER" -- sh -c "echo $2 >\$(sed -n 's/^dataDir=//p' $OWN_HOME/config/$unit.properties)/myid"
}

own_server() { # HOST REQUIRED-UNIT LINE...
        local unit=${OWN_UNIT:-kafka}
        own_unit "$1" "$unit" kafka "$2" "log.dirs=/var/lib/$unit" log.retention.hours=168 log.cleaner.dedupe.buffer.size=4194304 \
                offsets.topic.num.partitions=3 group.initial.rebalance.delay.ms=0 "${@:3}"
}

own_broker() { # HOST ID LINE...
        local required=zookeeper.service
        [ -e "$(root_of "$1")/etc/systemd/system/$required" ] || required=
        own_server "$1" "$required" "broker.id=$2" listeners=PLAINTEXT://:9092 "advertised.listeners=PLAINTEXT://$1:9092" \
                "zookeeper.connect=$1:2181" zookeeper.connection.timeout.ms=120000 "${@:3}"
}

# The caller names the quorum: controller.quorum.voters or controller.quorum.bootstrap.servers.
own_kraft() { # HOST ID CLUSTER-ID LINE...
        local arguments
        read -ra arguments <<<"${OWN_FORMAT:-}"
        own_server "$1" "" "node.id=$2" process.roles=broker,controller "listeners=PLAINTEXT://$1:9092,CONTROLLER://$1:9093" \
                controller.listener.names=CONTROLLER "${@:4}" &&
                on "$1" runuser -u "$OWN_USER" -- "$OWN_HOME/bin/kafka-storage.sh" format -t "$3" \
                        -c "$OWN_HOME/config/${OWN_UNIT:-kafka}.properties" "${arguments[@]}"
}
