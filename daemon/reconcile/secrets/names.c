/* The names of a node's certificate: which an issuer is asked for, and which the node needs before
 * it starts. A node's certificate is called like the node, and its first name is the address. */

#include "private.h"

#include <ctype.h>
#include <string.h>

#include "authority-private.h"
#include "crypto/certificate.h"
#include "environment.h"
#include "internal/node-parts.h"
#include "model/facts.h"
#include "model/manifests.h"
#include "sdk/reserved.h"
#include "str.h"

/* Whether the name is [POD.]SERVICE.NAMESPACE.svc[.DOMAIN] or short for that. An operand calls its
 * Services after their resource. */
static bool is_of_service(const Lowering *lowering, const MrCertificate *certificate,
                          const char *name) {
        MrArena *arena = lowering->arena;
        const MrResource *owner = certificate->tags.owner;
        const char *zone = mr_arena_strf(arena, ".%s.svc", lowering->ns),
                   *domain = mr_arena_strf(arena, "%s.%s", zone, mr_facts_domain(lowering->facts));

        if (owner &&
            !mr_starts_with(name + strspn(name, "*."), mr_arena_strf(arena, "%s-", owner->name)))
                return false;
        for (size_t i = 0; i < certificate->names.n; i++) {
                const char *full = certificate->names.items[i];
                if (mr_starts_with(full, name) && strchr(".", full[strlen(name)]) &&
                    (mr_ends_with(full, zone) || mr_ends_with(full, domain)))
                        return true;
        }
        return false;
}

MrStrings names_to_request(const Lowering *lowering, const MrCertificate *certificate) {
        const MrAddress *own = mr_manifests_find_address(lowering->wanted, certificate->name, NULL);
        MrStrings real = {};

        if (mr_environment(lowering->facts)->has_services)
                return certificate->names;
        for (size_t i = 0; i < certificate->names.n; i++) {
                const char *name = certificate->names.items[i];
                if ((own && mr_streq(name, own->host)) ||
                    !is_of_service(lowering, certificate, name))
                        mr_strings_add(lowering->arena, &real, name);
        }
        return real;
}

/* An adopted node may use only certificates of its own. */
static bool is_shown(const Lowering *lowering, const MrCertificate *certificate) {
        NODE_PART_EACH (part, lowering->loading.parts, MR_PART_FILE, certificate->name)
                if (loaded_refers_to(&part->file, certificate->name, NULL))
                        return true;
        return false;
}

MrStrings names_after_move(const Lowering *lowering, const MrCertificate *certificate) {
        const MrAddress *next =
                manifests_find_reserved(lowering->wanted, certificate->name, MR_NEXT_ADDRESS);
        MrStrings names = {};

        if (!next || !next->host || !is_shown(lowering, certificate))
                return names;
        for (size_t i = 0; i < certificate->names.n; i++)
                mr_strings_add(lowering->arena, &names,
                               i == 0 ? next->host : certificate->names.items[i]);
        return names;
}

/* Whether the tree has HOST:PORT after one of the characters in `before`. */
static bool has_host(const MrTree *tree, const char *before, const char *host) {
        _cleanup_(mr_buf_wipe) MrBuf text = {};

        if (tree)
                mr_json_write(tree, 0, &text);
        for (const char *c = before; *c; c++) {
                _cleanup_free_ char *word =
                        mr_strf(strchr(host, ':') ? "%c[%s]:" : "%c%s:", *c, host);
                if (strstr(mr_buf_text(&text), word))
                        return true;
        }
        return false;
}

static bool will_advertise(const Loading *loading, const char *node, const char *name) {
        const MrNodeWanted *wanted = mr_manifests_find_node(loading->wanted, node);
        const MrManifest *one;

        for (size_t i = 0; (one = mr_manifests_at(loading->wanted, i)); i++)
                if (mr_streq(one->node, node) && has_host(one->body, "/", name))
                        return true;
        /* Its configuration is not known before its turn, which takes its old route away. */
        return wanted && wanted->is_moving;
}

