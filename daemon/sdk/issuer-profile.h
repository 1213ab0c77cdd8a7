#pragma once

/* A text in an entry of MR_ISSUERS_FACT: the issuer's profile. A request names it in Microsoft's
 * extension for a template, as certmonger's do, because AD CS reads it only there. */
#define MR_ISSUER_PROFILE "profile"
#define MR_ISSUER_PROFILE_OID "1.3.6.1.4.1.311.20.2"
/* A list in that entry: the namespaces that may use the issuer. Without it, all may. */
#define MR_ISSUER_NAMESPACES "namespaces"
