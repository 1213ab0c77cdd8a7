/* Steps with a company's issuer. */

#include "sim/world/issuer.h"
#include "slips.h"

#define ANNOTATION(name, value) " metadata.annotations[\"millrace.io/" name "\"]=\"" value "\""
#define NO_GRACE ANNOTATION("ca-grace-period", "0")

static void play(Slip *slip, const char *step) {
        _cleanup_free_ char *copy = mr_strdup(step);

        slip_step(slip, copy);
}

/* Only simulated hosts know which certificates their nodes have read. Adopted ones use none. */
static void use_issuer(Slip *slip, const char *first _unused_, char *rest _unused_) {
        slip->sim->checks_trust = slip->sim->n_nodes > 0 &&
                                  mr_tree_get(slip->sim->nodes[0]->loaded, "cluster-ca.crt");
        sim_issuer(slip->sim, "nodes")->organization = "Acme";
        sim_issuer_declare(slip->sim, "nodes", sim_issuer_ca(slip->sim, "nodes"));
        play(slip, "set Kafka/c" NO_GRACE ANNOTATION("ca-key-type", "EC")
                           ANNOTATION("dedicated-issuer",
                                      "true") " spec.kafka.authorization={\"type\":\"simple\"} "
                                              "spec.clusterCa={\"generateCertificateAuthority\":"
                                              "false,\"type\":\"cert-manager\",\"certManager\":{"
                                              "\"issuerRef\":{\"name\":\"nodes\"},\"caCertRef\":{"
                                              "\"secretName\":\"nodes-ca\",\"certificate\":"
                                              "\"ca.crt\"}}}");
}

static void set_issuer(Slip *slip, const char *state, char *rest _unused_) {
        SimIssuer *issuer = sim_issuer(slip->sim, "nodes");

        issuer->answer = mr_streq(state, "down")      ? SIM_ISSUER_DOWN
                         : mr_streq(state, "denies")  ? SIM_DENIES
                         : mr_streq(state, "mangles") ? SIM_DROPS_CLIENT_USAGE
                                                      : SIM_ISSUES;
        issuer->names_secret |= mr_streq(state, "renames");
        issuer->names_host |= mr_streq(state, "names-hosts");
}

static void new_ca(Slip *slip, const char *first _unused_, char *rest _unused_) {
        sim_issuer_replace_ca(slip->sim, "nodes");
        sim_issuer_declare(slip->sim, "nodes", sim_issuer_ca(slip->sim, "nodes"));
}

static void reissue(Slip *slip, const char *node, char *rest _unused_) {
        _cleanup_free_ char *yaml = mr_strf("apiVersion: v1\nkind: Secret\nmetadata: {name: %s, "
                                            "annotations: {strimzi.io/force-renew: 'true'}}\n",
                                            node);

        sim_apply(slip->sim, yaml);
}

static void end_grace(Slip *slip, const char *first _unused_, char *rest _unused_) {
        play(slip, "set Kafka/c" NO_GRACE);
}

const SlipStep slip_issuers[] = {
        {"use-issuer", use_issuer}, /* for the cluster CA; it replaces the organization */
        {"issuer", set_issuer},     /* down, denies, mangles, renames, names-hosts or well */
        {"new-ca", new_ca},         /* at the issuer, and in the Secret of caCertRef */
        {"reissue", reissue},       /* NODE */
        {"end-grace", end_grace},   {},
};
