# What the daemon of an API server holds, and what is left around it. A reading is a folder with one file for each quantity. A file
# *.KiB has a size. Each other file lists things, one a line, so a failure can show which ones are new.

read_daemon() {
        local pid=$(daemon_pid)
        awk '/^(RssAnon|VmSwap):/ {sum += $2} END {print sum; exit !sum}' "/proc/$pid/status" >daemon-memory.KiB &&
                find "/proc/$pid/fd" -ignore_readdir_race -type l -printf '%l\n' >daemon-descriptors &&
                cat "/proc/$pid"/fdinfo/* | matching ^inotify >daemon-inotify &&
                ps -L -o comm= -p "$pid" >daemon-threads &&
                ps -e -o ppid=,args= | awk -v pid="$pid" '$1 == pid' >daemon-children
}

# The daemon locks its store, so this reads a copy.
read_store() {
        local store=$scratch/state.db
        rm -f "$scratch"/copy.db* && cp "$store" "$scratch/copy.db" && cp "$store-wal" "$scratch/copy.db-wal" &&
                python3 -c 'if True:
                import sqlite3, sys
                store = sqlite3.connect(sys.argv[1])
                rows = [(table, *row) for table, in store.execute("SELECT name FROM sqlite_master WHERE type = ?", ["table"]).fetchall()
                        for row in store.execute(f"SELECT * FROM {table}")]
                print(*(row[:3 if row[0] == "remembered" else 4] for row in rows), sep="\n")' "$scratch/copy.db" | cut -c1-150 >store-rows &&
                du -k --apparent-size "$scratch/copy.db" | cut -f1 >store.KiB
}

objects() { kubectl get -o name strimzi,sts,pods,pvc,svc,endpointslices,cm,secrets,sa,pdb,netpol,roles,rolebindings "$@"; } # OPTION...

read_levels() ( # FOLDER
        rm -rf "$1" && mkdir "$1" && cd "$1" || exit
        read_daemon || exit
        metrics | sed '/^#/d; s/ [^ ]*$//' >series && read_store || exit
        objects -A >objects && kubectl get -o name clusterrolebindings >>objects
)

level() { if [[ $1 == *.KiB ]]; then cat "$1"; else wc -l <"$1"; fi; } # FILE
show_levels() { for file in "$1"/*; do echo "${file##*/}=$(level "$file")"; done | xargs; } # FOLDER

# The allocator keeps pages that are partly in use, and SQLite keeps free ones. Nothing else may grow at all.
is_back() { # EARLIER LATER QUANTITY
        local margin=0 earlier later
        case $3 in
        daemon-memory.KiB) margin=1024 ;;
        *.KiB) margin=256 ;;
        esac
        earlier=$(level "$1/$3") && later=$(level "$2/$3") || return
        [ "$later" -gt $((earlier + margin)) ] || return 0
        echo "$3 has grown from $earlier to $later"
        comm -13 <(sort "$1/$3") <(sort "$2/$3") | tail -n 8
        return 1
}

# A probe or a deletion may be under way, so a quantity is back if any reading says so.
returns_to() { # EARLIER QUANTITY
        is_back "$1" "$scratch/levels" "$2" || wait_for 20 "$2" slowly eval "read_levels $scratch/levels && is_back $1 $scratch/levels $2"
}
