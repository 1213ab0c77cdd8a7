/* Rows of jmxOptions, and the options of the virtual machine they stand for. */

#include "jmx.h"

#include "java.h"
#include "node-notes.h"
#include "plugins/common/peers.h"

#define PROPERTY "-Dcom.sun.management.jmxremote"
#define ROOT_NOTE MR_NODE_NOTE "jmx-for-root"

/* The port has no TLS, and its client can run any code. */
static const PeersRule peers_rule = {PEERS_OF_JMX, "the JMX port", MR_PEER_OWN_MACHINES,
                                     MR_DEFAULTS_0_10};

static const MrEnum types[] = {
        {"password", 0, "A user and a password, in a secret."},
        {},
};

static const MrField authentication_fields[] = {
        MR_ENUM("type", JmxAuthentication, type, types, .flags = MR_REQUIRED,
                .doc = "How clients of the JMX port authenticate."),
        {},
};

const MrField jmx_fields[] = {
        MR_OBJECT("authentication", Jmx, authentication, JmxAuthentication, authentication_fields,
                  .doc = "Who may use the JMX port. Without it no remote client may, and on a "
                         "host only root."),
        {},
};

bool jmx_is_reached(const Jmx *jmx) {
        return jmx && jmx->authentication;
}

void jmx_add_secret(MrParts *parts, const Jmx *jmx, const char *secret, MrPairs labels) {
        MrSecretPart part = {.name = secret, .labels = labels};

        if (!jmx_is_reached(jmx))
                return;
        mr_pairs_set(mr_parts_arena(parts), &part.values, "jmx-username", "@{random:32}");
        mr_pairs_set(mr_parts_arena(parts), &part.values, "jmx-password", "@{random:32}");
        mr_parts_add(parts, (MrPart){.kind = MR_PART_SECRET, .secret = part});
}

/* Java refuses a password file that other users can read. */
static void add_file(MrParts *parts, const char *node, const char *name, const char *content) {
        mr_parts_add(parts, (MrPart){
                                    .kind = MR_PART_FILE,
                                    .file = {.node = node,
                                             .name = name,
                                             .content = content,
                                             .effect = MR_EFFECT_RESTART,
                                             .is_private = true},
                            });
}

static void add_authentication(MrParts *parts, const char *secret, MrWorkload *workload) {
        MrArena *arena = mr_parts_arena(parts);
        MrStrings *options = &workload->jvm_options;

        add_file(parts, workload->node, "jmxremote.password",
                 mr_arena_strf(arena, "@{secret:%s/jmx-username} @{secret:%s/jmx-password}\n",
                               secret, secret));
        add_file(parts, workload->node, "jmxremote.access",
                 mr_arena_strf(arena, "@{secret:%s/jmx-username} readwrite\n", secret));
        mr_strings_add(arena, options, PROPERTY ".authenticate=true");
        mr_strings_add(arena, options, PROPERTY ".password.file=@{file:jmxremote.password}");
        mr_strings_add(arena, options, PROPERTY ".access.file=@{file:jmxremote.access}");
        /* Stop Java from rewriting the read-only file with hashed passwords. */
        mr_strings_add(arena, options, PROPERTY ".password.toHashes=false");
}

/* A pod has a loopback of its own, but all accounts of a host share one. */
static bool is_for_root(const MrResource *resource, const MrFacts *facts, const Jmx *jmx) {
        return jmx && !jmx->authentication && !java_is_in_container(facts) &&
               safe_defaults_apply(resource, facts, MR_DEFAULTS_0_9);
}

/* A node keeps its port without a password until it restarts, which may wait for days. */
static bool was_for_root(const MrNodeFact *fact) {
        return fact &&
               (mr_tree_get(fact->settings, ROOT_NOTE) || mr_tree_get(fact->applied, ROOT_NOTE));
}

void jmx_add(MrParts *parts, const MrResource *resource, const MrFacts *facts, const Jmx *jmx,
             const char *secret, MrWorkload *workload) {
        MrArena *arena = mr_parts_arena(parts);
        MrStrings *options = &workload->jvm_options;
        MrEndpoint endpoint = {.node = workload->node,
                               .name = JMX_ENDPOINT,
                               .group = workload->group,
                               .port = JMX_PORT,
                               .is_aside = true,
                               .is_guarded = was_for_root(mr_facts_node(facts, workload->node))};

        if (is_for_root(resource, facts, jmx)) {
                endpoint.is_guarded = true;
                mr_workload_note(arena, workload, ROOT_NOTE, "true");
        }
        endpoint.loopback_only = endpoint.is_guarded || !jmx_is_reached(jmx);
        if (!endpoint.loopback_only) {
                endpoint.peers = peers_of(&peers_rule, resource, facts, arena);
                endpoint.is_guarded = endpoint.peers.n > 0;
        }
        if (jmx || endpoint.is_guarded)
                mr_parts_add(parts, (MrPart){.kind = MR_PART_ENDPOINT, .endpoint = endpoint});
        if (!jmx)
                return;
        mr_strings_add(arena, options, PROPERTY ".port=@{bind:" JMX_ENDPOINT "}");
        mr_strings_add(arena, options, PROPERTY ".rmi.port=@{bind:" JMX_ENDPOINT "}");
        mr_strings_add(arena, options, PROPERTY ".ssl=false");
        if (jmx->authentication) {
                mr_strings_add(arena, options,
                               mr_arena_strf(arena, "-Djava.rmi.server.hostname=@{addr:%s}",
                                             workload->node));
                add_authentication(parts, secret, workload);
                return;
        }
        mr_strings_add(arena, options, "-Djava.rmi.server.hostname=127.0.0.1");
        mr_strings_add(arena, options, PROPERTY ".host=127.0.0.1");
        mr_strings_add(arena, options, PROPERTY ".authenticate=false");
}

void jmx_warn(MrParts *parts, const MrResource *resource, const MrFacts *facts, const Jmx *jmx,
              const char *where) {
        if (jmx_is_reached(jmx))
                return peers_advise(&peers_rule, resource, facts, parts);
        if (!jmx || is_for_root(resource, facts, jmx))
                return;
        if (java_is_in_container(facts))
                mr_parts_warn(parts, "JmxWithoutAuthentication",
                              "%s: every container of their pods, and any user who may forward a "
                              "port to them, can control the nodes through their JMX ports, which "
                              "are bound to 127.0.0.1 only; add authentication",
                              where);
        else
                safe_defaults_advise(parts,
                                     "every account of a host can control its nodes through JMX",
                                     mr_arena_strf(mr_parts_arena(parts),
                                                   "%s.authentication: {type: password}", where));
}
