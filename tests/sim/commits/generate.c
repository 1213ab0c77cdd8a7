/* Draws a case. Its settings come from one or two subjects, because faults arise where the
 * settings of one subject change together. */

#include <string.h>

#include "commits.h"

enum { RETENTION = 1, LIMITS = 2, RIGHTS = 4, LISTENERS = 8, NODES = 16 };

#define RULES "|/orders|/orders|/write|/read+pairs|/prefix|/all|/all+deny|/pairs"
#define KINDS "/plain|/ssl|/tls|/tls|/sasl|/scram"

/* A value is one alternative of each part. Those that occur twice are drawn more often. */
typedef struct Setting {
        const char *name;
        unsigned subjects;
        unsigned percent; /* how often it is set */
        const char *first, *second;
} Setting;

static const Setting table[] = {
        {"ms", RETENTION, 25, "24h|720h|-1"},
        {"minutes", RETENTION, 10, "1440|43200"},
        {"hours", RETENTION, 55, "24|720|720|2000"},
        {"policy", RETENTION, 20, "compact"},
        {"orders.ms", RETENTION, 50, "24h|720h|720h|-1"},
        {"orders.policy", RETENTION, 25, "compact|delete"},
        {"pairs.ms", RETENTION, 50, "300h|720h"},
        {"bytes", LIMITS, 50, "500000|5000000"},
        {"orders.bytes", LIMITS, 50, "500000|5000000"},
        {"minimum", LIMITS, 60, "1|2|2|3"},
        {"orders.minimum", LIMITS, 50, "1|2"},
        {"pairs.minimum", LIMITS, 50, "1"},
        {"acls", RIGHTS, 60, "on"},
        {"super", RIGHTS, 35, "ann|bob|ann,bob|cat|ANONYMOUS"},
        {"everyone", RIGHTS, 15, "true"},
        {"ann", RIGHTS | LISTENERS, 80, "scram|scram|scram|tls", RULES},
        {"bob", RIGHTS, 70, "tls|tls|external|external|scram", RULES},
        {"cat", RIGHTS, 30, "scram|external", RULES},
        {"bob.resource", RIGHTS, 10, "robert"},
        {"access", LISTENERS, 90, "ann|ann|ann|nobody", "|||/alpha|/main"},
        {"9092", LISTENERS, 60, "main|main|plain", KINDS},
        {"9093", LISTENERS, 70, "secure|main|zulu", KINDS},
        {"9094", LISTENERS, 70, "login|login|alpha", "/scram|/scram|/sasl|/tls"},
        {"9095", LISTENERS, 35, "alpha|alpha|extra", "/scram|/scram|/tls|/plain"},
        {"heap", NODES, 50, "512m|640m"},
};

static const char *const clusters[] = {
        "hosts-dual", "hosts-dual", "hosts-static", "hosts-zookeeper", "machines-dual",
        "pods-dual",  "pods-dual",  "pods-jbod",    "pods-zookeeper",
};

typedef struct Draw {
        Sim *sim; /* only its random numbers */
        const SlipCluster *cluster;
        unsigned subjects;
        MrTree *settings;
        MrBuf line;
} Draw;

static void add_one_of(Draw *d, const char *alternatives, MrBuf *out) {
        size_t n = 1;

        for (const char *at = alternatives; *at; at++)
                n += *at == '|';
        for (uint64_t skipped = sim_random(d->sim, n); skipped > 0; skipped--)
                alternatives = strchr(alternatives, '|') + 1;
        mr_buf_printf(out, "%.*s", (int) strcspn(alternatives, "|"), alternatives);
}

static bool is_listener(const char *name) {
        return *name == '9';
}

/* Half the changes of a value with two parts keep one of them, as when a listener is renamed. */
static void draw_setting(Draw *d, const Setting *row, MrTree *settings) {
        const char *old = mr_tree_get_string(settings, row->name);
        const uint64_t kept = old && row->second ? sim_random(d->sim, 4) : 0;
        _cleanup_buf_ MrBuf value = {};

        if (!sim_chance(d->sim, row->percent))
                return mr_tree_remove(settings, row->name);
        if (kept == 1 || (kept == 2 && !is_listener(row->name)))
                mr_buf_printf(&value, "%.*s", (int) strcspn(old, "/"), old);
        else
                add_one_of(d, row->first, &value);
        if (kept == 2 && is_listener(row->name))
                mr_buf_puts(&value, strchr(old, '/'));
        else
                add_one_of(d, row->second ?: "", &value);
        mr_tree_set_string(settings, row->name, mr_buf_text(&value));
}

