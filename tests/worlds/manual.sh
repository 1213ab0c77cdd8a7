# For tests that read the manual.

# Prints the block that a page of the manual marks with "checked: MARK".
manual_block() { sed -n "/checked: $2 /,/^\`\`\`\$/p" "$MILLRACE_REPOSITORY/packaging/doc/$1.md" | sed '1,2d; $d'; } # PAGE MARK

# Runs the commands that a page of the manual marks with "checked: MARK", and compares what they print.
follow_manual() ( # PAGE MARK
        shell=(env -C "$scratch" "scratch=$scratch" bash -c)
        if on_hosts; then shell=("$MILLRACE_REPOSITORY/tests/stack/host" exec h1 sh -c); else export -f millctl; fi
        "$MILLRACE_REPOSITORY/tests/stack/manual.py" "$2" "$MILLRACE_REPOSITORY/packaging/doc/$1.md" -- "${shell[@]}"
)
