/* A pod may start with a description that still has the options of its FROZEN_OPTIONS_FILE. They
 * must not reach the command line. */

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

void options_hide_passwords(const char *node_directory, Launch *launch) {
        char *argument = text_format("@%s/" FROZEN_OPTIONS_FILE, node_directory);
        _cleanup_(text_free) char *text = NULL;
        Words options = {};
        size_t size;

        words_add(&launch->made, argument);
        if (!launch_is_in_image(launch) || !file_read(argument + 1, &text, &size))
                return;
        for (size_t i = 0; i < launch->options.n; i++)
                if (!has_option(text, launch->options.items[i]) &&
                    strcmp(launch->options.items[i], argument) != 0)
                        words_add(&options, launch->options.items[i]);
        words_add(&options, argument);
        words_done(&launch->options);
        launch->options = options;
}
