/* Loaded before a program (LD_PRELOAD): a file with the name "huge" cannot be deleted while
 * /opt/fake/slow exists. */

#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

int unlinkat(int fd, const char *name, int flag) {
        while (strcmp(name, "huge") == 0 && access("/opt/fake/slow", F_OK) == 0)
                (void) usleep(100000);
        return (int) syscall(SYS_unlinkat, fd, name, flag);
}
