#!/bin/bash
# The quickstart downloads while it builds. Stand-ins replace its programs, and each run fails before anything is installed.
# level: short
. "$(dirname "$0")/../stack/lib.sh"

stand_in() { printf '#!/bin/bash\ncd %q\n%s\n' "$scratch" "$2" | install -D /dev/stdin "$scratch/$1"; } # PATH COMMANDS
quickstart() { PATH=$scratch/bin:$PATH timeout 120 "$scratch/packaging/quickstart"; }

install -D "$MILLRACE_REPOSITORY/packaging/quickstart" "$scratch/packaging/quickstart"
for program in packaging/metrics-agent tests/stack/host bin/millctl; do
        stand_in "$program" true
done
stand_in bin/id 'echo 0'
stand_in packaging/dependencies '[ "$1" != --wait ]' # refuses to install the package
mkfifo "$scratch/meeting"

stand_in packaging/build 'cat meeting; echo a.deb'
stand_in tests/stack/distribution 'echo >meeting; echo no repository; exit 1'
check "the quickstart downloads during its build, and reports a failed download" refuses "no repository" quickstart

stand_in packaging/build 'cat meeting; echo no compiler >&2; exit 1'
stand_in tests/stack/distribution 'flock lock sh -c "echo >meeting; sleep 300"'
check "the quickstart reports a failed build without waiting for the download" refuses "no compiler" quickstart
check "a failed build ends the quickstart's download" flock -w 60 "$scratch/lock" true
