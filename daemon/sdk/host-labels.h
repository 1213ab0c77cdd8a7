#pragma once

/* 'millctl host add' keeps this label on its Hosts until all of them are connected. No host is
 * chosen for a node while any Host has it. */
#define MR_ADDING_LABEL "millrace.io/adding"
