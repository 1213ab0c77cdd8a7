/* The moves in the status of a KafkaRebalance. Each move that is read can be written and read
 * again. */

#include "plugins/kafka/rebalance/move-text.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        const char *text = mr_arena_strndup(arena, size > 0 ? (const char *) data : "", size);

        for (FixedMove move, again; move_text_read(&text, arena, &move);) {
                _cleanup_buf_ MrBuf written = {};
                move_text_write(move, &written);
                const char *at = mr_buf_text(&written);
                if (!move_text_read(&at, arena, &again) || *at ||
                    again.partition != move.partition || again.broker != move.broker ||
                    !replicas_equal(again.from, move.from) || !replicas_equal(again.to, move.to))
                        abort();
        }
        return 0;
}
