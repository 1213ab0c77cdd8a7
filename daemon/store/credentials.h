#pragma once

#include "store/store.h"

/* Whether a generated secret holds the password or the certificate of a user. Deleting such a
 * secret asks for new credentials. Secrets of earlier versions name no owner, so the keys tell. */
bool store_secret_is_of_user(Store *store, const char *ns, const char *name);
/* The current certificates in the generated secrets of the resource with this key: a map from a
 * secret's name to its PEM. The caller frees it. */
MrTree *store_certificates_of(Store *store, const char *ns, const char *owner);
/* Renames secrets with their notes, all or none. One that is missing is skipped. Fails if a new
 * name is taken. */
int store_secrets_rename(Store *store, const char *ns, const char *const *from,
                         const char *const *to, size_t n, MrError *err) _must_check_;
