/* A node's effective storage. A change that would move or lose data is ignored with a warning. A
 * volume that the spec dropped stays until it is empty. */

#include "plugins/kafka/cluster/volumes.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "claim-fact.h"
#include "desire.h"
#include "plugins/common/safe-defaults.h"
#include "plugins/kafka/adoption/inherited.h"
#include "plugins/kafka/quorum/quorum.h"
#include "sdk/claim.h"
#include "sdk/quantity.h"

#define REASON "StorageChange"

typedef struct Settling {
        KafkaCluster *cluster;
        KafkaNode *node;
        Storage *storage; /* a mutable copy */
        MrPairs claims;   /* see storage_claims() */
} Settling;

static void settle_type(Settling *s, Storage *volume, MrClaimFact claim, const char *name) {
        KafkaCluster *cluster = s->cluster;

        if (storage_keep_persistent(volume, cluster->resource, cluster->facts, s->node->name, name))
                return kafka_wait(cluster, MR_ENDS_WITH_CAUSE, REASON, STORAGE_STAYS_PERSISTENT,
                                  name);
        if (volume->type == STORAGE_EPHEMERAL || !claim.ephemeral.yes)
                return;
        kafka_wait(cluster, MR_ENDS_WITH_CAUSE, REASON,
                   "storage %s stays ephemeral: its type cannot change", name);
        volume->type = STORAGE_EPHEMERAL;
        volume->size = volume->size_limit =
                (uint64_t) mr_number_or(claim.size, (int64_t) volume->size);
}

static void settle_class(Settling *s, Storage *volume, MrClaimFact claim, const char *name) {
        const char *class = claim.storage_class;

        if (!class || mr_streq(class, volume->storage_class))
                return;
        if (volume->storage_class)
                kafka_wait(s->cluster, MR_ENDS_WITH_CAUSE, REASON,
                           "storage %s stays in class %s: moving it to %s would leave its data "
                           "behind; to move the data, %s",
                           name, class, volume->storage_class,
                           s->storage->type == STORAGE_JBOD && !s->node->is_controller
                                   ? "give the volume a new id as well"
                                   : "add a node pool with that class and scale this one to 0");
        volume->storage_class = class;
}

static void settle_size(Settling *s, Storage *volume, MrClaimFact claim, const char *name) {
        uint64_t had = (uint64_t) mr_number_or(claim.size, 0);

        if (volume->type != STORAGE_PERSISTENT || volume->size >= had || claim.may_shrink)
                return;
        const MrFacts *facts = s->cluster->facts;
        const MrResource *pool =
                s->node->pool ? mr_facts_resource(facts, "KafkaNodePool", s->node->pool) : NULL;
        if (storage_is_enlarged(s->cluster->resource, pool, facts, name, volume->size))
                return;
        kafka_wait(s->cluster, MR_ENDS_WITH_CAUSE, REASON,
                   "storage %s keeps its size of %s: a claim cannot shrink; put "
                   "that size back, or add a node pool with smaller claims and scale this one to 0",
                   name, MR_FORMAT_SIZE(had, MR_SIZE_QUANTITY));
        volume->size = had;
}

static void settle_volume(Settling *s, size_t i) {
        Storage *volume = s->storage->type == STORAGE_JBOD
                                  ? (Storage *) s->storage->volumes.items + i
                                  : s->storage;
        const char *name = kafka_claim(s->cluster, s->node, i);
        MrClaimFact claim = mr_claim_fact(s->cluster->facts, name);

        volume->storage_class = storage_class_of(volume, s->node->id);
        /* A claim that never had a disk is recreated, so any change is allowed. */
        if (!claim.is_seen || claim.is_blank)
                return;
        settle_type(s, volume, claim, name);
        settle_class(s, volume, claim, name);
        settle_size(s, volume, claim, name);
}

/* --- volumes the spec does not name any more */

static bool is_wanted(const Settling *s, const char *claim) {
        for (size_t i = 0; i < storage_volumes(s->storage); i++)
                if (mr_streq(kafka_claim(s->cluster, s->node, i), claim))
                        return true;
        return false;
}

static SeenNumbers seen_dirs(const Settling *s) {
        return MR_GET(s->cluster->view->log_dirs, ID_KEY(s->node->id)).numbers;
}

