#pragma once

/* Messages name commands of millctl. If the daemon runs in a pod, their readers have the kubectl
 * plugin instead. So each message is rewritten where it leaves for such a reader. */

#include <stdbool.h>

#define COMMAND_MILLCTL "millctl"
#define COMMAND_PLUGIN "kubectl millrace"

/* Patterns of verbs: those that need the user's kubectl, and all that the plugin takes. */
#define VERBS_WITH_KUBECTL                                                                         \
        "annotate|apply|decline|delete|edit|logs|migrate|pause|procedure|resume|scale|start|stop"
#define VERBS_OF_PLUGIN                                                                            \
        VERBS_WITH_KUBECTL                                                                         \
        "|approve|bundle|crd|delete-data|describe|explain|get|help|hold|kafka"                     \
        "|init|list|plan|rebalance|release|restart|review|secret|start-empty"                      \
        "|top|version|wait|withdraw|client-config"

/* Whether this process runs in the daemon's container. */
bool command_is_in_pod(void);

/* Replaces each `from` that one of `verbs` follows. The caller frees the result. */
char *command_rename(const char *text, const char *from, const char *to, const char *verbs);

/* A message for a status or an event in the API server, and the reverse. The caller frees the
 * result, which is NULL for NULL. */
char *command_for_cluster(const char *message);
char *command_from_cluster(const char *message);
