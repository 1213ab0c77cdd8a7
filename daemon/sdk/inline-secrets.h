#pragma once

/* Finds passwords that a user wrote into a resource, by their names and their places in URLs. */

#include "tree.h"

/* How the text begins that stands for a secret value. */
#define MR_SECRET_MASK "(masked "

/* `lead` is the text before the value: "db.password=". */
typedef void (*MrSecretFound)(const char *name, const char *lead, const char *value,
                              void *userdata);

/* Whether a value of this name, or at this path, is a password or the like. */
bool mr_is_secret_name(const char *name);
void mr_find_secrets(const MrTree *tree, MrSecretFound found, void *userdata);

/* Adds the Secrets and ConfigMaps that a spec names, unless they are optional, to the map `found`
 * as {KIND: {NAME: {KEY: null}}}. */
void mr_find_references(const MrTree *spec, MrTree *found);
