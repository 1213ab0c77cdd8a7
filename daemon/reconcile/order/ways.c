/* Orders ways: the services and routes that lead clients to nodes. A new way is created before the
 * node restarts, because the node may need its address. The exception is a way that takes over a
 * unique name or port from an old one. */

#include <string.h>

#include "gates.h"
#include "incomplete.h"
#include "naming.h"
#include "reconcile/loaded.h"
#include "str.h"

bool order_is_new_way(const Change *change) {
        return change->verb == MR_VERB_CREATE && change->wanted->is_way;
}

static bool is_in_the_way(const Order *order, const Change *removal, const Change *way) {
        const MrPlatformOps *platform = order->input->platform;

        return removal->verb == MR_VERB_REMOVE && removal->found->is_way &&
               way->verb != MR_VERB_REMOVE && way->wanted->is_way &&
               mr_streq(removal->node, way->node) && platform && platform->is_in_the_way &&
               platform->is_in_the_way(removal->found, way->wanted);
}

/* The first change that replaces the removed way, or NULL. */
static const Change *successor_of(const Order *order, const Change *removal) {
        for (size_t i = 0; !order->input->is_deleted && i < diff_size(order->diff); i++)
                if (is_in_the_way(order, removal, diff_at(order->diff, i)))
                        return diff_at(order->diff, i);
        return NULL;
}

bool order_is_replaced(const Order *order, const Change *removal) {
        return successor_of(order, removal);
}

bool order_is_had(const Order *order, const MrManifest *found) {
        const MrPlatformOps *platform = order->input->platform;

        for (size_t i = 0;
             platform && platform->is_in_the_way && i < mr_manifests_size(order->input->wanted);
             i++)
                if (platform->is_in_the_way(found, mr_manifests_at(order->input->wanted, i)))
                        return true;
        return false;
}

/* Clients reach the node by the old one until it restarts. */
static bool is_due_in_turn(Order *order, const Change *way) {
        const MrNodeWanted *wanted =
                way->node ? mr_manifests_find_node(order->input->wanted, way->node) : NULL;

        if (!wanted || !gates_is_up(gates_state(order->input, wanted->node)) ||
            !(order_restart_reason(order, wanted) || incomplete_waits(order, wanted)))
                return false;
        for (size_t i = 0; i < diff_size(order->diff); i++)
                if (is_in_the_way(order, diff_at(order->diff, i), way))
                        return true;
        return false;
}

void order_make_room(Order *order, const Change *way, const Wait *waits, bool is_in_roll) {
        for (size_t i = 0; way->wanted->is_way && i < diff_size(order->diff); i++) {
                const Change *other = diff_at(order->diff, i);
                if (is_in_the_way(order, other, way) && successor_of(order, other) == way)
                        order_add_removal(order, other, waits, is_in_roll);
        }
}

void order_add_way(Order *order, const Change *change, const Wait *waits, bool is_turn) {
        if (is_due_in_turn(order, change) != is_turn)
                return;
        order_make_room(order, change, waits, is_turn);
        order_add_change(order, change, waits, is_turn);
}

/* --- ways to all nodes */

static bool is_being_issued(const Order *order, const MrFile *file) {
        for (size_t i = 0; i < diff_size(order->diff); i++) {
                const MrManifest *wanted = diff_at(order->diff, i)->wanted;
                if (!wanted || wanted->carrier != MR_CARRIER_STORE)
                        continue;
                _cleanup_free_ char *reference = mr_strf("@{secret:%s/", wanted->name);
                if (strstr(file->content, reference))
                        return true;
        }
        return false;
}

/* A node that cannot be asked does not count, because clients may well reach it. */
static const char *who_has_old_certificate(const Order *order) {
        const PlanInput *input = order->input;
        const Loading loading = {.facts = input->facts,
                                 .wanted = input->wanted,
                                 .observed = input->found,
                                 .arena = plan_arena(order->plan)};

        if (!input->parts)
                return NULL;
        PART_EACH (part, input->parts, MR_PART_FILE) {
                const MrFile *file = &part->file;
                if (file->shows != MR_SHOWS_CERTIFICATE ||
                    gates_state(input, file->node) != MR_NODE_RUNNING)
                        continue;
                if (file->effect == MR_EFFECT_RESTART
                            ? naming_lacks_any(input, file->node)
                            : is_being_issued(order, file) || loaded_shows_other(&loading, file))
                        return file->node;
        }
        return NULL;
}

Laggard order_laggard(Order *order, const MrManifest *shared) {
        const char *node = order_runs_as_before(order);

        for (size_t i = 0; !node && i < mr_manifests_nodes(order->input->wanted); i++) {
                const MrNodeWanted *wanted = mr_manifests_node_at(order->input->wanted, i);
                if (gates_is_up(gates_state(order->input, wanted->node)) &&
                    incomplete_waits(order, wanted))
                        node = wanted->node;
        }
        if (node || !shared->is_way)
                return (Laggard){node, "restarts"};
        return (Laggard){who_has_old_certificate(order), "loads its new certificate"};
}
