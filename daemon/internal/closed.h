#pragma once

/* How an operand keeps clients out while some nodes run as before. A shared object normally serves
 * both the old and the new spec during a roll. */

/* No pod has this label, so a selector with it matches nothing. A shared Service keeps it until the
 * roll ends. */
#define MR_CLOSED_LABEL "millrace.io/closed"
/* On a firewall: ports, separated by commas, that admit only the peers that both specs admit. A
 * port with a suffix admits the peers of one spec. A shared Service heeds only MR_STRICT_OLD. */
#define MR_STRICT_PORTS_ANNOTATION "millrace.io/strict-ports"
#define MR_STRICT_OLD ":old"
#define MR_STRICT_NEW ":new"
/* On a Service, as the last entry: it targets the port's number, because old pods lack its name. */
#define MR_STRICT_NUMBER ":number"
