#include "exporter.h"

#include "base/clock.h"
#include "base/log.h"
#include "base/pattern.h"
#include "kafka/trees.h"
#include "kafka/view/metrics.h"
#include "kafka/view/survey.h"
#include "kafka/view/traffic.h"

#define SEC UINT64_C(1000000)
#define SCRAPED_INTERVAL_SEC 15U
#define SCRAPED_FOR_USEC (600 * SEC)
#define WATCHED_INTERVAL_SEC 5U
#define WATCHED_FOR_USEC (60 * SEC)
#define PARTITIONS_A_SEC 2000U
#define INTERVAL_MAX_SEC 50U

typedef struct Filter {
        Pattern *include, *exclude; /* NULL: not set */
} Filter;

struct Exporter {
        const LookMeans *means;
        char *ns, *cluster;
        MrTree *options; /* NULL: no metrics of Kafka Exporter */
        Filter groups, topics;
        bool is_invalid, is_failing;
        uint64_t scraped_until_usec, watched_until_usec;
        sd_event_source *timer; /* NULL while idle */
        KafkaClient *client;
        KafkaSurvey *survey;
        KafkaTraffic *traffic; /* NULL while idle */
        MrTree *reading, *report;
};

/* A name passes if its match reaches a limit, because a missing series would hide an alert. */
static bool filter_passes(const Filter *filter, const char *name) {
        return (!filter->include || pattern_search(filter->include, name) != 0) &&
               (!filter->exclude || pattern_search(filter->exclude, name) <= 0);
}

static bool wants_all(void *userdata _unused_, const char *name _unused_) {
        return true;
}

/* `items` is a map by name, or a list of rows. */
static void filter_apply(const Filter *filter, MrTree *items) {
        for (size_t i = mr_tree_size(items); i > 0; i--)
                if (!filter_passes(filter,
                                   mr_tree_key(items, i - 1)
                                           ?: mr_tree_get_string(mr_tree_at(items, i - 1), "name")))
                        mr_tree_remove_at(items, i - 1);
}

/* Takes from a survey or a report what the metrics must not name. */
static void hide_names(const Exporter *exporter, MrTree *tree) {
        if (exporter->is_invalid && tree) {
                mr_tree_remove(tree, "topics");
                mr_tree_remove(tree, "groups");
        }
        filter_apply(&exporter->topics, mr_tree_get(tree, "topics"));
        filter_apply(&exporter->groups, mr_tree_get(tree, "groups"));
        MR_TREE_EACH_IN (group, tree, "groups") {
                filter_apply(&exporter->topics, mr_tree_get(group, "committed"));
                filter_apply(&exporter->topics, mr_tree_get(group, "assigned"));
        }
}

/* A large cluster is read less often, unless its spec asks for the metrics of Kafka Exporter. */
static uint64_t interval_sec(const Exporter *exporter) {
        uint64_t least = now_usec() < exporter->watched_until_usec ? WATCHED_INTERVAL_SEC
                                                                   : SCRAPED_INTERVAL_SEC,
                 most = exporter->options ? SCRAPED_INTERVAL_SEC : INTERVAL_MAX_SEC,
                 fair = kafka_traffic_size(exporter->traffic) / PARTITIONS_A_SEC;

        return fair < least ? least : fair > most ? most : fair;
}

/* Logs only the first of a series of failures. A failed reading replaces the one before, because a
 * stale lag would hide an outage. */
static void keep(Exporter *exporter, MrTree *take_reading, const char *problem) {
        _cleanup_(mr_tree_freep) MrTree *reading = take_reading;
        _cleanup_buf_ MrBuf quoted = {};

        if (problem && !exporter->is_failing && exporter->options) {
                _cleanup_(mr_tree_freep) MrTree *text = mr_tree_new_string(problem);
                mr_json_write(text, 0, &quoted); /* it may contain a name that a client chose */
                log_warning(NULL, NULL, "The exporter's metrics of %s/%s are incomplete: %s",
                            exporter->ns, exporter->cluster, mr_buf_text(&quoted));
        }
        exporter->is_failing = problem;
        mr_tree_free(exporter->report);
        exporter->report = kafka_traffic_add(exporter->traffic, reading, now_realtime_sec());
        mr_tree_set_string(exporter->report, "problem", problem);
        mr_tree_free(exporter->reading);
        exporter->reading = exporter->options && !exporter->is_invalid ? TAKE(reading) : NULL;
        hide_names(exporter, exporter->reading);
        (void) sd_event_source_set_time_relative(exporter->timer, interval_sec(exporter) * SEC);
        (void) sd_event_source_set_enabled(exporter->timer, SD_EVENT_ONESHOT);
}

/* Each reading asks for the client again, so it follows new addresses and certificates. */
static void on_read(void *userdata, MrTree *take_result) {
        Exporter *exporter = userdata;

        exporter->survey = kafka_survey_free(exporter->survey);
        exporter->client = kafka_client_free(exporter->client);
        keep(exporter, take_result, mr_tree_key(mr_tree_get(take_result, "problems"), 0));
}

