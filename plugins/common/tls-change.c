#include "tls-change.h"

#include <string.h>

#include "pkcs8.h"
#include "str.h"

#define REASON "TlsChange"
#define TLS_1_2 "TLSv1.2"
#define TLS_1_3 "TLSv1.3"
#define SEPARATORS ", \t"
#define WORDS_MAX 200U

/* The values of those options on one node. NULL stands for Java's default. */
typedef struct TlsOffer {
        const char *values[_TLS_OPTION_MAX];
} TlsOffer;

void tls_nodes_add(MrArena *arena, TlsNodes *nodes, const MrNodeFact *fact, const char *own) {
        const MrTree *settings = fact ? fact->settings ?: fact->applied : NULL;

        if (mr_tree_size(settings) == 0)
                return;
        nodes->is_any_working |= fact->state == MR_NODE_RUNNING;
        if (mr_streq(fact->node, own)) {
                nodes->own = settings;
                return;
        }
        TlsPeer *peer = mr_arena_new_array(arena, TlsPeer, 1);
        *peer = (TlsPeer){settings, nodes->peers};
        nodes->peers = peer;
}

const char *tls_certificate(MrArena *arena, const MrFacts *facts, const char *node) {
        return mr_facts_secret(facts, node, mr_arena_strf(arena, "%s.crt", node));
}

static MrStrings words_of(MrArena *arena, const char *list) {
        MrStrings words = {};

        while (list && *(list += strspn(list, SEPARATORS)) && words.n < WORDS_MAX) {
                size_t n = strcspn(list, SEPARATORS);
                mr_strings_add(arena, &words, mr_arena_strndup(arena, list, n));
                list += n;
        }
        return words;
}

/* The name of the option that is in force. */
static const char *key_in(MrArena *arena, const TlsLink *link, const MrPairs *options, size_t i) {
        const char *own = mr_arena_strf(arena, "%s%s", link->prefix ?: "", link->keys[i]);

        return mr_pairs_get(options, own) ? own : link->keys[i];
}

static TlsOffer offer_of(MrArena *arena, const TlsLink *link, const MrPairs *options) {
        TlsOffer offer = {};

        for (size_t i = 0; i < _TLS_OPTION_MAX; i++) {
                const char *value = mr_pairs_get(options, key_in(arena, link, options, i));
                offer.values[i] = mr_is_empty(value) ? NULL : value;
        }
        return offer;
}

/* --- the handshake */

static bool is_of_protocol(const char *suite, const char *protocol) {
        if (mr_streq(protocol, TLS_1_2))
                return strstr(suite, "_WITH_");
        return mr_starts_with(suite, "TLS_AES_") || mr_starts_with(suite, "TLS_CHACHA20_");
}

/* Reading a certificate is slow, so it is read once, and only for a suite that names a key type. */
static bool fits_key(TlsLink *link, const char *suite) {
        if (link->certificate && is_of_protocol(suite, TLS_1_2))
                link->algorithm = mr_certificate_key_algorithm(TAKE(link->certificate));
        return !link->algorithm ||
               !strstr(suite, mr_streq(link->algorithm, "EC") ? "_RSA_" : "_ECDSA_");
}

/* Java offers a protocol only together with a suite for it. */
static bool offers(MrArena *arena, TlsOffer offer, const char *protocol, bool is_client) {
        MrStrings protocols = words_of(arena, offer.values[TLS_PROTOCOLS]),
                  suites = words_of(arena, offer.values[TLS_SUITES]);

        if (protocols.n > 0 && !mr_strings_has(&protocols, protocol))
                return false;
        for (size_t i = 0; i < suites.n; i++)
                if (is_of_protocol(suites.items[i], protocol))
                        return true;
        /* The default suites of a client end at the protocol of its context. */
        return suites.n == 0 && !(is_client && mr_streq(protocol, TLS_1_3) &&
                                  strstr(offer.values[TLS_CONTEXT] ?: "", TLS_1_2));
}

/* The server takes the newest common protocol, and does not go back if no suite fits that. */
static bool connects(MrArena *arena, TlsLink *link, TlsOffer client, TlsOffer server) {
        const char *protocol =
                offers(arena, client, TLS_1_3, true) && offers(arena, server, TLS_1_3, false)
                        ? TLS_1_3
                        : TLS_1_2;
        MrStrings a = words_of(arena, client.values[TLS_SUITES] ?: server.values[TLS_SUITES]),
                  b = words_of(arena, server.values[TLS_SUITES]);

        if (!offers(arena, client, protocol, true) || !offers(arena, server, protocol, false))
                return false;
        for (size_t i = 0; i < a.n; i++)
                if (is_of_protocol(a.items[i], protocol) && fits_key(link, a.items[i]) &&
                    (b.n == 0 || mr_strings_has(&b, a.items[i])))
                        return true;
        return a.n == 0;
}

/* A value from a config provider is assumed to fit. */
static bool fit(MrArena *arena, TlsLink *link, TlsOffer a, TlsOffer b) {
        for (size_t i = 0; i < _TLS_OPTION_MAX; i++)
                if (strstr(a.values[i] ?: "", "${") || strstr(b.values[i] ?: "", "${"))
                        return true;
        return connects(arena, link, a, b) && connects(arena, link, b, a);
}

/* --- the steps that work */

