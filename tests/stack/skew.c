/* Loaded before a program (LD_PRELOAD): its idea of the time of day is MILLRACE_SKEW seconds off.
 * Without the variable it is SKEW_SEC off, for /etc/ld.so.preload. What only measures how long
 * something takes is as it was. If the variable is the path of a symbolic link, its target has the
 * seconds, so the clock of a running process can jump. */

#include <dlfcn.h>
#include <stdlib.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

#ifndef SKEW_SEC
#define SKEW_SEC 0
#endif

static time_t skew(void) {
        const char *text = getenv("MILLRACE_SKEW");
        char target[32] = "";

        if (text && text[0] == '/' && readlink(text, target, sizeof(target) - 1) > 0)
                text = target;
        return text ? (time_t) strtol(text, NULL, 10) : SKEW_SEC;
}

int clock_gettime(clockid_t clock, struct timespec *ret) {
        int (*real)(clockid_t, struct timespec *) = NULL;

        *(void **) &real = dlsym(RTLD_NEXT, "clock_gettime");
        int r = real(clock, ret);
        if (r == 0 && (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE))
                ret->tv_sec += skew();
        return r;
}

int gettimeofday(struct timeval *restrict ret, void *restrict zone) {
        struct timespec now;
        int r = clock_gettime(CLOCK_REALTIME, &now);

        (void) zone;
        *ret = (struct timeval){.tv_sec = now.tv_sec, .tv_usec = now.tv_nsec / 1000};
        return r;
}

time_t time(time_t *ret) {
        struct timespec now = {};

        (void) clock_gettime(CLOCK_REALTIME, &now);
        if (ret)
                *ret = now.tv_sec;
        return now.tv_sec;
}
