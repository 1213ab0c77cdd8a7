#include "transfer.h"

#include "adoption/adoption.h"
#include "model/approvals.h"
#include "relocation.h"
#include "sdk/adoption.h"
#include "sdk/relocation.h"
#include "take-over/take-over.h"

static const Document *as_not_deleted(const Document *document, MrArena *arena) {
        Document *copy = mr_arena_new_array(arena, Document, 1);

        *copy = *document;
        copy->resource.is_deleted = false;
        return copy;
}

static int ask_operands(DesireInput input, Desire *desire, MrError *err) {
        const MrResource *resource = &input.document->resource;

        mr_parts_relocation(desire->parts)->is_deleted = relocation_precedes_deletion(resource);
        if (adoption_precedes_deletion(resource, input.facts) ||
            mr_parts_relocation(desire->parts)->is_deleted)
                input.document = as_not_deleted(input.document, desire->arena);
        *mr_parts_adoption(desire->parts) =
                (MrAdoption){desire->parts, &input.document->resource, input.observed};
        if (!take_over_asks_operands(resource, input.facts))
                return 0;
        if (take_over_is_foreign(resource, input.facts))
                input.observed = NULL;
        int r = desire_fill(&input, desire, err);
        if (r < 0 || !input.observed)
                return r;
        return desire_find(&input, !adoption_is_unprepared(desire->parts, input.facts), desire,
                           err);
}

int transfer_desire(DesireInput input, Desire **ret, MrError *err) {
        const MrResource *resource = &input.document->resource;
        _cleanup_(desire_freep) Desire *desire = desire_new();
        _cleanup_error_ MrError why = {};

        int r = ask_operands(input, desire, &why);
        Desire *instead = take_over_desire(resource, input.facts, input.observed, desire,
                                           r < 0 ? &why : NULL);
        if (instead) {
                *ret = instead;
                return 0;
        }
        if (adoption_desire(resource, input.facts, r < 0, &desire))
                r = 0;
        if (r < 0)
                mr_error_move(err, &why);
        if (r >= 0 || approvals_are_required(desire->parts))
                *ret = TAKE(desire);
        return r;
}
