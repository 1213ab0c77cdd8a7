#pragma once

/* The class-data archive of an image. Java loads it as code, so only the image may supply it: it is
 * as trustworthy as the jars beside it, and no node ever writes one. Java ignores an archive of
 * another runtime or of other jars. */

#include "launch.h"

/* Sets launch->archive to /opt/SOFTWARE/SOFTWARE.jsa, if this start can use it. */
void archive_choose(const char *run_directory, Launch *launch);
/* The node has started, so the next container of this pod may use the archive too. */
void archive_confirm(const char *run_directory);
/* The jars of `libs` in the order that such an archive needs. The caller frees the text. */
char *archive_class_path(const char *libs);
