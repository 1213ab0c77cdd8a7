# Plays slips on real Kafka. A script sets $world and $fixed_steps, and sources this file.
#
# A step is one or more actions, such as "late certificate + edit heap + crash 2". Each action is a function slip_NAME of
# slips-user.sh, slips-surroundings.sh or slips-commits.sh. After the actions, the user removes the causes, and never approves a loss.
# The cluster must then recover by itself, with every acknowledged message. Clients must be served all the time, unless a step crashes
# a node, or stops a voter or a second broker. slips-checks.sh, slips-network.sh and slips-applications.sh have more checks.
#
#   MILLRACE_SLIPS_MINUTES=N          draws steps for so long. A new cluster follows a failure, or twelve steps
#   MILLRACE_SLIPS=N                  draws so many steps instead
#   MILLRACE_SLIPS_SEED=N             decides what is drawn. Alone, it draws ten steps
#   MILLRACE_SLIPS_COMMITS=N          the percentage of drawn steps that are commits. The default is 50
#   MILLRACE_SLIPS_ONLY=STEPS         plays these steps, separated by semicolons: "discard holder stopped; resize"
#   MILLRACE_SLIPS_CLUSTER=combined   three combined nodes, or "dedicated" for three brokers and one voter
#   KAFKA_VERSION                     the release. One before Kafka 4 runs with ZooKeeper
stack=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
worlds=${stack%/*}/worlds
release=${KAFKA_VERSION:-4.3.1} quorum=kraft
[[ $release != 3.* ]] || quorum=zookeeper
export KAFKA_VERSION=$release MILLRACE_VERSIONS=$release

. "$worlds/$world.sh"
for part in "$world" cluster clients checks user surroundings network commits applications; do
        . "$stack/slips-$part.sh"
done

# --- chance. Bash's RANDOM differs between its versions. Only the choice of steps draws, so their text repeats them.

draws=0
draw() { draws=$((draws + 1)) && drawn=$((16#$(sha256sum <<<"$seed $draws" | cut -c1-8) % $1)); } # LIMIT: sets $drawn below it
pick() { draw $# && picked=${*:drawn+1:1}; } # WORD...: sets $picked

# The slips of a user need a pool of brokers and a voter, so combined nodes get only those of the surroundings.
draw_steps() { # NUMBER: sets $shape and $steps
        local i step
        pick dedicated dedicated combined
        ! has_zookeeper || picked=dedicated
        shape=${MILLRACE_SLIPS_CLUSTER:-$picked} steps=()
        choose_set "${first_set[@]}"
        for ((i = 0; i < $1; i++)); do
                draw 100
                case $((drawn < ${MILLRACE_SLIPS_COMMITS:-50})):$shape:$i in
                1:*) draw_commit ;;
                *:dedicated:[37]) step=resize ;;
                *:dedicated:*[159]) draw_user_slip ;;
                *) draw_surroundings ;;
                esac
                draw 20
                pick "" "" "" " + kill_daemon" " + crash $drawn"
                step+=$picked
                draw 20
                pick "" "" "" "" " + comes_back $drawn"{,,} " + go_back"
                # Disks and pods that a user's slip has removed are missing for an older state, which then needs the user.
                # A state from before a commit would bring back a third set of resources.
                [[ $picked != *go_back || $shape:$i == dedicated:*[13579] || $step == *commit* ]] || step="copy + $step"
                steps+=("$step$picked")
        done
}

# --- one step

# A refusal is as good as a wait.
try() { "$@" || echo "refused: $*"; }

# Gives millrace time to act on a slip. How long that is decides only how much a run can find.
linger() { sleep 8 && { millctl wait kafka my-cluster --for=condition=Ready --timeout 12s || :; }; }

slip_wait() { sleep "$1"; } # SECONDS
slip_kill_daemon() { kill_daemon; }
slip_crash() { crash "${running[$1 % ${#running[@]}]}"; } # NUMBER: counts through the nodes that ran before the step

# An action says how its cause is removed. No other verb follows, because it could wake a daemon that is stuck.
remedy() { remedies+=("${*@Q}"); } # CMD...

# The daemon may have no copy of a spec that it refuses.
as_stored() { res get kafka my-cluster -o json | jq -cr "$1"; } # FILTER

play() { # STEP
        local actions action words running remedies=() opposite=()
        mapfile -t running < <(nodes)
        mapfile -t actions <<<"${1// + /$'\n'}"
        for action in "${actions[@]}"; do
                read -ra words <<<"$action"
                echo "$(date +%T) $action"
                "slip_${words[0]}" "${words[@]:1}" || return
        done
        [[ $1 != resize* ]] || { is_resized; return; }
        linger
        as_stored '.status.conditions[] | select(.type == "Ready") | ["status:", .status, .reason, .message | values] | join(" ")'
        echo "$(date +%T) the causes are removed"
        for action in "${remedies[@]}"; do
                eval "$action" || return
        done
        plug_in && permit_all_but none && apply spec && "${opposite[@]}"
}

recovers() {
        settled 300 && millctl wait kafkatopic "${topics[@]}" --timeout 10m && wait_for 120 "all replicas to be in sync" is_in_sync &&
                takes_writes && wait_for 120 "the added listeners" added_listeners_answer && applications_recover && settled 300
}

step() { # NUMBER STEP
        local start=$SECONDS failed_before=$tests_failed afterwards=() i
        log_start=$(daemon_log | wc -l)
        begin_service && begin_restarts && applications_begin && : >"$scratch/verdicts"
        check "step $1 is played: $2" play "$2" || return
        cp "$scratch/check" "$scratch/played"
        grep -aE '^(status|refused): |disk( back)?$' "$scratch/played" | cut -c1-240 | sed 's/^/# /'
        check "step $1: the cluster recovers" recovers || return
        check "step $1: every acknowledged message is read" wait_for 30 "the messages" reads_all
        note "$((SECONDS - start)) s. $(tail -n 1 "$scratch/wait")"
        note "$(had_no_gap). $(served_newcomers)"
        if [ ! -e "$scratch/gap" ]; then
                check "step $1: a topic that can spare a broker took writes all the time" had_no_gap
                check "step $1: new clients were served all the time" served_newcomers
        fi
        applications_check "$1"
        [ ! -s "$scratch/verdicts" ] || note "while clients failed, the verdict was $(uniq "$scratch/verdicts" | xargs)"
        check "step $1: the verdict was not Healthy after new clients had failed for a minute, and six minutes paged" verdict_was_true
        check "step $1: the nodes restarted one at a time" restarted_in_turns
        for ((i = 0; i < ${#afterwards[@]} && tests_failed == failed_before; i += 2)); do
                "${afterwards[@]:i:2}"
        done
        [ "$tests_failed" = "$failed_before" ]
}

# --- a failure

section() { echo "--- $1" && "${@:3}" 2>&1 | tail -n "$2"; } # TITLE LINES CMD...
repeat_line() { # STEPS
        echo "KAFKA_VERSION=$release MILLRACE_SLIPS_CLUSTER=$shape MILLRACE_SLIPS_ONLY=${1@Q} $(realpath --relative-to="$MILLRACE_REPOSITORY" "$0")"
}

report() {
        {
                section "the step" 40 cat "$scratch/played"
                section "new clients" 20 uniq -c -f 1 -w 7 "$scratch/newcomers"
                ! has_applications || section "the applications" 100 applications_history
                section "the cluster" 80 millctl describe kafka my-cluster
                section "its annotations" 1 as_stored '.metadata.annotations | del(.["kubectl.kubernetes.io/last-applied-configuration"])'
                section "the plan" 30 millctl plan
                section "the partitions" 20 kcat -L -m 5
                section "the restarts" 30 node_events
                section "the daemon" 80 eval 'daemon_log | tail -n "+$((log_start + 1))" | uniq'
                report_nodes
        } | cut -c1-400 | sed 's/^/# /'
        [ -z "$played" ] || note "repeat it with: $(repeat_line "$played")"
        [[ $played != *";"* ]] || note "or try its last step alone: $(repeat_line "${played##*; }")"
        played=
}
explain() { :; }

# --- the run

has_time() { [ -z "${MILLRACE_SLIPS_MINUTES:-}" ] || [ "$SECONDS" -lt $((MILLRACE_SLIPS_MINUTES * 60)) ]; }

# Plays $steps on a new cluster, up to the first failure.
round() {
        local text
        log_start=0
        clients_stop
        rm -f "$scratch/copied"
        world_up
        set_up "the faults" faults_prepare
        check "a cluster with $shape nodes becomes ready, and takes writes" eval 'cluster_begin && clients_start && applications_start && recovers' ||
                { report; bail "there is no cluster"; }
        note "the cluster is ready after $SECONDS s"
        for text in "${steps[@]}"; do
                number=$((number + 1)) played+=${played:+; }${text# }
                : >"$scratch/played"
                step "$number" "${text# }" || { report; return; }
                has_time || break
        done
        played=
}

explore() { # STEPS
        seed=${MILLRACE_SLIPS_SEED:-$RANDOM}
        note "seed $seed, Kafka $release"
        while :; do
                draw_steps $(($1 - number < 12 ? $1 - number : 12))
                round
                [ "$number" -lt "$1" ] && has_time && [[ -z ${MILLRACE_KEEP:-} || $tests_failed == 0 ]] || return 0
        done
}

number=0 played='' shape=${MILLRACE_SLIPS_CLUSTER:-dedicated} steps=("${fixed_steps[@]}")
at_exit '[ -z "$played" ] || report; clients_stop'
if [ -n "${MILLRACE_SLIPS_ONLY:-}" ]; then
        IFS=';' read -ra steps <<<"$MILLRACE_SLIPS_ONLY"
        round
elif [ -n "${MILLRACE_SLIPS_MINUTES:-}" ]; then
        # A stall then costs ten minutes of the run, and not twenty.
        MILLRACE_TIMES=${MILLRACE_TIMES:-2} explore "${MILLRACE_SLIPS:-1000000}"
elif [ -n "${MILLRACE_SLIPS:-}${MILLRACE_SLIPS_SEED:-}" ]; then
        explore "${MILLRACE_SLIPS:-10}"
else
        round
fi
