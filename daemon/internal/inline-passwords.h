#pragma once

/* What millrace masks in print stays out of the files and command lines that others can read. */

#include "frozen-text.h"
#include "part.h"

/* Whether the user has written a password into the spec of the workload's resources. */
bool mr_workload_has_password(const MrWorkload *workload);
bool mr_text_has_password(const char *text);
/* Returns the text of FROZEN_OPTIONS_FILE with one more option. `text` may be NULL. */
const char *mr_options_file_add(MrArena *arena, const char *text, const char *option);
