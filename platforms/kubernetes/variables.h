#pragma once

/* Environment variables that configure all clusters. */

#include "error.h"
#include "tree.h"

#define PULL_POLICY "^(Always|IfNotPresent|Never)$"
#define PULL_POLICY_FORM "Always, IfNotPresent or Never"

/* Merges one "NAME=VALUE" into the host facts. Ignores empty and unknown variables. Fails with
 * MR_INVALID for a bad value. */
int variable_read(const char *variable, MrTree *ret_host, MrError *err) _must_check_;
/* Returns 1 for "true" and 0 for "false", in any case. Fails with MR_INVALID otherwise. */
int variable_switch(const char *name, const char *text, MrError *err) _must_check_;
/* Splits at commas and whitespace. The caller frees the list. */
MrTree *variable_names(const char *text);

/* Sets the facts that depend on the Kubernetes version, such as "1" and "34+". */
void variable_note_release(MrTree *host, const char *major, const char *minor);
