#pragma once

/* Reads and writes whole files. Reads have a size limit. Writes are atomic: a reader sees the old
 * content or the new, never a part. */

#include <sys/types.h>

#include "sdk/buf.h"
#include "sdk/error.h"

/* Appends the content of a regular file to `out`. More than `max` bytes is MR_INVALID; a missing
 * file is -ENOENT. */
int read_file_capped(const char *path, size_t max, MrBuf *out, MrError *err) _must_check_;
/* The same for a file of YAML that kubectl could read. UTF-16 arrives as UTF-8. */
int read_file_text(const char *path, size_t max, MrBuf *ret, MrError *err) _must_check_;
/* Like read_file_capped(), but maps the file instead of copying it. The file must not be written
 * while it is mapped. An empty file leaves *ret unchanged, so zero it first. Release the mapping
 * with read_file_unmap(). */
typedef struct FileMap {
        void *data;
        size_t size;
} FileMap;
int read_file_mapped(const char *path, size_t max, FileMap *ret, MrError *err) _must_check_;
void read_file_unmap(FileMap *file);
/* Writes through a temporary dot file next to `path`. Only this program may have write access to
 * the directory. */
int write_file_atomic(const char *path, const void *data, size_t size, mode_t mode,
                      MrError *err) _must_check_;
