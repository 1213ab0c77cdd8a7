#!/bin/bash
# What bash offers for a line of millctl, without a daemon.
# level: short
. "$(dirname "$0")/../lint/tap.sh"

PATH=$(cd "$build" && pwd):$PATH
export PATH MILLRACE_PLUGINS=$build
# shellcheck source=/dev/null
. packaging/completion/millctl.bash

offered() { # WORD...: the last one is being typed
        COMP_WORDS=(millctl "$@") COMP_CWORD=$# COMPREPLY=()
        _millctl
        printf '%s\n' "${COMPREPLY[@]}"
}

offers() { # NAME WANTED WORD...: among others
        local name=$1 wanted=$2 found
        shift 2
        found=$(offered "$@")
        for word in $wanted; do
                grep -qxF -- "$word" <<<"$found" || { verdict "$name" "no $word among: $(tr '\n' ' ' <<<"$found")"; return; }
        done
        verdict "$name" ""
}

only() { # NAME WANTED WORD...: and nothing else
        local name=$1 wanted=$2
        shift 2
        verdict "$name" "$(diff <(tr ' ' '\n' <<<"$wanted") <(offered "$@"))"
}

offers "completion offers the verbs" "apply get describe plan wait hold pause delete-data bundle" ""
offers "completion offers the verbs that match a prefix" "release restart resume restore" re
only "completion does not offer a verb's former name" "recover-quorum" reco
only "completion offers the names of lists" "set-aside" list s
offers "completion offers the global options" "--socket --version" --
offers "completion offers the options of a verb" "--watch --namespace" get --
offers "client-config completes its options" "--dir --listener --watch" client-config --
only "--dir completes a directory" "packaging" client-config shop --dir packag
only "init completes its sizes" "laptop large" init c --size la
only "init completes the types of --expose" "nodeport" init c --expose n
offers "get completes the kinds" "kafkas kafka kafkanodepools" get ""
only "pause completes a kind" "kafkausers kafkauser" pause kafkau
only "edit completes a kind" "kafkausers kafkauser" edit kafkau
only "scale completes a kind" "kafkanodepools kafkanodepool" scale kafkan
only "scale completes --replicas" "--replicas" scale --rep
only "plan --platform completes the platforms" "hosts kubernetes openshift rhel-baremetal" plan --platform ""
only "plan completes --accept" "--accept" plan --ac
only "plan completes the format of a comment" "markdown" plan -o mar
only "plan completes --before" "--before" plan --be
only "plan --before completes a file" "etc/examples/bridge.yaml" plan --before etc/examples/br
only "plan --platform completes a platform from its prefix" "openshift" plan --platform o
only "get -o completes its formats" "wide yaml json name" get -o ""
only "explain -o completes its formats" "markdown man" explain -o ""
only "explain completes the spec of a kind" "kafka.spec" explain kafka.
offers "explain completes the fields of an object" "kafka.spec.kafka.listeners kafka.spec.kafka.replicas" explain kafka.spec.kafka.
only "explain completes a field from its prefix" "kafka.spec.kafka.listeners.authentication" explain kafka.spec.kafka.listeners.au
only "explain completes nothing below a scalar field" "" explain kafka.spec.kafka.replicas.
only "explain completes reasons after a capital letter" "DiskFilling DiskFull" explain DiskF
only "wait --for completes the Ready condition" "condition=Ready" wait kafka/x --for cond
only "secret completes its commands" "list get" secret ""
offers "kafka completes its subcommands" "topics groups acls log-dirs produce consume" kafka ""
offers "kafka consume completes its options" "--from --follow" kafka consume orders --f
only "kafka groups completes its commands" "delete describe" kafka -c one groups de
only "kafka groups reset completes its options" "--to --topic" kafka groups reset g --t
only "kafka groups reset completes the values of --to" "earliest latest" kafka groups reset g --to ""
only "adopt completes its commands" "inspect start consent revoke" adopt ""
only "procedure completes its commands" "status pause resume finish undo" procedure ""
only "procedure completes a kind after its command" "kafkaconnects" procedure pause kafkaconnects
only "migrate offers no former option" "" migrate --f
offers "help completes all, and the verbs that only it lists" "all adopt" help a
only "help completes the commands of a verb" "undrain unstandby" help host un
only "create secret completes its types" "generic tls" create secret ""
only "create secret completes a file after =" "LICENSE" create secret generic s --from-file = LIC
