/* The phases of an adoption, and the lists that a platform fills for it. */

#include <stdarg.h>

#include "core-work.h"
#include "stored.h"
#include "str.h"

MrAdoptionPhase mr_adoption_phase_of(const MrTree *record) {
        if (!mr_streq(mr_tree_get_string(record, "kind"), MR_ADOPTION_PROCEDURE))
                return MR_ADOPTION_NONE;
        for (unsigned i = MR_ADOPTION_PREPARING; adoption_work.stages[i].name; i++)
                if (mr_streq(mr_tree_get_string(record, "phase"), adoption_work.stages[i].name))
                        return i;
        /* A phase of a later version also freezes the cluster. */
        return MR_ADOPTION_FAILED;
}

MrAdoptionPhase mr_adoption_phase(const MrFacts *facts) {
        return mr_adoption_phase_of(mr_facts_stored(facts, MR_PROCEDURE_KEY));
}

const char *mr_take_over_request(const char *request, const char *verb, bool has_record) {
        if (mr_streq(verb, "undo") && (has_record || mr_matches(request ?: "", "start|stopped")))
                return MR_TAKE_OVER_UNDO;
        if (mr_streq(verb, "finish") && has_record && !mr_streq(request, MR_TAKE_OVER_UNDO))
                return MR_TAKE_OVER_FINISH;
        return request;
}

bool mr_node_is_foreign(const MrFacts *facts, const char *node) {
        MrForeignState state = mr_foreign_fact(facts, node).state;

        return state != MR_FOREIGN_NONE && state != MR_FOREIGN_TAKEN;
}

void mr_adoption_refuse(const MrParts *parts, const char *format, ...) {
        MrArena *arena = mr_parts_arena(mr_parts_adoption(parts)->parts);
        MrStrings *problems = &mr_parts_adoption(parts)->problems;
        _cleanup_buf_ MrBuf text = {};
        va_list args;

        va_start(args, format);
        mr_buf_vprintf(&text, format, args);
        va_end(args);
        if (!mr_strings_has(problems, mr_buf_text(&text)))
                mr_strings_add(arena, problems, mr_arena_strdup(arena, mr_buf_text(&text)));
}

void mr_adoption_add_step(const MrParts *parts, MrAdoptionStep step) {
        MrArena *arena = mr_parts_arena(mr_parts_adoption(parts)->parts);
        MrAdoption *adoption = mr_parts_adoption(parts);
        MrManifest *manifest = &step.manifest;
        const char **texts[] = {&step.reason,       &step.waits,       &manifest->kind,
                                &manifest->ns,      &manifest->name,   &manifest->node,
                                &manifest->machine, &manifest->payload};

        for (size_t i = 0; i < MR_ELEMENTS(texts); i++)
                *texts[i] = *texts[i] ? mr_arena_strdup(arena, *texts[i]) : NULL;
        manifest->body =
                mr_parts_own(mr_parts_adoption(parts)->parts, manifest->body ?: mr_tree_new_map());
        MR_GROW(adoption->steps, adoption->n_steps, adoption->allocated_steps);
        adoption->steps[adoption->n_steps++] = step;
}
