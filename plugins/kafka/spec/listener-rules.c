/* The required and allowed fields of each listener type. The rules match Strimzi's, so Strimzi
 * accepts any file that passes them. */

#include <inttypes.h>
#include <netinet/in.h>
#include <string.h>

#include "internal/network.h"
#include "kafka.h"
#include "listener-template.h"
#include "str.h"

typedef struct Option {
        const char *name;
        unsigned traits; /* the type needs one of them */
} Option;

static const Option configuration_options[] = {
        {"useServiceDnsDomain", LISTENER_INSIDE},
        {"ipFamilyPolicy", LISTENER_OWN_SERVICES},
        {"ipFamilies", LISTENER_OWN_SERVICES},
        {"class", LISTENER_HAS_CLASS},
        {"preferredNodePortAddressType", LISTENER_MACHINE_PORT},
        {"publishNotReadyAddresses", LISTENER_OWN_SERVICES},
        {"externalTrafficPolicy", LISTENER_EXPOSED},
        {"loadBalancerSourceRanges", LISTENER_BALANCED},
        {"allocateLoadBalancerNodePorts", LISTENER_BALANCED},
        {"finalizers", LISTENER_BALANCED},
        {"hostTemplate", LISTENER_ROUTED},
        {"perBrokerAnnotationsTemplate", LISTENER_OWN_SERVICES},
        {"perBrokerLabelsTemplate", LISTENER_OWN_SERVICES},
        {"parentRefs", LISTENER_NEEDS_GATEWAY},
        {},
};

/* Options of both `bootstrap` and `brokers[]`. */
static const Option contact_options[] = {
        {"host", LISTENER_ROUTED},
        {"loadBalancerIP", LISTENER_BALANCED},
        {"nodePort", LISTENER_EXPOSED},
        {"externalIPs", LISTENER_MACHINE_PORT},
        {"annotations", LISTENER_OWN_SERVICES},
        {"labels", LISTENER_OWN_SERVICES},
        {},
};

static bool is_set(const MrField *field, const void *object) {
        const void *member = (const char *) object + field->offset;

        switch (field->type) {
        case MR_TYPE_BOOL:
        case MR_TYPE_ENUM:
                return *(const int *) member != MR_UNSET;
        case MR_TYPE_INT:
                return *(const int64_t *) member != MR_INT_UNSET;
        case MR_TYPE_STRING:
                return *(const char *const *) member != NULL;
        case MR_TYPE_STRINGS:
                return ((const MrStrings *) member)->n > 0;
        case MR_TYPE_LIST:
                return ((const MrList *) member)->n > 0;
        case MR_TYPE_MAP:
                return ((const MrPairs *) member)->n > 0;
        default:
                return false;
        }
}

/* "a, b or c" */
static const char *types_text(unsigned traits, MrBuf *out) {
        const char *last = NULL;

        for (const ListenerType *type = listener_types; type->name; type++)
                if (type->traits & traits) {
                        mr_buf_printf(out, "%s%s", out->size > 0 ? ", " : "", last ?: "");
                        last = type->name;
                }
        mr_buf_printf(out, "%s%s", out->size > 0 ? " or " : "", last ?: "");
        return mr_buf_text(out);
}

static int check_options(const Listener *listener, const Option *options, const MrField *fields,
                         const void *object, MrError *err) {
        for (; options->name; options++) {
                const MrField *field = mr_field_find(fields, options->name);
                _cleanup_buf_ MrBuf types = {};
                if (listener_is(listener, options->traits) || !field || !is_set(field, object))
                        continue;
                return mr_fail(err, MR_INVALID, options->name,
                               "does not apply to a listener of type %s, only to type %s; remove "
                               "it, or change the type",
                               listener_types[listener->type].name,
                               types_text(options->traits, &types));
        }
        return 0;
}

static int check_template(const char *name, const char *text, MrError *err) {
        int r = text ? template_host_check(text, err) : 0;
        return r < 0 ? mr_error_within(err, r, "%s", name) : 0;
}

