#include "table.h"

#include "sdk/str.h"

static const MrProtocol *const protocols[] = {
        &protocol_connect, &protocol_kafka,  &protocol_kafka_controllers, &protocol_kafka_metadata,
        &protocol_tls,     &protocol_znodes, &protocol_zookeeper,
};

const MrProtocol *protocol_find(const Registry *registry, const char *name) {
        for (size_t i = 0; i < MR_ELEMENTS(protocols); i++)
                if (mr_streq(protocols[i]->name, name))
                        return protocols[i];
        return registry_protocol(registry, name);
}
