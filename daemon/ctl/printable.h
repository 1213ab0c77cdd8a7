#pragma once

#include <stdbool.h>
#include <stdio.h>

/* Returns a stream that passes text on to `file`, so that text from Kafka or a resource cannot
 * control a terminal. It writes each control character but newline and tab as "\u001b", which
 * means the same in JSON and YAML. Closing it leaves `file` open. */
FILE *printable_stream(FILE *file, bool is_buffered);
