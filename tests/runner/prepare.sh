# The part of tests/run that builds and downloads what the jobs need. Each function prepare_NAME is the job prepare/NAME.

needs_of() { # JOB
        case $1 in
        prepare/programs) echo product ;;
        prepare/simulator) echo programs ;;
        prepare/package) echo product kafka ;;
        prepare/earlier) echo package ;;
        prepare/* | runner/* | bare/*) ;;
        sanitized/* | fuzz/seeded) echo sanitizers ;;
        sim/* | analysis/tidy*) echo simulator ;;
        */programs | golden/fips) echo programs ;;
        hosts/upgrade*) echo package earlier ;;
        cluster/pods-upgrades) echo package kubernetes nodes earlier ;;
        cluster/pods* | journeys/*pods*) echo package kubernetes nodes ;;
        hosts/* | journeys/* | vm/*) echo package ;;
        cluster/* | analysis/scripts | analysis/self-test) echo product kubernetes ;;
        *) echo product ;;
        esac
        # These replay a support bundle.
        ! grep -qs 'MILLRACE_BUILD/tests/' "$(script_of "$1")" || echo simulator
}

# Prints why the job needs Debian, if it does.
debian_reason() { # JOB
        case $1 in
        bare/* | golden/fips | golden/release | golden/site) echo "it uses Debian's packages" ;;
        golden/monitoring | sim/long* | sim/slips)
                [ -x "${MILLRACE_PROGRAMS:-}/promtool" ] || echo "it uses Debian's Prometheus unless MILLRACE_PROGRAMS has one"
                ;;
        *) [[ $(needs_of "$1") != package* ]] || echo "its hosts install Debian's package" ;;
        esac | grep .
}

# Two runs may share a clone, but two ninjas cannot share a folder.
locked() { mkdir -p "$1" && flock "$1/tests.lock" "${@:2}"; } # FOLDER CMD...

prepare_dependencies() { packaging/dependencies build run test; }

# These are the package's programs, so a newer compiler's warning must not stop their build. Here it is a failure, and the object goes,
# so that the next run fails too. A quickstart has configured the build without the tests, because cmocka was missing.
prepare_product() {
        local warned
        locked build packaging/build --programs || return
        warned=$(awk '/^\[.*Compiling C object / {object = $NF} /: warning: / {print "build/" object}' build/package/ninja.log | sort -u)
        [ -z "$warned" ] || { sed -n 's/: warning: /: error: /p' build/package/ninja.log; xargs rm -f <<<"$warned"; return 1; }
        [ -d build/tests ] || locked build meson setup --reconfigure build
}
prepare_programs() { locked build ninja -C build -k 0 short-programs; }
prepare_simulator() { locked build ninja -C build -k 0; }

# gcc builds the product and clang the sanitized programs, so both compilers see every line. The counters guide libFuzzer in fuzz/seeded.
# Its tracing of comparisons is left out, because that would slow the other programs. The debug information does not name the clone, so
# all clones share ccache's objects.
prepare_sanitizers() {
        local option options=(werror=true optimization=1 "b_sanitize=address,undefined"
                "c_args=-gline-tables-only -fsanitize-coverage=inline-8bit-counters,pc-table")
        # A developer may have configured it with other options.
        for option in "${options[@]}"; do
                grep -qsx "${option/=/ = }" build-asan/meson-private/cmd_line.txt || rm -rf build-asan/{build.ninja,meson-private,meson-info}
        done
        [ -e build-asan/build.ninja ] || CC="ccache clang -fdebug-prefix-map=${repository@Q}=." meson setup build-asan "${options[@]/#/-D}" || return
        # gold warns of a hundred symbols of ASan's runtime in each program.
        locked build-asan ninja -C build-asan -k 0 | sed -u "/Cannot export local symbol '__asan_/d"
}

# Prints the package's path. A package that is newer than all its parts stays.
prepare_package() {
        local package
        package=$(printf '%s\n' build/packages/millrace_*.deb | sort -V | tail -n 1)
        if [ -e "$package" ] && [ -z "$(find build/{*.so,mill*} etc packaging units -newer "$package" -print -quit)" ]; then
                echo "$repository/$package"
        else
                packaging/build --from build
        fi
}

# These only work ahead. A job gets what is still missing, and reports a failure itself.
ahead() { "$@" || echo "# $1 ended with status $?"; }
prepare_kafka() { ahead tests/stack/distribution 4.3.1; }
prepare_kubernetes() { ahead tests/stack/programs; }
prepare_nodes() { ahead packaging/dependencies nodes; }
prepare_earlier() { ahead tests/stack/earlier; }