/* Replicas in the log directories beneath a directory; -1 while that is not known. */
static int64_t replicas_in(const Settling *s, const char *directory) {
        SeenNumbers dirs = seen_dirs(s);
        size_t n_directory = directory ? strlen(directory) : 0;
        int64_t n = -1;

        for (size_t i = 0; directory && i < dirs.n; i++) {
                const char *path = dirs.items[i].key;
                if (!mr_starts_with(path, directory) ||
                    (path[n_directory] && path[n_directory] != '/'))
                        continue;
                int64_t replicas = mr_number_or(dirs.items[i].n, -1);
                if (replicas < 0)
                        return -1;
                n = n < 0 ? replicas : n + replicas;
        }
        return n;
}

static bool is_of_metadata(const Settling *s, MrClaimFact claim) {
        const MrNodeFact *fact = mr_facts_node(s->cluster->facts, s->node->name);
        const char *path = fact ? mr_tree_get_string(fact->applied, "metadata.log.dir") : NULL;
        const char *directory = claim.directory;

        return path && directory && (mr_streq(path, directory) || mr_below(path, directory));
}

/* An empty directory proves nothing while the broker does not show all its replicas. */
static bool shows_all(const Settling *s) {
        SeenNumbers dirs = seen_dirs(s);
        int64_t n = 0;

        for (size_t i = 0; i < dirs.n; i++)
                n += mr_number_or(dirs.items[i].n, 0);
        return n >= kafka_hosted(s->cluster, s->node->id);
}

/* Why a volume that the spec dropped must stay, or NULL. `n` is from replicas_in(). */
static const char *reason_to_keep(const Settling *s, MrClaimFact claim, int64_t n,
                                  Storage *volume) {
        if (s->node->is_controller && is_of_metadata(s, claim)) {
                volume->is_emptied = false;
                return "it holds the metadata of a controller; put it back, or replace the node "
                       "pool";
        }
        if (!s->node->is_broker)
                return NULL;
        if (n < 0 || (n == 0 && !shows_all(s)))
                return "it is not known yet whether replicas are on it";
        if (n == 0)
                return NULL;
        if (volume->is_emptied)
                return "millrace moves its replicas to other volumes first";
        return mr_arena_strf(
                s->cluster->arena,
                "%" PRId64 " replicas are on it; move them to other volumes with "
                "kafka-reassign-partitions.sh, or annotate the Kafka with " SCALE_DOWN_ANNOTATION
                "=automatic",
                n);
}

/* "data-3-NODE" → 3; -1 when it is no volume of a jbod of this node. */
static int64_t volume_id(const Settling *s, const char *claim) {
        const char *id = claim + strlen("data-"), *end = strchr(id, '-');
        int64_t n;

        if (!end || !mr_streq(end + 1, s->node->name))
                return -1;
        _cleanup_free_ char *text = mr_strndup(id, (size_t) (end - id));
        return strspn(text, "0123456789") == strlen(text) && mr_parse_int(text, &n) == 0 ? n : -1;
}

static Storage volume_of(int64_t id, MrClaimFact claim) {
        bool is_ephemeral = claim.ephemeral.yes;
        uint64_t size = (uint64_t) mr_number_or(claim.size, 0);

        return (Storage){
                .type = is_ephemeral ? STORAGE_EPHEMERAL : STORAGE_PERSISTENT,
                .id = id,
                .size = size,
                .size_limit = size,
                .storage_class = claim.storage_class,
                .kraft_metadata = MR_UNSET,
        };
}

static void keep_volume(Settling *s, Storage volume) {
        Storage *old = s->storage->volumes.items;
        size_t n = s->storage->volumes.n;
        Storage *volumes = mr_arena_new_array(s->cluster->arena, Storage, n + 1);

        if (n > 0)
                memcpy(volumes, old, n * sizeof(*volumes));
        volumes[n] = volume;
        s->storage->volumes = (MrList){.items = volumes, .n = n + 1};
}

static MrVolume part_of(const Settling *s, const char *claim) {
        return (MrVolume){.node = s->node->name, .claim = claim};
}

static void settle_surplus(Settling *s, const char *name, int64_t n_replicas) {
        KafkaCluster *cluster = s->cluster;
        MrClaimFact claim = mr_claim_fact(cluster->facts, name);
        Storage volume = volume_of(volume_id(s, name), claim);
        MrVolume part = part_of(s, name);

        /* A disk that seems lost may only be unmounted, so a user must give it up. */
        bool is_given_up = mr_claim_is_lost(cluster->facts, cluster->resource->ns, &part) &&
                           mr_claim_may_begin_anew(cluster->facts, cluster->resource->ns, &part);
        s->node->drops_lost_volume |= is_given_up;
        if (cluster->resource->is_deleted || is_given_up)
                return;
        cluster->needs_log_dirs = true;
        volume.is_dropped = true;
        volume_recall(cluster, s->node, &volume);
        const char *why = reason_to_keep(s, claim, n_replicas, &volume);
        if (!why)
                return;
        why = mr_arena_strf(cluster->arena, "volume %" PRId64 " of %s stays: %s", volume.id,
                            s->node->name, why);
        if (volume.is_emptied)
                kafka_wait(cluster, MR_ENDS_BY_ITSELF, REASON, "%s", why);
        else
                kafka_wait(cluster, MR_ENDS_WITH_CAUSE, REASON, "%s", why);
        keep_volume(s, volume);
}

