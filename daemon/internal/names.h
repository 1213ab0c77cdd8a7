#pragma once

/* Names, labels and annotations that platforms share with the core or with millctl. */

#include <string.h>

#include "alloc.h"
#include "str.h"

/* 'millctl host add' keeps this label on its Hosts until all of them are connected. No host is
 * chosen for a node while any Host has it. */
#define MR_ADDING_LABEL "millrace.io/adding"
/* Asks to discard the volumes of a node. */
#define MR_DISCARD_ANNOTATION "strimzi.io/delete-pod-and-pvc"
/* The only software with a default image. Apache's other images have their jars elsewhere. */
#define MR_DEFAULT_SOFTWARE "kafka"

/* --- Names that are derived from a node's, where there is less room than that name may need. A
 * name that fits stays as it is. Objects carry the others, so their form must never change. */

/* The longest value of a label, name of a Service, and part of a DNS name. */
#define MR_LABEL_MAX 63U
/* A label of a StatefulSet's pod has the set's name and 11 more characters. */
#define MR_SET_NAME_MAX 52U
/* A shortened name begins with at least so many characters of the whole one. */
#define MR_NAME_HEAD_MIN 31U

/* The text of a returned name lasts until the end of the caller's expression. */
typedef struct MrShortName {
        char text[MR_LABEL_MAX + 1];
} MrShortName;

/* `name` and `suffix`, in at most `most` characters, which is one of the two limits above. A digest
 * replaces the middle of a longer text. Its last word stays, because that is an id or a suffix. */
static inline MrShortName mr_short_name(const char *name, const char *suffix, size_t most) {
        enum { DIGITS = 8 };
        _cleanup_free_ char *whole = mr_strf("%s%s", name, suffix);
        const char *last = strrchr(whole, '-');
        char digest[MR_DIGEST_MAX];
        MrShortName result = {};

        memcpy(result.text, whole, strnlen(whole, most));
        if (strlen(whole) <= most)
                return result;
        size_t n = last && MR_NAME_HEAD_MIN + 1 + DIGITS + strlen(last) <= most ? strlen(last) : 0;
        char *end = result.text + most - n;
        mr_digest(whole, strlen(whole), digest);
        end[-DIGITS - 1] = '-';
        memcpy(end - DIGITS, digest, DIGITS);
        memcpy(end, whole + strlen(whole) - n, n + 1);
        return result;
}

static inline MrShortName mr_set_name(const char *node) {
        return mr_short_name(node, "", MR_SET_NAME_MAX);
}

static inline MrShortName mr_pod_name(const char *node) {
        return mr_short_name(mr_set_name(node).text, "-0", MR_LABEL_MAX);
}
