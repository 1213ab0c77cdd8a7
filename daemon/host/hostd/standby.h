#pragma once

/* The sealed copy of the daemon's state on a standby host. hostd stores it and never opens it. */

#include "sdk/error.h"

/* Stores one part, the JSON {brain, serial, since, key_id, offset, size, content}. The last part
 * replaces the copy. */
int host_standby_store(const char *root, const char *text, MrError *err) _must_check_;
/* Called when a term begins, and when the state has gone back. The next copy may be older than the
 * last one, so that is kept under a second name. */
void host_standby_keep_previous(const char *root);
