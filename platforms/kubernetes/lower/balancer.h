#pragma once

/* A cloud gives a load balancer a public address unless an annotation of its Service asks for a
 * private one. One Service without it would open the listener to the internet. */

#include "lower.h"

/* A new map of those of the annotations that make a load balancer private, or NULL. */
MrTree *balancer_private_annotations(const MrTree *annotations);
/* Gives the Service the private annotations of its siblings. */
void balancer_keep_private(Lowering *lowering, const MrService *service, MrTree *body);