/* Finds dropped volumes that no claim ties to the node. Either the disk is missing, or the node's
 * files have dropped it and the process still uses it. It may then get a new partition. */
static void settle_unclaimed(Settling *s) {
        KafkaCluster *cluster = s->cluster;
        MrPairs used = volumes_in_use(cluster, s->node);

        for (size_t i = 0; s->node->is_broker && i < used.n; i++) {
                const char *name = mr_arena_strf(cluster->arena, "data-%s-%s", used.items[i].key,
                                                 s->node->name);
                if (is_wanted(s, name))
                        continue;
                int64_t n = mr_number_or(MR_GET(seen_dirs(s), used.items[i].value).n, -1);
                MrVolume part = part_of(s, name);
                cluster->needs_log_dirs = true;
                if (mr_claim_fact(cluster->facts, name).is_seen
                            ? n > 0
                            : mr_claim_is_lost(cluster->facts, cluster->resource->ns, &part))
                        settle_surplus(s, name, n);
        }
}

/* The node's next claim. Only claims that the node uses count, because others may be left from an
 * earlier node of this name. */
static MrClaimFact next_claim(const Settling *s, size_t *cursor, const char **ret_name) {
        while (*cursor < s->claims.n) {
                const MrPair *pair = &s->claims.items[(*cursor)++];
                MrClaimFact claim = mr_claim_fact(s->cluster->facts, pair->key);
                *ret_name = pair->key;
                if (mr_streq(pair->value, s->node->name) && mr_streq(claim.node, s->node->name))
                        return claim;
        }
        return (MrClaimFact){};
}

/* Whether the claim's name matches the storage layout: JBOD or single volume. */
static bool is_of_form(const Settling *s, const char *name) {
        return (volume_id(s, name) >= 0) == (s->storage->type == STORAGE_JBOD);
}

static void settle_claims(Settling *s) {
        MrClaimFact claim;
        const char *name;

        for (size_t cursor = 0; (claim = next_claim(s, &cursor, &name)).is_seen;)
                if (is_of_form(s, name) && !is_wanted(s, name))
                        settle_surplus(s, name, replicas_in(s, claim.directory));
        settle_unclaimed(s);
}

/* --- a single volume, or a jbod */

/* If all claims of the node have the other layout than the spec, returns true and the storage they
 * describe. */
static bool former_storage(const Settling *s, Storage *ret) {
        Settling former = {.cluster = s->cluster, .node = s->node, .storage = ret};
        MrClaimFact claim;
        const char *name;

        *ret = (Storage){.type = STORAGE_JBOD, .kraft_metadata = MR_UNSET};
        for (size_t cursor = 0; (claim = next_claim(s, &cursor, &name)).is_seen;) {
                Storage volume = volume_of(volume_id(s, name), claim);
                if (is_of_form(s, name))
                        return false;
                volume.delete_claim = storage_volume_at(s->storage, 0)->delete_claim;
                if (volume.id < 0)
                        *ret = volume;
                else
                        keep_volume(&former, volume);
        }
        return ret->type != STORAGE_JBOD || ret->volumes.n > 0;
}

/* Keeps the existing layout, because a switch would leave all data behind. */
static void settle_form(Settling *s) {
        Storage former;

        if (!former_storage(s, &former))
                return;
        kafka_wait(s->cluster, MR_ENDS_WITH_CAUSE, REASON,
                   "the storage of %s stays %s, because its data is there; to change it, add a "
                   "node pool and move the partitions",
                   s->node->name,
                   former.type == STORAGE_JBOD ? "a jbod" : "a single volume and no jbod");
        *s->storage = former;
}

/* --- the metadata log */

