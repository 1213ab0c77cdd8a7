#!/bin/bash
# (e) The CPU time of verbs and passes at a size, beside that at a tenth of it, and the longest turn of the daemon's loop. Arguments
# such as brokers=400 select axes of growth.c. A step of a few milliseconds is mostly noise, so 20 ms are free.
. "$(dirname "$0")/lib.sh"

export MILLRACE_SOURCE=$bench/../.. MILLRACE_PLUGINS=${MILLRACE_BUILD:=$bench/../../build}
folder=$(mktemp -d) && cd "$folder" || exit
trap 'rm -r "$folder"' EXIT

[ $# -gt 0 ] || set -- brokers=200 listeners=60 acls=5000 users=2000 topics=8000
for pair; do
        axis=${pair%=*} size=${pair#*=}
        for n in $((size / 10)) "$size"; do
                "$MILLRACE_BUILD/tests/bench-growth" "$axis" "$n" >"times-$n" 2>log || die "$(tail -n 3 log)"
        done
        while read -r tenth sec _ step; do
                figure_against "(e) $size $axis: $step" "$sec" s "$tenth" 15 0.02
        done < <(cut -d' ' -f1 "times-$((size / 10))" | paste -d" " - "times-$size")
        read -r _ turn step < <(sort -k2,2gr "times-$size")
        figure "(e) $size $axis: longest turn, in $step" "$turn" s 1
done
