#!/bin/bash
# The SDK's types and functions are those recorded for its ABI version. After you raise the version in daemon/sdk/plugin.h,
# MILLRACE_UPDATE_GOLDEN=1 records them.
# level: short
. "$(dirname "$0")/../lint/tap.sh"

recorded=tests/golden/abi.text

# The version, and then one line for each member, constant, type name and symbol.
describe() { # FOLDER
        local prefix
        sed -n 's/^#define MR_PLUGIN_ABI_M.* //p' "$1/plugin.h" | paste -sd ' '
        for prefix in Mr mr_; do
                printf '#include "%s"\n' "$1"/*.h |
                        clang -xc -D_GNU_SOURCE -fsyntax-only -Xclang -ast-dump=json -Xclang -ast-dump-filter=$prefix -
        done | jq -r '
                def type_name: .type.qualType | gsub("[^ (]*\\((anonymous|unnamed)[^)]*\\)"; "");
                def value: first(.. | .value? // empty | " = \(.)") // "";
                select(.name | test("^(Mr|mr_)")) | .name as $name |
                if .kind == "RecordDecl" then
                        [.. | select(.kind? == "FieldDecl")] | to_entries[] | "\($name) \(.key) \(.value | "\(.name // "-"): \(type_name)\(value)")"
                elif .kind == "EnumDecl" then
                        [.inner[] | select(.kind == "EnumConstantDecl")] | to_entries[] | "\($name) \(.key) \(.value | .name + value)"
                else
                        select(type_name | endswith(" " + $name) | not) | "\($name): \(type_name)"
                end' | sort -uV
}

# Prints what the new version does not allow.
violations() { # OLD NEW
        awk 'FNR == 1 {major[++file] = $1; minor[file] = $2; next}
                file == 1 {old[$0]; known[$1]; next}
                $0 in old {delete old[$0]; next}
                $1 in known && $1 !~ /^Mr(OperandOps|PlatformOps|Work)$/ {old[$0]; next}
                {added[$0]}
                END {
                        if (major[2] > major[1]) exit
                        for (line in old) print "raise MR_PLUGIN_ABI_MAJOR for " line
                        if (minor[2] <= minor[1]) for (line in added) print "raise MR_PLUGIN_ABI_MINOR for " line
                }' "$1" "$2"
}

# In the copy, a header that includes one from outside the SDK fails.
install_headers() { cp -rT daemon/sdk "$scratch/sdk"; }

install_headers
describe "$scratch/sdk" >"$scratch/now"
found=$(violations $recorded "$scratch/now")
verdict "the SDK changes only with a new ABI version" "$found"
[ -z "${MILLRACE_UPDATE_GOLDEN:-}" ] || [ -n "$found" ] || cp "$scratch/now" $recorded
verdict "the ABI version is recorded" "$(diff $recorded "$scratch/now" | head -n 20)"

needs() { # WHAT MAJOR|MINOR SED
        install_headers && sed -i "$3" "$scratch"/sdk/*.h
        verdict "$1 needs a new ${2,,} version" "$(violations "$scratch/now" <(describe "$scratch/sdk") |
                cut -d' ' -f2 | sort -u | diff - <(echo "MR_PLUGIN_ABI_$2"))"
}
needs "a new member of a struct" MAJOR 's/^} MrProbe;/bool added; &/'
needs "a changed type of a struct member" MAJOR 's/int64_t sweep_ms/int sweep_ms/'
needs "a changed value of a constant" MAJOR 's/MR_REQUIRED = 1U << 0/MR_REQUIRED = 1U << 30/'
needs "an operation appended to MrOperandOps" MINOR 's/^} MrOperandOps;/void (*added)(void); &/'

# The record has neither macros nor the names of headers, and a plugin's source needs both. This prints what each header of a
# release gives by itself: its macros with their values, and its other names.
offers() { # FOLDER HEADER...
        local header
        for header in "${@:2}"; do
                cc -D_GNU_SOURCE -w -E -dD -P "$1/$header" | grep -oP '^#define MR_(?!PLUGIN_ABI_MINOR).*|\b(mr_|Mr|MR_)\w+' |
                        sed "s/^/$header: /"
        done | sort -u
}

release=$(tests/stack/earlier --list | tail -n 1)
name="each header of the release $release still offers all that it did, or the major version is new"
if git --git-dir=.git archive -o "$scratch/old.tar" "$release" daemon/sdk 2>/dev/null; then
        tar -xf "$scratch/old.tar" -C "$scratch"
        mapfile -t headers < <(ls "$scratch/daemon/sdk")
        lost=
        # A new major version may take anything away.
        ! grep -qxF "$(grep '^#define MR_PLUGIN_ABI_MAJOR' daemon/sdk/plugin.h)" "$scratch/daemon/sdk/plugin.h" ||
                lost=$(comm -23 <(offers "$scratch/daemon/sdk" "${headers[@]}") <(offers daemon/sdk "${headers[@]}") | head -n 20)
        verdict "$name" "$lost"
else
        verdict "$name # SKIP it needs a full clone" ""
fi
