/* Writes the metadata annotation of a copied secret. observe/keep.c reads it back. */

#include "kubernetes/observe/keep.h"
#include "internal/authorities.h"
#include "records.h"
#include "secret-notes.h"

const char *lower_keep_note(const MrFacts *facts, const char *ns, const char *name,
                            MrArena *arena) {
        MrPairs notes = mr_facts_secret_notes(facts, name, arena);
        _cleanup_(mr_tree_freep) MrTree *kept = mr_tree_new_map();
        MrTree *map = mr_tree_need_map(kept, "notes");
        _cleanup_buf_ MrBuf text = {};

        for (size_t i = 0; i < notes.n; i++)
                mr_tree_set_string(map, notes.items[i].key, notes.items[i].value);
        /* The object has an annotation and owners for these. */
        mr_tree_remove(map, MR_OWNER_NOTE);
        mr_tree_remove(map, MR_LEFT_NOTE);
        mr_tree_set_string(kept, "signs", mr_record_get(facts, MR_RECORD_SIGNS, ns, name));
        mr_json_write(kept, 0, &text);
        return mr_arena_strdup(arena, mr_buf_text(&text));
}
