#include <unistd.h>

#include "base/clock.h"
#include "ctl/verbs/recover/recover.h"
#include "sdk/str.h"

#define TIMEOUT_SEC 600

void recovery_wait_done(RecoveryWait *wait) {
        free(wait->last);
}

int recovery_wait(const Recovery *recovery, RecoveryWait *wait, const char *why, MrError *err) {
        int64_t asked = recovery->ctl->options.timeout_sec;

        wait->start_usec = wait->start_usec ?: now_usec();
        if ((int64_t) ((now_usec() - wait->start_usec) / 1000000) >=
            (asked < 0 ? TIMEOUT_SEC : asked))
                return mr_fail(err, MR_TRANSIENT, NULL,
                               "the recovery has not finished: %s; run this command again", why);
        if (!mr_streq(wait->last, why))
                fprintf(recovery->ctl->out, "Waiting: %s\n", why);
        (void) fflush(recovery->ctl->out);
        free(wait->last);
        wait->last = mr_strdup(why);
        sleep(1);
        return 0;
}
