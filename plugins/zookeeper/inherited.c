/* What an adopted member keeps: its id, directories and mode. */

#include "zookeeper.h"

#include <inttypes.h>
#include <string.h>

#include "claim-fact.h"
#include "records.h"
#include "retained.h"
#include "sdk/adoption.h"
#include "str.h"

/* ZooKeeper makes this directory in dataDir and in dataLogDir. Its files have no fixed names. */
#define DATA_MARKER "version-2/"

static const InheritedMember *entry_of(const Ensemble *ensemble, int64_t i) {
        return (size_t) i < ensemble->inherited.members.n ? &ensemble->inherited.members.items[i]
                                                          : NULL;
}

const InheritedMember *ensemble_inherited(const Ensemble *ensemble, int64_t i) {
        const InheritedMember *entry = entry_of(ensemble, i);

        return entry && entry->service ? entry : NULL;
}

const char *ensemble_id(const Ensemble *ensemble, int64_t i) {
        const InheritedMember *own = entry_of(ensemble, i);
        int64_t highest = 0;

        MR_EACH (member, ensemble->inherited.members)
                highest = member->id > highest ? member->id : highest;
        return mr_arena_strf(ensemble->arena, "%" PRId64,
                             own ? own->id
                                 : highest + 1 + i - (int64_t) ensemble->inherited.members.n);
}

static const MrTree *told_to(const Ensemble *ensemble, int64_t i) {
        const MrNodeFact *fact = mr_facts_node(ensemble->facts, ensemble_node(ensemble, i));

        return fact ? mr_node_told(fact) : NULL;
}

/* Whether the member is on another host than its entry names, as before a move. */
static bool is_away(const Ensemble *ensemble, int64_t i) {
        const InheritedMember *member = ensemble_inherited(ensemble, i);
        const MrNodeFact *fact = mr_facts_node(ensemble->facts, ensemble_node(ensemble, i));

        return member && member->host && fact && fact->host && !mr_streq(fact->host, member->host);
}

/* With the address of the next host, the others would restart and lose a member that still runs. */
const char *ensemble_inherited_server(const Ensemble *ensemble, int64_t i) {
        const InheritedMember *member = ensemble_inherited(ensemble, i);

        if (!member || !member->server || !is_away(ensemble, i))
                return member ? member->server : NULL;
        const char *told =
                mr_tree_get_string(told_to(ensemble, i), mr_arena_strf(ensemble->arena, "server.%s",
                                                                       ensemble_id(ensemble, i)));
        return told && mr_matches(told, ".+(:[0-9]+){2}") ? mr_arena_strdup(ensemble->arena, told)
                                                          : member->server;
}

const char *ensemble_data_dir(const Ensemble *ensemble, int64_t i) {
        return ensemble_inherited(ensemble, i) ? "@{dir:data}" : "@{dir:data}/data";
}

bool ensemble_has_log_dir(const Ensemble *ensemble, int64_t i) {
        const InheritedMember *member = ensemble_inherited(ensemble, i);

        return member && member->data_log_dir && !mr_streq(member->data_log_dir, member->data_dir);
}

bool ensemble_is_standalone(const Ensemble *ensemble) {
        return ensemble_inherited(ensemble, 0) && !ensemble_inherited_server(ensemble, 0) &&
               ensemble->n == 1 && ensemble_listed(told_to(ensemble, 0)) == 0 &&
               (ensemble->plan.asked == 1 || ensemble->plan.hold);
}

/* The settings of a member store this text, and the checks below compare it. It never changes. */
const char *ensemble_origin_text(const Ensemble *ensemble, int64_t i) {
        const InheritedMember *member = ensemble_inherited(ensemble, i);

        if (!member)
                return NULL;
        return mr_arena_strf(ensemble->arena, "id %" PRId64 " with %s dataLogDir", member->id,
                             ensemble_has_log_dir(ensemble, i) ? "a" : "no");
}

/* A member whose directories are gone may begin anew in a claim, under its old id. */
static bool is_replaced(const Ensemble *ensemble, int64_t i, const char *had) {
        const char *claim = mr_arena_strf(ensemble->arena, "data-%s", ensemble_node(ensemble, i));

        return had && entry_of(ensemble, i) && !ensemble_inherited(ensemble, i) &&
               mr_starts_with(had,
                              mr_arena_strf(ensemble->arena, "id %s ", ensemble_id(ensemble, i))) &&
               !mr_claim_has_data(mr_claim_fact(ensemble->facts, claim));
}

