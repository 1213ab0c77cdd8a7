#pragma once

/* A user's certificate needs the advertised hosts. Only the platform knows them, so the
 * core compares the two after lowering. A missing name gives a warning, and blocks nothing. */

#include "part.h"

#define MR_CERTIFICATE_NAMES "ListenerCertificateNames"

typedef struct MrNameCheck {
        const char *where;             /* begins the message */
        const char *secret, *key;      /* a key that ends with MR_AS_BASE64 has a keytab */
        MrPairs hosts;                 /* who advertises it → a host, or a reference to one */
        const struct MrResource *task; /* gets the warning; NULL: the resource of the parts */
        /* The core sets these: */
        const char *warning;
        struct MrNameCheck *next;
} MrNameCheck;

/* The strings are borrowed, and must live as long as the parts. */
void mr_parts_check_names(MrParts *parts, MrNameCheck check);
/* The first one, or NULL. */
MrNameCheck *mr_parts_name_checks(const MrParts *parts);
