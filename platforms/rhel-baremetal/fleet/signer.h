#pragma once

/* The platform's slot `sign`: a queue of certificate requests for the hostd of the daemon's own
 * machine. Each call there runs a command, so only a few are under way. */

#include "fleet.h"

typedef struct Signer Signer;

int signer_new(sd_event *event, Fleet *fleet, Signer **ret) _must_check_;
/* Answers the requests that still wait. Free the fleet first: that ends the calls under way. */
Signer *signer_free(Signer *signer);
void signer_add(Signer *signer, const MrSignRequest *request, MrSigned done, void *userdata);
