#include "call.h"

#include <pwd.h>
#include <stdbool.h>
#include <string.h>
#include <unistd.h>

#include "base/log.h"
#include "base/message-ids.h"
#include "hostd.h"
#include "sdk/alloc.h"

static const char *error_name(MrErrorKind kind) {
        static const char *const names[_MR_ERROR_KIND_MAX] = {
                [MR_OK] = HOSTD_NAME ".Error.Bug",
                [MR_INVALID] = HOSTD_NAME ".Error.Invalid",
                [MR_TRANSIENT] = HOSTD_NAME ".Error.Transient",
                [MR_CONFLICT] = HOSTD_NAME ".Error.Conflict",
                [MR_DENIED] = SD_BUS_ERROR_ACCESS_DENIED,
                [MR_BUG] = HOSTD_NAME ".Error.Bug",
        };

        return names[kind];
}

int reply_error(sd_bus_message *m, int r, const MrError *err) {
        _cleanup_free_ char *text = mr_error_text(err);

        log_warning(NULL, MSG_HOSTD_REFUSED, "%s: %s", sd_bus_message_get_member(m), text);
        return sd_bus_reply_method_errorf(m, error_name(mr_error_kind(err, r)), "%s", text);
}

static bool is_user(uid_t uid, const char *name) {
        const struct passwd *user = getpwnam(name);

        return user && user->pw_uid == uid;
}

static int check(sd_bus_message *m, bool may_be_remote, MrError *err) {
        sd_bus_creds *creds = NULL;
        uid_t uid = (uid_t) -1;

        int r = sd_bus_query_sender_creds(m, SD_BUS_CREDS_EUID, &creds);
        if (r >= 0)
                r = sd_bus_creds_get_euid(creds, &uid);
        sd_bus_creds_unref(creds);
        if (r < 0)
                return mr_fail(err, MR_DENIED, NULL, "the bus does not identify the caller: %s",
                               strerror(-r));
        if (uid == 0 || uid == geteuid() || is_user(uid, "millrace"))
                return 0;
        if (!may_be_remote)
                return mr_fail(err, MR_DENIED, NULL, "only the daemon of this host may call");
        if (is_user(uid, "millrace-remote"))
                return 0;
        return mr_fail(err, MR_DENIED, NULL, "only root, millrace and millrace-remote may call");
}

int caller_check(sd_bus_message *m, MrError *err) {
        return check(m, true, err);
}

int caller_check_local(sd_bus_message *m, MrError *err) {
        return check(m, false, err);
}
