/* Preloaded into millraced or millrace-hostd, it ends the process right after it logged its N-th
 * step, which is the finest grain in which work can be interrupted. $MILLRACE_CRASH, or else
 * /etc/millrace/crash, says which process, when and how:
 *
 *      PID|PROGRAM N SIGNAL [UNIT]
 *
 * With the name of a program, the next process of that name dies after N steps as well. The count
 * begins anew with each new version of the file. With a unit, it is this one that dies, after every
 * N-th step, and the step is not over before it runs again. */

#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

static const char *control(void) {
        const char *path = getenv("MILLRACE_CRASH");

        return path ? path : "/etc/millrace/crash";
}

static bool is_step(const struct iovec *iov, int n) {
        static const char *const marks[] = {"MILLRACE_ACTION=", "CODE_FUNC=step_log"};

        for (int i = 0; i < n; i++)
                for (size_t k = 0; k < 2; k++)
                        if (iov[i].iov_len >= strlen(marks[k]) &&
                            memcmp(iov[i].iov_base, marks[k], strlen(marks[k])) == 0)
                                return true;
        return false;
}

static void end_unit(const char *unit, int number) {
        char command[512];

        (void) snprintf(command, sizeof(command),
                        "unset LD_PRELOAD; pid() { systemctl show -P MainPID %s; }; "
                        "systemctl start %s; was=$(pid); systemctl kill -s %d %s; "
                        "while [ \"$(pid)\" = \"$was\" ]; do sleep .02; done; systemctl start %s",
                        unit, unit, number, unit, unit);
        (void) !system(command);
}

static void count_step(void) {
        static struct timespec seen;
        static int count;
        struct stat st;
        char who[64], unit[64] = "";
        int limit, number;

        if (stat(control(), &st) < 0)
                return;
        if (seen.tv_sec != st.st_ctim.tv_sec || seen.tv_nsec != st.st_ctim.tv_nsec)
                count = 0;
        seen = st.st_ctim;
        FILE *file = fopen(control(), "re");
        if (!file)
                return;
        bool is_mine = fscanf(file, "%63s %d %d %63s", who, &limit, &number, unit) >= 3 &&
                       (atoi(who) == getpid() || strcmp(who, program_invocation_short_name) == 0);
        fclose(file);
        if (!is_mine || ++count != limit)
                return;
        if (*unit == '\0') {
                (void) kill(getpid(), number);
                return;
        }
        count = 0;
        end_unit(unit, number);
}

int sd_journal_sendv(const struct iovec *iov, int n);

int sd_journal_sendv(const struct iovec *iov, int n) {
        int (*real)(const struct iovec *, int) =
                (int (*)(const struct iovec *, int)) dlsym(RTLD_NEXT, "sd_journal_sendv");
        int r = real ? real(iov, n) : 0;

        if (is_step(iov, n))
                count_step();
        return r;
}

/* On Kubernetes, a new daemon discards a user's credentials that have no Secret yet. So making and
 * publishing them count as one step. */
static bool makes_credentials(const void *data, size_t size) {
        static const char user[] = "\"KafkaUser/", step[] = ": create secret ";

        return memmem(data, size, user, sizeof(user) - 1) &&
               memmem(data, size, step, sizeof(step) - 1);
}

/* The same where there is no journal: then each entry is a line on standard error. */
ssize_t write(int fd, const void *data, size_t size) {
        static const char mark[] = "\"MILLRACE_ACTION\": ";
        ssize_t n = syscall(SYS_write, fd, data, size);

        if (fd == STDERR_FILENO && memmem(data, size, mark, sizeof(mark) - 1) &&
            !makes_credentials(data, size))
                count_step();
        return n;
}
