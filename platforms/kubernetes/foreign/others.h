#pragma once

/* Keeps the clusters of another operator out of scope, with their pools and tenants. The core sees
 * only those of shown.h, and the others get an event. A cluster is foreign while a foreign pod,
 * Service or claim exists for it; see sdk/foreign.h. */

#include "kubernetes/resources/follow.h"

/* An API server drops an Event after an hour. */
#define OTHERS_REPEAT_USEC (1800 * SEC)

/* Whether a foreign object of this kind makes its cluster foreign. */
bool others_watch(const ApiKind *kind);
/* Sets platform->follow->others, unless no kind of cluster is followed. */
int others_open(MrPlatform *platform, MrError *err) _must_check_;
Others *others_free(Others *others);

/* The functions below accept NULL. */

/* As watches_state(). */
int others_state(const Others *others, MrTree *unseen, MrError *err);
/* Whether foreign objects are listed, and the resources that waited for that are reported. */
bool others_are_known(const Others *others);
/* Whether the resource is foreign, or may be. */
bool others_have(const Others *others, const Watched *watched);
/* Has all resources checked again soon. */
void others_review(Others *others);
