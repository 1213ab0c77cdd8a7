/* A restored daemon has the newest term, so each host would obey it. But the restore may be a
 * drill. So it first asks the hosts who holds them, and claims none until all have been free for a
 * while. If it has seen a holder live, only 'millctl host promote' lets it take over. Otherwise a
 * forgotten drill would get the hosts at the next reboot of the control host.
 *
 * millctl writes the mark of a restore beside the identity. This daemon adds the name of that
 * holder, or removes the mark before its first claim. */

#include <fcntl.h>
#include <string.h>
#include <unistd.h>

#include "private.h"
#include "rhel-baremetal/transport/brain.h"
#include "str.h"

#define TAKE_OVER "run 'millctl host promote' here"

static char *mark_path(const Fleet *fleet) {
        return mr_strf("%s/restored",
                       mr_tree_get_string(fleet->config, "brain") ?: BRAIN_DIRECTORY);
}

void restored_begin(Fleet *fleet) {
        _cleanup_free_ char *path = mark_path(fleet);
        char text[256] = "";

        int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
        if (fd < 0)
                return;
        fleet->self.is_restored = true;
        const char *end = read(fd, text, sizeof(text) - 1) > 0 ? strchr(text, '\n') : NULL;
        close(fd);
        if (end && end[1])
                fleet->predecessor = mr_strdup(end + 1);
}

/* After a failure, the next process has to see the holder for itself. */
static void remember(Fleet *fleet, const char *living) {
        _cleanup_free_ char *path = mark_path(fleet);

        fleet->predecessor = mr_strf("%.200s", living);
        int fd = open(path, O_WRONLY | O_APPEND | O_CLOEXEC | O_DSYNC);
        if (fd < 0)
                return;
        (void) !write(fd, fleet->predecessor, strlen(fleet->predecessor));
        close(fd);
}

/* A spare machine knows nothing of the former control host, so only a Host counts. */
static bool has_witness(const Fleet *fleet) {
        for (size_t i = 0; i < fleet->n; i++)
                if (fleet->members[i]->is_reached && fleet->members[i]->document)
                        return true;
        return false;
}

void restored_note(Member *member, const char *living) {
        Fleet *fleet = member->fleet;

        if (living && !fleet->predecessor)
                remember(fleet, living);
        if (!has_witness(fleet))
                fleet->quiet_usec = 0;
        else if (fleet->quiet_usec == 0)
                fleet->quiet_usec = fleet_now_usec() + QUIET_USEC;
}

/* hostd drops a holder that does not answer. */
static bool may_be_held(const Member *member) {
        return mr_tree_size(member->other) > 0 || (member->is_reached && member->is_asked) ||
               (member->outranked && !member->is_local);
}

bool restored_may_end(const Fleet *fleet) {
        bool may = fleet->self.is_restored && !fleet->predecessor && fleet->quiet_usec > 0 &&
                   fleet_now_usec() >= fleet->quiet_usec;

        for (size_t i = 0; may && i < fleet->n; i++)
                may = !may_be_held(fleet->members[i]);
        return may;
}

void restored_end(Fleet *fleet) {
        _cleanup_free_ char *path = mark_path(fleet);

        (void) unlink(path);
        fleet->self.is_restored = false;
        for (size_t i = 0; i < fleet->n; i++) {
                Member *member = fleet->members[i];
                if (member->other)
                        free(TAKE(member->offline));
                member->other = mr_tree_free(member->other);
        }
}

int restored_fail(const Fleet *fleet, MrError *err) {
        if (fleet->predecessor)
                return contest_fail_deposed(
                        err,
                        "the millraced on %s still answered after this restore, so this one "
                        "changes "
                        "nothing; after a drill, stop this one; to take over the hosts, " TAKE_OVER,
                        fleet->predecessor);
        if (!has_witness(fleet))
                return mr_fail(err, MR_TRANSIENT, NULL,
                               "no host has answered since the restore, so the former control host "
                               "may still manage them; check the network, add a reinstalled host "
                               "again, or to take over anyway, " TAKE_OVER);
        return mr_fail(err, MR_TRANSIENT, NULL,
                       "this restored millraced is asking the hosts whether the former control "
                       "host still answers, which takes up to 20 seconds");
}
