#include "environment.h"

const MrFactField kube_environment_fields[] = {
        MR_FACT("launcher_image", KubeEnvironment, launcher_image),
        MR_FACT("launcher_arch", KubeEnvironment, launcher_arch),
        MR_FACT("builder_image", KubeEnvironment, builder_image),
        MR_FACT("fetch_image", KubeEnvironment, fetch_image),
        MR_FACT("image_pull_policy", KubeEnvironment, image_pull_policy),
        MR_FACT("image_pull_secrets", KubeEnvironment, image_pull_secrets),
        MR_FACT("proxies", KubeEnvironment, proxies),
        MR_FACT("labels_exclusion", KubeEnvironment, labels_exclusion),
        MR_FACT("network_policies", KubeEnvironment, network_policies),
        MR_FACT("disruption_budgets", KubeEnvironment, disruption_budgets),
        MR_FACT("aliases", KubeEnvironment, aliases),
        MR_FACT("daemon_namespace", KubeEnvironment, daemon_namespace),
        MR_FACT("tells_labels", KubeEnvironment, tells_labels),
        MR_FACT("lowers_claims", KubeEnvironment, lowers_claims),
        MR_FACT("resizes", KubeEnvironment, resizes),
        MR_FACT("absent", KubeEnvironment, absent),
        MR_FACT("preferred", KubeEnvironment, preferred),
        MR_FACT("tlsroutes", KubeEnvironment, tlsroutes),
        MR_FACT("streams", KubeEnvironment, streams),
        MR_FACT("budgets", KubeEnvironment, budgets),
        MR_FACT("sets", KubeEnvironment, sets),
        MR_FACT("readers", KubeEnvironment, readers),
        MR_FACT("terminating", KubeEnvironment, terminating),
        MR_FACT("growths", KubeEnvironment, growths),
        {},
};

static const MrFactField service_fields[] = {
        MR_FACT("host", KubeService, host),
        MR_FACT("port", KubeService, port),
        MR_FACT("refused", KubeService, refused),
        MR_FACT("named", KubeService, named),
        MR_FACT("generated", KubeService, is_generated),
        MR_FACT("routers", KubeService, routers),
        MR_FACT("class", KubeService, class),
        MR_FACT("private", KubeService, private_annotations),
        MR_FACT("families", KubeService, families),
        MR_FACT("addresses", KubeService, addresses),
        MR_FACT("aliases", KubeService, aliases),
        MR_FACT("asked", KubeService, asked),
        MR_FACT("recorded", KubeService, recorded),
        MR_FACT("former", KubeService, former),
        MR_FACT("asked_class", KubeService, asked_class),
        MR_FACT("asked_policy", KubeService, asked_policy),
        MR_FACT("asked_families", KubeService, asked_families),
        {},
};

KubeEnvironment kube_environment(const MrFacts *facts) {
        KubeEnvironment fact = {};

        mr_fact_read(kube_environment_fields, mr_facts_host(facts), &fact);
        return fact;
}

KubeService kube_service_read(const MrTree *map) {
        KubeService fact = {.is_seen = map != NULL};

        mr_fact_read(service_fields, map, &fact);
        return fact;
}

MrTree *kube_service_write(const KubeService *service) {
        return mr_fact_write(service_fields, service, mr_tree_new_map());
}
