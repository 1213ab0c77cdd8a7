# The part of tests/run that knows the jobs and their levels. A job is a script, or a row of tests/journeys. It prints TAP.

levels=(short ci gate-hosts gate-kubernetes gate-code)
suites=(lint runner unit golden fuzz sim sanitized api analysis cluster hosts bare vm)
declare -A level

script_of() { if [ -f "tests/$1.sh" ]; then echo "tests/$1.sh"; else echo "tests/$1"; fi; } # JOB

# Sets $jobs and $level. Only lint and analysis have jobs without the suffix .sh.
jobs_read() {
        local suite file job name files=()
        jobs=()
        for suite in "${suites[@]}"; do
                for file in "tests/$suite"/*; do
                        [[ $file == *.sh || $suite =~ ^(lint|analysis)$ ]] && [ -x "$file" ] || continue
                        job=${file#tests/}
                        jobs+=("${job%.sh}") files+=("$file")
                done
        done
        while IFS=: read -r file _ name; do
                job=${file#tests/}
                level[${job%.sh}]=${name# }
        done < <(grep -H -m 1 '^# level: ' "${files[@]}" /dev/null)
        while read -r job name _; do
                jobs+=("journeys/$job") level[journeys/$job]=$name
        done < <(grep -s '^[a-z]' tests/journeys)
}

jobs_of() { # LEVEL: CI includes the short run
        local job
        for job in "${jobs[@]}"; do
                [[ ${level[$job]:-} != "$1" && $1:${level[$job]:-} != ci:short ]] || echo "$job"
        done
}

# Prints "LEVEL JOBS EMPTY-CACHE WARM-CACHE", with the estimated seconds of a fresh clone on two processors.
levels_print() {
        local name job
        for name in "${levels[@]}"; do
                (
                        for job in $(jobs_of "$name"); do enqueue "$job"; done
                        echo "$name $(jobs_of "$name" | wc -l) $(queue_seconds 100 2) $(queue_seconds "$warm_percent" 2)"
                )
        done
}
