/* millrace-launch NODEDIR RUNDIR: see launch.h. */

#include "launch.h"
#include "runtime.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

#include "archive.h"
#include "content.h"
#include "identify.h"
#include "isolate.h"

#define JAR_STORE "/usr/share/millrace/jars"
#define TERMINATION_LOG "/dev/termination-log"

/* Every JVM needs such memory, and reports its denial as a lack of memory. */
static int executable_memory_check(Failure *failure) {
        void *page = mmap(NULL, 1, PROT_READ | PROT_WRITE | PROT_EXEC, MAP_PRIVATE | MAP_ANONYMOUS,
                          -1, 0);

        if (page != MAP_FAILED)
                (void) munmap(page, 1);
        else if (errno == EACCES || errno == EPERM)
                return failure_set(failure, LAUNCH_NO_SOFTWARE,
                                   "Java is denied executable memory, by SELinux or "
                                   "MemoryDenyWriteExecute=; run 'millctl check' on this host");
        return 0;
}

static int launch_prepare(const char *node_directory, const char *run_directory, Launch *launch,
                          Failure *failure) {
        if (launch_read(node_directory, launch, failure) < 0)
                return -1;
        /* A pod has its own processes. */
        if (!launch_is_in_image(launch) && getenv("INVOCATION_ID"))
                isolation_enter(run_directory);
        if (manifest_copy(node_directory, run_directory, failure) < 0)
                return -1;
        image_adapt(run_directory, launch);
        /* A pod's /tmp is small and outlives its containers. Only their first process cleans it. */
        if (launch_is_in_image(launch) && getpid() == 1)
                image_remove_libraries("/tmp");
        if (files_fill(node_directory, run_directory, launch, failure) < 0)
                return -1;
        if (workspace_enter(node_directory, run_directory, launch, failure) < 0)
                return -1;
        options_hide_passwords(node_directory, launch);
        options_find_jars(launch);
        launch->runtimes = RUNTIME_DIRECTORY;
        java_find(launch);
        if (java_check(launch, failure) < 0 || executable_memory_check(failure) < 0)
                return -1;
        if (storage_check(launch, failure) < 0)
                return -1;
        if (ports_check_free(launch, failure) < 0)
                return -1;
        if (launch_is_in_image(launch))
                reserves_tend(launch);
        if (storage_make(launch, failure) < 0)
                return -1;
        options_check_temporary(launch);
        archive_choose(run_directory, launch);
        if (launch->prepare_class && !storage_is_prepared(launch))
                return java_prepare(launch, failure);
        return 0;
}

/* Writes the container's termination message. The file does not exist on a host. */
static void tell_container(const char *text) {
        FILE *file = fopen(TERMINATION_LOG, "r+e");

        if (!file)
                return;
        if (ftruncate(fileno(file), 0) == 0)
                fprintf(file, "%s", text);
        fclose(file);
}

/* The termination message so far, or NULL if it is empty. The caller frees it. */
static char *container_message(void) {
        char *text = NULL;
        size_t size;

        if (file_read(TERMINATION_LOG, &text, &size) && size > 0)
                return text;
        free(text);
        return NULL;
}

/* Adds a priority prefix for the journal, but not for a terminal. */
static int report(const Failure *failure) {
        notify_send("STATUS=%s", failure->text);
        tell_container(failure->text);
        fprintf(stderr, "%s%s\n", getenv("JOURNAL_STREAM") ? "<3>" : "", failure->text);
        return failure->code;
}

/* Java leaves no termination message, and the daemon can read neither its log nor its disk. So a
 * full volume is noted in advance. A node that starts all the same can free space itself. */
static void prepare_container(const char *run_directory, const Launch *launch) {
        _cleanup_(text_free) char *full = storage_describe_full(launch);

        if (full)
                tell_container(full);
        self_note_ports(run_directory, launch);
        self_forget_metadata_log(run_directory);
        if (getenv("MILLRACE_ALIASES"))
                volumes_mark_aliases(launch);
        if (getpid() != 1)
                self_note_process(run_directory);
}

static int identify(const char *volume, const char *marker, Failure *failure) {
        _cleanup_(text_free) char *identity = NULL;

        if (volume_identify(volume, marker, &identity, failure) < 0)
                return report(failure);
        tell_container(identity);
        puts(identity);
        return 0;
}