static int check_templates(const ListenerConfiguration *configuration, MrError *err) {
        const char *port = configuration->advertised_port_template;
        int64_t ignored;

        int r = check_template("hostTemplate", configuration->host_template, err);
        if (r >= 0)
                r = check_template("advertisedHostTemplate",
                                   configuration->advertised_host_template, err);
        if (r < 0 || !port)
                return r;
        /* The broker ids are not known yet, so test the template with id 0. */
        r = template_port(port, 0, &ignored, err);
        return r < 0 ? mr_error_within(err, r, "advertisedPortTemplate") : 0;
}

/* On Kubernetes a nodePort is cluster-wide, so brokers cannot share one. */
static int check_broker_pair(const ListenerBroker *broker, const ListenerBroker *other,
                             size_t other_index, MrError *err) {
        if (broker->id == other->id)
                return mr_fail(err, MR_INVALID, "broker",
                               "brokers[%zu] names broker %" PRId64 " too; merge the two",
                               other_index, broker->id);
        if (broker->node_port != MR_INT_UNSET && broker->node_port == other->node_port)
                return mr_fail(err, MR_INVALID, "nodePort",
                               "brokers[%zu] has port %" PRId64 " too; give each broker its own",
                               other_index, broker->node_port);
        return 0;
}

static int check_brokers(const Listener *listener, MrError *err) {
        const MrList *list = &listener->configuration->brokers;
        const ListenerBroker *brokers = list->items;

        for (size_t i = 0; i < list->n; i++) {
                int r = check_options(listener, contact_options, listener_broker_fields,
                                      &brokers[i], err);
                for (size_t k = 0; k < i && r >= 0; k++)
                        r = check_broker_pair(&brokers[i], &brokers[k], k, err);
                if (r < 0)
                        return mr_error_within(err, r, "brokers[%zu]", i);
        }
        return 0;
}

static int check_configuration(const Listener *listener, MrError *err) {
        const ListenerConfiguration *configuration = listener->configuration;

        if (configuration->key_pair && !listener->tls)
                return mr_fail(err, MR_INVALID, "brokerCertChainAndKey",
                               "a listener without TLS uses no certificate; set tls to true, or "
                               "remove it");
        if (configuration->creates_bootstrap == 0 && !listener_is(listener, LISTENER_BALANCED))
                return mr_fail(err, MR_INVALID, "createBootstrapService",
                               "applies only to a listener of type loadbalancer; remove it");
        int r = check_options(listener, configuration_options, listener_configuration_fields,
                              configuration, err);
        if (r >= 0 && configuration->bootstrap) {
                r = check_options(listener, contact_options, listener_bootstrap_fields,
                                  configuration->bootstrap, err);
                if (r < 0)
                        return mr_error_within(err, r, "bootstrap");
        }
        if (r >= 0)
                r = check_templates(configuration, err);
        return r < 0 ? r : check_brokers(listener, err);
}

/* These listeners route by host name alone, so the bootstrap and each broker need one. */
static int check_names(const Listener *listener, MrError *err) {
        const ListenerConfiguration *configuration = listener->configuration;
        const char *type = listener_types[listener->type].name;

        if (!configuration || !configuration->bootstrap || !configuration->bootstrap->host)
                return mr_fail(err, MR_INVALID, "configuration.bootstrap.host",
                               "a listener of type %s needs a bootstrap host; add it", type);
        if (!configuration->host_template && configuration->brokers.n == 0)
                return mr_fail(err, MR_INVALID, "configuration.brokers",
                               "a listener of type %s needs a host for each broker; add them, or a "
                               "hostTemplate",
                               type);
        if (listener_is(listener, LISTENER_NEEDS_GATEWAY) && configuration->parents.n == 0)
                return mr_fail(err, MR_INVALID, "configuration.parentRefs",
                               "a listener of type tlsroute needs a gateway; name it");
        return 0;
}

static int check_authentication(const Listener *listener, MrError *err) {
        const ListenerAuthentication *authentication = listener->authentication;

        if (authentication->type == AUTHENTICATION_TLS && !listener->tls)
                return mr_fail(err, MR_INVALID, "tls",
                               "authentication by certificate needs TLS; set tls to true");
        if (authentication->type == AUTHENTICATION_OAUTH) {
                int r = oauth_rule(&authentication->oauth, err);
                return r < 0 ? mr_error_within(err, r, "authentication") : 0;
        }
        return 0;
}

