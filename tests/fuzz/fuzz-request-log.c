/* Whatever a broker logs, the clients can be printed as JSON. */

#include <string.h>

#include "ctl/verbs/kafka/request-log.h"
#include "sdk/alloc.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
        _cleanup_free_ char *text = mr_strndup((const char *) data, size);
        _cleanup_(mr_tree_freep) MrTree *clients = mr_tree_new_map();
        RequestLog log = {"a", clients};

        for (char *rest = text; rest;)
                request_log_add(&log, strsep(&rest, "\n"));
        request_log_rewind(&log);
        for (size_t i = 0; i < mr_tree_size(clients); i++) {
                _cleanup_buf_ MrBuf json = {};
                mr_json_write(mr_tree_at(clients, i), 0, &json);
                _cleanup_(mr_tree_freep) MrTree *again = mr_json_parse(mr_buf_text(&json));
                if (!mr_tree_equal(again, mr_tree_at(clients, i)))
                        abort();
        }
        return 0;
}
