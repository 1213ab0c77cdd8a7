#include "moves-record.h"

static const MrFactField move_fields[] = {
        MR_FACT("topic", MoveRecord, topic),
        MR_FACT("partition", MoveRecord, partition),
        MR_FACT_ITEMS("from", MoveRecord, from, id_fields),
        MR_FACT_ITEMS("to", MoveRecord, to, id_fields),
        MR_FACT_INDEX("volumes", MoveRecord, volumes, number_fields),
        {},
};

static const MrFactField disk_move_fields[] = {
        MR_FACT("topic", DiskMoveRecord, topic),   MR_FACT("partition", DiskMoveRecord, partition),
        MR_FACT("broker", DiskMoveRecord, broker), MR_FACT("from", DiskMoveRecord, from),
        MR_FACT("to", DiskMoveRecord, to),         {},
};

static const MrFactField option_fields[] = {
        MR_FACT("value", OptionRecord, value),
        MR_FACT("before", OptionRecord, before),
        {},
};

static const MrFactField topic_fields[] = {MR_FACT_INDEX("", TopicRecord, options, option_fields),
                                           {}};

static const MrFactField backlog_fields[] = {
        MR_FACT("bytes", Backlog, bytes),
        MR_FACT("since", Backlog, since),
        MR_FACT("growth", Backlog, growth),
        {},
};

static const MrFactField batch_fields[] = {
        MR_FACT_ITEMS("moves", BatchRecord, moves, move_fields),
        MR_FACT_ITEMS("disks", BatchRecord, disks, disk_move_fields),
        MR_FACT_INDEX("topics", BatchRecord, topics, topic_fields),
        MR_FACT_INDEX("rates", BatchRecord, rates, truth_fields),
        MR_FACT_NESTED("backlog", BatchRecord, backlog, backlog_fields),
        MR_FACT("seen", BatchRecord, is_seen),
        {},
};

static const MrFactField notes_fields[] = {
        MR_FACT("summary", Notes, summary),
        MR_FACT("weakness", Notes, weakness),
        MR_FACT_ITEMS("targets", Notes, targets, id_fields),
        MR_FACT("volumes", Notes, volumes),
        MR_FACT("planned", Notes, planned),
        MR_FACT("session", Notes, session),
        MR_FACT("electing", Notes, electing),
        MR_FACT("lacks", Notes, lacks),
        MR_FACT("unready", Notes, unready),
        MR_FACT("unreadySince", Notes, unready_since),
        {},
};

static const MrFactField record_fields[] = {
        MR_FACT("purpose", MovesRecord, purpose),
        MR_FACT_NESTED("batch", MovesRecord, batch, batch_fields),
        MR_FACT_INDEX("lowered", MovesRecord, lowered, option_fields),
        MR_FACT_INDEX("notes", MovesRecord, notes, notes_fields),
        MR_FACT("rate", MovesRecord, rate),
        MR_FACT("firstRate", MovesRecord, first_rate),
        MR_FACT("rateSince", MovesRecord, rate_since),
        MR_FACT("moved", MovesRecord, moved),
        {},
};

MovesRecord moves_record_read(const MrTree *data, MrArena *arena) {
        MovesRecord record;

        mr_fact_read_all(record_fields, data, arena, &record);
        return record;
}

MovesRecord moves_record_stored(const MrFacts *facts, MrArena *arena) {
        return moves_record_read(mr_procedure_data(facts, &moves_work.kind), arena);
}

MrTree *moves_record_tree(const MovesRecord *record) {
        return mr_fact_write(record_fields, record, mr_tree_new_map());
}

bool moves_record_has_batch(const MovesRecord *record) {
        return record->batch.moves.items || record->batch.disks.items;
}

const OptionRecord *moves_record_option(const MovesRecord *record, const char *topic,
                                        const char *key) {
        const TopicRecord *found = MR_FIND(record->batch.topics, topic);

        return found ? MR_FIND(found->options, key) : NULL;
}

bool moves_throttle(const KafkaCluster *cluster, int64_t id) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        MovesRecord record = moves_record_stored(cluster->facts, arena);

        return MR_FIND(record.batch.rates, ID_KEY(id));
}
