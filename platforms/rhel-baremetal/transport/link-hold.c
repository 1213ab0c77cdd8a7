/* Holds a host for this process, and answers hostd when another process asks for it. */

#include <string.h>

#include "alloc.h"
#include "brain.h"
#include "link-private.h"

#define FIRST_WARNING_USEC UINT64_C(3000000)
#define NEXT_WARNING_USEC UINT64_C(3600000000)

static int call_hold(Link *link, sd_bus_slot **slot, const MrTree *brain, bool yields,
                     sd_bus_message_handler_t handler, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *request = mr_tree_new_map();
        const Contender *self = link->self;
        _cleanup_free_ char *name = self->is_restored
                                            ? mr_strf("%.170s" RESTORED_SUFFIX, self->name)
                                            : mr_strdup(self->name);

        mr_tree_set(request, "brain", brain ? mr_tree_copy(brain) : NULL);
        mr_tree_set_string(request, "machine_id", link->target ? link->target->machine_id : NULL);
        mr_tree_set_string(request, "token", self->token);
        mr_tree_set_int(request, "started", self->started);
        mr_tree_set_string(request, "name", name);
        mr_tree_set_bool(request, "yields", yields);
        link->has_yielded = yields;
        int r = link_call(link, slot, "Hold", request, handler, err);
        return r < 0 ? r : 1;
}

int link_hold(Link *link, sd_bus_slot **slot, sd_bus_message_handler_t handler, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *brain = NULL;

        int r = brain_read(link->brain_directory, &brain, err);
        if (r < 0 || (!brain && !link->self->yields))
                return r;
        return call_hold(link, slot, brain, link->self->yields, handler, err);
}

int link_ask_holder(Link *link, const MrTree *brain, sd_bus_message_handler_t handler,
                    MrError *err) {
        link->is_held = false;
        return call_hold(link, &link->observe_slot, brain, true, handler, err);
}

/* An outdated hostd may lack the method. It is still observed, or it would count as lost. */
int link_hold_read(Link *link, sd_bus_message *reply, MrTree **ret_other, MrError *err) {
        int r = sd_bus_message_is_method_error(reply, SD_BUS_ERROR_UNKNOWN_METHOD)
                        ? 0
                        : reply_read_json(reply, ret_other, err);
        const char *other = mr_tree_get_string(*ret_other, "name");

        link->is_held = r >= 0 && !other && !link->has_yielded;
        if (r < 0 || (link->is_held && !link->self->yields))
                return r;
        /* The other may change the lock. */
        free(TAKE(link->inhibited));
        (void) mr_fail(err, MR_TRANSIENT, NULL,
                       "another connection of the millraced on %.200s holds it",
                       other ?: link->self->name);
        return LINK_NOT_HELD;
}

static int on_renewed(sd_bus_message *reply, void *userdata, sd_bus_error *error _unused_) {
        _cleanup_(mr_tree_freep) MrTree *other = NULL;

        if (link_hold_read(userdata, reply, &other, NULL) < 0)
                link_tell_changed(userdata);
        return 0;
}

/* A rival does not know its own addresses at its first call, so the warning comes later. */
static void warn_of(const Link *link, const char *rival) {
        _cleanup_error_ MrError warning = {};
        Contender *self = link->self;
        uint64_t now = 0;

        (void) sd_event_now(link->event, CLOCK_MONOTONIC, &now);
        if (self->warn_usec == 0)
                self->warn_usec = now + FIRST_WARNING_USEC;
        if (now < self->warn_usec || !self->warned)
                return;
        self->warn_usec = now + NEXT_WARNING_USEC;
        if (strstr(rival, RESTORED_SUFFIX))
                (void) mr_fail(
                        &warning, MR_TRANSIENT, NULL,
                        "The millraced on %.200s has asked for the hosts, and changes nothing; "
                        "stop it, or run 'millctl host promote' there to replace this one",
                        rival);
        else
                (void) mr_fail(
                        &warning, MR_TRANSIENT, NULL,
                        "Another millraced with this identity, on %.200s, waits to take over from "
                        "this one, on %s; " CLONE_ADVICE,
                        rival, self->name);
        self->warned(self->userdata, &warning);
}

int link_on_contested(sd_bus_message *message, void *userdata, sd_bus_error *error _unused_) {
        Link *link = userdata;
        const char *rival;

        if (link->is_held && sd_bus_message_read(message, "s", &rival) > 0 &&
            link_hold(link, NULL, on_renewed, NULL) > 0)
                warn_of(link, rival);
        return 0;
}
