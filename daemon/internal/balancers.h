#pragma once

/* A key in the options of a service with a load balancer: {ANNOTATION: {VALUE: null}} of all that
 * the spec gives to any service of the same listener. A platform keeps the service as private as
 * the most private of those. */
#define MR_SIBLING_ANNOTATIONS "siblingAnnotations"
