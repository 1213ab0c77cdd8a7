/* The calls of a link. */

#include <errno.h>
#include <string.h>

#include "brain.h"
#include "link-private.h"
#include "rhel-baremetal/fleet/batch.h"
#include "str.h"

static const LinkTarget *target_copy(MrArena *arena, const LinkTarget *target) {
        LinkTarget *copy = mr_arena_new_array(arena, LinkTarget, 1);

        *copy = (LinkTarget){
                .name = mr_arena_strdup(arena, target->name),
                .address = mr_arena_strdup(arena, target->address),
                .host_key = mr_arena_strdup(arena, target->host_key),
                .machine_id = mr_arena_strdup(arena, target->machine_id),
                .port = target->port,
        };
        return copy;
}

Link *link_new(sd_event *event, const MrTree *config, Contender *self, const LinkTarget *target,
               LinkChanged changed, void *userdata) {
        const char *brain = mr_tree_get_string(config, "brain");
        MrArena *arena = mr_arena_new();
        Link *link = mr_new(Link, 1);

        *link = (Link){
                .n_refs = 1,
                .event = sd_event_ref(event),
                .arena = arena,
                .target = target ? target_copy(arena, target) : NULL,
                .bus_address = mr_arena_strdup(arena, mr_tree_get_string(config, "bus")),
                .brain_directory = mr_arena_strdup(arena, brain ? brain : BRAIN_DIRECTORY),
                .self = self,
                .changed = changed,
                .userdata = userdata,
        };
        return link;
}

Link *link_ref(Link *link) {
        link->n_refs++;
        return link;
}

Link *link_unref(Link *link) {
        if (--link->n_refs > 0)
                return NULL;
        sd_event_unref(link->event);
        mr_arena_free(link->arena);
        free(link);
        return NULL;
}

Link *link_free(Link *link) {
        if (!link)
                return NULL;
        link->changed = NULL;
        link->observed = NULL;
        link->applied = NULL;
        link_fail_all(link, 0, NULL);
        link_disconnect(link);
        return link_unref(link);
}

void link_tell_changed(Link *link) {
        if (link->changed)
                link->changed(link->userdata);
}

static void finish_observe(Link *link, int r, const MrError *err, MrTree *take_observed) {
        LinkObserved done = TAKE(link->observed);

        link->observe_slot = sd_bus_slot_unref(link->observe_slot);
        if (done)
                done(link->observed_userdata, r, err, take_observed);
        else
                mr_tree_free(take_observed);
}

void link_finish_apply(Link *link, int r, const MrError *err, MrResults results) {
        MrApplied done = TAKE(link->applied);

        link->apply_slot = sd_bus_slot_unref(link->apply_slot);
        free(TAKE(link->job));
        if (done)
                done(link->applied_userdata, r, err, results);
}

void link_fail_all(Link *link, int r, const MrError *err) {
        /* A batch that the first callback starts is not part of this failure. */
        bool was_applying = link->applied || link->apply_slot || link->job;

        finish_observe(link, r, err, NULL);
        if (was_applying)
                link_finish_apply(link, r, err, mr_results_after(0));
}

/* sd-bus fails each call of a lost connection without a reason. The signal Disconnected follows,
 * and its handler knows the reason. */
static bool is_lost(const Link *link) {
        return sd_bus_is_open(link->bus) <= 0;
}

int link_call(Link *link, sd_bus_slot **slot, const char *member, const MrTree *body,
              sd_bus_message_handler_t handler, MrError *err) {
        _cleanup_(mr_buf_wipe) MrBuf text = {};

        if (body)
                mr_json_write(body, 0, &text);
        if (slot)
                *slot = sd_bus_slot_unref(*slot);
        int r = sd_bus_call_method_async(link->bus, slot, HOSTD_NAME, HOSTD_PATH, HOSTD_NAME,
                                         member, handler, link, body ? "s" : NULL,
                                         mr_buf_text(&text));
        return r < 0 ? mr_fail_errno(err, -r, NULL, "cannot call millrace-hostd") : 0;
}

/* --- observe */

static int machine_check(const LinkTarget *target, const MrTree *observed, MrError *err) {
        const char *id = mr_tree_get_string(mr_tree_get(observed, "host"), "machine_id");

        if (!id)
                return mr_fail(err, MR_TRANSIENT, NULL,
                               "host %s reports no machine id; run 'millctl host upgrade'",
                               target->name);
        if (!mr_streq(id, target->machine_id))
                return mr_fail(err, MR_DENIED, NULL,
                               "the machine at %s is not host %s, because its machine id differs; "
                               "correct spec.address, or run 'millctl host replace %s root@%s'",
                               target->address, target->name, target->name, target->address);
        return 0;
}

static int on_observed(sd_bus_message *message, void *userdata, sd_bus_error *error);

static int on_held(sd_bus_message *message, void *userdata, sd_bus_error *error _unused_) {
        _cleanup_(mr_tree_freep) MrTree *other = NULL;
        _cleanup_error_ MrError err = {};
        Link *link = userdata;

        if (is_lost(link))
                return 0;
        link->has_answered = true;
        int r = link_hold_read(link, message, &other, &err);
        if (r >= 0)
                r = link_call(link, &link->observe_slot, "Observe", NULL, on_observed, &err);
        if (r < 0)
                finish_observe(link, r, &err, r == LINK_NOT_HELD ? TAKE(other) : NULL);
        return 0;
}

/* The hold comes first, so the answer shows all that a former holder has done. */
static int hold_and_observe(Link *link, MrError *err) {
        int r = link->is_held && !link->self->yields
                        ? 0
                        : link_hold(link, &link->observe_slot, on_held, err);

        return r != 0 ? r : link_call(link, &link->observe_slot, "Observe", NULL, on_observed, err);
}

