#pragma once

/* A fact is a struct. It crosses the plugin interface as a map, and only its table spells the keys
 * of that map. A zeroed member is unknown, so a producer that forgets one does not report 0 or
 * false.
 *
 * Unlike a spec (field.h), a fact is never refused: a value of the wrong type is unknown. Reading
 * allocates nothing. Strings and trees are borrowed from the map. */

#include <stddef.h>

#include "tree.h"

/* Unknown if neither is set. It is a struct, so a reader must say which answer it relies on. */
typedef struct MrTruth {
        bool yes, no;
} MrTruth;

static inline MrTruth mr_truth(bool value) {
        return (MrTruth){.yes = value, .no = !value};
}

static inline bool mr_truth_is_known(MrTruth truth) {
        return truth.yes || truth.no;
}

typedef struct MrNumber {
        bool is_known;
        int64_t value;
} MrNumber;

static inline MrNumber mr_number(int64_t value) {
        return (MrNumber){.is_known = true, .value = value};
}

static inline int64_t mr_number_or(MrNumber number, int64_t otherwise) {
        return number.is_known ? number.value : otherwise;
}

MrTruth mr_tree_get_truth(const MrTree *map, const char *key);
MrNumber mr_tree_get_number(const MrTree *map, const char *key);

typedef enum MrFactType {
        MR_FACT_TEXT,
        MR_FACT_TRUTH,
        MR_FACT_NUMBER,
        MR_FACT_FLAG,  /* a bool, for a finding whose absence promises nothing */
        MR_FACT_INT64, /* this and the next: a count or a time for which 0 means none */
        MR_FACT_INT,
        MR_FACT_TREE,
        MR_FACT_WORD,   /* an enum that is written as one of `words` */
        MR_FACT_STRUCT, /* described by `fields`; with the key "", they are in the same map */
        MR_FACT_LIST,   /* this and the next: see fact-list.h */
        MR_FACT_MAP,
} MrFactType;

typedef struct MrFactField {
        const char *key; /* NULL ends the table */
        size_t offset;
        MrFactType type;
        bool is_vital; /* safety depends on it, so the daemon warns if a running node lacks it */
        const struct MrFactField *fields;
        size_t size;              /* of an element */
        const char *const *words; /* by value; NULL for a value that is not written */
        unsigned n_words;
        unsigned unknown; /* the value of any other word */
} MrFactField;

/* clang-format off */
#define MR_FACT(k, T, m, ...)                                                                      \
        { .key = (k), .offset = offsetof(T, m),                                                    \
          .type = _Generic(((T *) 0)->m, const char *: MR_FACT_TEXT, MrTruth: MR_FACT_TRUTH,       \
                           MrNumber: MR_FACT_NUMBER, bool: MR_FACT_FLAG, int64_t: MR_FACT_INT64,   \
                           int: MR_FACT_INT, const MrTree *: MR_FACT_TREE), __VA_ARGS__ }
#define MR_FACT_ENUM(k, T, m, w, ...)                                                              \
        { .key = (k), .offset = offsetof(T, m),                                                    \
          .type = _Generic(((T *) 0)->m, unsigned: MR_FACT_WORD),                                  \
          .words = (w), .n_words = MR_ELEMENTS(w), __VA_ARGS__ }
#define MR_FACT_NESTED(k, T, m, f)                                                                 \
        { .key = (k), .offset = offsetof(T, m), .type = MR_FACT_STRUCT, .fields = (f) }
/* clang-format on */

/* Sets every member that has a row. `map` may be NULL. */
void mr_fact_read(const MrFactField *fields, const MrTree *map, void *fact);
/* Adds the known members to `map`, and returns it. Trees are shared, so they must not change
 * afterwards. */
MrTree *mr_fact_write(const MrFactField *fields, const void *fact, MrTree *map);
/* The key of the member at this offset, which must have a row. It is for a producer that updates
 * a map in place, and for a scan that reads one member of many facts. */
const char *mr_fact_key(const MrFactField *fields, size_t offset);
