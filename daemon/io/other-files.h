#pragma once

/* A folder also has the files of other programs, such as values.yaml and docker-compose.yml. */

#include "model/registry.h"

/* Whether a file is valid YAML without anything like a resource. */
bool other_file_is(const Registry *registry, const char *path);
/* Whether a file is the template of a Helm chart, or is invalid YAML with the resources or values
 * of other programs. */
bool other_file_is_unreadable(const char *path);
