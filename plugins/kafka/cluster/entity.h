#pragma once

/* A setting of a running cluster as an entity: an option, a logger's level, a default quota, a
 * feature, a voter or a registration. daemon/kafka/entities/entities.h lists the scopes. */

#include "facts.h"
#include "part.h"
#include "view.h"

typedef struct KafkaSetting {
        const char *scope, *key;
        const char *value; /* NULL: unset it */
        /* Kafka lists the key only once it has a value. Otherwise an unlisted key cannot be set. */
        bool may_be_unlisted;
        const char *reloads; /* as in MrEntity */
        bool repairs;        /* see MR_ENTITY_REPAIRS */
        bool is_optional;    /* see MR_ENTITY_OPTIONAL */
} KafkaSetting;

void kafka_add_setting(const ClusterView *view, KafkaSetting setting, MrParts *parts);
/* Whether Kafka has just accepted a write of the setting. That is known for a few seconds. */
bool kafka_setting_is_accepted(const MrFacts *facts, const char *scope, const char *key);
/* Why Kafka has refused this value of an optional setting, or NULL. */
const char *kafka_setting_refusal(const MrFacts *facts, KafkaSetting setting);
bool kafka_has_refused_setting(const MrFacts *facts);
/* The entity of a setting whose value the caller has read. */
MrEntity kafka_setting_entity(KafkaSetting setting, const char *seen, MrParts *parts);
