#pragma once

/* Runs the user's own kubectl, with the user's rights. */

#include "ctl/verbs/recover/pod.h"
#include "ctl/verbs/recover/recover.h"

#define KUBECTL_WORDS(...) ((const char *const[]){__VA_ARGS__, NULL})

/* Finds kubectl or oc, and fixes its context, which the user may switch meanwhile. */
int kubectl_find(Recovery *recovery, MrError *err) _must_check_;
/* The error has what kubectl printed. `ns` NULL: the cluster's. `out` may be NULL. */
int kubectl_run(const Recovery *recovery, const char *ns, const char *const *words, MrBuf *out,
                MrError *err) _must_check_;
/* The same for a command that prints JSON. Without output, `*ret` stays NULL. */
int kubectl_read(const Recovery *recovery, const char *ns, const char *const *words, MrTree **ret,
                 MrError *err) _must_check_;
/* As login_run(): for input and output of any size, and with errors on the user's terminal. */
int kubectl_stream(const Recovery *recovery, Login *login, const char *const *words, int input,
                   MrError *err) _must_check_;
/* Replaces `ret` with the node's objects, also after a failure. */
int kubectl_get_node(const Recovery *recovery, const RecoveryNode *node, PodObjects *ret,
                     MrError *err) _must_check_;
