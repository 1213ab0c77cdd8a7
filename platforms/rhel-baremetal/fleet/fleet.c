/* Keeps one member for each Host, and one for the daemon's own machine. */

#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <systemd/sd-id128.h>
#include <time.h>
#include <unistd.h>

#include "private.h"
#include "str.h"

static Member *member_free(Member *member) {
        if (!member)
                return NULL;
        link_free(member->link);
        mr_tree_free(member->document);
        mr_tree_free(member->answer);
        mr_tree_free(member->other);
        free(member->name);
        free(member->offline);
        free(member->outranked);
        free(member);
        return NULL;
}

/* The reason is always shown after the host's name, so it does not repeat it. */
bool member_set_offline(Member *member, const char *why) {
        _cleanup_free_ char *subject = mr_strf("host %s ", member->name), *before = member->offline;

        if (!before)
                member->offline_since = time(NULL);
        member->offline = mr_starts_with(why, subject) ? mr_strf("it %s", why + strlen(subject))
                                                       : mr_strdup(why);
        return !mr_streq(before, member->offline);
}

/* An offline member is retried by a timer, which reports its return. */
static void on_changed(void *userdata) {
        Member *member = userdata;

        member->is_stale = true;
        if (!member->offline)
                member->fleet->changed(member->fleet->userdata, NULL, NULL);
}

static const char *spec_text(const MrTree *document, const char *key) {
        return mr_tree_get_string(mr_tree_get(document, "spec"), key);
}

static const char *name_of(const MrTree *document) {
        return mr_tree_find_string(document, "metadata.name");
}

static int64_t port_of(const MrTree *document) {
        return mr_tree_get_int(mr_tree_get(document, "spec"), "port", 0);
}

static bool has_same(const MrTree *a, const MrTree *b, const char *key) {
        return mr_streq(spec_text(a, key), spec_text(b, key));
}

static bool is_this_machine(const MrTree *document) {
        sd_id128_t ours, theirs;

        return sd_id128_get_machine(&ours) >= 0 &&
               sd_id128_from_string(spec_text(document, "machineId"), &theirs) >= 0 &&
               sd_id128_equal(ours, theirs);
}

static void connect_member(Member *member) {
        Fleet *fleet = member->fleet;
        const LinkTarget target = {
                .name = member->name,
                .address = spec_text(member->document, "address"),
                .host_key = spec_text(member->document, "hostKey"),
                .machine_id = spec_text(member->document, "machineId"),
                .port = port_of(member->document),
        };

        member->link = link_new(fleet->event, fleet->config, &fleet->self,
                                member->is_local ? NULL : &target, on_changed, member);
        member->is_asked = member->is_applying = member->is_late = member->is_reached = false;
        member->failures = 0;
        member->other = mr_tree_free(member->other);
        free(TAKE(member->outranked));
        free(TAKE(member->offline));
}

/* Takes the existing member for this machine out of the fleet, or makes a new one. */
static Member *take_member(Fleet *fleet, const MrTree *document, bool is_local) {
        for (size_t i = 0; i < fleet->n; i++) {
                const Member *old = fleet->members[i];
                if (old && old->is_local == is_local &&
                    (is_local || (mr_streq(old->name, name_of(document)) &&
                                  has_same(old->document, document, "machineId"))))
                        return TAKE(fleet->members[i]);
        }
        Member *member = mr_new(Member, 1);
        *member = (Member){.fleet = fleet, .is_local = is_local};
        return member;
}

static bool is_reached_alike(const MrTree *a, const MrTree *b) {
        return has_same(a, b, "address") && has_same(a, b, "hostKey") && port_of(a) == port_of(b);
}

static Member *update_member(Member *member, const char *name, const MrTree *document) {
        if (!member->is_local && !is_reached_alike(member->document, document))
                member->link = link_free(member->link);
        free(member->name);
        member->name = mr_strdup(name);
        mr_tree_free(member->document);
        member->document = document ? mr_tree_copy(document) : NULL;
        return member;
}

static bool is_older(const MrTree *documents, size_t a, size_t b) {
        static const char path[] = "metadata.creationTimestamp";
        const char *x = mr_tree_find_string(mr_tree_at(documents, a), path),
                   *y = mr_tree_find_string(mr_tree_at(documents, b), path);
        int order = x && y ? strcmp(x, y) : 0;

        return order != 0 ? order < 0 : a < b;
}

/* Two Hosts with one identity are one machine or clones. The older one counts. The caller frees
 * the reason. */
