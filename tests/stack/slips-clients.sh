# The clients of slips.sh. One counts what Kafka acknowledges, and keeps its connections. So it misses a broken bootstrap address,
# which the new clients beside it notice.

in_background() { client sh -c 'echo $$ >>"$0" && exec "$@"' "$scratch/clients" "$@" </dev/null & } # CMD...

# Every few seconds, a new client writes to random partitions of three. Prints "TIME served" or "TIME failed WHY".
newcomers() { # BOOTSTRAP
        local said
        while sleep 3; do
                if said=$(seq 20 | timeout 20 kcat -P -b "$1" -t three -X acks=all -X message.timeout.ms=10000 \
                        -X sticky.partitioning.linger.ms=0 2>&1); then
                        echo "$(date +%T) served"
                else
                        echo "$(date +%T) failed ${said%%$'\n'*}"
                fi
        done
}

clients_start() {
        gcc -std=gnu11 -O2 -o "$scratch/counter" "$stack/counter.c" -lrdkafka && find_bootstrap || return
        in_background bash -c "$(declare -f newcomers); newcomers $bootstrap" >>"$scratch/newcomers" 2>/dev/null
        (for watch in watch_verdict watch_alerts; do "$watch" >>"$scratch/verdicts" 2>/dev/null </dev/null & echo $! >>"$scratch/clients"; done)
        # On a host, brokers that a slip adds have later ports, and a client may find those, too.
        ! on_hosts || bootstrap=$(seq -s, -f h1:%g 9092 10 9162)
        in_background "$scratch/counter" "$bootstrap" "${topics[@]}" >"$scratch/counted" 2>/dev/null
}
clients_stop() { [ ! -e "$scratch/clients" ] || { xargs kill -KILL <"$scratch/clients"; rm "$scratch/clients"; }; }

acked_in() { sed -n "s/^$1 //p" "$scratch/counted"; } # TOPIC
has_more_than() { [ "$(acked_in "$1" | wc -l)" -gt "$2" ]; } # TOPIC COUNT
takes_writes() {
        local topic
        for topic in "${topics[@]}"; do
                wait_for 60 "a write to $topic" has_more_than "$topic" "$(acked_in "$topic" | wc -l)" || return
        done
        wait_for 60 "a new client" eval 'tail -n 1 "$scratch/newcomers" | contains " served"'
}

# The client goes on writing, so the acknowledgements are taken before the messages.
reads_all() {
        local topic lost status=0
        for topic in "${topics[@]}"; do
                acked_in "$topic" | sed '$d' | sort >"$scratch/acked"
                read_all "$topic" 2>/dev/null | sort -u >"$scratch/read"
                lost=$(comm -23 "$scratch/acked" "$scratch/read" | wc -l)
                echo -n "$topic: $lost of $(wc -l <"$scratch/acked") missing. "
                [ "$lost" = 0 ] && [ -s "$scratch/acked" ] || status=1
        done
        echo
        return "$status"
}

# --- gaps in service. The topic three can spare one broker, so only a crash or a second stop may keep it from taking writes.

allow_gap() { touch "$scratch/gap"; }
begin_service() { rm -f "$scratch/gap" "$scratch/stopped" && : >"$scratch/newcomers" && acked_in three | wc -l >"$scratch/acked-before"; }

# The client numbers five messages a second, and gives each up after ten seconds. So 25 failures are a gap of at least 15 seconds,
# which no change of leaders explains. A client that gets no CPU sends nothing, and so misses nothing. The last 100 may be under way.
had_no_gap() {
        acked_in three | sed '$d' | awk -F- -v before="$(cat "$scratch/acked-before")" '
                { seen[$0] }
                NR == before + 1 { run = $1; first = $2 }
                $1 == run && $2 > last { last = $2 }
                END {
                        for (n = first; n < last - 100; n++) failed += !((run "-" n) in seen)
                        print failed + 0 " of " last - first " messages to three failed"
                        exit NR <= before || failed >= 25
                }'
}

# kcat gives up at once when its only address refuses it, which a Service may do for a moment while a pod ends.
served_newcomers() {
        awk '$2 == "served" { row = 0; next }
                { failed++; if (++row > most) most = row }
                END { print failed + 0 " of " NR " new clients failed, " most + 0 " in a row"; exit !NR || most >= 3 }' "$scratch/newcomers"
}
