/* Reads the syntax of JAAS: Section { Module required key="value"; }; */

#include "private.h"

#define SPACE " \t\r\n\f"
#define SIGNS "{};="
#define WORD 'w'

static const char *skip_comments(const char *at) {
        for (;;) {
                at += strspn(at, SPACE);
                if (at[0] == '/' && at[1] == '/')
                        at += strcspn(at, "\r\n");
                else if (at[0] == '/' && at[1] == '*')
                        at = strstr(at + 2, "*/") ? strstr(at + 2, "*/") + 2 : "";
                else
                        return at;
        }
}

static const char *read_quoted(const char *at, MrBuf *word) {
        static const char letters[] = "abfnrtv", controls[] = "\a\b\f\n\r\t\v";
        char quote = *at++;

        for (; *at && *at != quote; at++) {
                const char *letter = *at == '\\' && at[1] ? strchr(letters, *++at) : NULL;
                mr_buf_append(word, letter ? &controls[letter - letters] : at, 1);
        }
        return *at ? at + 1 : at;
}

/* Returns WORD, a sign, or 0 at the end. Only a word changes the buffer. */
static char next_token(const char **text, MrBuf *word) {
        const char *at = skip_comments(*text);

        if (strchr(SIGNS, *at)) {
                *text = *at ? at + 1 : at;
                return *at;
        }
        mr_buf_clear(word);
        if (*at == '"' || *at == '\'')
                *text = read_quoted(at, word);
        else {
                *text = at + strcspn(at, SPACE SIGNS);
                mr_buf_append(word, at, (size_t) (*text - at));
        }
        return WORD;
}

MrTree *jaas_options(const char *text, const char *section) {
        _cleanup_(mr_buf_wipe) MrBuf word = {}, value = {};
        char token;

        while (section && ((token = next_token(&text, &word)) != '{' ||
                           !mr_streq(mr_buf_text(&word), section)))
                if (!token)
                        return NULL;
        MrTree *options = mr_tree_new_map();
        while ((token = next_token(&text, &word)) && token != ';')
                if (token == '=' && next_token(&text, &value) == WORD)
                        mr_tree_set_string(options, mr_buf_text(&word), mr_buf_text(&value));
        return options;
}
