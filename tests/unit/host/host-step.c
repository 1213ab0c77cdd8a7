#include "host-step.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "sdk/str.h"

static const char config_text[] =
        "storage_classes:\n"
        "  - {name: directory, path: /var/lib/millrace-data}\n"
        "  - {name: fast, path: /srv/fast}\n"
        "distributions:\n"
        "  - {software: kafka, version: 3.9.1, directory: /opt/kafka-3.9.1, extras: /opt/more}\n";

int host_step_begin(void **state) {
        HostConfig *config = NULL;

        int r = host_config_parse(config_text, strlen(config_text), "hostd.yaml", &config, NULL);
        *state = config;
        return r;
}

int host_step_end(void **state) {
        host_config_free(*state);
        return 0;
}

void refused(void *config, const char *step, const char *path, const char *words) {
        _cleanup_free_ char *json = mr_strf("{\"version\":7,\"steps\":[%s]}", step);
        _cleanup_(host_batch_freep) HostBatch *batch = NULL;
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        _cleanup_free_ char *where = mr_strf("steps[0]%s%s", path[0] ? "." : "", path);

        assert_true(host_batch_parse(json, strlen(json), config, &batch, &err) < 0);
        assert_null(batch);
        if (!mr_streq(err.path, where) || !strstr(err.message, words))
                fail_msg("%s: %s, expected %s: …%s…", err.path, err.message, where, words);
        assert_int_equal(err.kind, MR_INVALID);
}

void accepted(void *config, const char *step) {
        _cleanup_free_ char *json = mr_strf("{\"version\":7,\"steps\":[%s]}", step);
        _cleanup_(host_batch_freep) HostBatch *batch = NULL;
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        if (host_batch_parse(json, strlen(json), config, &batch, &err) < 0)
                fail_msg("%s: %s", err.path, err.message);
        assert_int_equal(batch->n_steps, 1);
}
