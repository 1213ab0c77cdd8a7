#pragma once

/* Reads an answer of the API server: an object, a list of objects, or an event of a watch.
 *
 * The server stores JSON that our reader refuses, such as a number beyond 64 bits or a NUL
 * character. Such a value is left out, and its object gets MR_UNREADABLE in its metadata. So the
 * object still exists for the daemon, and the other objects are read as usual. */

#include "error.h"
#include "tree.h"

/* The server stores up to 1.5 MiB for an object, and JSON needs up to six bytes for each. */
#define ANSWER_MAX (16U * 1024 * 1024)

/* Returns -EBADMSG if the text is no JSON object at all. */
int answer_read(const char *text, size_t size, MrTree **ret, MrError *err) _must_check_;
