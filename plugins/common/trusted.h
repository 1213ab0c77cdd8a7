#pragma once

/* Files of trusted certificates. A node does not trust the issuers of a chain. Releases before 0.4
 * did, and a server may depend on that. So their nodes keep the issuers until an approval, and a
 * note of each node lists what is still kept. */

#include "facts.h"
#include "part.h"

#define TRUSTED_FILE_PREFIX "trusted-"

/* The content of a file with all certificates in `trusted`, a list of TrustedCertificate. Its name
 * must end in ".crt". If a Secret is missing, the file waits for it. */
const char *trusted_certificates_text(MrArena *arena, const MrFacts *facts, const MrList *trusted);
/* A name for the file with that text. Stored connectors refer to it, so it never changes. */
const char *trusted_certificates_file(MrArena *arena, const char *text);

typedef struct TrustedOwner {
        const MrResource *resource;
        /* A node that has such files has this text in one of its settings. Only those nodes need
         * the note. NULL: any node may have them. */
        const char *sign;
} TrustedOwner;

/* Removes the issuers from those files. Call it once, after adding all files and workloads. */
void trusted_certificates_narrow(TrustedOwner owner, const MrFacts *facts, MrParts *parts);
