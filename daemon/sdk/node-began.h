#pragma once

/* In the map of an observed node: when its process began, by any clock. A pid can repeat after a
 * reboot. */
#define MR_BEGAN_KEY "began"
