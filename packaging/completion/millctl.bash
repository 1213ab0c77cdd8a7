# Completion of millctl for bash. The words come from millctl itself, so that there is nothing to keep in step here.

_millctl_words() {
        mapfile -t COMPREPLY < <(compgen -W "$(millctl "${global[@]}" completion "$@" 2>/dev/null)" -- "$cur")
}

# Any Kafka client can choose these names, so they are quoted and never given to compgen, which would expand them.
_millctl_kafka() {
        local -a line=("${COMP_WORDS[@]:0:COMP_CWORD+1}")
        local word kept

        [[ $prev != --*-file ]] || { mapfile -t COMPREPLY < <(compgen -f -- "$cur"); return; }
        # Bash splits words at : and =, which addresses and principals contain.
        if [[ -n ${COMP_LINE:-} ]]; then
                read -ra line <<<"${COMP_LINE:0:COMP_POINT}"
                [[ ${COMP_LINE:COMP_POINT-1:1} != " " ]] || line+=("")
        fi
        while ((${#line[@]} > 1)) && [[ ${line[0]} != kafka ]]; do line=("${line[@]:1}"); done
        kept=${line[-1]%"${line[-1]##*[:=]}"}
        while IFS= read -r word; do
                printf -v word %q "${word#"$kept"}"
                COMPREPLY+=("$word")
        done < <(timeout 3 millctl "${global[@]}" kafka complete "${line[@]:1}" 2>/dev/null)
        [[ ${COMPREPLY[0]:-} != *= ]] || compopt -o nospace 2>/dev/null
}

_millctl() {
        local cur=${COMP_WORDS[COMP_CWORD]} prev=${COMP_WORDS[COMP_CWORD - 1]} verb= i
        local -a global=() words=()

        for ((i = 1; i < COMP_CWORD; i++)); do
                case ${COMP_WORDS[i]} in
                --socket | --context | --kubeconfig)
                        global=("${COMP_WORDS[i]}" "${COMP_WORDS[++i]}")
                        ;;
                -n | --namespace | -o | --output | -f | --filename | --platform | --reason | --replicas | --for | --timeout | -l | --selector | \
                        --zones | --spare-after | --package | --user | --host | --from | --sha512 | --name | --cluster-id | --before | --accept | \
                        --dir | --listener | --path | --owner | --size | --expose | --domain)
                        ((i++))
                        ;;
                -*) ;;
                *)
                        if [[ -z $verb ]]; then verb=${COMP_WORDS[i]}; else words+=("${COMP_WORDS[i]}"); fi
                        ;;
                esac
        done

        [[ $verb != kafka ]] || { _millctl_kafka; return; }

        # Bash makes a word of each = in --from-file=KEY=FILE.
        [[ $verb != create || ($prev != = && $cur != =) ]] || prev=--from-file cur=${cur#=}

        case $prev in
        --socket | --context | --kubeconfig | -f | --filename | --before | --package | --from | --from-file | --cert | --key | --passphrase-file)
                mapfile -t COMPREPLY < <(compgen -f -- "$cur")
                [[ $verb == logs ]] || return
                ;;
        -o | --output)
                case $verb in
                get) mapfile -t COMPREPLY < <(compgen -W "wide yaml json name" -- "$cur") ;;
                explain) mapfile -t COMPREPLY < <(compgen -W "markdown man" -- "$cur") ;;
                plan) mapfile -t COMPREPLY < <(compgen -W "text wide json manifests markdown" -- "$cur") ;;
                describe | create | init) mapfile -t COMPREPLY < <(compgen -W "yaml json" -- "$cur") ;;
                secret) mapfile -t COMPREPLY < <(compgen -W "yaml" -d -- "$cur") ;;
                esac
                return
                ;;
        --dir | --path)
                mapfile -t COMPREPLY < <(compgen -d -- "$cur")
                return
                ;;
        --owner)
                mapfile -t COMPREPLY < <(compgen -u -- "$cur")
                return
                ;;
        --platform)
                _millctl_words platforms
                return
                ;;
        --size)
                mapfile -t COMPREPLY < <(compgen -W "single laptop small medium large" -- "$cur")
                return
                ;;
        --expose)
                mapfile -t COMPREPLY < <(compgen -W "loadbalancer nodeport ingress route" -- "$cur")
                return
                ;;
        --host)
                _millctl_words names hosts
                return
                ;;
        --for)
                mapfile -t COMPREPLY < <(compgen -W "condition=Ready complete delete" -- "$cur")
                return
                ;;
        -n | --namespace | -l | --selector | --reason | --replicas | --timeout | --lines | --since | --heap | --zones | --spare-after | --user | --sha512 | --name | --cluster-id | --accept | --keep | --run | --listener | --domain)
                return
                ;;
        esac

        if [[ -z $verb ]]; then
                if [[ $cur == -* ]]; then
                        mapfile -t COMPREPLY < <(compgen -W "--socket --kubeconfig --help --version" -- "$cur")
                else
                        _millctl_words verbs
                fi
                return
        fi
        if [[ $cur == -* ]]; then
                _millctl_words options "$verb"
                return
        fi

        if [[ $verb == describe && ${words[0]:-} == node ]]; then
                ((${#words[@]} > 1)) || _millctl_words nodes
                return
        fi

        case $verb in
        help)
                if ((${#words[@]} > 0)); then _millctl_words commands "${words[@]}"; else
                        _millctl_words verbs
                        [[ all != "$cur"* ]] || COMPREPLY+=(all)
                fi
                ;;
        create) if ((${#words[@]} > 1)); then _millctl_words names secrets; else _millctl_words commands create "${words[@]}"; fi ;;
        relocate) if ((${#words[@]} > 0)); then _millctl_words names kafkas; else _millctl_words commands relocate; fi ;;
        client-config) ((${#words[@]} > 0)) || _millctl_words names kafkausers ;;
        list) ((${#words[@]} > 0)) || _millctl_words lists ;;
        recover-quorum | rebalance) ((${#words[@]} > 0)) || _millctl_words names kafkas ;;
        hold | release | logs | start-empty | delete-data | free-reserve) _millctl_words nodes ;;
        move) if ((${#words[@]} > 0)); then _millctl_words names hosts; else _millctl_words nodes; fi ;;
        backup | restore | bundle) mapfile -t COMPREPLY < <(compgen -f -- "$cur") ;;
        install) ((${#words[@]} > 0)) || mapfile -t COMPREPLY < <(compgen -W kafka -- "$cur") ;;
        top)
                _millctl_words names kafkas
                ((${#words[@]} > 0)) || mapfile -t -O ${#COMPREPLY[@]} COMPREPLY < <(compgen -W "brokers topics groups" -- "$cur")
                ;;
        approve)
                case ${#words[@]} in
                0) _millctl_words kinds ;;
                1) _millctl_words names "${words[0]}" ;;
                esac
                ;;
        decline) ((${#words[@]} > 0)) || mapfile -t COMPREPLY < <(compgen -W deletions -- "$cur") ;;
        review) ((${#words[@]} > 0)) || mapfile -t COMPREPLY < <(compgen -W accept -- "$cur") ;;
        restart | withdraw)
                if ((${#words[@]} > 0)); then _millctl_words names "${words[0]}"; else
                        _millctl_words nodes
                        mapfile -t -O ${#COMPREPLY[@]} COMPREPLY < <(compgen -W "$(millctl "${global[@]}" completion kinds 2>/dev/null)" -- "$cur")
                fi
                ;;
        procedure)
                case ${#words[@]} in
                0) _millctl_words commands "$verb" ;;
                1) _millctl_words kinds ;;
                2) _millctl_words names "${words[1]}" ;;
                esac
                ;;
        adopt)
                case ${words[0]:-}:${#words[@]} in
                :0) _millctl_words commands "$verb" ;;
                inspect:*) _millctl_words names hosts ;;
                consent:* | revoke:*) ;;
                *:1) _millctl_words names kafkas ;;
                esac
                ;;
        host)
                case ${words[0]:-}:${#words[@]} in
                :0) _millctl_words host ;;
                drain:1 | maintain:1 | ok-to-stop:1 | undrain:1 | remove:1 | replace:1 | standby:* | unstandby:1 | upgrade:* | patch:*) _millctl_words names hosts ;;
                invite:1) [[ " ${COMP_WORDS[*]} " != *" --standby "* ]] || _millctl_words names hosts ;;
                esac
                ;;
        secret)
                case ${words[0]:-} in
                get) _millctl_words names secrets ;;
                "") _millctl_words commands "$verb" ;;
                esac
                ;;
        explain)
                case $cur in
                *.*) _millctl_words fields "${cur%.*}" ;;
                [[:upper:]]*) _millctl_words reasons ;;
                *) _millctl_words kinds ;;
                esac
                [[ annotations != "$cur"* ]] || COMPREPLY+=(annotations)
                compopt -o nospace 2>/dev/null
                ;;
        get | describe | edit | scale | migrate | delete | plan | wait | crd | pause | resume | stop | start | annotate)
                if ((${#words[@]} > 0)); then _millctl_words names "${words[0]}"; else _millctl_words kinds; fi
                ;;
        esac
}

complete -F _millctl millctl
