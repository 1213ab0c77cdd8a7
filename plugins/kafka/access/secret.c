/* Makes, keeps or removes the Secret of a KafkaAccess. */

#include "kafka-access.h"

#include <string.h>

#include "internal/certificates.h"
#include "secret-notes.h"

static MrBoundFact stored(const KafkaAccess *access, const char *name) {
        return mr_facts_bound(access->facts, "Secret", (MrBoundName){access->resource->ns, name});
}

/* The owner's namespace is ignored, because a backup may be restored into another one. */
static bool is_own(const KafkaAccess *access, const char *name) {
        const char *owner = name ? stored(access, name).owner : NULL;

        return owner && mr_below(owner, kafka_access_kind.name) &&
               mr_streq(strrchr(owner, '/') + 1, access->resource->name);
}

MrPairs kafka_access_stored(const KafkaAccess *access) {
        return stored(access, access->published).values;
}

static void add_secret(const KafkaAccess *access, const char *name, MrPairs values) {
        const MrResource *resource = access->resource;
        MrSecretPart secret = {
                .name = name,
                .tags = {.template = mr_tree_find(resource->tree, "spec.template.secret", false),
                         .owner = resource}};

        for (size_t i = 0; i < values.n; i++)
                mr_pairs_set(access->arena, &secret.values, values.items[i].key,
                             mr_parts_literal(access->out->parts, values.items[i].value));
        mr_parts_add(access->out->parts, (MrPart){.kind = MR_PART_SECRET, .secret = secret});
}

/* Before 0.5, the key of a CA could become a password. */
static bool has_copied_key(const KafkaAccess *access, const char *name) {
        MrPairs values = stored(access, name).values;

        return is_own(access, name) &&
               strstr(mr_pairs_get(&values, PASSWORD_KEY) ?: "", MR_PRIVATE_KEY_MARK);
}

/* Returns false if it has no such Secret. */
static bool retire(const KafkaAccess *access, const char *name) {
        MrSecretPart secret = {.name = name};

        if (!is_own(access, name))
                return false;
        /* With this note, a pause does not hold the removal. */
        if (has_copied_key(access, name))
                mr_pairs_set(access->arena, &secret.tags.annotations, MR_COPIED_KEY_NOTE, "true");
        mr_parts_add(access->out->parts,
                     (MrPart){.kind = MR_PART_RETIRED_SECRET, .secret = secret});
        return true;
}

/* The status names a renamed Secret until it is gone. A Secret that another operator made for this
 * resource has no owner yet, and neither has one of an early version of millrace. */
static int publish(KafkaAccess *access, const char *name, const char *former, MrError *err) {
        MrBoundFact found = stored(access, name);

        if (found.values.n > 0 && !is_own(access, name) &&
            (found.owner || !mr_pairs_get(&found.values, SERVERS_KEY)))
                return mr_fail(err, MR_TRANSIENT, "spec.secretName",
                               "the Secret %s exists and does not belong to this resource; choose "
                               "another name",
                               name);
        add_secret(access, name, access->values);
        /* Without a record, this Secret would pass as one from before 0.5. */
        if (!mr_tree_get(access->out->status, EXEMPTION_KEY))
                kafka_access_end_exemption(access);
        if (!retire(access, former))
                mr_tree_set_string(mr_tree_need_map(access->out->status, "binding"), "name", name);
        return 0;
}

static void keep(KafkaAccess *access, const char *name) {
        if (is_own(access, name))
                add_secret(access, name, kafka_access_keep(access, stored(access, name).values));
}

int kafka_access_desire(const MrResource *resource, const MrFacts *facts, MrDesired *ret,
                        MrError *err) {
        KafkaAccess access = {.resource = resource,
                              .spec = resource->spec,
                              .facts = facts,
                              .out = ret,
                              .arena = mr_parts_arena(ret->parts)};
        const char *name = mr_is_empty(access.spec->secret) ? resource->name : access.spec->secret,
                   *last = mr_tree_find_string(mr_resource_status(resource), "binding.name"),
                   *former = mr_streq(last, name) ? NULL : last;

        access.published = last ?: name;
        AccessState state = resource->is_deleted ? ACCESS_REVOKED : kafka_access_collect(&access);
        desired_keep_status(ret, resource);
        if (has_copied_key(&access, access.published))
                state = ACCESS_REVOKED;
        if (state == ACCESS_COMPLETE)
                return publish(&access, name, former, err);
        if (state == ACCESS_REVOKED) {
                kafka_access_end_exemption(&access);
                retire(&access, name);
                retire(&access, former);
        } else
                keep(&access, is_own(&access, former) ? former : name);
        return 0;
}