static char *refusal_of(const MrTree *documents, size_t at) {
        const MrTree *document = mr_tree_at(documents, at);

        for (size_t i = 0; i < mr_tree_size(documents); i++) {
                const MrTree *other = mr_tree_at(documents, i);
                bool is_same_id = has_same(other, document, "machineId");
                if (i != at && (is_same_id || has_same(other, document, "hostKey")) &&
                    is_older(documents, i, at))
                        return mr_strf("it has the same %s as host %s; give a cloned machine its "
                                       "own, or delete this Host",
                                       is_same_id ? "machine id" : "host key", name_of(other));
        }
        return NULL;
}

static Member *member_of_host(Fleet *fleet, const MrTree *documents, size_t at) {
        const MrTree *document = mr_tree_at(documents, at);
        _cleanup_free_ char *refusal = refusal_of(documents, at);
        Member *member = take_member(fleet, document, !refusal && is_this_machine(document));

        update_member(member, name_of(document), document);
        if (refusal) {
                member->link = link_free(member->link);
                member->is_asked = false;
                member_set_offline(member, refusal);
        } else if (!member->link) {
                connect_member(member);
        }
        return member;
}

/* The daemon's own machine may have nodes although it is no Host. */
static Member *member_of_this_machine(Fleet *fleet, const MrTree *documents) {
        char name[HOST_NAME_MAX + 1] = "";
        bool is_taken = gethostname(name, sizeof(name) - 1) < 0;

        for (size_t i = 0; i < mr_tree_size(documents); i++)
                is_taken = is_taken || mr_streq(name_of(mr_tree_at(documents, i)), name);
        Member *member =
                update_member(take_member(fleet, NULL, true), is_taken ? "localhost" : name, NULL);
        if (!member->link)
                connect_member(member);
        return member;
}

static void free_members(Fleet *fleet) {
        for (size_t i = 0; i < fleet->n; i++)
                member_free(fleet->members[i]);
        free(fleet->members);
}

/* Members are in the order of their Hosts. One without a Host comes last. */
static bool has_these_hosts(const Fleet *fleet, const MrTree *documents) {
        const size_t n = mr_tree_size(documents);
        bool is_same = fleet->n == n || (fleet->n == n + 1 && !fleet->members[n]->document);

        for (size_t i = 0; is_same && i < n; i++)
                is_same = mr_tree_equal(fleet->members[i]->document, mr_tree_at(documents, i));
        return is_same;
}

/* This precedes every observation, so unchanged Hosts are not compared in pairs again. */
void fleet_set_machines(Fleet *fleet, const MrTree *documents) {
        size_t n = mr_tree_size(documents);
        Member **members = mr_new(Member *, n + 1);
        bool has_local = false, is_same = has_these_hosts(fleet, documents);

        for (size_t i = 0; i < n; i++) {
                members[i] =
                        is_same ? TAKE(fleet->members[i]) : member_of_host(fleet, documents, i);
                has_local = has_local || members[i]->is_local;
        }
        if (!has_local)
                members[n++] = member_of_this_machine(fleet, documents);
        free_members(fleet);
        fleet->members = members;
        fleet->n = n;
        if (!is_same)
                fleet_refresh(fleet);
        if (fleet_is_single(fleet))
                free(TAKE(members[0]->offline));
}

Member *fleet_member(const Fleet *fleet, const char *name) {
        for (size_t i = 0; i < fleet->n; i++)
                if (name ? mr_streq(fleet->members[i]->name, name) : fleet->members[i]->is_local)
                        return fleet->members[i];
        return NULL;
}

bool fleet_is_single(const Fleet *fleet) {
        return fleet->n == 1 && !fleet->members[0]->document;
}

Fleet *fleet_new(const MrPlatformArgs *args) {
        Fleet *fleet = mr_new(Fleet, 1);

        fleet->event = sd_event_ref(args->event);
        fleet->config = args->config ? mr_tree_copy(args->config) : NULL;
        fleet->changed = args->changed;
        fleet->userdata = args->userdata;
        contest_begin(fleet, args);
        fleet_set_machines(fleet, NULL);
        return fleet;
}

Fleet *fleet_free(Fleet *fleet) {
        if (!fleet)
                return NULL;
        free_members(fleet);
        sd_event_source_disable_unref(fleet->deadline);
        sd_event_source_disable_unref(fleet->retry);
        sd_event_source_disable_unref(fleet->watch);
        sd_event_unref(fleet->event);
        mr_tree_free(fleet->config);
        free(fleet->rival);
        free(fleet->predecessor);
        free(fleet);
        return NULL;
}
