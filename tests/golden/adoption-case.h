#pragma once

/* A case in fuzz/corpus/adoption has `hosts`, `live` and `managed` of TranslateArgs. A file may be
 * given as its text, or as a list of pieces. */

#include "ctl/verbs/adopt/translate/translate.h"
#include "kafka/trees.h"

static inline void adoption_case_encode(MrTree *files) {
        for (size_t i = 0; mr_tree_type(files) == MR_TREE_MAP && i < mr_tree_size(files); i++) {
                _cleanup_buf_ MrBuf text = {}, encoded = {};
                const MrTree *file = mr_tree_at(files, i);
                if (mr_tree_type(file) == MR_TREE_MAP)
                        continue;
                (void) mr_tree_text(file, &text);
                MR_TREE_EACH (piece, file)
                        (void) mr_tree_text(piece, &text);
                mr_base64(mr_buf_text(&text), text.size, &encoded);
                mr_tree_set_string(mr_tree_set(files, mr_tree_key(files, i), mr_tree_new_map()),
                                   "content", mr_buf_text(&encoded));
        }
}

static inline Translation adoption_case_translate(const char *text, size_t size,
                                                  const char *cluster_id) {
        _cleanup_(mr_tree_freep) MrTree *documents = NULL;

        (void) !mr_yaml_read(text, size, NULL, &documents, NULL, NULL);
        const MrTree *input = mr_tree_at(documents, 0);
        MR_TREE_EACH_IN (host, input, "hosts")
                MR_TREE_EACH_IN (process, host, "processes")
                        adoption_case_encode(mr_tree_get(process, "files"));
        return translate(&(TranslateArgs){"my-cluster", NULL, cluster_id,
                                          mr_tree_get(input, "hosts"), mr_tree_get(input, "live"),
                                          .managed = mr_tree_get(input, "managed")});
}
