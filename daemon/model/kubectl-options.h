#pragma once

/* For each change that millrace makes or advises with kubectl. Flux removes the fields of each
 * manager whose name begins with "kubectl". packaging/kubectl-millrace uses the same name. */
#define KUBECTL_MANAGER "--field-manager=millctl"
#define KUBECTL_ANNOTATE "kubectl annotate " KUBECTL_MANAGER " --overwrite"
