/* Why a resource cannot be ready: its cluster or a certificate authority is missing. */

#include "plugins/kafka/spec/kafka.h"

#include "cluster.h"
#include "plugins/common/nodes/pools.h"
#include "strays.h"

/* Of an authority that is the user's to make, the Secrets that are missing. */
static const char *missing_authority(const MrResource *resource, const char *field,
                                     const char *suffix, const MrFacts *facts, MrArena *arena) {
        const char *key = mr_arena_strf(arena, "%s-%s", resource->name, suffix),
                   *certificate = mr_arena_strf(arena, "%s-cert", key), *wanted = NULL;

        if (!mr_facts_secret(facts, certificate, "ca.crt"))
                wanted = mr_arena_strf(arena, "%s with ca.crt", certificate);
        /* A key may be kept elsewhere once the certificates are signed. */
        if (wanted && !mr_facts_secret(facts, key, "ca.key"))
                wanted = mr_arena_strf(arena, "%s, and %s with ca.key", wanted, key);
        return wanted ? mr_arena_strf(arena,
                                      "spec.%s.generateCertificateAuthority is false; provide "
                                      "your CA: create the Secret %s",
                                      field, wanted)
                      : NULL;
}

static const char *join(MrArena *arena, const char *list, const char *more) {
        return list && more ? mr_arena_strf(arena, "%s; %s", list, more) : list ? list : more;
}

static bool is_of_user(const CertificateAuthority *authority) {
        return authority && authority->generate == 0 && authority->type != AUTHORITY_CERT_MANAGER;
}

const char *kafka_missing_authorities(const MrResource *resource, const KafkaSpec *spec,
                                      const MrFacts *facts, MrArena *arena) {
        const char *lacks = NULL;

        if (is_of_user(spec->cluster_ca))
                lacks = missing_authority(resource, "clusterCa", "cluster-ca", facts, arena);
        if (is_of_user(spec->clients_ca))
                lacks = join(arena, lacks,
                             missing_authority(resource, "clientsCa", "clients-ca", facts, arena));
        return lacks;
}

/* The name may have a typo, so those there are come with it. */
const char *kafka_missing_cluster(const char *name, const MrFacts *facts, const char *ns,
                                  MrArena *arena) {
        const MrResource *kafka;
        const char *others = NULL;

        for (size_t cursor = 0; (kafka = mr_facts_next_resource(facts, "Kafka", &cursor));)
                if (mr_streq(kafka->ns, ns))
                        others = others ? mr_arena_strf(arena, "%s, %s", others, kafka->name)
                                        : kafka->name;
        return mr_arena_strf(arena, "there is no Kafka %s in this namespace yet%s%s%s", name,
                             others ? ", only " : "", others ? others : "",
                             others ? "; the label " CLUSTER_LABEL " names the cluster"
                                    : "; check the label " CLUSTER_LABEL ". One in another "
                                      "namespace must accept this one, as with millrace.io/teams");
}
