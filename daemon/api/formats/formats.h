#pragma once

/* The formats that Kubernetes clients send, beside JSON and YAML. Pure. */

#include "sdk/tree.h"

/* Applies the operations of RFC 6902. After a failure, `target` is partly changed. */
int json_patch_apply(MrTree *target, const MrTree *operations, MrError *err) _must_check_;

/* Decodes the few built-in kinds that kubectl sends as protobuf. Returns -EOPNOTSUPP for others. */
int protobuf_read(const char *data, size_t size, MrTree **ret, MrError *err) _must_check_;

/* Parses "a=b,c!=d,e in (f,g),h notin (i),j,!k" into a list of terms {key, values, negated}. A term
 * without values tests for the key. Returns -EINVAL for anything else. */
int selector_terms_read(const char *text, MrTree **ret) _must_check_;
/* `value` is NULL if the object lacks the term's key. */
bool selector_term_holds(const MrTree *term, const char *value);
