/* The texts of a client's files. Each format has its own names and its own escapes. */

#include <string.h>

#include "ctl/verbs/client/client.h"
#include "sdk/java-properties.h"
#include "sdk/pkcs8.h"
#include "sdk/str.h"

/* kcat reads lines of up to 512 bytes. */
#define KCAT_VALUE_MAX 480U

typedef struct Settings {
        const char *servers, *protocol;
        const char *mechanism, *username, *password, *jaas;
        const char *trust, *certificate, *key;
        /* One file has the certificate and its key, so a client never reads half of a renewal. */
        const char *trust_path, *pair_path;
} Settings;

static void put_java(const char *key, const char *value, MrBuf *out) {
        if (!value)
                return;
        mr_buf_printf(out, "%s=", key);
        mr_properties_escape(out, value, false);
        mr_buf_putc(out, '\n');
}

static void write_java(const Settings *settings, MrBuf *out) {
        mr_buf_puts(out, "# For Java clients and Kafka's tools. It needs no other file.\n");
        put_java("bootstrap.servers", settings->servers, out);
        put_java("security.protocol", settings->protocol, out);
        put_java("sasl.mechanism", settings->mechanism, out);
        put_java("sasl.jaas.config", settings->jaas, out);
        put_java("ssl.truststore.type", settings->trust ? "PEM" : NULL, out);
        put_java("ssl.truststore.certificates", settings->trust, out);
        put_java("ssl.keystore.type", settings->key ? "PEM" : NULL, out);
        put_java("ssl.keystore.certificate.chain", settings->certificate, out);
        put_java("ssl.keystore.key", settings->key, out);
}

/* The format has no escapes, and its readers drop the white space around a value. */
static bool fits_librdkafka(const char *value) {
        return strlen(value) <= KCAT_VALUE_MAX && !strpbrk(value, "\r\n") &&
               !mr_matches(value, "\\s.*|.*\\s");
}

static void put_librdkafka(const char *key, const char *value, MrBuf *out) {
        if (value && fits_librdkafka(value))
                mr_buf_printf(out, "%s=%s\n", key, value);
        else if (value)
                mr_buf_printf(out, "# This format cannot hold %s. Take it from client.env.\n", key);
        if (value && (strstr(value, "\\:") || strstr(value, "\\=")))
                mr_buf_printf(out, "# kcat -F drops a backslash of %s.\n", key);
}

static void write_librdkafka(const Settings *settings, MrBuf *out) {
        _cleanup_free_ char *servers = mr_strdup(settings->servers);

        /* A client learns the other brokers from any of them. */
        while (strlen(servers) > KCAT_VALUE_MAX && strchr(servers, ','))
                *strrchr(servers, ',') = '\0';
        mr_buf_puts(out, "# For kcat -F, confluent-kafka and other clients that use librdkafka.\n");
        if (settings->mechanism)
                mr_buf_puts(out,
                            "# With Kafka 4, SCRAM needs librdkafka 2.6.1 or newer. The kcat of "
                            "RHEL 9 and Debian 12\n"
                            "# is older, and reports invalid credentials. Give it a user with a "
                            "certificate.\n");
        put_librdkafka("bootstrap.servers", servers, out);
        put_librdkafka("security.protocol", settings->protocol, out);
        put_librdkafka("sasl.mechanism", settings->mechanism, out);
        put_librdkafka("sasl.username", settings->username, out);
        put_librdkafka("sasl.password", settings->password, out);
        put_librdkafka("ssl.ca.location", settings->trust_path, out);
        put_librdkafka("ssl.certificate.location", settings->pair_path, out);
        put_librdkafka("ssl.key.location", settings->pair_path, out);
}

/* Shells and systemd agree on double quotes. Docker's --env-file would keep them, so only a value
 * that needs them gets them. */
static void put_variable(const char *name, const char *value, MrBuf *out) {
        if (!value)
                return;
        const char *quote = mr_matches(value, "[A-Za-z0-9_.,:/@+=-]*") ? "" : "\"";
        mr_buf_printf(out, "KAFKA_%s=%s", name, quote);
        for (const char *c = value; *c; c++)
                mr_buf_printf(out, "%s%c", strchr("\"\\$`", *c) ? "\\" : "", *c);
        mr_buf_printf(out, "%s\n", quote);
}