static bool has_namesakes(const MrTree *settings) {
        MR_TREE_EACH (a, settings)
                MR_TREE_EACH (b, settings)
                        if (a_at < b_at && is_listener(mr_tree_key(settings, b_at)) &&
                            strncmp(mr_tree_string(a), mr_tree_string(b),
                                    strcspn(mr_tree_string(a), "/") + 1) == 0)
                                return true;
        return false;
}

/* A listener gets another port. If a listener has that port, the two swap. */
static void move_listener(Draw *d, MrTree *settings) {
        _cleanup_free_ char *from = mr_strf("%d", 9092 + (int) sim_random(d->sim, 4)),
                            *to = mr_strf("%d", 9092 + (int) sim_random(d->sim, 4));
        _cleanup_(mr_tree_freep) MrTree *before = mr_tree_copy(settings);

        mr_tree_remove(settings, from);
        mr_tree_remove(settings, to);
        tree_carry(settings, to, before, from);
        tree_carry(settings, from, before, to);
}

/* Each setting of the subjects is drawn anew with this chance. The result is another valid set. */
static MrTree *draw_settings(Draw *d, unsigned percent) {
        for (;;) {
                _cleanup_(mr_tree_freep) MrTree *settings = mr_tree_copy(d->settings);
                for (size_t i = 0; i < MR_ELEMENTS(table); i++)
                        if ((table[i].subjects & d->subjects) && sim_chance(d->sim, percent))
                                draw_setting(d, &table[i], settings);
                if ((d->subjects & LISTENERS) && sim_chance(d->sim, 20))
                        move_listener(d, settings);
                if (!has_namesakes(settings) && !mr_tree_equal(settings, d->settings))
                        return TAKE(settings);
        }
}

/* Writes the settings that differ, and makes them the present ones. */
static void move_to(Draw *d, MrTree *take_settings) {
        for (size_t i = 0; i < mr_tree_size(d->settings); i++)
                if (!mr_tree_get(take_settings, mr_tree_key(d->settings, i)))
                        mr_buf_printf(&d->line, " %s=-", mr_tree_key(d->settings, i));
        MR_TREE_EACH (value, take_settings) {
                const char *key = mr_tree_key(take_settings, value_at);
                if (!mr_tree_equal(value, mr_tree_get(d->settings, key)))
                        mr_buf_printf(&d->line, " %s=%s", key, mr_tree_string(value));
        }
        mr_tree_free(d->settings);
        d->settings = take_settings;
}

static void add_commit(Draw *d, const char *before, MrTree *take_settings) {
        const bool trickles = sim_chance(d->sim, d->cluster->platform == SIM_HOSTS ? 20 : 60);

        if (mr_tree_equal(take_settings, d->settings))
                return (void) mr_tree_free(take_settings);
        mr_buf_printf(&d->line, "%s%s", before, trickles ? "trickle" : "commit");
        move_to(d, take_settings);
}

static bool has_zookeeper(const Draw *d) {
        return strstr(d->cluster->name, "zookeeper");
}

/* --- the courses of a change */

static MrTree *next_settings(Draw *d) {
        MrTree *settings = draw_settings(d, 45);

        mr_tree_remove(settings, "pause");
        return settings;
}

static void commit_with(Draw *d, const char *key, const char *value) {
        MrTree *settings = next_settings(d);

        mr_tree_set_string(settings, key, value);
        add_commit(d, "; ", settings);
}

static void plainly(Draw *d) {
        add_commit(d, "; ", next_settings(d));
}

/* The value that a topic has becomes the default of the brokers. */
static void moving_to_brokers(Draw *d) {
        static const MrPair moves[] = {{"orders.policy", "policy"},
                                       {"orders.bytes", "bytes"},
                                       {"orders.minimum", "minimum"},
                                       {"pairs.ms", "hours"},
                                       {"orders.ms", "hours"}};
        MrTree *settings = next_settings(d);

        for (size_t i = 0; i < MR_ELEMENTS(moves); i++) {
                const char *value = mr_tree_get_string(d->settings, moves[i].key);
                _cleanup_free_ char *plain = value ? mr_strndup(value, strcspn(value, "h")) : NULL;
                mr_tree_set_string(settings, moves[i].value, plain);
                mr_tree_remove(settings, moves[i].key);
        }
        add_commit(d, "; ", settings);
}

