/* The claim and the machine come from hostd's own code. The unit needs systemd, so its state is
 * written out. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "host/common/node.h"
#include "host/hostd/observe/facts.h"
#include "platform-world.h"
#include "rhel-baremetal/fleet/observation.c"
#include "rhel-baremetal/names.c"
#include "rig.h"
#include "unit/host/host-fixture.h"

typedef struct Host {
        HostFixture *fixture;
        MrTree *instances, *markers;
} Host;

static void begin(World *w) {
        Host *host = w->state = mr_arena_new_array(w->arena, Host, 1);

        w->ops = platform_load(w->rig->platform)->platform;
        host->instances = mr_tree_new_map();
        assert_int_equal(host_fixture_begin((void **) &host->fixture), 0);
        shell(host->fixture, "mkdir -p opt/kafka/libs && touch opt/kafka/libs/a.jar");
}

static void observe(World *w, MrObservation *ret) {
        const Host *host = w->state;
        const HostFixture *f = host->fixture;

        need_root();
        _cleanup_(mr_tree_freep) MrTree *usage = mr_tree_new_map();
        MrTree *answer = mr_tree_new_map();
        mr_tree_set_int(answer, "version", PROTOCOL);
        mr_tree_set(answer, "instances", mr_tree_copy(host->instances));
        assert_int_equal(host_claims_observe(f->root, f->config, usage,
                                             mr_tree_need_map(answer, "claims"), NULL),
                         0);
        assert_true(host_node_known_write(f->root, RIG_NODE, host->markers,
                                          mr_tree_get(answer, "claims"), NULL) >= 0);
        MrTree *facts = mr_tree_set(answer, "host", host_facts(f->root, f->config, NULL, NULL));
        /* The machine of the test may have any Java. */
        mr_tree_remove(facts, MR_JAVA_KEY);
        assert_int_equal(observation_of_host(answer, ret, NULL), 0);
}

static void write_unit(World *w, const MrTree *tree) {
        Host *host = w->state;
        const HostFixture *f = host->fixture;
        HostProperties *properties = NULL;

        assert_int_equal(host_properties_decode(tree, f->config, w->arena, &properties, NULL), 0);
        const HostStep step = {.op = HOST_UNIT_WRITE,
                               .instance = RIG_NODE,
                               .class_name = "kafka",
                               .class = host_config_class(f->config, "kafka"),
                               .properties = properties};
        assert_int_equal(host_node_unit_write(f->root, f->config, &step, NULL), 1);
        host->markers = host_node_markers(properties);
}

static void run(World *w) {
        const Host *host = w->state;
        const MrManifest *unit = mr_manifests_find(w->wanted, "Unit", "default", RIG_NODE);
        HostIdentity identity;
        HostStep step = claim_step(host->fixture, &identity);

        identity.quorum = "q";
        step.marker = "m";
        step.size = 1 << 20;
        assert_int_equal(host_claim_create(host->fixture->root, host->fixture->config, &step, NULL),
                         1);
        shell(host->fixture, "echo id=0 >data/" RIG_CLAIM "/data/m");
        write_unit(w, mr_tree_get(unit->body, "properties"));
        MrTree *instance = mr_tree_set(
                host->instances, RIG_NODE,
                mr_json_parse("{\"class\": \"kafka\", \"state\": \"running\", \"since\": 7}"));
        mr_tree_set(instance, "unit", mr_tree_copy(mr_tree_get(unit->body, "properties")));
        mr_tree_set(instance, "running", mr_tree_copy(mr_tree_get(unit->body, "properties")));
}

static void lose_disk(World *w) {
        shell(((Host *) w->state)->fixture, "rm -r data/" RIG_CLAIM);
}

static bool starts_alone(World *w, const char *damage) {
        const HostFixture *f = ((Host *) w->state)->fixture;

        shell(f, "cd data/" RIG_CLAIM "/data && %s", damage);
        return launcher_accepts(w, f->root, "etc/millrace/nodes/" RIG_NODE);
}

static void end(World *w) {
        Host *host = w->state;

        mr_tree_free(host->instances);
        mr_tree_free(host->markers);
        assert_int_equal(host_fixture_end((void **) &host->fixture), 0);
}

const Rig rig_of_hosts = {"rhel-baremetal", begin, observe, run, lose_disk, end, starts_alone};