static void rest(Exporter *exporter) {
        exporter->timer = sd_event_source_disable_unref(exporter->timer);
        exporter->traffic = kafka_traffic_free(exporter->traffic);
        exporter->reading = mr_tree_free(exporter->reading);
        exporter->report = mr_tree_free(exporter->report);
}

static int on_timer(sd_event_source *source _unused_, uint64_t usec _unused_, void *userdata) {
        Exporter *exporter = userdata;
        KafkaSurveyArgs args = {wants_all, wants_all, .wants_sizes = true, .done = on_read,
                                .userdata = exporter};

        if (now_usec() > exporter->scraped_until_usec &&
            now_usec() > exporter->watched_until_usec) {
                rest(exporter);
                return 0;
        }
        exporter->client = clients_find(exporter->means->clients, "kafka", NULL);
        if (!exporter->client)
                keep(exporter, NULL, "no broker runs");
        else
                exporter->survey = kafka_survey_new(exporter->client, &args);
        return 0;
}

static void wake(Exporter *exporter) {
        if (!exporter->traffic)
                exporter->traffic = kafka_traffic_new();
        /* If this fails, the next request tries again. */
        if (!exporter->timer)
                (void) sd_event_add_time(exporter->means->event, &exporter->timer, CLOCK_MONOTONIC,
                                         0, 0, on_timer, exporter);
}

MrTree *exporter_traffic(Exporter *exporter) {
        MrTree *report = exporter->report ? mr_tree_copy(exporter->report) : mr_tree_new_map();

        exporter->watched_until_usec = now_usec() + WATCHED_FOR_USEC;
        wake(exporter);
        if (!exporter->report)
                mr_tree_set_string(report, "pending", "the first reading is under way");
        mr_tree_set_int(report, "intervalSeconds", (int64_t) interval_sec(exporter));
        return report;
}

static void scrape(Exporter *exporter, KafkaMetrics *metrics) {
        _cleanup_(mr_tree_freep) MrTree *report =
                exporter->report ? mr_tree_copy(exporter->report) : NULL;

        exporter->scraped_until_usec = now_usec() + SCRAPED_FOR_USEC;
        wake(exporter);
        hide_names(exporter, report);
        kafka_metrics_add_traffic(metrics, exporter->ns, exporter->cluster, report);
        if (exporter->options)
                kafka_metrics_add(metrics, exporter->ns, exporter->cluster, exporter->reading,
                                  mr_tree_get_bool(exporter->options, "showAllOffsets", true));
}

void exporters_scrape(Exporter *const *exporters, size_t n, MrBuf *out) {
        KafkaMetrics *metrics = kafka_metrics_new();

        for (size_t i = 0; i < n; i++)
                scrape(exporters[i], metrics);
        kafka_metrics_finish(metrics, out);
}

static Pattern *compile(Exporter *exporter, const char *field) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        const char *text = mr_tree_get_string(exporter->options, field);
        Pattern *pattern = NULL;

        if (!mr_is_empty(text) && pattern_new(text, &pattern, &err) < 0) {
                log_warning(NULL, NULL, "The exporter of %s/%s is off: spec.kafkaExporter.%s: %s",
                            exporter->ns, exporter->cluster, field, err.message);
                exporter->is_invalid = true;
        }
        return pattern;
}

static Exporter *exporter_new(const LookMeans *means, const MrResource *cluster,
                              const MrTree *options) {
        Exporter *exporter = mr_new(Exporter, 1);

        *exporter = (Exporter){
                .means = means,
                .ns = mr_strdup(cluster->ns),
                .cluster = mr_strdup(cluster->name),
                .options = options ? mr_tree_copy(options) : NULL,
        };
        exporter->groups.include = compile(exporter, "groupRegex");
        exporter->groups.exclude = compile(exporter, "groupExcludeRegex");
        exporter->topics.include = compile(exporter, "topicRegex");
        exporter->topics.exclude = compile(exporter, "topicExcludeRegex");
        return exporter;
}

void exporter_update(Exporter **exporter, const LookMeans *means, const MrResource *cluster,
                     const MrProbe *probe) {
        const MrTree *options =
                probe && mr_tree_type(probe->exporter) == MR_TREE_MAP ? probe->exporter : NULL;
        bool is_kafka = probe && mr_streq(probe->protocol, "kafka");

        if (*exporter && is_kafka && mr_tree_equal((*exporter)->options, options))
                return;
        exporter_free(*exporter);
        *exporter = is_kafka ? exporter_new(means, cluster, options) : NULL;
}

Exporter *exporter_free(Exporter *exporter) {
        if (!exporter)
                return NULL;
        rest(exporter);
        kafka_survey_free(exporter->survey);
        kafka_client_free(exporter->client);
        pattern_free(exporter->groups.include);
        pattern_free(exporter->groups.exclude);
        pattern_free(exporter->topics.include);
        pattern_free(exporter->topics.exclude);
        mr_tree_free(exporter->options);
        free(exporter->ns);
        free(exporter->cluster);
        free(exporter);
        return NULL;
}
