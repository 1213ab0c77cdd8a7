#pragma once

/* `millctl adopt`. It writes resources and sets an annotation. The daemon moves the nodes. */

#include "ctl/follower.h"
#include "ctl/verbs/adopt/translate/translate.h"
#include "kafka/trees.h"

#define ADOPT_CLUSTER_LABEL "metadata.labels[\"strimzi.io/cluster\"]"

static inline const char *adopt_text(const MrTree *tree, const char *path) {
        return mr_tree_find_string(tree, path);
}

/* resources.c */

/* One resource, or for a NULL name their list. *ret stays NULL if it does not exist. */
int adopt_get(Ctl *ctl, const char *kind, const char *name, MrTree **ret,
              MrError *err) _must_check_;
/* Adds the pools of other clusters to a map: name → cluster. */
int adopt_other_pools(Ctl *ctl, const char *cluster, MrTree *pools, MrError *err) _must_check_;
/* Whether the user has made the Secret CLUSTER-SUFFIX. Returns 1, 0 or an error. */
int adopt_secret_is_users(Ctl *ctl, const char *cluster, const char *suffix,
                          MrError *err) _must_check_;
/* Writes that Secret, unless it is the user's or there are no values. */
int adopt_secret_write(Ctl *ctl, const char *cluster, const char *suffix, const MrTree *values,
                       MrError *err) _must_check_;

/* brokers.c */

/* Adds the values of the Secret CLUSTER-login to a map. `login` is a translation's. */
int adopt_login_convert(const MrTree *login, MrTree *values, MrError *err) _must_check_;
/* Returns `live` of TranslateArgs, which the caller frees. */
MrTree *adopt_brokers_ask(Ctl *ctl, const MrTree *login, const MrTree *values);

/* inspect.c */

typedef struct Inspection {
        Translation translation;
        MrTree *login;       /* the values of CLUSTER-login */
        MrTree *unconsented; /* host, or "" → the services that only root's login has read */
} Inspection;

/* Reads the hosts in the keys of `names`, or all if it is empty, and asks the brokers. */
int inspection_run(Ctl *ctl, const MrTree *names, TranslateArgs args, Inspection *ret,
                   MrError *err) _must_check_;
/* Prints the report. Fails if something blocks. */
int inspection_report(Ctl *ctl, const Inspection *inspection, MrError *err) _must_check_;
void inspection_done(Inspection *inspection);
/* Whether the operands accept these resources. They know the releases and the options. */
int adopt_check_text(const Registry *registry, const MrBuf *text, MrError *err) _must_check_;
int adopt_inspect(Ctl *ctl, char **hosts, size_t n, MrError *err) _must_check_;

/* consent.c */

int adopt_groups_check(const char *groups, MrError *err) _must_check_;
/* The two commands that run on the services' own host. */
int adopt_consent(Ctl *ctl, char **services, size_t n, MrError *err) _must_check_;
int adopt_revoke(Ctl *ctl, char **services, size_t n, MrError *err) _must_check_;
/* Completes a host's answer to Inspect, if root can log in there. */
void adopt_read_withheld(Ctl *ctl, MrTree *answer, MrTree *unconsented);
/* Consents on each host to the adoption of the cluster's services. */
int adopt_give_consents(Ctl *ctl, const MrTree *kafka, const Inspection *inspection,
                        MrError *err) _must_check_;

/* steps.c. After a timeout, the result is -ETIME. */

/* Whether the status shows a cluster that millrace runs outside an adoption. */
bool adopt_is_ordinary(const MrTree *kafka);
/* Asks for the adoption, and prints the progress until all nodes have moved. */
int adopt_request(Ctl *ctl, const char *name, MrError *err) _must_check_;
/* Approves a new attempt while `may_retry` says that the failure is older than the command. A later
 * failure is an error. */
int adopt_handle_failure(const Follower *kafka, bool *may_retry, MrError *err) _must_check_;
/* What only the user can end, or NULL. */
const char *adopt_obstacle(const MrTree *kafka);
void adopt_print_end(Ctl *ctl, const char *name, const char *step);

/* start.c: a NULL name stands for the Kafka in the files of -f. */
int adopt_start(Ctl *ctl, const char *name, MrError *err) _must_check_;
