/* A node's set of artifacts (sdk/artifacts.h) becomes one object for each machine. */

#include "artifacts.h"
#include "lower.h"
#include "rhel-baremetal/names.h"
#include "str.h"

const char *lower_artifacts_id(const Lowering *lowering, const char *node) {
        const MrPart *part = mr_parts_find_workload(lowering->parts, node);
        const MrArtifacts *artifacts =
                part ? mr_artifacts_of(lowering->parts, &part->workload) : NULL;

        return artifacts ? mr_artifacts_id(lowering->arena, artifacts) : NULL;
}

const char *lower_artifacts_pending(const Lowering *lowering, const char *node, const char *id) {
        const MrTree *sets = lower_host(lowering, node)->artifacts;
        const char *machine = lower_home(lowering, node).machine;
        MrDistribution set = mr_distribution_read(mr_tree_get(sets, id));

        if (!sets || mr_streq(set.state, "ready"))
                return NULL;
        return mr_arena_strf(lowering->arena, "the set of artifacts %s, which %s%s%s",
                             name_on_machine(lowering->arena, id, machine),
                             mr_streq(set.state, "failed") ? "failed" : "is not fetched yet",
                             mr_is_empty(set.message) ? "" : ": ", set.message ?: "");
}

void lower_artifacts(Lowering *lowering, const MrWorkload *workload) {
        const MrArtifacts *artifacts = mr_artifacts_of(lowering->parts, workload);
        Home home = lower_home(lowering, workload->node);
        _cleanup_(mr_buf_wipe) MrBuf text = {};

        if (!artifacts || home.waits)
                return;
        const char *id = mr_artifacts_id(lowering->arena, artifacts);
        MrManifest manifest = artifacts_manifest(id);
        mr_json_write(artifacts->set, 0, &text);
        manifest.name = name_on_machine(lowering->arena, id, home.machine);
        manifest.machine = home.machine;
        manifest.is_secret = true;
        manifest.payload = mr_buf_text(&text);
        mr_manifests_add(lowering->out, manifest);
}
