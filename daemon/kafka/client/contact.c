#include "kafka/client/contact.h"

#include "kafka/trees.h"

int kafka_contact_connect(sd_event *event, const MrTree *addresses, KafkaSecurity security,
                          KafkaClient **ret, MrError *err) {
        _cleanup_free_ KafkaAddress *list = mr_new(KafkaAddress, mr_tree_size(addresses) + 1);

        MR_TREE_EACH (address, addresses)
                list[address_at] = (KafkaAddress){
                        .host = mr_tree_get_string(address, "host"),
                        .port = (uint16_t) mr_tree_get_int(address, "port", 0),
                        .server_name = mr_tree_get_string(address, "serverName"),
                        .node_id = -1,
                };
        return kafka_client_new(event, &(KafkaClientArgs){list, mr_tree_size(addresses), security},
                                ret, err);
}
