# The page in Cockpit on the host h1, and Chromium; sourced after lib.sh.
# Screenshots go to MILLRACE_SHOTS, by default build-logs/console.
# Cockpit comes from Debian's backports, which have the Python bridge. MILLRACE_COCKPIT=stable takes the C bridge of Debian 12.

export MILLRACE_SHOTS=${MILLRACE_SHOTS:-$MILLRACE_REPOSITORY/build-logs/console}
export MILLRACE_COCKPIT=${MILLRACE_COCKPIT:-backports}
cockpit=$MILLRACE_REPOSITORY/tests/stack/cockpit
# The browser runs in the network of the stack, so it reaches nothing else.
isolated=(nsenter "--net=/run/netns/millrace_$MILLRACE_STACK")

browser_prepare() {
        set_up Chromium "$MILLRACE_REPOSITORY/packaging/dependencies" browser relay
        set_up Playwright "$MILLRACE_REPOSITORY/tests/console/workspace" "$scratch/work"
        MILLRACE_PACKAGE=${MILLRACE_PACKAGE:-$("$MILLRACE_REPOSITORY/packaging/build")} || bail "the package does not build"
}

page_install() {
        local version
        version=$(dpkg-deb -f "$MILLRACE_PACKAGE" Version)
        check "the console package installs beside Cockpit" "$cockpit" install h1 "${MILLRACE_PACKAGE%/*}/optional/cockpit-millrace_${version}_all.deb" ||
                bail "there is no page"
        [ "$MILLRACE_COCKPIT" != backports ] || check "Cockpit's bridge is the one in Python" on h1 grep -q '^#!.*python' /usr/bin/cockpit-bridge
}

# The suites are in tests/console/browser-test.js.
browser_steps() { # SUITE
        local result text
        "${isolated[@]}" "$cockpit" forward h1 127.0.0.1 2>"$scratch/relay" &
        at_exit "kill $!"
        while read -r result text; do
                case $result in
                passed) ok "$text" ;;
                failed) not_ok "$text" ;;
                *) note "$result $text" ;;
                esac
        done < <("${isolated[@]}" node "$scratch/work/tests/console/browser-test.js" "$1" 2>&1 || echo "failed the browser runs all steps")
}