/* `entry` is "NAME://HOST:PORT". NULL unless that listener has TLS. */
static const char *host_with_tls(MrArena *arena, const MrTree *settings, char *entry) {
        const char *all =
                mr_arena_strf(arena, ",%s,",
                              mr_tree_get_string(settings, "listener.security.protocol.map") ?: "");
        char *host = strstr(entry, "://"), *port = strrchr(entry, ':');

        if (!host || port == host)
                return NULL;
        *host = *port = '\0';
        if (!strstr(all, mr_arena_strf(arena, ",%s:SSL,", entry)) &&
            !strstr(all, mr_arena_strf(arena, ",%s:SASL_SSL,", entry)))
                return NULL;
        host += strlen("://");
        host += *host == '[';
        host[strcspn(host, "]")] = '\0';
        _cleanup_free_ char *normal = certificate_name_normal(host);
        return normal ? host : NULL;
}

/* The hosts that a running node advertises for TLS. With a `file`, only where it presents that. */
static MrStrings advertised_hosts(const Loading *loading, const char *node, const MrFile *file) {
        MrArena *arena = loading->arena;
        const MrNodeFact *fact = mr_facts_node(loading->facts, node);
        const MrTree *settings = fact ? fact->settings : NULL;
        char *rest = mr_arena_strdup(arena, mr_tree_get_string(settings, "advertised.listeners"));
        MrStrings hosts = {};

        for (char *listener; (listener = strsep(&rest, ","));) {
                const char *host = host_with_tls(arena, settings, listener);
                for (char *c = listener; *c; c++)
                        *c = (char) tolower((unsigned char) *c);
                const char *key =
                        mr_arena_strf(arena, "listener.name.%s.ssl.keystore.location", listener);
                if (host && (!file || mr_ends_with(mr_tree_get_string(settings, key) ?: "",
                                                   mr_arena_strf(arena, "/%s", file->name))))
                        mr_strings_add(arena, &hosts, host);
        }
        return hosts;
}

MrStrings names_given_up(const Loading *loading, const char *node) {
        const MrStrings hosts = advertised_hosts(loading, node, NULL);
        MrStrings names = {};

        for (size_t i = 0; i < hosts.n; i++)
                if (!will_advertise(loading, node, hosts.items[i]))
                        mr_strings_add(loading->arena, &names, hosts.items[i]);
        return names;
}

MrPairs names_served_by(const Loading *loading, const MrFile *file) {
        const MrStrings hosts = advertised_hosts(loading, file->node, file);
        MrPairs names = {};

        for (size_t i = 0; i < hosts.n; i++)
                mr_pairs_set(loading->arena, &names, hosts.items[i], hosts.items[i]);
        return names;
}

MrStrings names_stored(const Lowering *lowering, const MrCertificate *certificate) {
        _cleanup_certificate_facts_ CertificateFacts facts = {};
        const char *stored = authority_leaf(&lowering->loading, certificate);
        const MrStrings former = names_given_up(&lowering->loading, certificate->name);
        MrStrings names = {};

        if (!stored || certificate_facts_read(stored, &facts, NULL) < 0)
                return names;
        for (size_t i = 0; i < certificate->names.n; i++)
                if (certificate_facts_has_name(&facts, certificate->names.items[i]))
                        mr_strings_add(lowering->arena, &names, certificate->names.items[i]);
        for (size_t i = 0; i < former.n; i++)
                if (certificate_facts_has_name(&facts, former.items[i]) &&
                    !mr_strings_has(&names, former.items[i]))
                        mr_strings_add(lowering->arena, &names, former.items[i]);
        return names;
}

/* Whether the node is set up on its machine, and not for this address. `address` may be NULL. */
static bool has_former_setup(const Lowering *lowering, const char *node, const char *address) {
        const MrNodeWanted *wanted = mr_manifests_find_node(lowering->wanted, node);
        const MrNodeFact *fact = mr_facts_node(lowering->facts, node);

        return wanted && fact && mr_node_told(fact) && mr_streq(fact->host, wanted->machine) &&
               !wanted->replaces_lost &&
               !(address && has_host(mr_node_told(fact), "/@\"", address));
}

