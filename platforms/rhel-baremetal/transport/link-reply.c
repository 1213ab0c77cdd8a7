#include "link-reply.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "alloc.h"
#include "str.h"

#define STEPS "steps["

/* The names of hostd's own errors end with their error kind. */
static bool is_kind_of(const sd_bus_error *error, MrErrorKind kind) {
        const char *name = mr_starts_with(error->name, HOSTD_NAME ".Error.")
                                   ? strrchr(error->name, '.') + 1
                                   : "";

        return strcasecmp(name, mr_error_kind_name(kind)) == 0;
}

/* Splits "steps[3].content: message" into path and message. */
static int fail_with_path(const char *message, MrErrorKind kind, MrError *err) {
        const char *colon = mr_starts_with(message, STEPS) ? strstr(message, ": ") : NULL;
        _cleanup_free_ char *path = colon ? mr_strndup(message, (size_t) (colon - message)) : NULL;

        return mr_fail(err, kind, path, "%s", colon ? colon + 2 : message);
}

int reply_check(sd_bus_message *reply, MrError *err) {
        const sd_bus_error *error = sd_bus_message_get_error(reply);

        if (!error)
                return 0;
        for (MrErrorKind kind = MR_INVALID; kind < _MR_ERROR_KIND_MAX; kind++)
                if (is_kind_of(error, kind))
                        return fail_with_path(error->message, kind, err);
        if (sd_bus_error_has_name(error, "org.freedesktop.systemd1.UnitMasked"))
                return mr_fail(err, MR_TRANSIENT, NULL,
                               "millrace-hostd is masked; run 'systemctl unmask millrace-hostd'");
        if (sd_bus_error_has_name(error, SD_BUS_ERROR_UNKNOWN_METHOD))
                return mr_fail(err, MR_TRANSIENT, NULL,
                               "millrace-hostd is too old for this; run 'millctl host upgrade'");
        if (sd_bus_error_has_name(error, SD_BUS_ERROR_ACCESS_DENIED))
                return mr_fail(err, MR_DENIED, NULL,
                               "millrace-hostd refuses this program: %s; it must run as root or as "
                               "user millrace",
                               error->message);
        return mr_fail(err, MR_TRANSIENT, NULL,
                       "millrace-hostd does not answer: %s; see 'systemctl status millrace-hostd'",
                       error->message);
}

int reply_read(sd_bus_message *reply, char type, const char **ret, MrError *err) {
        int r = reply_check(reply, err);
        if (r >= 0 && sd_bus_message_read_basic(reply, type, ret) <= 0)
                return mr_fail(err, MR_TRANSIENT, NULL, "the answer of millrace-hostd is invalid");
        return r;
}

int reply_read_json(sd_bus_message *reply, MrTree **ret, MrError *err) {
        const char *text = "";

        int r = reply_read(reply, 's', &text, err);
        return r < 0 ? r : mr_json_read(text, strlen(text), "millrace-hostd", ret, err);
}

/* {"done": N, "stopping": true or absent, "error": null or {kind, path, message}} */
int reply_read_outcome(const char *text, size_t *ret_done, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *result = NULL;

        int r = mr_json_read(text, strlen(text), NULL, &result, err);
        if (r < 0)
                return r;
        *ret_done = (size_t) mr_tree_get_int(result, "done", 0);
        const MrTree *error = mr_tree_get(result, "error");
        if (mr_tree_type(error) != MR_TREE_MAP)
                return mr_tree_get_bool(result, "stopping", false) ? -EINPROGRESS : 0;
        MrErrorKind kind = MR_TRANSIENT;
        for (MrErrorKind k = MR_INVALID; k < _MR_ERROR_KIND_MAX; k++)
                if (mr_streq(mr_tree_get_string(error, "kind"), mr_error_kind_name(k)))
                        kind = k;
        const char *message = mr_tree_get_string(error, "message");
        return mr_fail(err, kind, mr_tree_get_string(error, "path"), "%s",
                       message ? message : "it failed");
}

MrResults reply_results(MrError *err, size_t n_done) {
        if (!err->path || !mr_starts_with(err->path, STEPS))
                return mr_results_after(n_done);
        _cleanup_free_ char *path = TAKE(err->path);
        char *rest;
        size_t failed = strtoul(path + strlen(STEPS), &rest, 10);

        err->path = mr_starts_with(rest, "].") ? mr_strdup(rest + 2) : NULL;
        return (MrResults){n_done, failed};
}
