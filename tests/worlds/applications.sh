# What the scenarios of the cluster "applications" share.
. "$worlds/../stack/applications.sh"

listener() { status "listeners[] | select(.name == \"$1\").bootstrapServers"; } # NAME
with_password() { local name && for name; do wait_for 30 "the Secret" application_with_password "$name" "$(listener scram)" || return; done; } # USER...
with_certificate() { local name && for name; do wait_for 30 "the Secret" application_with_certificate "$name" "$(listener mtls)" || return; done; } # USER...
are_ready() { millctl wait "$@" --timeout 4m; } # KIND/NAME...

# The application "admin" is anonymous, and so a super user.
applications_up() {
        applications_start && application_anonymous admin "$bootstrap" && are_ready kafkatopic/orders kafkauser/{shop,till} &&
                with_password shop && with_certificate till
}
acls_name() { prints "$*" applications_ask principals admin; } # PRINCIPAL...
close_windows() { annotate kafka my-cluster "millrace.io/roll-windows=* * * * * ? 2199"; }
open_windows() { annotate kafka my-cluster millrace.io/roll-windows-; }
rolled() { millctl wait kafka/my-cluster --timeout 20m && has_restarted "$1"; } # PROCESSES
