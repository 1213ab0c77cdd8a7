#!/bin/bash
# The commands of a released millctl keep their effect, and previews and lists change nothing.
# level: short
. "$(dirname "$0")/../lint/tap.sh"

run() { errors_of python3 tests/golden/commands.py "$1" "$(realpath "$build")"; }

verdict "each verb, command and option in the help of c7aa1b46 is still taken" "$(run released-options)"
verdict "the commands of c7aa1b46 send the same requests from a terminal, without a prompt" "$(run released-effects)"
verdict "a daemon of an older release gets no request" "$(run older-daemon)"
verdict "a preview or a list names the data and changes nothing" "$(run previews)"
verdict "wait fails during an outage, and waits for what is held back unless it is asked only for Ready" "$(run waits)"
verdict "apply prints once each warning of the plan that the status lacks" "$(run applies)"
verdict "stop names its cluster in the request and follows it, and start removes the request" "$(run stops)"
verdict "logs names the command of kubectl where there is no journal" "$(run logs)"
verdict "describe shows the details of a verdict once" "$(run details)"
verdict "plan fails for a spec that cannot be planned" "$(run plans)"
verdict "wait fails without its timeout where only the user can help, and nowhere else" "$(run obstacles)"
verdict "relocate tells an absent cluster from another 404" "$(run absent)"
verdict "a command that follows long work fails at once while a pause or an undo holds it" "$(run held-requests)"
verdict "each verb that takes a cluster asks for the same one with each form of its name" "$(run cluster-names)"
verdict "a missing kind, a short kind and a verb of another tool get a hint" "$(run habits)"
