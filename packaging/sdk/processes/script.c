/* Writes the script through which each start of a node goes.
 *
 * A supervisor such as runit restarts a node after a crash or a reboot, and asks no daemon. If the
 * disk is empty then, the node must stay down. It would otherwise return under its old id, without
 * the data that it has acknowledged. So the script checks the disk itself, and never formats it.
 *
 * This example has no supervisor. With one, make this script the command of the service. */

#include "processes.h"
#include "str.h"

/* A user's text stays one word of the shell. */
static void add_word(MrBuf *script, const char *word) {
        mr_buf_puts(script, " '");
        for (const char *c = word; *c; c++)
                if (*c == '\'')
                        mr_buf_puts(script, "'\\''");
                else
                        mr_buf_putc(script, *c);
        mr_buf_putc(script, '\'');
}

int script_write(const char *path, const char *data, const MrTree *claim, char **command,
                 MrError *err) {
        _cleanup_free_ char *marker =
                mr_strf("%s/%s", data, mr_tree_get_string(claim, "marker") ?: "");
        const MrTree *lines = mr_tree_get(claim, "marker_lines");
        _cleanup_(mr_buf_wipe) MrBuf script = {};

        mr_buf_puts(
                &script,
                "refuse() { echo \"$1; bring back the node's own disk\" >&2; exit 1; }\nset --");
        add_word(&script, marker);
        for (size_t i = 0; i < mr_tree_size(lines); i++)
                add_word(&script, mr_tree_string(mr_tree_at(lines, i)) ?: "");
        mr_buf_puts(&script, "\nmarker=$1; shift\n"
                             "[ -f \"$marker\" ] || refuse \"$marker is missing\"\n"
                             "for line; do grep -qxF -e \"$line\" \"$marker\" || refuse \"$marker "
                             "does not say $line\"; done\n"
                             "exec");
        for (char **word = command; *word; word++)
                add_word(&script, *word);
        mr_buf_putc(&script, '\n');
        return disk_write(path, mr_buf_text(&script), err);
}