static void write_variables(const Settings *settings, MrBuf *out) {
        mr_buf_puts(out, "# Variables for a shell, or for EnvironmentFile= of a systemd unit.\n");
        put_variable("BOOTSTRAP_SERVERS", settings->servers, out);
        put_variable("SECURITY_PROTOCOL", settings->protocol, out);
        put_variable("SASL_MECHANISM", settings->mechanism, out);
        put_variable("SASL_USERNAME", settings->username, out);
        put_variable("SASL_PASSWORD", settings->password, out);
        put_variable("SASL_JAAS_CONFIG", settings->jaas, out);
        put_variable("SSL_CA_LOCATION", settings->trust_path, out);
        put_variable("SSL_CERTIFICATE_LOCATION", settings->pair_path, out);
        put_variable("SSL_KEY_LOCATION", settings->pair_path, out);
}

static void add_file(Client *client, const char *name, const char *text) {
        mr_pairs_set(client->arena, &client->files, name,
                     text ? client_mark_text(client->arena, text) : "");
}

static void add_settings(Client *client, const char *name, const Settings *settings,
                         void (*format)(const Settings *settings, MrBuf *out)) {
        _cleanup_(mr_buf_wipe) MrBuf text = {};

        mr_buf_printf(&text, "# These are the settings of %s.\n", client->title);
        format(settings, &text);
        add_file(client, name, mr_buf_text(&text));
}

static void add_notes(Client *client, const Settings *settings) {
        if (settings->password && !fits_librdkafka(settings->password))
                mr_strings_add(client->arena, &client->notes,
                               "librdkafka.properties lacks the password, which has a line break, "
                               "has a space at one end, or is too long; take it from client.env");
        if (!settings->password && !settings->key)
                mr_strings_add(client->arena, &client->notes,
                               "the files have no credentials; if the listener asks for a login, "
                               "give the client its own certificate or token");
}

int client_format_files(Client *client, const char *path, MrError *err) {
        const MrPairs *values = &client->values;
        const char *key = mr_pairs_get(values, "ssl.keystore.key");
        MrArena *arena = client->arena;
        Settings settings = {
                .servers = mr_pairs_get(values, "bootstrap.servers"),
                .protocol = mr_pairs_get(values, "security.protocol"),
                .mechanism = mr_pairs_get(values, "sasl.mechanism"),
                .username = mr_pairs_get(values, "username"),
                .password = mr_pairs_get(values, "password"),
                .jaas = mr_pairs_get(values, "sasl.jaas.config"),
                .trust = mr_pairs_get(values, "ssl.truststore.crt"),
                .certificate = mr_pairs_get(values, "ssl.keystore.crt"),
                .key = key ? mr_pkcs8(arena, key) : NULL,
        };

        if (!settings.servers)
                return mr_fail(err, MR_TRANSIENT, NULL, "%s has no addresses yet", client->title);
        if (key && !(settings.key && settings.certificate))
                return mr_fail(err, MR_INVALID, NULL,
                               "the Secret of %s needs a certificate, and its key as PEM without "
                               "a passphrase",
                               client->title);
        settings.trust_path = settings.trust ? mr_arena_strf(arena, "%s/ca.crt", path) : NULL;
        settings.pair_path = key ? mr_arena_strf(arena, "%s/user.pem", path) : NULL;
        add_file(client, "ca.crt", settings.trust);
        add_file(client, "user.crt", settings.certificate);
        add_file(client, "user.key", settings.key);
        add_file(client, "user.pem",
                 key ? mr_arena_strf(arena, "%s%s", settings.key, settings.certificate) : NULL);
        add_settings(client, "client.properties", &settings, write_java);
        add_settings(client, "librdkafka.properties", &settings, write_librdkafka);
        add_settings(client, "client.env", &settings, write_variables);
        add_notes(client, &settings);
        return 0;
}
