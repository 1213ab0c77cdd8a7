#pragma once

/* A machine must have room for the requests of a node. A template with a request that fits nowhere
 * is harmless until the process ends, and then the node stays down. So a template gets a higher
 * request only when the machine has granted it to the running process, or in the node's turn. No
 * such turn begins while another node still waits for room.
 *
 * This concerns only platforms that report MR_NEXT_LIMITS_KEY. Pure. */

#include "order.h"

/* Applies these rules to the steps of all nodes. */
void room_hold_templates(Order *order);
