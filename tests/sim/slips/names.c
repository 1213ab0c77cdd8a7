/* Steps that give nodes new names. The table at the end lists them. */

#include <string.h>

#include "base/clock.h"
#include "crypto/certificate.h"
#include "crypto/key.h"
#include "sim/world/machines.h"
#include "slips.h"

static void set_listener(Slip *slip, const char *field, const char *json) {
        _cleanup_free_ char *step = mr_strf("set Kafka/c spec.kafka.listeners[0].tls=true "
                                            "spec.kafka.listeners[0].configuration.%s=%s",
                                            field, json);

        slip_step(slip, step);
}

static void advertise(Slip *slip, const char *node, char *rest _unused_) {
        _cleanup_free_ char *json =
                mr_strf("[{\"broker\":%s,\"advertisedHost\":\"new.svc.example.org\"}]",
                        strrchr(node, '-') + 1);

        set_listener(slip, "brokers", json);
}

static void add_alternative(Slip *slip, const char *first _unused_, char *rest _unused_) {
        set_listener(slip, "bootstrap.alternativeNames", "[\"all.example.org\"]");
}

static void own_certificate(Slip *slip, const char *first _unused_, char *rest _unused_) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        CertificateRequest request = {"kafka", .now = now_realtime_sec(), .validity_days = 365};
        _cleanup_free_ char *key = NULL, *pem = NULL;
        _cleanup_buf_ MrBuf yaml = {};
        Sim *sim = slip->sim;

        for (size_t i = 0; i < sim->n_nodes; i++)
                mr_strings_add(arena, &request.names,
                               mr_arena_strf(arena, "%s.example.com",
                                             sim->nodes[i]->machine ? sim->nodes[i]->machine->name
                                                                    : "h1"));
        if (key_generate(KEY_EC_P256, &key, NULL) < 0 ||
            certificate_issue(&request, key, NULL, NULL, &pem, NULL) < 0)
                abort();
        mr_buf_puts(&yaml, "apiVersion: v1\nkind: Secret\nmetadata: {name: own}\ndata:\n  crt: ");
        mr_base64(pem, strlen(pem), &yaml);
        mr_buf_puts(&yaml, "\n  key: ");
        mr_base64(key, strlen(key), &yaml);
        sim_apply(sim, mr_buf_text(&yaml));
        set_listener(slip, "brokerCertChainAndKey",
                     "{\"secretName\":\"own\",\"certificate\":\"crt\",\"key\":\"key\"}");
}

static void readdress(Slip *slip, const char *node, char *rest _unused_) {
        SimMachine *machine = sim_home_of(slip->sim, node);

        machine->is_readdressed = true;
        sim_machine_enrol(slip->sim, machine);
}

static void old_names(Slip *slip, const char *first _unused_, char *rest _unused_) {
        Sim *sim = slip->sim;

        /* The user first sees whether the certificate comes. */
        sim_run(sim, 60 * SIM_SEC);
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "Kafka", "c");
        if (slip_is_ready(status))
                return;
        _cleanup_(mr_tree_freep) MrTree *kafka =
                mr_tree_copy(mr_tree_get(slip->documents, "Kafka/c"));
        MR_TREE_EACH (edit, slip->edits)
                if (mr_tree_find(edit, "spec.kafka.listeners[0].configuration", false))
                        tree_carry(mr_tree_find(kafka, "spec.kafka", false), "listeners",
                                   mr_tree_find(edit, "spec.kafka", false), "listeners");
        slip_apply(slip, kafka);
        for (size_t i = 0; i < sim->n_machines; i++) {
                sim->machines[i]->is_readdressed = false;
                sim_machine_enrol(sim, sim->machines[i]);
        }
}

static void replace(Slip *slip, const char *node, char *rest _unused_) {
        Sim *sim = slip->sim;
        SimMachine *machine = slip_lose_host(sim, node);

        if (!machine)
                return;
        sim_run(sim, 30 * SIM_SEC);
        (void) sim_machine_replace(sim, machine);
}

static void boot_spare(Slip *slip, const char *first _unused_, char *rest _unused_) {
        Sim *sim = slip->sim;

        sim->is_fault = true;
        sim_machine_power(sim, sim->machines[sim->n_machines - 1], false);
        sim->is_fault = false;
        sim_machine_power(sim, sim->machines[sim->n_machines - 1], true);
}

static size_t count_starts(const Sim *sim, const char *node) {
        size_t n = 0;

        SIM_EACH (process, sim->kafka->processes)
                n += mr_streq(process->name, node);
        return n;
}

static void expect_start(Slip *slip, const char *node, char *rest _unused_) {
        Sim *sim = slip->sim;
        const size_t before = count_starts(sim, node);

        for (int i = 0; i < slip_patience_sec(sim) && count_starts(sim, node) == before; i++)
                sim_run(sim, SIM_SEC);
        if (count_starts(sim, node) == before)
                sim_violated(sim, "Progress: %s gets no new process", node);
}

static void expect_running(Slip *slip, const char *node, char *rest _unused_) {
        SIM_EACH (process, slip->sim->kafka->processes)
                if (mr_streq(process->name, node) && !process->has_ended)
                        return;
        sim_violated(slip->sim, "Service: %s does not run", node);
}

static void follow_advice(Slip *slip, const char *first _unused_, char *rest _unused_) {
        slip_check_progress(slip);
}

const SlipStep slip_names[] = {
        {"advertise", advertise},             /* NODE: a new host on the listener, with TLS */
        {"alternative", add_alternative},     /* a name that no node advertises */
        {"own-certificate", own_certificate}, /* for the listener; it names the hosts in use */
        {"readdress", readdress},             /* NODE: its host; the old address still works */
        {"old-names", old_names},             /* unless the cluster gets ready */
        {"replace", replace},                 /* NODE: its host is lost, and gets a successor */
        {"boot", boot_spare},                 /* the newest host */
        {"expect-start", expect_start},       /* NODE */
        {"expect-running", expect_running},   /* NODE */
        {"follow-advice", follow_advice},     /* until the cluster has settled */
        {},
};
