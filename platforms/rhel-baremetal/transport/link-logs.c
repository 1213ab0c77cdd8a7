/* Requests for logs, files and certificates, parts of a copy and serials. Any number may be under
 * way, each on a slot that the bus owns. */

#include "brain.h"
#include "link-private.h"

/* Longer than RuntimeMaxSec= of millrace-sign@.service. */
#define SIGN_USEC (UINT64_C(360) * 1000 * 1000)

typedef struct Reading {
        MrAnswered done; /* NULL once it was called */
        void *userdata;
} Reading;

static int on_page(sd_bus_message *message, void *userdata, sd_bus_error *error _unused_) {
        _cleanup_(mr_tree_freep) MrTree *page = NULL;
        _cleanup_error_ MrError err = {};
        Reading *reading = userdata;

        int r = reply_read_json(message, &page, &err);
        TAKE(reading->done)(reading->userdata, r, &err, page);
        return 0;
}

static void reading_end(void *userdata) {
        _cleanup_free_ Reading *reading = userdata;
        _cleanup_error_ MrError err = {};

        if (reading->done)
                reading->done(reading->userdata,
                              mr_fail(&err, MR_TRANSIENT, NULL,
                                      "the connection to the host was closed; try again"),
                              &err, NULL);
}

/* With 0 `usec`, the timeout of the bus counts. */
static int ask(Link *link, const char *method, uint64_t usec, const MrTree *request,
               MrAnswered done, void *userdata, MrError *err) {
        _cleanup_free_ Reading *reading = mr_new(Reading, 1);
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *call = NULL;
        _cleanup_buf_ MrBuf text = {};
        sd_bus_slot *slot = NULL;

        int r = link_need(link, err);
        if (r < 0)
                return r;
        *reading = (Reading){done, userdata};
        mr_json_write(request, 0, &text);
        r = sd_bus_message_new_method_call(link->bus, &call, HOSTD_NAME, HOSTD_PATH, HOSTD_NAME,
                                           method);
        if (r >= 0)
                r = sd_bus_message_append(call, "s", text.data);
        if (r >= 0)
                r = sd_bus_call_async(link->bus, &slot, call, on_page, reading, usec);
        if (r < 0)
                return mr_fail_errno(err, -r, NULL, "cannot call millrace-hostd");
        reading = NULL;
        (void) sd_bus_slot_set_destroy_callback(slot, reading_end);
        (void) sd_bus_slot_set_floating(slot, true);
        sd_bus_slot_unref(slot);
        return 0;
}

int link_logs(Link *link, const MrTree *request, MrAnswered done, void *userdata, MrError *err) {
        return ask(link, mr_tree_get(request, "file") ? "Show" : "Logs", 0, request, done, userdata,
                   err);
}

int link_inspect(Link *link, MrAnswered done, void *userdata, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *request = mr_tree_new_map();

        return ask(link, "Inspect", 0, request, done, userdata, err);
}

int link_sign(Link *link, const MrTree *request, MrAnswered done, void *userdata, MrError *err) {
        return ask(link, "Sign", SIGN_USEC, request, done, userdata, err);
}

int link_store_copy(Link *link, const MrTree *part, MrAnswered done, void *userdata, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *request = mr_tree_copy(part);
        const char *method = mr_tree_get(part, "content") ? "StoreCopy" : "Advance";
        MrTree *brain = NULL;

        int r = brain_read(link->brain_directory, &brain, err);
        mr_tree_set(request, "brain", brain);
        return r < 0 ? r : ask(link, method, 0, request, done, userdata, err);
}
