# The results of test programs, as TAP.

# Reads meson's log. A fuzz target prints no results and is one test.
programs_as_tap() {
        jq -r '"@program \(.name | sub(".* / "; ""))", .stdout // "", "@result \(.result)",
                (select(.result != "OK") | .stderr // "" | split("\n") |
                        .[:25][], .[25:][-25:][] | "@error \(.)")' | awk '
                function result(word, text) {print word " - " name ": " text; ran++; why = ""}
                $1 == "@error" {print "# " substr($0, 8); next}
                $1 == "@program" {name = $2; ran = bad = planned = 0}
                /^\[=+\] .*Running [0-9]+ test/ {planned += $(NF - 1)}
                /^# SKIP / {why = substr($0, 8)}
                / test\(s\)/ {next}
                /\[ +OK \] / {result("ok", $NF)}
                /\[  FAILED  \] / {result("not ok", $NF); bad++}
                /\[  SKIPPED \] / {result("ok", $NF " # SKIP " why)}
                $1 == "@result" && !bad {
                        if ($2 != "OK") result("not ok", "ended with " $2)
                        else if (ran < planned) result("not ok", "planned " planned " tests, ran " ran)
                        else if (!ran) result("ok", "passes")
                }'
}
