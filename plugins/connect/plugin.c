/* The Connect operand, and which function serves which of its kinds. */

#include "plugin.h"
#include "annotation-rows.h"

#include "access.h"
#include "bridge.h"
#include "legacy-mirror.h"
#include "loops.h"
#include "mirror.h"
#include "plugins/common/peers.h"
#include "sdk/java.h"
#include "written.h"

static const MrKind *const kinds[] = {&connect_kind,       &connector_kind, &mirror_kind,
                                      &legacy_mirror_kind, &bridge_kind,    NULL};

static int desire(const MrResource *resource, const void *spec _unused_, const MrFacts *facts,
                  MrDesired *ret, MrError *err) {
        loops_warn(resource, facts, ret->parts);
        if (resource->kind == &connector_kind)
                return connector_desire(resource, facts, ret, err);
        if (resource->kind == &mirror_kind)
                return mirror_desire(resource, facts, ret, err);
        if (resource->kind == &legacy_mirror_kind)
                return legacy_mirror_desire(resource, facts, ret, err);
        if (resource->kind == &bridge_kind)
                return bridge_desire(resource, facts, ret, err);
        return connect_desire(resource, facts, ret, err);
}

static int admit(const MrResource *resource, const void *spec _unused_, MrError *err) {
        bool is_connect = resource->kind == &connect_kind || resource->kind == &mirror_kind;
        int r = written_check(mr_tree_get(resource->tree, "spec"), err);

        if (r >= 0)
                r = java_admit(resource, err);
        if (r >= 0 && is_connect)
                r = connect_admit_topics(resource, err);
        if (r >= 0 && is_connect)
                r = rest_tls_check(resource, err);
        if (r >= 0)
                r = peers_admit(resource, err);
        if (r >= 0)
                r = loops_admit(resource, err);
        return r < 0 ? r : access_check_fields(resource, err);
}

static const char *const skipped_kinds[] = {"KafkaConnectS2I", NULL};

static const MrOperandOps connect_ops = {
        .struct_size = sizeof(MrOperandOps),
        .kinds = kinds,
        .desire = desire,
        .admit = admit,
        .tenants = &connector_tenant_ops,
        .uses = connect_uses,
        .skipped_kinds = skipped_kinds,
        .product = "Kafka",
        .annotations = connect_annotations,
};

_public_
const MrPlugin mr_plugin = {
        MR_PLUGIN_HEADER,
        .name = "connect",
        .doc = "Kafka Connect, MirrorMaker and the HTTP bridge.",
        .operand = &connect_ops,
};
