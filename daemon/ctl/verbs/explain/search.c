/* Finds fields, options, annotations, reasons and errors by words. */

#include <ctype.h>
#include <dlfcn.h>
#include <string.h>
#include <strings.h>

#include "ctl/annotations.h"
#include "ctl/verbs/explain/explain.h"
#include "internal/option-texts.h"
#include "model/annotation-table.h"
#include "sdk/str.h"

#define WORDS_MAX 12U
#define SHOWN_MAX 12U
#define STEM_MIN 4U

/* Where the words are. The best comes first. */
typedef enum Rank {
        RANK_EXACT,
        RANK_NAME,
        RANK_PATH,
        RANK_TEXT,
        RANK_MORE,
        RANK_NONE,
} Rank;

typedef struct Entry {
        const char *title;
        const char *name; /* the part of the title that is its own */
        const char *text;
        const char *more; /* it is searched, but not shown; may be NULL */
        Rank rank;
        size_t place; /* among equal ranks, the lower one comes first */
} Entry;

typedef struct Search {
        MrArena *arena;
        const char *question;
        MrStrings words;
        bool shows_all;
        Entry *found; /* of one section */
        size_t n, allocated;
        MrBuf *out;
} Search;

/* A plural also finds its singular. */
static MrStrings split_words(MrArena *arena, const char *text) {
        MrStrings words = {};

        for (char *rest = mr_arena_strdup(arena, text); rest && words.n <= WORDS_MAX;) {
                char *word = strsep(&rest, " .,:;/_-'\"?[]()");
                size_t n = strlen(word);
                if (n > STEM_MIN && word[n - 1] == 's')
                        word[n - 1] = '\0';
                if (n > 0)
                        mr_strings_add(arena, &words, word);
        }
        return words;
}

/* At the start of a word, also in camelCase, so that "port" does not find "report". */
static bool has_word(const char *text, const char *word) {
        for (const char *at = text; at && (at = strcasestr(at, word)); at++)
                if (at == text || !isalpha((unsigned char) at[-1]) || isupper((unsigned char) *at))
                        return true;
        return false;
}

/* The worst place of any word counts. A field does not match by its parents' names alone. */
static Rank rank_of(const Search *search, const Entry *entry) {
        Rank worst = RANK_NAME;
        bool is_own = false;

        if (strcasecmp(entry->name, search->question) == 0)
                return RANK_EXACT;
        for (size_t i = 0; i < search->words.n; i++) {
                const char *word = search->words.items[i];
                Rank rank = has_word(entry->name, word)    ? RANK_NAME
                            : has_word(entry->title, word) ? RANK_PATH
                            : has_word(entry->text, word)  ? RANK_TEXT
                            : has_word(entry->more, word)  ? RANK_MORE
                                                           : RANK_NONE;
                is_own |= rank != RANK_PATH;
                worst = rank > worst ? rank : worst;
        }
        return is_own ? worst : RANK_NONE;
}

static void offer(Search *search, Entry entry) {
        entry.rank = rank_of(search, &entry);
        if (entry.rank == RANK_NONE)
                return;
        MR_GROW(search->found, search->n, search->allocated);
        search->found[search->n++] = entry;
}

static int compare_entries(const void *left, const void *right) {
        const Entry *a = left, *b = right;

        if (a->rank != b->rank)
                return a->rank < b->rank ? -1 : 1;
        if (a->place != b->place)
                return a->place < b->place ? -1 : 1;
        return strcmp(a->title, b->title);
}

static void end_section(Search *search, const char *heading) {
        const size_t n = search->shows_all || search->n < SHOWN_MAX ? search->n : SHOWN_MAX;

        if (n == 0)
                return;
        qsort(search->found, search->n, sizeof(Entry), compare_entries);
        mr_buf_printf(search->out, "%s%s\n", search->out->size > 0 ? "\n" : "", heading);
        for (size_t i = 0; i < n; i++) {
                mr_buf_printf(search->out, "  %s\n", search->found[i].title);
                put_wrapped(search->found[i].text, search->out);
        }
        if (n < search->n)
                mr_buf_printf(search->out, "  and %zu more; add a word, or -R for all\n",
                              search->n - n);
        search->n = 0;
}

/* --- sections */