static const char *both_lists(MrArena *arena, const char *old, const char *wanted) {
        MrStrings words = words_of(arena, wanted), known = words_of(arena, old);

        for (size_t i = 0; i < words.n; i++)
                if (!mr_strings_has(&known, words.items[i]))
                        old = mr_arena_strf(arena, "%s,%s", old, words.items[i]);
        return old;
}

/* The options that fit both sides: "set A to X,Y and remove B". */
static const char *first_step(MrArena *arena, const TlsLink *link, const MrPairs *options,
                              TlsOffer old) {
        TlsOffer wanted = offer_of(arena, link, options);
        const char *text = NULL;

        for (size_t i = 0; i < _TLS_OPTION_MAX; i++) {
                const char *key = key_in(arena, link, options, i), *now = wanted.values[i],
                           *both = i == TLS_CONTEXT       ? TLS_1_3
                                   : old.values[i] && now ? both_lists(arena, old.values[i], now)
                                                          : NULL;
                if (!now || mr_streq(now, both))
                        continue;
                text = mr_arena_strf(arena, "%s%s%s %s%s%s", text ?: "", text ? " and " : "",
                                     both ? "set" : "remove", key, both ? " to " : "", both ?: "");
        }
        return text ?: "allow both the old and the new values";
}

static bool is_of_link(const TlsLink *link, const char *key) {
        if (link->prefix && mr_starts_with(key, link->prefix))
                key += strlen(link->prefix);
        return mr_is_among(key, link->keys, _TLS_OPTION_MAX);
}

static void keep(const TlsLink *link, const MrTree *present, MrPairs *options, MrParts *parts) {
        MrArena *arena = mr_parts_arena(parts);
        MrPairs old = mr_pairs_of(arena, present), kept = {};

        for (size_t i = 0; i < options->n; i++)
                if (!is_of_link(link, options->items[i].key))
                        mr_pairs_set(arena, &kept, options->items[i].key, options->items[i].value);
        for (size_t i = 0; i < old.n; i++)
                if (is_of_link(link, old.items[i].key))
                        mr_pairs_set(arena, &kept, mr_arena_strdup(arena, old.items[i].key),
                                     mr_parts_literal(parts,
                                                      mr_arena_strdup(arena, old.items[i].value)));
        *options = kept;
}

/* Each node of a cluster comes to the same words. */
static void say_once(MrParts *parts, bool blocks, const char *text) {
        const char *reason, *message;

        if (blocks)
                return mr_wait(parts, (MrWait){MR_GATE_SPEC, NULL, REASON, text});
        for (size_t i = 0; i < mr_parts_warnings(parts); i++)
                if (!mr_parts_warning_at(parts, i, &reason, &message) && mr_streq(message, text))
                        return;
        mr_parts_warn(parts, REASON, "%s", text);
}

static TlsOffer offer_in(MrArena *arena, const TlsLink *link, const MrTree *settings) {
        MrPairs options = mr_pairs_of(arena, settings);

        return offer_of(arena, link, &options);
}

static bool is_same(TlsOffer a, TlsOffer b) {
        for (size_t i = 0; i < _TLS_OPTION_MAX; i++)
                if (!mr_streq(a.values[i], b.values[i]))
                        return false;
        return true;
}

/* A cluster that is down may start with any options. A peer that cannot work with its own options
 * is no reason to wait. */
static const MrTree *find_obstacle(MrArena *arena, TlsLink *link, const TlsNodes *nodes,
                                   TlsOffer wanted) {
        for (const TlsPeer *one = nodes->peers; nodes->is_any_working && one; one = one->next) {
                TlsOffer peer = offer_in(arena, link, one->settings);
                if (!fit(arena, link, wanted, peer) && fit(arena, link, peer, peer))
                        return one->settings;
        }
        return NULL;
}

bool tls_stays(const TlsLink *link, const TlsNodes *nodes, const MrPairs *options) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();

        return nodes->own &&
               is_same(offer_of(arena, link, options), offer_in(arena, link, nodes->own));
}

void tls_guard(const TlsLink *given, const TlsNodes *nodes, MrPairs *options, MrParts *parts) {
        TlsLink copy = *given, *link = &copy;
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        TlsOffer wanted = offer_of(arena, link, options), own = offer_in(arena, link, nodes->own);
        bool can_work = fit(arena, link, wanted, wanted),
             stays = nodes->own && is_same(wanted, own);
        const MrTree *peer = stays ? NULL : find_obstacle(arena, link, nodes, wanted),
                     *present = nodes->own && fit(arena, link, own, own) ? nodes->own : peer;

        if (!can_work)
                say_once(parts, present,
                         mr_arena_strf(
                                 arena,
                                 "%s: no TLS handshake can succeed with these values of %s, %s and "
                                 "%s%s; allow TLSv1.2 or TLSv1.3, together with a suite for that "
                                 "protocol",
                                 link->field, link->keys[TLS_CONTEXT], link->keys[TLS_PROTOCOLS],
                                 link->keys[TLS_SUITES],
                                 present ? ", so the nodes keep their present ones" : ""));
        else if (peer)
                say_once(parts, true,
                         mr_arena_strf(
                                 arena,
                                 "%s: no node restarts with the new TLS options, because it could "
                                 "not connect to the others; first %s, wait until all nodes have "
                                 "restarted, and then repeat this change",
                                 link->field,
                                 first_step(arena, link, options, offer_in(arena, link, peer))));
        if (present && (peer || !can_work))
                keep(link, present, options, parts);
}
