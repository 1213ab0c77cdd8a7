/* Releases memory that the program does not need. */

#include "resident.h"

#include <link.h>
#include <malloc.h>
#include <sys/mman.h>
#include <unistd.h>

/* How long free memory is kept for reuse. */
#define TRIM_USEC UINT64_C(60000000)

/* A read-only segment is backed by its file, so the kernel reloads its pages on demand. */
static void segment_trim(uintptr_t begin, uintptr_t size, uintptr_t page) {
        uintptr_t first = begin & ~(page - 1);
        uintptr_t end = (begin + size + page - 1) & ~(page - 1);

        (void) madvise((void *) first, end - first, MADV_DONTNEED);
}

static int object_trim(struct dl_phdr_info *object, size_t size, void *userdata) {
        const uintptr_t *page = userdata;

        (void) size;
        for (size_t i = 0; i < object->dlpi_phnum; i++) {
                const ElfW(Phdr) *header = &object->dlpi_phdr[i];
                if (header->p_type == PT_LOAD && !(header->p_flags & PF_W))
                        segment_trim(object->dlpi_addr + header->p_vaddr, header->p_memsz, *page);
        }
        return 0;
}

void resident_trim(void) {
        uintptr_t page = (uintptr_t) sysconf(_SC_PAGESIZE);

        (void) dl_iterate_phdr(object_trim, &page);
        (void) malloc_trim(0);
}

static int on_trim(sd_event_source *source, uint64_t usec _unused_, void *userdata _unused_) {
        (void) malloc_trim(0);
        (void) sd_event_source_set_time_relative(source, TRIM_USEC);
        return sd_event_source_set_enabled(source, SD_EVENT_ONESHOT);
}

int resident_watch(sd_event *event, MrError *err) {
        int r = sd_event_add_time_relative(event, NULL, CLOCK_MONOTONIC, TRIM_USEC, TRIM_USEC / 4,
                                           on_trim, NULL);

        return r < 0 ? mr_fail_errno(err, -r, NULL, "cannot set up the event loop") : 0;
}
