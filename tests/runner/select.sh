# The part of tests/run that guesses which jobs a change can affect. programs.py chooses the test programs.

# A longer job is named, but does not run.
longest_guess=150

# A file gets the jobs of each row that it matches.
jobs_for() { # FILE
        local pattern names
        while read -r pattern names; do
                [[ ! $1 =~ ^($pattern) ]] || eval "printf '%s\n' $names"
        done <<-'MAP'
		.                                               lint/{words,version}
		.*\.[ch]$                                       changed/format analysis/tidy lint/sizes
		.*\.(sh|py)$|(.*/)?[^./]+$                      lint/{levels,scripts,verbs} analysis/scripts
		.*\.md$|packaging/man/                          golden/{manual,annotations}
		.*meson\.build$                                 lint/{meson,installed}
		(daemon|plugins|platforms)/.*\.([ch]|txt)$      lint/{facts,layers,purity,reasons,state,texts}
		daemon/sdk/                                     golden/abi
		daemon/(api|store)/                             api/{access,files,kubectl}
		daemon/ctl/|packaging/(completion|kubectl-)     golden/{client-config,commands,completion,explain,init,kubectl-plugin}
		daemon/(tree|schema|model)/|plugins/            golden/{annotations,crds,inputs,java}
		daemon/(kafka|launch)/|platforms/rhel-          journeys/tenants
		daemon/host/|units/                             hosts/hostd
		daemon/place/                                   cluster/place
		platforms/kubernetes/                           cluster/first-pass
		(platforms|packaging)/openshift/                cluster/openshift
		packaging/(kubernetes|helm|olm)/                golden/{crds,monitoring,reference} cluster/packaging
		packaging/(deploy|dependencies)                 golden/deploy runner/dependencies
		packaging/(build|debian/|sdk/)                  hosts/plugin
		packaging/sdk/processes/                        hosts/processes
		packaging/sbom                                  golden/release
		packaging/cockpit/|tests/console/               analysis/console
		packaging/(.*/)?[^./]+$                         golden/usage
		packaging/ssh/millrace-recover                  golden/recover
		daemon/.*/before|tests/golden/review            golden/{before,review,steering,teams}
		.*(security|tls-names|oauth-check|chain-check).* golden/unworkable
		plugins/.*/(mirror|filters)                     golden/mirrors
		plugins/.*/(sasl|syntax|.*-check|metrics-rules)  golden/start-checks
		plugins/kafka/certificates/check                golden/start-checks
		(daemon/engine|plugins/kafka)/meson\.build$     lint/layers
		packaging/site/                                 golden/site
		(daemon|plugins|platforms|packaging/site)/      golden/reference
		packaging/selinux/                              golden/selinux
		etc/|tests/(golden/.*/|specs/|fields)           golden/{programs,manual,monitoring}
		tests/fuzz/corpus/                              fuzz/programs
		tests/(run$|runner/)                            runner/{changed,order,gate,results}
	MAP
        [[ $1 != tests/* ]] || job_using "${1#tests/}"
}

# A script's own job. For a scenario, a library or an input, the shortest job that uses it.
job_using() { # PATH: below tests
        local job
        [[ " ${jobs[*]} " != *" ${1%.sh} "* ]] || { echo "${1%.sh}"; return; }
        [[ ! $1 =~ ^(run$|unit/|sim/|runner/|.*\.md$) ]] || return 0
        awk -v file="tests/$1" '$2 == file {print $1}' "$logs/inputs" |
                while read -r job; do echo "${expected[$job]:-180} $job"; done | sort -n | sed -n '1s/.* //p'
}

changed_files() { # [PATH|COMMIT|RANGE...]
        local name path
        for name in "${@:-HEAD}"; do
                path=$(cd "$caller" && realpath -m --relative-to="$repository" -- "$name")
                if [ -e "$path" ] || git cat-file -e "HEAD:$path"; then
                        git ls-files -co --exclude-standard -- "$path" || find "$path" -type f
                else
                        git diff --no-renames --name-only --end-of-options "$name" -- ||
                                refuse "'$name' is no commit and no path; without a git clone, name the changed files"
                        [[ $name == *..* ]] || git ls-files -o --exclude-standard
                fi
        done | sort -u
}

# Adds to $selected. The objects tell which programs have a file, so this builds first.
select_changed() {
        local job file files left=()
        mapfile -t files <"$logs/changed-files"
        tests/runner/inputs.py --list "${jobs[@]}" >"$logs/inputs"
        echo "Building first."
        enqueue prepare/simulator
        queue_run && [ "${outcome[prepare/simulator]}" = passed ] || return
        export MILLRACE_CHANGED_PROGRAMS
        MILLRACE_CHANGED_PROGRAMS=$(tests/runner/programs.py build <"$logs/changed-files") || return
        [ -z "$MILLRACE_CHANGED_PROGRAMS" ] || selected+=(changed/programs)
        for job in $(for file in "${files[@]}"; do jobs_for "$file"; done | sort -u); do
                if [[ $job != analysis/* ]] && [ "${expected[$job]:-0}" -gt $longest_guess ]; then left+=("$job"); else selected+=("$job"); fi
        done
        expected[changed/programs]=120 expected[changed/format]=1
        {
                echo "Changed files (${#files[@]}): ${files[*]:0:20}${files[20]:+ ...}"
                echo "Chosen programs: $(xargs <<<"${MILLRACE_CHANGED_PROGRAMS:-none}")"
                echo "Chosen jobs: ${selected[*]}"
                [ ${#left[@]} = 0 ] || echo "Too long for this run: tests/run ${left[*]}"
        } | fold -s -w 130
}
