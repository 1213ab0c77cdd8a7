/* Lowers each part to its objects. All parts of one node are combined in its set. */

#include <string.h>

#include "adoption.h"
#include "aliases.h"
#include "build.h"
#include "internal/observed.h"
#include "kubernetes/observe/reader.h"
#include "tracking.h"
#include "unreadable.h"

const MrIgnored kubernetes_ignored[] = {
        MR_IGNORED_COMPANION,
        {MR_CLASS, "the cluster reads its storage classes itself"},
        {},
};

static int lower_part(Lowering *lowering, const MrPart *part, MrError *err) {
        switch (part->kind) {
        case MR_PART_ARTIFACTS:
                return lower_build(lowering, &part->artifacts, err);
        case MR_PART_VOLUME:
                lower_volume(lowering, &part->volume);
                break;
        case MR_PART_SERVICE:
                lower_service(lowering, &part->service);
                break;
        case MR_PART_FIREWALL:
                lower_firewall(lowering, &part->firewall);
                break;
        case MR_PART_ACCOUNT:
                lower_account(lowering, &part->account);
                break;
        default:
                break;
        }
        return 0;
}

Lowering lowering_of(const Flavor *flavor, const char *ns, const MrParts *parts,
                     const MrFacts *facts, MrManifests *out) {
        return (Lowering){
                .flavor = flavor,
                .ns = ns,
                .parts = parts,
                .facts = facts,
                .kube = kube_environment(facts),
                .out = out,
                .arena = mr_manifests_arena(out),
        };
}

const char *lower_unreadable(const Lowering *lowering, const char *kind) {
        const char *why = mr_facts_unreadable(lowering->facts, kind, lowering->ns), *reason,
                   *message;

        if (!why)
                return NULL;
        for (size_t i = 0; i < mr_manifests_warnings(lowering->out); i++) {
                mr_manifests_warning_at(lowering->out, i, &reason, &message);
                if (mr_starts_with(message, why))
                        return why;
        }
        mr_manifests_warn(lowering->out, "Unreadable", "%s; their changes and repairs wait", why);
        return why;
}

bool lower_is_absent(const Lowering *lowering, const char *kind) {
        const MrTree *where = mr_tree_get(lowering->kube.absent, kind);

        return mr_tree_get(where, "") || mr_tree_get(where, lowering->ns);
}

bool lower_does_without(const Lowering *lowering, const char *kind) {
        return lower_is_absent(lowering, kind) &&
               !mr_facts_unreadable(lowering->facts, kind, lowering->ns);
}

int kubernetes_lower(const MrPlatformOps *ops, const char *ns, const MrParts *parts,
                     const MrFacts *facts, MrManifests *ret, MrError *err) {
        Lowering lowering = lowering_of(ops->flavor, ns, parts, facts, ret);
        int r = 0;

        lowering.aliases = aliases_choose(&lowering);
        tracking_warn(&lowering);
        if (mr_facts_outdated(facts, NULL))
                mr_manifests_warn(ret, "Outdated", "%s", mr_facts_outdated(facts, NULL));
        lower_readers(&lowering);
        lowering.identity_waits = adoption_awaited(&lowering) ?: lowering.identity_waits;
        for (size_t i = 0; r >= 0 && i < mr_parts_size(parts); i++)
                r = lower_part(&lowering, mr_parts_at(parts, i), err);
        for (size_t i = 0; r >= 0 && i < mr_parts_size(parts); i++)
                if (mr_parts_at(parts, i)->kind == MR_PART_WORKLOAD)
                        r = lower_workload(&lowering, &mr_parts_at(parts, i)->workload, err);
        /* A guard may replace what a workload wants of its pod. */
        PART_EACH (part, parts, MR_PART_GUARD)
                lower_budget(&lowering, &part->guard);
        if (r >= 0)
                r = lower_aliases(&lowering, err);
        spread_warn(&lowering);
        lower_adoption(&lowering);
        return r < 0 ? r : 0;
}