static int check_network(const char *text, const char *field, MrError *err) {
        if (mr_network_is_cidr(text))
                return 0;
        return mr_fail(err, MR_INVALID, field,
                       "%s is not a network; write it in CIDR notation, as in 10.0.0.0/8", text);
}

static int check_peer(const ListenerPeer *peer, MrError *err) {
        const PeerNetwork *network = peer->network;

        if (!network && !peer->namespaces && !peer->pods)
                return mr_fail(
                        err, MR_INVALID, NULL,
                        "this peer selects nothing; set ipBlock, podSelector or namespaceSelector");
        if (network && (peer->namespaces || peer->pods))
                return mr_fail(err, MR_INVALID, "ipBlock",
                               "a peer selects either a network or pods; split it into two peers");
        int r = network ? check_network(network->cidr, "ipBlock.cidr", err) : 0;
        for (size_t i = 0; network && i < network->except.n && r >= 0; i++)
                r = check_network(network->except.items[i], "ipBlock.except", err);
        return r;
}

static int check_peers(const Listener *listener, MrError *err) {
        for (size_t i = 0; i < listener->peers.n; i++) {
                int r = check_peer((const ListenerPeer *) listener->peers.items + i, err);
                if (r < 0)
                        return mr_error_within(err, r, "networkPolicyPeers[%zu]", i);
        }
        return 0;
}

static int check_port(int64_t port, MrError *err) {
        static const int64_t reserved[] = {9404, 9999};

        for (size_t i = 0; i < MR_ELEMENTS(reserved); i++)
                if (port == reserved[i])
                        return mr_fail(err, MR_INVALID, "port",
                                       "port %" PRId64
                                       " is reserved for metrics and JMX; use another",
                                       port);
        return 0;
}

int listener_rule(const void *object, MrError *err) {
        const Listener *listener = object;

        int r = check_port(listener->port, err);
        if (r < 0)
                return r;
        if (listener_is(listener, LISTENER_NEEDS_TLS) && !listener->tls)
                return mr_fail(err, MR_INVALID, "tls",
                               "a route or ingress carries only TLS; set tls to true");
        if (listener->configuration) {
                r = check_configuration(listener, err);
                if (r < 0)
                        return mr_error_within(err, r, "configuration");
        }
        if (listener_is(listener, LISTENER_NEEDS_HOSTS))
                r = check_names(listener, err);
        if (r >= 0 && listener->authentication)
                r = check_authentication(listener, err);
        return r < 0 ? r : check_peers(listener, err);
}

static int check_pair(const Listener *listener, const Listener *other, size_t other_index,
                      MrError *err) {
        if (mr_streq(listener->name, other->name))
                return mr_fail(err, MR_INVALID, "name",
                               "listeners[%zu] is called %s too; names must be unique", other_index,
                               listener->name);
        if (listener->port == other->port)
                return mr_fail(err, MR_INVALID, "port",
                               "listeners[%zu] uses port %" PRId64 " too; ports must be unique",
                               other_index, listener->port);
        return 0;
}

int listeners_check(const MrList *listeners, MrError *err) {
        const Listener *items = listeners->items;

        for (size_t i = 0; i < listeners->n; i++)
                for (size_t k = 0; k < i; k++) {
                        int r = check_pair(&items[i], &items[k], k, err);
                        if (r < 0)
                                return mr_error_within(err, r, "listeners[%zu]", i);
                }
        return 0;
}

bool listener_has(const Listener *listener, AuthenticationType type) {
        return listener->authentication && listener->authentication->type == (int) type;
}

bool listener_is_anonymous(const Listener *listener) {
        const ListenerAuthentication *login = listener->authentication;

        return !login || (login->type == AUTHENTICATION_CUSTOM && login->sasl <= 0 &&
                          !mr_pairs_get(&login->config, "ssl.client.auth") &&
                          !mr_pairs_get(&login->config, PRINCIPAL_BUILDER));
}