static int inspect(const char *volume) {
        char found[CONTENT_PATH_MAX];
        _cleanup_(text_free) char *text =
                volume_is_empty(AT_FDCWD, volume, found)
                        ? text_format("{\"empty\":true}")
                        : text_format("{\"empty\":false,\"found\":\"%s\"}", found);

        tell_container(text);
        puts(text);
        return 0;
}

/* A variable asks for the jar, because the launcher of an older image would fail on a new flag. */
static int copy(char *path, Failure *failure) {
        const char *jar = getenv("MILLRACE_SUPPLY"), *agent = getenv("MILLRACE_SUPPLY_AGENT");

        if (self_copy(path, failure) < 0)
                return -1;
        const char *directory = dirname(path);
        if (agent && image_supply_agent(JAR_STORE, agent, directory, failure) < 0)
                return -1;
        return jar ? image_supply(JAR_STORE, jar, directory, failure) : 0;
}

/* A probe shares the termination message with the node, so it only prints its failure. */
static int report_probe(const Failure *failure) {
        fprintf(stderr, "%s\n", failure->text);
        return failure->code;
}

/* A volume that has room again is not the cause of a later crash. */
static void withdraw_full_volume(const char *node_directory, Failure *failure) {
        _cleanup_(text_free) char *message = container_message();
        _cleanup_(launch_done) Launch launch = {};

        if (!message || strncmp(message, FROZEN_FULL_PATH, strlen(FROZEN_FULL_PATH)) != 0 ||
            launch_read(node_directory, &launch, failure) < 0)
                return;
        _cleanup_(text_free) char *full = storage_describe_full(&launch);
        if (!full)
                tell_container("");
}

static int check_ready(const char *node_directory, const char *run_directory, Failure *failure) {
        if (self_check_ready(node_directory, run_directory, self_main_process(run_directory),
                             failure) < 0)
                return report_probe(failure);
        archive_confirm(run_directory);
        withdraw_full_volume(node_directory, failure);
        return 0;
}

/* The kubelet kills a node that keeps failing this probe, and leaves no message. So a hang is noted
 * while it lasts, unless another cause is known. */
static int check_alive(const char *settings, const char *run_directory, Failure *failure) {
        const bool hangs =
                self_check_alive(settings, self_main_process(run_directory), failure) < 0;
        _cleanup_(text_free) char *message = container_message();

        if (hangs && !message)
                tell_container(LIVENESS_HUNG);
        else if (!hangs && message && strcmp(message, LIVENESS_HUNG) == 0)
                tell_container("");
        return hangs ? report_probe(failure) : 0;
}

int main(int argc, char **argv) {
        _cleanup_(launch_done) Launch launch = {};
        _cleanup_(failure_done) Failure failure = {};

        if (argc == 4 && strcmp(argv[1], "--identify") == 0)
                return identify(argv[2], argv[3], &failure);
        if (argc != 3) {
                fputs("usage: millrace-launch NODEDIR RUNDIR\n"
                      "       millrace-launch --ended RUNDIR\n"
                      "       millrace-launch --ended port=PORT,timeoutSeconds=SECONDS\n"
                      "       millrace-launch --copy FILE\n"
                      "       millrace-launch --identify VOLUME MARKER\n"
                      "       millrace-launch --inspect VOLUME\n"
                      "       millrace-launch --ready NODEDIR\n",
                      stderr);
                return LAUNCH_USAGE;
        }
        if (strcmp(argv[1], "--copy") == 0)
                return copy(argv[2], &failure) < 0 ? report(&failure) : 0;
        if (strcmp(argv[1], "--inspect") == 0)
                return inspect(argv[2]);
        if (strcmp(argv[1], "--ready") == 0)
                return check_ready(argv[2], dirname(argv[0]), &failure);
        /* The liveness probe has no flag of its own, because a pod may get the launcher of an older
         * image. That one would fail on a new flag, and the kubelet would kill a healthy node. */
        if (strcmp(argv[1], "--ended") == 0 && strncmp(argv[2], "port=", strlen("port=")) == 0)
                return check_alive(argv[2], dirname(argv[0]), &failure);
        if (strcmp(argv[1], "--ended") == 0) {
                retry_count(argv[2]);
                return 0;
        }
        if (!retry_wait(argv[1], argv[2]))
                return 0;
        if (launch_prepare(argv[1], argv[2], &launch, &failure) < 0)
                return report(&failure);
        if (launch_is_in_image(&launch))
                prepare_container(argv[2], &launch);
        watcher_start(argv[1], &launch);
        return java_become(&launch, &failure) < 0 ? report(&failure) : 0;
}
