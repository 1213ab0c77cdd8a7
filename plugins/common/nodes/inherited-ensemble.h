#pragma once

/* spec.inherited.zookeeper: an ensemble that ran before millrace adopted its cluster. */

#include "fact-list.h"
#include "facts.h"

#define INHERITED_ENSEMBLE "spec.inherited.zookeeper"

typedef struct InheritedMember {
        int64_t id, client_port;
        const char *host, *service, *data_dir, *data_log_dir;
        const char *server; /* NULL: it ran standalone */
        MrPairs config;
} InheritedMember;

typedef struct InheritedEnsemble {
        const char *connect; /* NULL: nothing is inherited */
        int64_t tls_port;
        MrPairs config;
        MrStrings files;
        MR_LIST_OF(InheritedMember) members; /* by ordinal; none if it is external */
} InheritedEnsemble;

extern const MrField inherited_ensemble_fields[];
int inherited_ensemble_rule(const void *object, MrError *err);

InheritedEnsemble inherited_ensemble(const MrResource *resource, MrArena *arena);
size_t inherited_ensemble_size(const MrResource *resource);
/* Whether the brokers use an ensemble that millrace does not run. */
bool inherited_ensemble_is_external(const MrResource *resource);
/* "/kafka", or "". */
const char *inherited_chroot(const MrResource *resource);
/* The quorum port and the election port of a server line. */
void inherited_server_ports(const char *server, int64_t ret[2]);