/* Another brain may have acted until now, so the host is observed again. */
static int on_claimed(sd_bus_message *message, void *userdata, sd_bus_error *error _unused_) {
        Link *link = userdata;
        _cleanup_error_ MrError err = {};

        if (is_lost(link))
                return 0;
        link->is_held = false;
        int r = reply_check(message, &err);
        if (r >= 0)
                r = hold_and_observe(link, &err);
        if (r < 0)
                finish_observe(link, r, &err, NULL);
        return 0;
}

/* hostd refuses an older term, and names the daemon that it follows. */
static int on_outranked(sd_bus_message *message, void *userdata, sd_bus_error *error) {
        _cleanup_error_ MrError err = {};

        if (is_lost(userdata) || reply_check(message, &err) >= 0)
                return on_claimed(message, userdata, error);
        finish_observe(userdata, -EOWNERDEAD, &err, NULL);
        return 0;
}

/* Returns 1 if the host does not follow this brain, and a call is under way. A daemon that hostd
 * refuses gets no observation, so it does not act through other ways either. */
static int claim(Link *link, const MrTree *observed, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *ours = NULL;
        const MrTree *theirs = mr_tree_get(observed, "brain");

        int r = brain_read(link->brain_directory, &ours, err);
        if (r < 0 || (!ours && !theirs) || (ours && theirs && mr_tree_equal(ours, theirs)))
                return r;
        if (!ours)
                ours = mr_tree_new_null();
        const bool is_outranked =
                mr_tree_get_int(theirs, "term", 0) > mr_tree_get_int(ours, "term", 0);
        if (link->self->is_restored && !is_outranked)
                return link_ask_holder(link, theirs, on_held, err);
        r = link_call(link, &link->observe_slot, "Claim", ours,
                      is_outranked ? on_outranked : on_claimed, err);
        return r < 0 ? r : 1;
}

static int on_observed(sd_bus_message *message, void *userdata, sd_bus_error *error _unused_) {
        _cleanup_(link_unrefp) Link *link = link_ref(userdata);
        _cleanup_(mr_tree_freep) MrTree *tree = NULL;
        _cleanup_error_ MrError err = {};

        if (is_lost(link))
                return 0;
        link->has_answered = true;
        int r = reply_read_json(message, &tree, &err);
        if (r >= 0)
                r = protocol_check(tree, !link->target, &err);
        if (r >= 0 && link->target)
                r = machine_check(link->target, tree, &err);
        if (r >= 0)
                r = claim(link, tree, &err);
        if (r > 0)
                return 0;
        bool came_up = r == 0 && link->target && !link->is_up;
        link->is_up |= r == 0;
        finish_observe(link, r, &err, r < 0 ? NULL : TAKE(tree));
        if (came_up)
                link_tell_changed(link);
        return 0;
}

int link_observe(Link *link, LinkObserved done, void *userdata, MrError *err) {
        if (link->observed)
                return mr_fail(err, MR_BUG, NULL, "an observation is under way already");
        int r = link_connect(link, err);
        if (r >= 0)
                r = hold_and_observe(link, err);
        if (r < 0)
                return r;
        link->observed = done;
        link->observed_userdata = userdata;
        return 0;
}

/* --- apply */

static int on_applied(sd_bus_message *message, void *userdata, sd_bus_error *error _unused_) {
        Link *link = userdata;
        _cleanup_error_ MrError err = {};
        const char *job = NULL;

        if (is_lost(link))
                return 0;
        int r = reply_read(message, 'o', &job, &err);
        if (r < 0)
                link_finish_apply(link, r, &err, reply_results(&err, 0));
        else
                link->job = mr_strdup(job);
        return 0;
}

static int send_batch(Link *link, const MrAction *actions, size_t n, sd_bus_slot **slot,
                      sd_bus_message_handler_t handler, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *batch = batch_of_actions(actions, n);
        MrTree *brain = NULL;

        int r = link_need(link, err);
        if (r >= 0)
                r = brain_read(link->brain_directory, &brain, err);
        if (brain)
                mr_tree_set(batch, "brain", brain);
        return r < 0 ? r : link_call(link, slot, "Apply", batch, handler, err);
}

void link_send_ahead(Link *link, const MrAction *actions, size_t n) {
        (void) send_batch(link, actions, n, NULL, NULL, NULL);
}

int link_apply(Link *link, const MrAction *actions, size_t n, MrApplied done, void *userdata,
               MrError *err) {
        if (link->applied)
                return mr_fail(err, MR_BUG, NULL, "a batch is under way already");
        int r = send_batch(link, actions, n, &link->apply_slot, on_applied, err);
        if (r < 0)
                return r;
        link->applied = done;
        link->applied_userdata = userdata;
        return 0;
}

/* --- ping */

static int on_pinged(sd_bus_message *message, void *userdata, sd_bus_error *error _unused_) {
        Link *link = userdata;

        if (!is_lost(link) && !sd_bus_message_is_method_error(message, SD_BUS_ERROR_NO_REPLY))
                link->pinged(link->pinged_userdata);
        return 0;
}

void link_ping(Link *link, LinkChanged done, void *userdata) {
        link->ping_slot = sd_bus_slot_unref(link->ping_slot);
        link->pinged = done;
        link->pinged_userdata = userdata;
        if (link->bus)
                (void) sd_bus_call_method_async(link->bus, &link->ping_slot, "org.freedesktop.DBus",
                                                "/org/freedesktop/DBus", "org.freedesktop.DBus",
                                                "GetId", on_pinged, link, NULL);
}
