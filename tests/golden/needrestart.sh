#!/bin/bash
# needrestart evaluates our file as Perl, and asks the first pattern in override_rc that matches a unit whether to restart it.
# level: short
. "$(dirname "$0")/../lint/tap.sh"

with_answer() { # ANSWER UNIT...: prints the units that get it
        perl -e 'our %nrconf = (override_rc => {qr(^dbus) => 0});
                do "./packaging/needrestart/millrace-nodes.conf" // die $@ || $!;
                my $answer = shift;
                for my $unit (@ARGV) {
                        my ($pattern) = grep { $unit =~ $_ } sort keys %{$nrconf{override_rc}};
                        print "$unit\n" if $answer == ($pattern ? $nrconf{override_rc}{$pattern} : 1);
                }' "$@"
}
nodes=()
for template in "$build"/units/*@.service; do nodes+=("$(basename "$template" .service)other_c-a-0.service"); done

verdict "needrestart restarts no class of node" "$(with_answer 1 "${nodes[@]}" dbus.service)"
verdict "needrestart still restarts the daemons and a user's own Kafka" "$(with_answer 0 millraced.service millrace-hostd.service kafka.service)"
