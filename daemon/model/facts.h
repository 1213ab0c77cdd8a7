#pragma once

/* The builder behind mr_facts_*. The engine fills one MrFacts per pass, and the pure stages read
 * it. Trees and resources are borrowed and must outlive the facts. Strings are copied. */

#include "../sdk/facts.h"

MrFacts *facts_new(int64_t now_sec, const char *platform);
MrFacts *facts_free(MrFacts *facts);
DEFINE_CLEANUP(MrFacts *, facts_free);

void facts_add_resource(MrFacts *facts, const MrResource *resource);
/* The same facts, with other members of this kind for one owner. `kind` may be NULL. The result
 * borrows from `facts`, and a review's remarks in it are dropped. */
MrFacts *facts_vary(const MrFacts *facts, const MrKind *kind, const char *owner,
                    const MrResource *const *members, size_t n);
void facts_vary_done(MrFacts *varied);
/* Supplies the users' Secrets that were not added. There may be thousands, and a pass reads few. */
typedef const MrResource *(*FactsFindSecret)(const void *finder, const char *name);
void facts_set_secret_finder(MrFacts *facts, FactsFindSecret find, const void *finder);
void facts_add_secret(MrFacts *facts, const char *name, const char *key, const char *value);
/* Borrows the map of one observed node; see MrObservation.nodes. */
void facts_add_node(MrFacts *facts, const char *node, const MrTree *observed);
void facts_set_view(MrFacts *facts, const char *probe, const MrTree *view);
/* Sets the view of a tenant, which the facts then own. */
void facts_take_system(MrFacts *facts, MrTree *take_view);
/* `claims` is the map of MrObservation, keyed "NS/CLAIM"; the facts answer for the one namespace.
 */
void facts_set_claims(MrFacts *facts, const char *ns, const MrTree *claims);
/* The output of a pass of a review; see internal/assumed.h. */
struct MrAssumed facts_assumed_new(void);
void facts_assumed_done(struct MrAssumed *assumed);
void facts_set_host(MrFacts *facts, const MrTree *host);
/* Annotations of a generated secret. */
void facts_annotate(MrFacts *facts, const char *secret, const char *key, const char *value);
const char *facts_annotation(const MrFacts *facts, const char *secret, const char *key);
/* Whether the facts hold values or annotations of this generated secret. */
bool facts_is_made(const MrFacts *facts, const char *secret);
/* Whether a user wrote values of this secret. A Secret with only annotations is a request. */
bool facts_is_written(const MrFacts *facts, const char *secret);
/* The data looked up since the list was last cleared, as sorted pairs such as "Secret/NAME" →
 * "Secret". Generated secrets already in the facts are omitted. */
const MrPairs *facts_lookups(const MrFacts *facts);
void facts_clear_lookups(MrFacts *facts);
/* The other resources that were looked up by name, in the same form. It is never cleared. */
const MrPairs *facts_read_resources(const MrFacts *facts);
void facts_remember(MrFacts *facts, const char *key, const char *value);
/* The resources that were added. */
size_t facts_resources(const MrFacts *facts);
const MrResource *facts_resource_at(const MrFacts *facts, size_t i);
/* Converts all facts except resources to a tree, and back. The tree must outlive facts made from
 * it. */
MrTree *facts_to_tree(const MrFacts *facts);
MrFacts *facts_of_tree(const MrTree *tree);
/* How many seconds a day of a certificate's life lasts; 0: as many as a real one. */
void facts_set_day(MrFacts *facts, int64_t sec);
int64_t facts_day(const MrFacts *facts);
/* A text of an entry in MR_ISSUERS_FACT, or NULL. */
const char *facts_issuer(const MrFacts *facts, const char *issuer, const char *key);
/* A certificate cache from earlier passes. It is borrowed, and opaque to the model. */
struct CertificateMemo;
void facts_set_certificate_memo(MrFacts *facts, struct CertificateMemo *memo);
struct CertificateMemo *facts_certificate_memo(const MrFacts *facts);
