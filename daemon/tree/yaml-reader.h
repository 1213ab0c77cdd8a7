#pragma once

/* The YAML reader's state, shared by yaml-read.c (nodes) and yaml-parts.c (documents). */

#include <yaml.h>

#include "tree-node.h"
#include "yaml-parts.h"

typedef struct Anchor {
        char *name;
        const MrTree *tree;  /* borrowed; NULL while the anchored node is still being read */
        size_t nodes, bytes; /* while it is read, `bytes` is the reader's count at its start */
        unsigned height;
} Anchor;

typedef struct Reader {
        yaml_parser_t parser;
        const char *text;
        size_t size;
        MrTree *warnings; /* borrowed, may be NULL */
        MrError *err;     /* borrowed, may be NULL */
        YamlSkip skip;
        Anchor *anchors;
        size_t n_anchors, allocated_anchors;
        MrTree *discarded;   /* keys and merged maps, kept because anchors may refer to them */
        size_t nodes, bytes; /* of all keys and values, with aliases copied */
        unsigned n_duplicates;
        int r;            /* result of an error that did not end the document */
        unsigned line;    /* of the last error, from 1 */
        bool is_hopeless; /* the error also affects the rest of the text */
} Reader;

static inline void event_done(yaml_event_t *event) {
        yaml_event_delete(event);
}
#define _cleanup_event_ _cleanup_(event_done)

int reader_next(Reader *reader, yaml_event_t *event) _must_check_;
/* Reads the node that begins with `event`. */
int reader_node(Reader *reader, const yaml_event_t *event, unsigned depth,
                MrTree **ret) _must_check_;
/* Forgets the anchors of a document. */
void reader_clear(Reader *reader);