/* The title is what `explain` takes. Fields near the top of a spec come first. */
static void offer_field(void *userdata, const MrKind *kind, const char *path, const MrField *field,
                        unsigned flags _unused_) {
        Search *search = userdata;
        _cleanup_buf_ MrBuf title = {}, values = {};
        size_t depth = mr_starts_with(path, "status") ? MR_DEPTH_MAX : 0;

        for (const char *c = kind->name; *c; c++)
                mr_buf_putc(&title, (char) tolower((unsigned char) *c));
        mr_buf_putc(&title, '.');
        for (const char *c = path; *c; c++) {
                depth += *c == '.';
                if (!strchr("[]", *c))
                        mr_buf_putc(&title, *c);
        }
        for (const MrEnum *row = field->values; row && row->name; row++)
                mr_buf_printf(&values, "%s %s ", row->name, row->doc ?: "");
        offer(search,
              (Entry){mr_arena_strdup(search->arena, title.data), field->name, field->doc ?: "",
                      mr_arena_strdup(search->arena, mr_buf_text(&values)), .place = depth});
}

static void offer_kinds(Search *search, const Registry *registry) {
        for (const MrKind *const *kind = registry_kinds(registry); *kind; kind++) {
                offer(search, (Entry){(*kind)->name, (*kind)->name, (*kind)->doc ?: ""});
                registry_walk(registry, *kind, offer_field, search);
        }
}

/* Their texts share most words, so only the key counts. The plugin is a copy, but its name lies in
 * its file. */
static void offer_options(Search *search, const MrPlugin *plugin) {
        Dl_info file;
        void *handle =
                dladdr(plugin->name, &file) ? dlopen(file.dli_fname, RTLD_NOW | RTLD_NOLOAD) : NULL;
        MrOptionTexts *texts = handle ? (MrOptionTexts *) dlsym(handle, MR_OPTION_TEXTS) : NULL;

        for (const MrOptionText *row = texts ? texts(search->arena) : NULL; row && row->key;
             row++) {
                Entry entry = {mr_arena_strf(search->arena, "%s, in %s", row->key, row->place),
                               row->key, .place = strlen(row->key)};
                if (rank_of(search, &entry) == RANK_NONE)
                        continue;
                entry.text = row->text;
                offer(search, entry);
        }
        if (handle)
                (void) dlclose(handle);
}

static void offer_annotations(Search *search, const Registry *registry) {
        const MrAnnotation *row;

        for (size_t i = 0; (row = registry_annotation_at(registry, i)); i++) {
                _cleanup_buf_ MrBuf text = {};
                put_plain(row->doc, &text);
                offer(search, (Entry){row->key, strchr(row->key, '/') ?: row->key,
                                      mr_arena_strdup(search->arena, mr_buf_text(&text)),
                                      .place = row->use == MR_ANNOTATION_OWN});
        }
}

static void offer_errors(Search *search) {
        for (const Reason *row = ctl_client_errors; row->name; row++) {
                _cleanup_(mr_tree_freep) MrTree *phrases = client_error_phrases(row);
                offer(search, (Entry){mr_arena_strdup(search->arena,
                                                      mr_tree_string(mr_tree_at(phrases, 0))),
                                      row->name, row->meaning, row->advice});
        }
}

void search_write(const Ctl *ctl, const char *words, MrBuf *out) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        Search search = {arena, words, split_words(arena, words), ctl->options.recursive,
                         .out = out};

        if (search.words.n > WORDS_MAX)
                return;
        offer_kinds(&search, ctl->registry);
        end_section(&search, "FIELDS");
        for (size_t i = 0; i < ctl->plugins.n; i++)
                offer_options(&search, ctl->plugins.items[i]);
        end_section(&search, "OPTIONS OF KAFKA");
        offer_annotations(&search, ctl->registry);
        end_section(&search, "ANNOTATIONS");
        for (const Reason *row = ctl_reasons; row->name; row++)
                offer(&search, (Entry){row->name, row->name, row->meaning, row->advice});
        end_section(&search, "REASONS");
        offer_errors(&search);
        end_section(&search, "ERRORS OF CLIENTS");
        if (out->size > 0)
                mr_buf_puts(out, "\n'millctl explain NAME' says more about a field, a reason or an "
                                 "error.\n");
        free(search.found);
}
