# shellcheck shell=bash disable=SC2154
# For the tests of plan --before, which compare the folders old and new. Source tap.sh first.

cases=$PWD/tests/golden/review
build=$(realpath "$build")
export MILLRACE_PLUGINS=$build
cd "$scratch" || exit

plan() { "$build/millctl" --socket /nowhere plan --platform kubernetes "$@"; }
review() { plan --before old -f new -R --fail-on-loss "$@"; }
codes() { review -o json 2>/dev/null | jq -r '.. | .code? // empty | "--accept=" + .'; }

gives() { # CODE PATTERN ABSENT-PATTERN ARGUMENT...: a pattern may be -
        local output code=0
        output=$(review "${@:4}" 2>&1) || code=$?
        [ "$code" = "$1" ] && grep -qE -- "${2#-}" <<<"$output" && { [ "$3" = - ] || ! grep -qE -- "$3" <<<"$output"; } ||
                printf '%s\n' "exit code $code" "$output"
}

edit() { # NAME FILE SED-SCRIPT CODE PATTERN [ABSENT-PATTERN [ARGUMENT...]]
        again && sed -i "$3" "new/$2"
        verdict "$1" "$(gives "$4" "$5" "${6:--}" "${@:7}")"
}

resource() { # KIND NAME SPEC
        echo "--- {apiVersion: kafka.strimzi.io/v1, kind: $1, spec: {$3}, metadata: {name: $2, labels: {strimzi.io/cluster: shop}}}"
}
topic() { resource KafkaTopic "$@"; }
again() { rm -rf new && cp -a old new; }

begin() { # [SED-SCRIPT of the cluster]
        rm -rf old && mkdir old
        sed "${1:-}" "$cases/05-subfolder/old/kafka.yaml" >old/kafka.yaml
        topic t 'partitions: 3, config: {retention.ms: 86400000}' >old/t.yaml
}
data() { echo "--- {apiVersion: v1, kind: $1, metadata: {name: $2}, data: {a: $3}${4:-}}"; }
