/* Rows of spec.kafka.template and of the template of a pool. */

#include "kafka.h"

#include "template-spec.h"

#define NODE_DETAILS                                                                               \
        DETAIL("podSet", metadata_template, MR_POD, "The StrimziPodSet."),                         \
                DETAIL("pod", node_pod_template, 0, "The pod of each node."),                      \
                DETAIL("kafkaContainer", node_container_template, 0, "The container of Kafka."),   \
                DETAIL("initContainer", container_template, MR_POD,                                \
                       "The init container that reads the rack and addresses."),                   \
                DETAIL("perPodService", service_template, MR_SERVICE,                              \
                       "The service of each broker for clients from outside."),                    \
                DETAIL("perPodIngress", metadata_template, MR_SERVICE,                             \
                       "The ingress of each broker."),                                             \
                DETAIL("perPodRoute", metadata_template, MR_SERVICE, "The route of each broker."), \
                DETAIL("persistentVolumeClaim", metadata_template, MR_METADATA,                    \
                       "The claims of the nodes.")

const MrField kafka_template_fields[] = {
        NODE_DETAILS,
        DETAIL("statefulset", set_template, MR_OBSOLETE,
               "The stateful set of the brokers; there are none any more."),
        DETAIL("bootstrapService", service_template, MR_SERVICE,
               "The bootstrap service for internal clients."),
        DETAIL("brokersService", service_template, MR_SERVICE,
               "The headless service that gives each node a DNS name."),
        DETAIL("externalBootstrapService", service_template, MR_SERVICE,
               "The bootstrap service for external clients."),
        DETAIL("externalBootstrapIngress", metadata_template, MR_SERVICE, "The bootstrap ingress."),
        DETAIL("externalBootstrapRoute", metadata_template, MR_SERVICE, "The bootstrap route."),
        DETAIL("podDisruptionBudget", budget_template, MR_BUDGET, "The PodDisruptionBudget."),
        DETAIL("serviceAccount", metadata_template, MR_POD, "The account the pods run under."),
        DETAIL("clusterRoleBinding", metadata_template, MR_POD,
               "The ClusterRoleBinding that lets pods read their Node."),
        DETAIL("clusterCaCert", metadata_template, MR_METADATA,
               "The Secret with the certificate of the cluster CA."),
        DETAIL("jmxSecret", metadata_template, MR_METADATA,
               "The Secret with the name and password for JMX."),
        {},
};

const MrField pool_template_fields[] = {
        NODE_DETAILS,
        {},
};
