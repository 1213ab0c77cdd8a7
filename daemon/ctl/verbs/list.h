#pragma once

/* The lists of `millctl list`. Each is defined beside the verbs that change it, and only reads. */

#include "ctl/ctl.h"

typedef struct Listing {
        const char *name, *doc;
        int (*print)(Ctl *ctl); /* returns the exit code */
} Listing;

extern const Listing listings[]; /* NULL name at the end */

int list_approvals(Ctl *ctl);
int list_holds(Ctl *ctl);
int list_kubeconfigs(Ctl *ctl);
int list_reasons(Ctl *ctl);
int list_retained(Ctl *ctl);
int list_set_aside(Ctl *ctl);
