#pragma once

/* The annotation in which a client-side `kubectl apply` keeps the applied document. */
#define STORE_LAST_APPLIED "kubectl.kubernetes.io/last-applied-configuration"