/* Partitions on claims are of no use without the metadata, so it gets a claim if there is one. */
static size_t wanted_metadata_volume(const Settling *s) {
        size_t asked = storage_metadata_volume(s->storage);

        if (storage_volume_at(s->storage, asked)->kraft_metadata == 0 ||
            !safe_defaults_apply(s->cluster->resource, s->cluster->facts, MR_DEFAULTS_0_9))
                return asked;
        for (size_t i = 0; i < storage_volumes(s->storage); i++)
                if (storage_volume_at(s->storage, i)->type != STORAGE_EPHEMERAL)
                        return i;
        return asked;
}

/* Kafka cannot move the metadata log, so it stays on its volume while that exists. */
static size_t metadata_volume(const Settling *s) {
        size_t asked = wanted_metadata_volume(s);

        for (size_t i = 0; i < storage_volumes(s->storage); i++) {
                MrClaimFact claim =
                        mr_claim_fact(s->cluster->facts, kafka_claim(s->cluster, s->node, i));
                bool is_here = is_of_metadata(s, claim) || claim.identity.directory_id ||
                               inherited_has_metadata(s->node, i);
                if (!is_here || i == asked)
                        continue;
                if (storage_volume_at(s->storage, asked)->kraft_metadata == 0)
                        kafka_wait(s->cluster, MR_ENDS_WITH_CAUSE, REASON,
                                   "the metadata log of %s stays on volume %" PRId64
                                   ": it cannot be moved",
                                   s->node->name, storage_volume_at(s->storage, i)->id);
                return i;
        }
        return asked;
}

static Storage *copy_of(MrArena *arena, const Storage *storage) {
        Storage *copy = mr_arena_new_array(arena, Storage, 1);
        size_t n = storage->type == STORAGE_JBOD ? storage->volumes.n : 0;

        *copy = *storage;
        copy->volumes.n = n;
        if (n == 0)
                return copy;
        Storage *volumes = mr_arena_new_array(arena, Storage, n);
        memcpy(volumes, storage->volumes.items, n * sizeof(*volumes));
        copy->volumes.items = volumes;
        return copy;
}

/* If several volumes set kraftMetadata, the first one wins. */
static void keep_first_mark(Storage *storage) {
        Storage *volumes = storage->volumes.items;
        bool is_marked = false;

        for (size_t i = 0; i < storage->volumes.n; i++) {
                if (is_marked)
                        volumes[i].kraft_metadata = MR_UNSET;
                is_marked |= volumes[i].kraft_metadata == 0;
        }
}

static int by_id(const void *a, const void *b) {
        const Storage *x = a, *y = b;

        return x->id < y->id ? -1 : x->id > y->id;
}

/* Sorts by id, so that Kafka's options do not change when the spec reorders volumes or drops one
 * that must stay. */
static void sort_volumes(Storage *storage) {
        if (storage->volumes.n > 1)
                qsort(storage->volumes.items, storage->volumes.n, sizeof(Storage), by_id);
}

void kafka_storage_settle(KafkaCluster *cluster, KafkaNode *node) {
        Settling settling = {
                .cluster = cluster,
                .node = node,
                .storage = copy_of(cluster->arena, node->storage),
                .claims = storage_claims(cluster->arena, cluster->facts, node->name),
        };

        node->storage = settling.storage;
        keep_first_mark(settling.storage);
        settle_form(&settling);
        for (size_t i = 0; i < storage_volumes(node->storage); i++)
                settle_volume(&settling, i);
        settle_claims(&settling);
        sort_volumes(settling.storage);
        node->metadata = metadata_volume(&settling);
}

/* The first metadata version that records which disk holds a partition. */
#define SEVERAL_DISKS "3.7-IV2"

int kafka_storage_check(const KafkaCluster *cluster, MrError *err) {
        const KafkaMetadata *now = kafka_metadata(kafka_metadata_now(cluster));

        if (!now || now->level >= kafka_metadata(SEVERAL_DISKS)->level)
                return 0;
        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const KafkaNode *node = &cluster->nodes[i];
                /* An existing node may run a newer metadata version than the spec's. */
                bool may_run = mr_facts_node(cluster->facts, node->name) != NULL &&
                               !kafka_metadata_is_seen(cluster);
                if (node->is_broker && !may_run &&
                    storage_volumes(node->storage) -
                                    inherited_has_only_metadata(node, node->metadata) >
                            1)
                        return mr_fail(err, MR_INVALID, "spec.kafka.metadataVersion",
                                       "%s has %zu volumes, and with metadata version %s a broker "
                                       "starts only with one; use " SEVERAL_DISKS
                                       " or a newer version, or one volume",
                                       node->name, storage_volumes(node->storage), now->name);
        }
        return 0;
}
