# A script of this folder checks the files that its record lacks, and adds those that pass. The record is NAME.passed. Commit it
# when it changes: an old record makes the next run longer, and hides nothing. A line has digests of the checker and of the file.
. "$(dirname "${BASH_SOURCE[0]}")/../lint/tap.sh"

record=tests/analysis/$(basename "$0").passed

# Reads the names of all files, and prints those whose content has not passed this checker.
record_lacks() { # CHECKER: its version and settings
        xargs -rd '\n' sha256sum | sed -E "s/^(.{12})[^ ]* +/$(sha256sum <<<"$1" | cut -c1-6) \1 /" >"$scratch/files"
        touch "$record" "$scratch/passed"
        grep -vxFf "$record" "$scratch/files" | cut -d' ' -f3-
}

record_add() { printf '%s\n' "$@" >>"$scratch/passed"; } # FILE...

record_write() {
        awk 'FILENAME != ARGV[3] {known[$0]; next} $0 in known || $3 in known' "$record" "$scratch/passed" "$scratch/files" |
                sort -k3 >"$scratch/record"
        cmp -s "$scratch/record" "$record" || { cat "$scratch/record" >"$record" && echo "# $record has changed; commit it"; }
}
