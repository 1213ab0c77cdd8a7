/* Gives java the node's FROZEN_OPTIONS_FILE. A pod may start with a description that still has
 * those options, and they must not reach the command line. */

#include <string.h>

#include "launch.h"

/* `line` begins after the opening quote. */
static bool is_line_of(const char *option, const char *line) {
        for (; *option; option++, line++) {
                line += *line == '\\';
                if (*line != *option)
                        return false;
        }
        return *line == '"';
}

static bool has_option(const char *text, const char *option) {
        for (const char *line = text; line && *line == '"';) {
                if (is_line_of(option, line + 1))
                        return true;
                line = strchr(line, '\n');
                line = line ? line + 1 : NULL;
        }
        return false;
}

/* millrace-hostd checks the other options of a node, so the file must not smuggle any in. */
static bool has_only_properties(const char *text, size_t size) {
        const char *at = text;

        while (strncmp(at, "\"-D", 3) == 0) {
                for (at++; *at && !strchr("\"\r\n", *at); at++)
                        at += *at == '\\' && (at[1] == '\\' || at[1] == '"');
                if (strncmp(at, "\"\n", 2) != 0)
                        return false;
                at += 2;
        }
        return at == text + size;
}

void options_hide_passwords(const char *node_directory, Launch *launch) {
        char *argument = text_format("@%s/" FROZEN_OPTIONS_FILE, node_directory);
        _cleanup_(text_free) char *text = NULL;
        Words options = {};
        size_t size;

        words_add(&launch->made, argument);
        if (!file_read(argument + 1, &text, &size) ||
            (!launch_is_in_image(launch) && !has_only_properties(text, size)))
                return;
        for (size_t i = 0; i < launch->options.n; i++)
                if (!has_option(text, launch->options.items[i]) &&
                    strcmp(launch->options.items[i], argument) != 0)
                        words_add(&options, launch->options.items[i]);
        words_add(&options, argument);
        words_done(&launch->options);
        launch->options = options;
}