/* A member under another id would vote twice, and one without its log would lose transactions. */
int ensemble_check_inherited(const Ensemble *ensemble, MrError *err) {
        if (ensemble->resource->is_deleted)
                return 0;
        if (inherited_ensemble_is_external(ensemble->resource))
                return mr_fail(err, MR_INVALID, INHERITED_ENSEMBLE,
                               "spec.zookeeper would start an empty ensemble; list the members "
                               "here, or remove spec.zookeeper");
        for (int64_t i = 0; i < ensemble->n; i++) {
                const MrTree *told = told_to(ensemble, i);
                const char *had = mr_tree_get_string(told, ZOOKEEPER_INHERITED);
                if (told && !mr_streq(had ?: "", ensemble_origin_text(ensemble, i) ?: "") &&
                    !is_replaced(ensemble, i, had))
                        return mr_fail(err, MR_INVALID, INHERITED_ENSEMBLE ".members",
                                       "%s has inherited %s; put the list back as it was",
                                       ensemble_node(ensemble, i), had ?: "nothing");
        }
        return 0;
}

/* The platform keeps a member on a host that has these addresses. */
static void state_host(const Ensemble *ensemble, MrAddress address, MrParts *parts) {
        const bool has_brackets = address.host && address.host[0] == '[';

        if (address.host)
                address.host = mr_arena_strndup(
                        ensemble->arena, address.host + has_brackets,
                        strcspn(address.host + has_brackets, has_brackets ? "]" : ""));
        if (address.host && !mr_matches(address.host, "[0.:]*"))
                mr_parts_add_address(parts, address);
}

static void state_hosts(const Ensemble *ensemble, const InheritedMember *member, const char *node,
                        MrParts *parts) {
        const char *server = member->server;
        int64_t ports[2];

        state_host(ensemble,
                   (MrAddress){node, "old-clients",
                               mr_pairs_get(&member->config, "clientPortAddress"),
                               member->client_port},
                   parts);
        if (!server)
                return;
        inherited_server_ports(server, ports);
        const char *end = strchr(strchr(server, ']') ?: server, ':');
        state_host(ensemble,
                   (MrAddress){node, "old-server",
                               mr_arena_strndup(ensemble->arena, server, (size_t) (end - server)),
                               ports[0]},
                   parts);
}

/* The inherited list of the brokers would lose a member with each move. With TLS, millrace writes
 * that list. */
void ensemble_guard_move(const Ensemble *ensemble, int64_t i, MrParts *parts) {
        const char *node = ensemble_node(ensemble, i);

        if (!ensemble_inherited(ensemble, i) || ensemble->tls.for_brokers ||
            !(is_away(ensemble, i) ||
              mr_record_get(ensemble->facts, MR_RECORD_MOVE, ensemble->resource->ns, node)))
                return;
        const char *why = mr_arena_strf(
                ensemble->arena,
                "%s cannot move, because the brokers find it through " INHERITED_ENSEMBLE
                ".connect; keep its entry as it was, and set spec.inherited.internalTraffic: mtls "
                "first",
                node);
        mr_wait(parts, (MrWait){MR_GATE_DISCARD, node, "InheritedOptions", why, MR_ENDS_BY_USER});
        mr_wait(parts, (MrWait){MR_GATE_SPEC, NULL, "InheritedOptions", why, MR_ENDS_BY_USER});
}

void ensemble_add_inherited(const Ensemble *ensemble, int64_t i, MrVolume volume, MrParts *parts) {
        const InheritedMember *member = ensemble_inherited(ensemble, i);
        MrOrigin origin = {
                .node = volume.node,
                .host = member->host,
                .service = member->service,
                .files = ensemble->inherited.files,
                .version = mr_tree_find_string(ensemble->resource->tree, "spec.inherited.version"),
        };

        volume.delete_claim = volume.is_ephemeral = volume.may_be_empty = false;
        volume.marker = member->server ? "myid" : DATA_MARKER;
        if (!member->server)
                volume.marker_lines = (MrStrings){};
        mr_parts_add(parts, (MrPart){.kind = MR_PART_VOLUME, .volume = volume});
        mr_pairs_set(ensemble->arena, &origin.directories, volume.name, member->data_dir);
        if (ensemble_has_log_dir(ensemble, i)) {
                volume.name = ZOOKEEPER_LOG_VOLUME;
                volume.claim = mr_arena_strf(ensemble->arena, "%s-%s", volume.name, volume.node);
                volume.marker = DATA_MARKER;
                volume.marker_lines = (MrStrings){};
                mr_parts_add(parts, (MrPart){.kind = MR_PART_VOLUME, .volume = volume});
                mr_pairs_set(ensemble->arena, &origin.directories, volume.name,
                             member->data_log_dir);
        }
        mr_parts_add_origin(parts, origin);
        state_hosts(ensemble, member, origin.node, parts);
}
