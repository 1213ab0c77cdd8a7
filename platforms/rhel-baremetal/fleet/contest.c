/* Decides whether this process may act, when another millraced has the same hosts.
 *
 * A clone has the same identity, and each host admits one of the two. A process that any host
 * refuses gets no observation, so it writes to no host and to no running system. It yields all its
 * hosts to a rival that is seen to live. If each holds a part, the one that started first keeps its
 * part, and gets the rest. */

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <systemd/sd-id128.h>
#include <time.h>
#include <unistd.h>

#include "private.h"
#include "str.h"

/* At the start, the network may be missing, and a host may not have noticed a power cut here. */
#define LOGIN_USEC (15 * SEC)
#define EXPIRY_USEC (30 * SEC)
#define ADDRESSES_MAX 3U

/* Clones often share their name, so only the addresses tell them apart. */
static void name_self(Contender *self, const MrTree *addresses) {
        char host[65] = "";
        _cleanup_buf_ MrBuf text = {};

        mr_buf_printf(&text, "%s", gethostname(host, sizeof(host) - 1) < 0 || !*host ? "?" : host);
        for (size_t i = 0; i < mr_tree_size(addresses) && i < ADDRESSES_MAX; i++)
                mr_buf_printf(&text, "%s%s", i == 0 ? " at " : " and ",
                              mr_tree_string(mr_tree_at(addresses, i)) ?: "?");
        (void) snprintf(self->name, sizeof(self->name), "%s", text.data);
        for (char *p = self->name; *p; p++)
                if (*p < ' ' || *p > '~')
                        *p = '?';
}

void contest_begin(Fleet *fleet, const MrPlatformArgs *args) {
        Contender *self = &fleet->self;
        sd_id128_t token = {};

        *self = (Contender){
                .started = time(NULL), .warned = args->warned, .userdata = args->userdata};
        /* Equal tokens are safe too, because hostd tells connections apart. */
        (void) sd_id128_randomize(&token);
        (void) sd_id128_to_string(token, self->token);
        name_self(self, NULL);
        fleet->started_usec = fleet_now_usec();
        restored_begin(fleet);
}

/* Whether another machine has answered its last call, or there is none. */
static bool sees_others(const Fleet *fleet) {
        for (size_t i = 0; i < fleet->n; i++)
                if (!fleet->members[i]->is_local && fleet->members[i]->is_reached)
                        return true;
        return fleet->n == 1;
}

static const char *token_of(const MrTree *other) {
        return mr_tree_get_string(other, "token");
}

/* Each daemon has a hostd of its own, so that one does not count. */
static bool wins_split(const Fleet *fleet, const MrTree *other) {
        const int64_t started = mr_tree_get_int(other, "started", 0);
        bool holds_any = false;

        for (size_t i = 0; i < fleet->n; i++)
                holds_any |= !fleet->members[i]->is_local && fleet->members[i]->is_reached &&
                             !fleet->members[i]->offline;
        return holds_any &&
               (started != fleet->self.started ? fleet->self.started < started
                                               : strcmp(fleet->self.token, token_of(other)) < 0);
}

static void set_yielding(Fleet *fleet, bool yields) {
        for (size_t i = 0; yields != fleet->self.yields && i < fleet->n; i++)
                fleet->members[i]->retry_usec = 0;
        fleet->self.yields = yields;
}

/* A host that this process's own lingering connection holds is only offline. */
static const Member *first_refusing(const Fleet *fleet) {
        for (size_t i = 0; i < fleet->n; i++) {
                const Member *member = fleet->members[i];
                if (member->link && member->other &&
                    !mr_streq(token_of(member->other), fleet->self.token))
                        return member;
        }
        return NULL;
}

void contest_note(Member *member, int r, const MrTree *answer) {
        _cleanup_(mr_tree_freep) MrTree *before = TAKE(member->other);
        Fleet *fleet = member->fleet;
        const bool lives = r == LINK_NOT_HELD && token_of(answer) &&
                           mr_streq(token_of(before), token_of(answer)) &&
                           !mr_tree_equal(before, answer);

        /* Hosts that are offline or silent do not show that the rival is gone. */
        if (!fleet->self.is_restored && (lives || !sees_others(fleet)))
                fleet->quiet_usec = fleet_now_usec() + QUIET_USEC;
        member->is_reached = r >= 0 || r == LINK_NOT_HELD || r == -EOWNERDEAD;
        fleet->has_seen_others |= member->is_reached && !member->is_local;
        if (r == LINK_NOT_HELD)
                member->other = answer ? mr_tree_copy(answer) : mr_tree_new_map();
        if (r >= 0 && member->is_local)
                name_self(&fleet->self, mr_tree_find(answer, "host.addresses", false));
        if (fleet->self.is_restored)
                return restored_note(member, lives ? mr_tree_get_string(answer, "name") : NULL);
        if (lives) {
                free(fleet->rival);
                fleet->rival = mr_strf("%.200s", mr_tree_get_string(answer, "name"));
        }
        const bool is_quiet = fleet_now_usec() >= fleet->quiet_usec && member->is_reached &&
                              (!member->is_local || fleet->n == 1);
        set_yielding(fleet, fleet->self.yields ? !is_quiet : lives && !wins_split(fleet, answer));
        if (!fleet->self.yields && !first_refusing(fleet))
                free(TAKE(fleet->rival));
}

bool contest_is_open(const Fleet *fleet) {
        const uint64_t usec = fleet_now_usec() - fleet->started_usec;

        if (fleet->has_observed || fleet->rival || fleet->predecessor)
                return false;
        return first_refusing(fleet) || fleet->self.is_restored
                       ? usec < EXPIRY_USEC
                       : usec < LOGIN_USEC && fleet->n > 1 && !fleet->has_seen_others;
}

int contest_check(const Fleet *fleet, MrError *err) {
        const Member *refusing = first_refusing(fleet);

        /* A host that admits this daemon's key and follows a newer term shows that this state is
         * old. So the hosts that the successor has not reached yet are left alone too. */
        for (size_t i = 0; i < fleet->n; i++) {
                const Member *member = fleet->members[i];
                if (member->outranked && member->link && !member->is_local)
                        return contest_fail_deposed(err, "it is left alone, because %s reports: %s",
                                                    member->name, member->outranked);
        }
        if (fleet->self.is_restored)
                return restored_fail(fleet, err);
        if (fleet->rival)
                return contest_fail_deposed(
                        err,
                        "another millraced with this identity, on %s, manages the hosts, so "
                        "this one, on %s, changes nothing; " CLONE_ADVICE "%s",
                        fleet->rival, fleet->self.name,
                        sees_others(fleet) ? ""
                                           : "; no other host answers now, so restart this "
                                             "millraced if the other is gone");
        if (refusing)
                return mr_fail(err, MR_TRANSIENT, NULL,
                               "host %s still has a connection of another millraced process, and "
                               "drops it within 20 seconds if that has ended",
                               refusing->name);
        return 0;
}
