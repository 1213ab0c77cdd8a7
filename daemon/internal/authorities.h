#pragma once

/* How long a CA lasts, is kept and is trusted. */

/* The default life of a CA. It is long, because all clients need the ca.crt of each renewal. */
#define MR_AUTHORITY_DAYS 3650

/* The next two are annotations in the tags of a CA.
 * With "false", the CA goes with its resource although claims of that stay: */
#define MR_KEPT_WITH_CLAIMS "millrace.io/kept-with-claims"
/* For how many days a replaced key stays trusted after it has stopped signing. Without this, it
 * stays until its certificate expires. */
#define MR_FORMER_DAYS "millrace.io/former-days"

/* A key of MrKept, and a note of the stored secret: the cluster was deleted, and only its claims
 * still own the copy. */
#define MR_LEFT_NOTE "millrace.io/left"
