#pragma once

/* The serial numbers the versions of the daemon's state. Machines keep it, so that the daemon
 * notices when its state has gone back in time.
 *
 * A machine that can keep one has this fact: the last serial that it got in the present term, or 0.
 * It gets the next one from `store_copy` of the platform, as a part with only {serial, since}. The
 * parts of a copy for such a machine have these two members too. The serials before `since` belong
 * to a state that the daemon has lost. */

#define MR_SERIAL "serial"
#define MR_SERIAL_SINCE "since"