static void in_closed_window(Draw *d) {
        commit_with(d, "window", "closed");
        if (sim_chance(d->sim, 25))
                plainly(d);
        mr_buf_puts(&d->line, "; commit window=-");
        mr_tree_remove(d->settings, "window");
}

static void with_pauses(Draw *d) {
        commit_with(d, "pause", "2m");
}

/* No later commit takes these two back. */
static void with_new_broker(Draw *d) {
        commit_with(d, "brokers", "4");
}

static void with_upgrade(Draw *d) {
        commit_with(d, "version", has_zookeeper(d) ? NULL : "4.3.1");
}

static void begin_roll(Draw *d) {
        plainly(d);
        mr_buf_printf(&d->line, " & starts %d", 1 + (int) sim_random(d->sim, 4));
}

static void reverted(Draw *d) {
        MrTree *before = mr_tree_copy(d->settings);

        begin_roll(d);
        add_commit(d, " & ", before);
}

static void overtaken(Draw *d) {
        begin_roll(d);
        add_commit(d, " & ", draw_settings(d, 30));
}

static void with_new_daemon(Draw *d) {
        begin_roll(d);
        mr_buf_puts(&d->line, " & daemon");
}

static void after_lost_passwords(Draw *d) {
        const bool is_lasting = sim_chance(d->sim, 40), of_voter = sim_chance(d->sim, 30);
        const size_t i = sim_random(d->sim, 3);

        if (has_zookeeper(d) || !(d->subjects & (RIGHTS | LISTENERS)))
                return moving_to_brokers(d);
        mr_buf_printf(&d->line, "; forget%s %s & starts 1", is_lasting ? "-for-good" : "",
                      (of_voter ? d->cluster->voters[i] : NULL) ?: d->cluster->brokers[i]);
        if (sim_chance(d->sim, 50))
                mr_buf_printf(&d->line, " & wait %d", 1 + (int) sim_random(d->sim, 8));
        add_commit(d, " & ", next_settings(d));
}

static void commit_acls(Draw *d, MrTree *take_settings, const char *value) {
        mr_tree_remove(take_settings, "acls");
        mr_tree_set_string(take_settings, "acls", value);
        add_commit(d, "; ", take_settings);
}

/* Kafka keeps its ACLs while they are off, and lets nobody change them. */
static void while_acls_are_off(Draw *d) {
        if (!mr_tree_get(d->settings, "acls"))
                return moving_to_brokers(d);
        commit_acls(d, mr_tree_copy(d->settings), NULL);
        commit_acls(d, next_settings(d), NULL);
        commit_acls(d, mr_tree_copy(d->settings), "on");
}

static void (*const courses[])(Draw *d) = {
        plainly,
        plainly,
        in_closed_window,
        in_closed_window,
        with_pauses,
        with_new_broker,
        with_upgrade,
        reverted,
        reverted,
        overtaken,
        with_new_daemon,
        after_lost_passwords,
        while_acls_are_off,
};

/* --- a case */

static unsigned draw_subject(Draw *d) {
        static const unsigned subjects[] = {RETENTION, RETENTION, RETENTION, LIMITS,    RIGHTS,
                                            RIGHTS,    RIGHTS,    RIGHTS,    LISTENERS, LISTENERS};

        return subjects[sim_random(d->sim, MR_ELEMENTS(subjects))];
}

char *commits_draw(uint64_t seed) {
        _cleanup_free_ Sim *sim = mr_new(Sim, 1);
        Draw d = {sim, .settings = mr_tree_new_map()};

        sim->random = seed;
        d.cluster = slip_cluster(clusters[sim_random(sim, MR_ELEMENTS(clusters))]);
        d.subjects = draw_subject(&d);
        if (sim_chance(sim, 25))
                d.subjects |= draw_subject(&d);
        if (sim_chance(sim, 20))
                d.subjects |= NODES;
        mr_buf_puts(&d.line, d.cluster->name);

        MrTree *first = draw_settings(&d, 100);
        if ((d.subjects & (RIGHTS | LISTENERS)) == RIGHTS)
                settings_edit(first, (char[]){"9092=main/plain 9093=secure/tls 9094=login/scram"});
        move_to(&d, first);
        for (int n = 1 + (int) sim_random(sim, 2); n > 0; n--)
                courses[sim_random(sim, MR_ELEMENTS(courses))](&d);
        mr_tree_free(d.settings);
        return mr_buf_take(&d.line);
}