NameLack names_lack(const Lowering *lowering, const MrCertificate *certificate) {
        _cleanup_certificate_facts_ CertificateFacts facts = {};
        const char *stored = authority_leaf(&lowering->loading, certificate),
                   *node = certificate->name;

        if (!stored || !is_shown(lowering, certificate) ||
            certificate_facts_read(stored, &facts, NULL) < 0)
                return (NameLack){};
        for (size_t i = 0; i < certificate->names.n; i++) {
                const char *name = certificate->names.items[i];
                if (!certificate_facts_has_name(&facts, name) &&
                    (i == 0 || will_advertise(&lowering->loading, node, name)))
                        return (NameLack){name,
                                          has_former_setup(lowering, node, i == 0 ? name : NULL)};
        }
        return (NameLack){};
}

/* Whether 0.4.0 took the name for that of a Service. */
static bool was_left_out(const MrStrings *names, const char *name) {
        for (size_t i = 0; i < names->n; i++) {
                const char *full = names->items[i];
                if (mr_starts_with(full, name) && strchr(".", full[strlen(name)]) &&
                    (mr_ends_with(full, ".svc") || strstr(full, ".svc.")))
                        return true;
        }
        return false;
}

static bool is_newly_advertised(const Lowering *lowering, const char *node, const char *name) {
        const MrNodeFact *fact = mr_facts_node(lowering->facts, node);

        return will_advertise(&lowering->loading, node, name) &&
               !(fact && has_host(mr_node_told(fact), "/", name));
}

/* Whether 0.5.0 gave the certificate this name only with a dot at its end. */
static bool has_only_dotted(const CertificateFacts *facts, const MrStrings *names,
                            const char *name) {
        _cleanup_free_ char *dotted = mr_strf("%s.", name);

        return mr_strings_has(names, dotted) && certificate_facts_has_name(facts, dotted);
}

static bool is_any_dotted(const MrStrings *names) {
        for (size_t i = 0; i < names->n; i++)
                if (mr_ends_with(names->items[i], "."))
                        return true;
        return false;
}

/* A new certificate restarts its node, which an upgrade must not do. Only the node's address and a
 * name that it is about to advertise cannot wait. */
MrStrings names_required(Lowering *lowering, const MrCertificate *asked, MrStrings requested,
                         bool is_from_issuer) {
        const bool is_of_0_4 = is_from_issuer && !mr_environment(lowering->facts)->has_services &&
                               !facts_annotation(lowering->facts, asked->name, ALL_NAMES_NOTE);
        _cleanup_certificate_facts_ CertificateFacts facts = {};
        const char *stored = authority_leaf(&lowering->loading, asked), *lacked = NULL;
        MrStrings required = {};

        if (!stored || requested.n < 2 || !(is_of_0_4 || is_any_dotted(&requested)) ||
            certificate_facts_read(stored, &facts, NULL) < 0)
                return requested;
        for (size_t i = 0; i < requested.n; i++) {
                const char *name = requested.items[i];
                if (i > 0 && !certificate_facts_has_name(&facts, name) &&
                    ((is_of_0_4 && was_left_out(&asked->names, name)) ||
                     has_only_dotted(&facts, &requested, name)) &&
                    !is_newly_advertised(lowering, asked->name, name))
                        lacked = name;
                else
                        mr_strings_add(lowering->arena, &required, name);
        }
        if (lacked)
                certificate_warn_of_delay(
                        lowering, asked->name,
                        mr_arena_strf(lowering->arena, "lacks the name %s", lacked),
                        "its next renewal adds it and restarts the node; to renew now, annotate "
                        "its Secret with " RENEW_ANNOTATION "=true");
        return required;
}
