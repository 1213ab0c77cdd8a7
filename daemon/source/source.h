#pragma once

/* Resources from files: a directory that is watched, read-only for the API. A file with an error
 * only adds protections to what it held before. A file that goes away takes its resources
 * with it, after a grace time. */

#include <systemd/sd-event.h>

#include "io/clocks.h"
#include "model/registry.h"
#include "store/store.h"

typedef struct Source Source;

int source_new(sd_event *event, const char *directory, const Registry *registry, Store *store,
               Source **ret, MrError *err) _must_check_;
Source *source_free(Source *source);
DEFINE_CLEANUP(Source *, source_free);
/* Sets the length of grace times that begin from now on. It is 0 until then. */
void source_set_grace(Source *source, int64_t grace_sec);
/* No grace time ends while these clocks differ. They are borrowed. */
void source_set_clocks(Source *source, const Clocks *clocks);
/* Reads everything; `again`: also files that did not change. */
int source_scan(Source *source, bool again, MrError *err) _must_check_;
/* How many files hold an error now. */
size_t source_errors(const Source *source);
/* Whether a refused file may have this resource. Without `name`, any of its namespace counts. */
bool source_may_have(const Source *source, const char *kind, const char *ns, const char *name);
/* See `add_refused` in EngineArgs. */
void source_add_refused(const Source *source, MrTree *refused);
/* Those errors as a list of maps {path, message}. The caller frees it. */
MrTree *source_list_errors(const Source *source);
/* Whether a member of the resource with this key is only in a file that was refused at the start.
 */
bool source_lacks_member(const Source *source, const char *owner);
