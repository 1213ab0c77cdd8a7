/* Whatever hosts report, there are resources or a reason against them. */

#include "../golden/adoption-case.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
        _cleanup_(translation_done) Translation result =
                adoption_case_translate((const char *) data, size, NULL);
        _cleanup_buf_ MrBuf text = {};

        translation_report(&result, &text);
        mr_yaml_write(result.documents, &text);
        if (mr_tree_size(result.documents) + mr_tree_size(result.blockers) == 0)
                abort();
        return 0;
}
