#include "trust.h"

#include "trusted.h"

void trust_add_file(const KafkaCluster *cluster, const KafkaNode *node, const char *file,
                    const MrList *trusted, MrParts *parts) {
        if (trusted->n > 0)
                kafka_add_file(node, file,
                               trusted_certificates_text(cluster->arena, cluster->facts, trusted),
                               MR_EFFECT_RESTART, parts);
}
