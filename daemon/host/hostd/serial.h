#pragma once

/* The serial of the brain's state; see sdk/fact-keys.h. */

#include "sdk/tree.h"

/* Sets the serial among the facts of the host. `brain` is as in the answer to Observe. */
void host_serial_observe(const char *root, const MrTree *brain, MrTree *host);
/* Admits the caller of a request {brain, serial, since, …}, and stores its serial durably. Refuses
 * a lower one of the same term. Removes these three members. */
int host_serial_admit(const char *root, MrTree *request, MrError *err) _must_check_;
/* The method Advance, whose request has no other members. */
int host_serial_advance(const char *root, const char *text, MrError *err) _must_check_;
