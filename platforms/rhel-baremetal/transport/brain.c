#include "brain.h"

#include <errno.h>
#include <fcntl.h>
#include <unistd.h>

#include "alloc.h"

int brain_read(const char *directory, MrTree **ret, MrError *err) {
        _cleanup_free_ char *path = mr_strf("%s/identity.json", directory);
        char text[1024];

        *ret = NULL;
        int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
        /* systemd corrects the owner of a StateDirectory at each start. */
        if (fd < 0 && errno == EACCES)
                return mr_fail(err, MR_DENIED, NULL,
                               "the daemon may not read %s, so its folder has a wrong owner or "
                               "mode; run 'systemctl restart millraced'",
                               path);
        if (fd < 0)
                return errno == ENOENT ? 0
                                       : mr_fail_errno(err, errno, NULL, "cannot open %s", path);
        ssize_t n = read(fd, text, sizeof(text));
        close(fd);
        if (n <= 0 || mr_json_read(text, (size_t) n, path, ret, NULL) < 0)
                return mr_fail(err, MR_TRANSIENT, NULL,
                               "%s is damaged; restore it with 'millctl restore'", path);
        return 0;
}
