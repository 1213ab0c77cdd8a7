# The part of tests/run that decides which job starts when. The longest job that has what it needs starts first.

table=tests/seconds.tsv
queue=()
# With ccache's objects and the downloads at hand, the preparations of a fresh clone take about this part of their time.
warm_percent=30
declare -A expected used_by kind needs outcome

# computes  uses all processors and has no real timer. It runs at a low priority, on the time that the other jobs leave.
# waits     has real servers or timers, and takes one of the lanes.
# prepares  holds up other jobs, so it starts at once.
# alone     needs an idle machine. A script asks for that with a line "# alone: WHY".
kind_of() { # JOB
        case $1 in
        prepare/sanitizers | prepare/programs | prepare/simulator | prepare/earlier) echo computes ;;
        prepare/*) echo prepares ;;
        sanitized/unit | analysis/console) echo waits ;;
        lint/* | analysis/* | sim/* | fuzz/* | sanitized/* | golden/programs | bare/compilers) echo computes ;;
        *) if grep -qs '^# alone: ' "$(script_of "$1")"; then echo alone; else echo waits; fi ;;
        esac
}

# --- the table of seconds

seconds_read() {
        local job seconds used
        while read -r job seconds used; do
                expected[$job]=$seconds used_by[$job]=${used:-$seconds}
        done < <(grep -s '^[a-z]' "$table")
}

# Takes each job's last pass. A preparation keeps its dearest, because the others found their work done.
seconds_renew() {
        local job result took used
        while IFS=$'\t' read -r job result _ took used _; do
                [[ $result == passed && ($job != prepare/* || $used -gt ${used_by[$job]:--1}) ]] || continue
                # At a low priority, the time on the clock depends on the other jobs.
                [ "$(kind_of "$job")" != computes ] || took=$used
                expected[$job]=$took used_by[$job]=$used
        done <"$results" || return
        {
                echo "# Each job's seconds, and its processor seconds with those of its hosts and pods. 'tests/run seconds' renews them."
                for job in "${jobs[@]}" $(compgen -A function prepare_ | tr _ /); do
                        [ -z "${expected[$job]:-}" ] || printf '%s\t%s\t%s\n' "$job" "${expected[$job]}" "${used_by[$job]}"
                done | sort
        } >"$table"
}

# --- the queue

enqueue() { # JOB: with its preparations
        local need
        [ -z "${kind[$1]:-}" ] || return 0
        kind[$1]=$(kind_of "$1")
        needs[$1]=$([ "$1" = prepare/dependencies ] || echo dependencies "$(needs_of "$1")")
        : "${expected[$1]:=180}" "${used_by[$1]:=90}"
        for need in ${needs[$1]}; do
                enqueue "prepare/$need"
        done
        queue+=("$1")
}

# Preparations come first, and last the jobs for which all others must end.
queue_sort() {
        local job rank
        mapfile -t queue < <(for job in "${queue[@]}"; do
                rank=2
                [[ $job != prepare/* ]] || rank=1
                [ "${kind[$job]}" != alone ] || rank=3
                echo "$rank ${expected[$job]} $job"
        done | sort -s -k1,1n -k2,2nr | cut -d' ' -f3)
}

# The lanes or the processors set the pace. The lanes begin when the slowest preparation has ended.
queue_seconds() { # PERCENT-OF-PREPARATIONS PROCESSORS
        local job seconds used=0 waits=0 alone=0 longest=0 prepares=0 percent lanes_take
        for job in "${queue[@]}"; do
                percent=100
                [[ $job != prepare/* ]] || percent=$1
                seconds=$((${expected[$job]} * percent / 100))
                case ${kind[$job]} in
                alone) alone=$((alone + seconds)) && continue ;;
                waits) waits=$((waits + seconds)) longest=$((seconds > longest ? seconds : longest)) ;;
                prepares) prepares=$((seconds > prepares ? seconds : prepares)) ;;
                esac
                used=$((used + ${used_by[$job]} * percent / 100))
        done
        lanes_take=$((prepares + (waits / lanes > longest ? waits / lanes : longest)))
        echo $(((lanes_take > used / $2 ? lanes_take : used / $2) + alone))
}

# Prints "failed" if a preparation of the job has failed, else "pending" if one has not ended.
needs_state() { # JOB
        local need state=
        for need in ${needs[$1]}; do
                case ${outcome[prepare/$need]:-} in
                failed) state=failed ;;
                '') state=${state:-pending} ;;
                esac
        done
        echo "$state"
}

# Two jobs compute at a time, so that no processor idles while the last program of one of them runs.
has_room() { # KIND
        local job same=0
        for job in "${!running[@]}"; do
                [ "${kind[$job]}" != alone ] || return
                [ "${kind[$job]}" != "$1" ] || same=$((same + 1))
        done
        case $1 in
        alone) [ ${#running[@]} = 0 ] ;;
        waits) [ "$same" -lt "$lanes" ] ;;
        computes) [ "$same" -lt 2 ] ;;
        esac
}

drop() { # JOB WHY
        fail "$1: not started$2"
        outcome[$1]=failed
}

queue_start() { # starts or drops what it can
        local job state left=()
        for job in "${queue[@]}"; do
                if [ -n "${MILLRACE_MINUTES:-}" ] && [ "$SECONDS" -ge $((MILLRACE_MINUTES * 60)) ]; then
                        drop "$job" " within $MILLRACE_MINUTES minutes"
                elif ! has_room "${kind[$job]}" || { state=$(needs_state "$job") && [ "$state" = pending ]; }; then
                        left+=("$job")
                elif [ "$state" = failed ]; then
                        drop "$job" ", because its preparation failed"
                else
                        start "$job"
                fi
        done
        queue=("${left[@]}")
}

queue_run() {
        local before minutes percent=100
        queue_sort
        # An earlier run has left the builds and downloads.
        [ ! -s "$results" ] || percent=0
        minutes=$(($(queue_seconds "$percent" "$(nproc)") / 60 + 1))
        echo "${#queue[@]} jobs will take about $minutes min."
        while [ $((${#queue[@]} + ${#running[@]})) != 0 ]; do
                before=${#queue[@]}
                queue_start
                if [ ${#running[@]} != 0 ]; then
                        await_one
                elif [ ${#queue[@]} = "$before" ]; then
                        return 1
                fi
        done
}
