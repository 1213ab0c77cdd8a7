# Turns millrace-recover into a string of C.
BEGIN { print "extern const char recovery_script[];\nconst char recovery_script[] =" }
{
        gsub(/["\\]/, "\\\\&")
        printf "\"%s\\n\"\n", $0
}
END { print ";" }
