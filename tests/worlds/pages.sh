# What the scenarios share that follow the manual's pages on the cluster of "millctl init". MILLRACE_PAGES='topics users' selects pages.
. "$worlds/../stack/pages.sh"

# On hosts, these pages restart every node, and so have a scenario of their own.
rolling_pages=(stopping expose upgrades)

if on_hosts; then where=hosts platform_given=hosts; else where=pods platform_given=kubernetes; fi

# Each page gets a new folder with kafka.yaml. Sets "folder" and "shell".
reader_sits_down() { # NAME
        local name=pages/${1//\//-}
        if on_hosts; then
                folder=$(root_of h1)/root/$name
                shell=("$worlds/../stack/host" exec h1 env -C "/root/$name" LC_ALL=C.UTF-8 PATH=/usr/local/bin:/usr/sbin:/usr/bin bash -c)
                kafka_scripts "$(root_of h1)/usr/local/bin"
        else
                folder=$scratch/$name
                shell=(unshare --mount sh -c 'mount --bind "$0" /etc/resolv.conf && exec "$@"' "$scratch/resolv.conf"
                        env -C "$folder" LC_ALL=C.UTF-8 "PATH=$MILLRACE_BUILD:$scratch/bin:$PATH" bash -c)
                kafka_scripts "$scratch/bin" && cp "$MILLRACE_REPOSITORY/packaging/kubectl-millrace" "$scratch/bin/"
        fi
        mkdir -p "$folder" && tiny_example $platform_given >"$folder/kafka.yaml"
}

is_healthy() {
        millctl wait kafka/my-cluster kafkatopic/orders kafkauser/shop --timeout 15m && verdict_becomes Healthy
}
kafka_spec() { res get kafka my-cluster -o json | jq -cS .spec; }
shop_specs() { res get kafkatopic orders -o json | jq -cS .spec && res get kafkauser shop -o json | jq -cS .spec; }

init_up() {
        local from=$SECONDS
        on_hosts || set_up "the default image of Kafka" node exec 1 ctr -n k8s.io images tag "localhost/millrace/kafka:$release" "docker.io/apache/kafka:$release"
        must "the example cluster becomes healthy" eval 'reader_sits_down example && res apply -f - <"$folder/kafka.yaml" && is_healthy'
        shop=$(shop_specs)
        note "the example cluster took $((SECONDS - from)) s"
}

# A page that changes the Kafka for good hands its kafka.yaml to the next one, so such pages come last. After a failure, the cluster is new.
follow_pages() { # PAGE...
        local page name from specs failed=$tests_failed handed=
        init_up
        specs=$(kafka_spec)
        for page in ${MILLRACE_PAGES:-$*}; do
                [ "$tests_failed" = "$failed" ] || { world_up && init_up && handed=; }
                page=${page%.md} failed=$tests_failed from=$SECONDS
                must "$page.md gets its kafka.yaml" reader_sits_down "$page"
                [ -z "$handed" ] || cp "$handed" "$folder"
                if follow_page $where "$folder" "$page" "${shell[@]}"; then
                        check "$page.md leaves a healthy cluster" is_healthy
                        check "$page.md leaves orders and shop as they were" same "$shop" "$(shop_specs)"
                else
                        millctl describe kafka my-cluster 2>&1 | cut -c1-240 | sed 's/^/# /'
                fi
                res get kafkarebalance -o name | while read -r name; do res delete "$name" </dev/null; done
                [ "$(kafka_spec)" = "$specs" ] || handed=$folder/kafka.yaml
                note "$page.md took $((SECONDS - from)) s${handed:+, and has changed the Kafka}"
        done
}
