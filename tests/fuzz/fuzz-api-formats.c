/* Reads the input as protobuf, a JSON patch, a selector and a kubeconfig. */

#include <stdint.h>
#include <stdlib.h>

#include "api/formats/formats.h"
#include "ctl/remote.h"
#include "sdk/alloc.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* The store must be able to read what it wrote. */
static void check_readable(const MrTree *tree) {
        _cleanup_buf_ MrBuf text = {};

        mr_json_write(tree, 0, &text);
        _cleanup_(mr_tree_freep) MrTree *again = mr_json_parse(mr_buf_text(&text));
        if (!again && text.size < MR_NODES_MAX)
                abort();
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
        _cleanup_free_ char *text = mr_strndup((const char *) data, size);
        _cleanup_(mr_tree_freep) MrTree *message = NULL, *terms = NULL,
                                        *patch = mr_json_parse(text);
        _cleanup_(mr_tree_freep) MrTree *target =
                mr_json_parse("{\"l\":[1,[2],{}],\"m\":{\"a\":\"b\"}}");
        _cleanup_(ctl_remote_done) CtlRemote remote = {};

        if (protobuf_read((const char *) data, size, &message, NULL) >= 0)
                check_readable(message);
        if (json_patch_apply(target, patch, NULL) >= 0)
                check_readable(target);
        if (selector_terms_read(text, &terms) >= 0 && mr_tree_size(terms) == 0)
                abort();
        if (ctl_remote_parse((const char *) data, size, &remote, NULL) >= 0 && !remote.http.url)
                abort();
        return 0;
}
