#include "mask-learn.h"

#include <string.h>

#include "alloc.h"
#include "model/secret-text.h"
#include "str.h"

#define VALUE_MAX 4096U
/* Of one object. A known value takes about 700 bytes, however short it is. */
#define VALUES_MAX 10000U

typedef struct Learner {
        Masks *masks;
        const char *reason;
        size_t n;
} Learner;

static void learn_value(const char *name _unused_, const char *lead _unused_, const char *value,
                        void *userdata) {
        Learner *learner = userdata;

        if (strlen(value) <= VALUE_MAX && learner->n++ < VALUES_MAX)
                masks_add(learner->masks, learner->reason, value, false);
}

/* A value of a Secret may be a file with passwords in it, or end with a line break. */
static void learn_text(Learner *learner, const char *data, size_t size) {
        while (size > 0 && data[size - 1] == '\n')
                size--;
        if (size == 0 || memchr(data, '\0', size))
                return;
        _cleanup_(mr_string_wipe) char *text = mr_strndup(data, size);
        (void) secret_text_find(text, learn_value, learner);
        learn_value(NULL, NULL, text, learner);
}

void masks_learn_text(Masks *masks, const char *reason, const char *data, size_t size) {
        learn_text(&(Learner){masks, reason}, data, size);
}

void masks_learn_object(Masks *masks, const char *reason, const MrTree *object) {
        Learner learner = {masks, reason};

        if (!mr_streq(mr_tree_get_string(object, "kind"), "Secret")) {
                mr_find_secrets(mr_tree_get(object, "spec"), learn_value, &learner);
                return mr_find_secrets(mr_tree_get(object, "data"), learn_value, &learner);
        }
        const MrTree *data = mr_tree_get(object, "data");
        for (size_t i = 0; i < mr_tree_size(data); i++) {
                _cleanup_(mr_buf_wipe) MrBuf value = {};
                const char *text = mr_tree_string(mr_tree_at(data, i));
                if (text && mr_unbase64(text, strlen(text), &value) >= 0)
                        learn_text(&learner, value.data, value.size);
        }
}
