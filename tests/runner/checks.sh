#!/bin/bash
# The shared checks do not take a failed query for the expected answer.
# level: short
. "$(dirname "$0")/../stack/lib.sh"
host() { :; }

error() { echo "$1" >&2 && false; } # TEXT
status_of() { "$@" >&2; echo $?; }  # CMD...

check "refuses passes on the expected error" refuses denied error "access is denied"
check "refuses fails on another error" prints 1 status_of refuses denied error "timed out"
check "refuses fails when the command succeeds" prints 1 status_of refuses denied echo denied
check "refuses fails without an expected text" prints 1 status_of refuses "" error denied

check "says finds its text among the errors" says warning sh -c 'echo a warning >&2'
check "says fails without its text" refuses "is not in" says ready echo waiting
check "says fails with its command" refuses "status 1" says ready error "not ready"

check "is_absent accepts the answer of kubectl" is_absent error 'Error from server (NotFound): pods "a" not found'
check "is_absent accepts the answer of millctl" is_absent error 'there is no Kafka a in namespace default'
check "is_absent fails when the object exists" refuses "it exists" is_absent echo pod/a
for text in "connection refused" "there is no resource kind kafak" "Error from server (NotFound): the server could not find the requested resource"; do
        check "is_absent fails on '$text'" refuses "the query failed" is_absent error "$text"
done

check "two texts differ" differs a b
check "equal texts do not differ" refuses "it is still" differs a a
check "a failed query does not differ from the old value" refuses "is empty" differs a "$(false)"
check "a new value does not differ from a failed query" refuses "is empty" differs "$(false)" a
check "two failed queries are not the same" refuses "is empty" same "$(false)" "$(false)"

check "prints_nothing passes for a command without output" prints_nothing true
check "a failed query does not count as empty" refuses "status 1" prints_nothing false
check "a failed query does not count as empty after a filter" refuses "status 1" prints_nothing eval 'false | matching a'
check "a query with output does not count as empty" refuses "'a'" prints_nothing echo a

check "count_of counts the lines that match" prints 2 count_of a printf 'a\nb\nab\n'
check "count_of counts no line in an empty output" prints 0 count_of '' true
check "a failed query has no count" refuses "expected: 0" same 0 "$(count_of a false)"

check "lacks passes when the output does not have the pattern" lacks secret -- echo text
check "a search for a secret fails with it" refuses "a secret" lacks secret -- echo a secret
check "a search for a secret fails when its source does" refuses "nothing to search" lacks secret -- sh -c 'echo text; false'
check "a search for a secret fails on an empty source" refuses "nothing to search" lacks secret -- true
check "a search for a secret fails without its patterns" refuses /nowhere lacks -f /nowhere -- echo text
