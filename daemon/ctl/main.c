/* The entry point of millctl. */

#include <langinfo.h>
#include <locale.h>
#include <string.h>

#include "ctl/ctl.h"
#include "ctl/relay.h"
#include "sdk/str.h"

int main(int argc, char *argv[]) {
        Ctl ctl = {.out = stdout, .errors = stderr, .socket = CTL_SOCKET};
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        int skipped = argc > RELAY_WORDS && mr_streq(argv[1], RELAY_OPTION) ? RELAY_WORDS : 0;

        (void) setlocale(LC_CTYPE, "");
        ctl.is_utf8 = mr_streq(nl_langinfo(CODESET), "UTF-8");
        if (skipped > 0 && relay_open(&ctl, argv + 2, &err) < 0)
                return ctl_fail(&ctl, &err);
        ctl.errors = relay_stream(&ctl, stderr);
        int code = ctl_main(&ctl, argc - skipped, argv + skipped);
        if (ctl.errors != stderr)
                (void) fclose(ctl.errors);
        ctl_done(&ctl);
        if (fflush(stdout) != 0 || ferror(stdout))
                return code == CTL_OK ? CTL_FAILED : code;
        return code;
}
