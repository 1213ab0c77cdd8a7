/* The host preflight, on hosts that are directories. */

#include <ftw.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <cmocka.h>

#include "crypto/certificate.h"
#include "crypto/key.h"
#include "crypto/secret.h"
#include "ctl/verbs/check/check.h"
#include "sdk/alloc.h"
#include "sdk/str.h"
#include "unit/skip.h"

#define SYSADM_BOOLEAN "/sys/fs/selinux/booleans/millrace_sysadm_connect"

typedef struct Host {
        char root[32];
        Check check;
} Host;

static int remove_entry(const char *path, const struct stat *st _unused_, int flag _unused_,
                        struct FTW *ftw _unused_) {
        return remove(path);
}

static void put(Host *host, const char *path, const char *text) {
        _cleanup_free_ char *full = mr_strf("%s%s", host->root, path);

        for (char *slash = strchr(full + strlen(host->root) + 1, '/'); slash;
             slash = strchr(slash + 1, '/')) {
                *slash = '\0';
                (void) mkdir(full, 0755);
                *slash = '/';
        }
        FILE *file = fopen(full, "w");
        assert_non_null(file);
        fputs(text, file);
        fclose(file);
}

/* A host on which everything is as it should be. */
static int set_up(void **state) {
        Host *host = mr_new(Host, 1);

        (void) snprintf(host->root, sizeof(host->root), "/tmp/check-test-XXXXXX");
        *state = host;
        if (!mkdtemp(host->root))
                return -1;
        host->check.root = host->root;
        host->check.data = "/data/millrace";
        put(host, "/proc/1/comm", "systemd\n");
        put(host, "/run/systemd/version", "252.39-1\n");
        put(host, "/sys/fs/cgroup/cgroup.controllers", "cpu io memory pids\n");
        put(host, "/proc/sys/vm/swappiness", "1\n");
        put(host, "/proc/sys/vm/max_map_count", "262144\n");
        put(host, "/proc/sys/fs/file-nr", "1000\t0\t100000\n");
        put(host, "/sys/kernel/mm/transparent_hugepage/enabled", "always [madvise] never\n");
        put(host, "/proc/meminfo", "MemTotal:       16000000 kB\nMemFree: 1 kB\n");
        put(host, "/usr/lib/jvm/j/bin/java", "");
        put(host, "/usr/lib/jvm/j/release", "IMPLEMENTOR=\"x\"\nJAVA_VERSION=\"17.0.12\"\n");
        put(host, "/usr/bin/x", "");
        _cleanup_free_ char *link = mr_strf("%s/usr/bin/java", host->root),
                            *java = mr_strf("%s/usr/lib/jvm/j/bin/java", host->root);
        assert_int_equal(symlink(java, link), 0);
        put(host, "/run/clock", "synchronized\n");
        put(host, "/proc/55/maps", "a\nb\nc\nd\n");
        put(host, "/data/millrace/x", "");
        put(host, "/opt/kafka/libs/x", "");
        put(host, "/etc/millrace/hostd.yaml",
            "distributions: [{software: kafka, version: 3.9.1, directory: /opt/kafka}]\n");
        put(host, "/proc/self/mountinfo",
            "1 0 8:1 / / rw,relatime shared:1 - ext4 /dev/sda1 rw\n"
            "2 1 8:2 / /data rw,noatime shared:2 - xfs /dev/sdb1 rw\n"
            "3 1 8:3 / /database rw shared:3 - nfs4 x:/y rw\n");
        put(host, "/proc/net/tcp",
            "  sl  local_address rem_address   st\n   0: 0100007F:1F90 00000000:0000 0A 0\n");
        put(host, "/proc/net/tcp6", "  sl  local_address\n");
        return 0;
}

static int tear_down(void **state) {
        Host *host = *state;

        check_done(&host->check);
        int r = nftw(host->root, remove_entry, 16, FTW_DEPTH | FTW_PHYS);
        free(host);
        return r;
}

static CheckLevel level_of(Host *host, const char *words) {
        for (size_t i = 0; i < host->check.n_findings; i++)
                if (strstr(host->check.findings[i].what, words))
                        return host->check.findings[i].level;
        print_message("nothing was said about %s\n", words);
        for (size_t i = 0; i < host->check.n_findings; i++)
                print_message("%s\n", host->check.findings[i].what);
        fail();
        return _CHECK_LEVEL_MAX;
}

static void a_good_host_has_nothing_to_change(void **state) {
        Host *host = *state;

        check_run(&host->check);
        for (size_t i = 0; i < host->check.n_findings; i++) {
                /* The space is that of the disk the test runs on. */
                if (host->check.findings[i].level != CHECK_OK &&
                    !strstr(host->check.findings[i].what, "are free"))
                        fail_msg("%s", host->check.findings[i].what);
                assert_true((host->check.findings[i].level == CHECK_OK) ==
                            !host->check.findings[i].advice);
        }
        assert_true(host->check.n_findings >= 15);
}

static void each_flaw_is_found_and_comes_with_advice(void **state) {
        Host *host = *state;
        static const struct {
                const char *path, *text, *words;
                CheckLevel level;
        } flaws[] = {
                {"/proc/1/comm", "init\n", "process 1 is init", CHECK_FAIL},
                {"/run/systemd/version", "239\n", "systemd is version 239", CHECK_FAIL},
                {"/sys/fs/cgroup/cgroup.controllers", "cpu\n", "without the memory controller",
                 CHECK_WARN},
                {"/proc/sys/vm/swappiness", "60\n", "vm.swappiness is 60", CHECK_WARN},
                {"/proc/sys/vm/max_map_count", "65530\n", "vm.max_map_count is 65530", CHECK_WARN},
                {"/proc/sys/vm/max_map_count", "5", "a process uses 4 of 5 maps", CHECK_FAIL},
                {"/run/clock", "", "the clock is not synchronized", CHECK_WARN},
                {"/proc/sys/fs/file-nr", "90000\t0\t100000\n", "90000 of 100000", CHECK_FAIL},
                {"/sys/kernel/mm/transparent_hugepage/enabled", "[always] madvise never\n",
                 "huge pages", CHECK_WARN},
                {"/proc/meminfo", "MemTotal: 500000 kB\n", "GiB of memory", CHECK_FAIL},
                {"/usr/lib/jvm/j/release", "JAVA_VERSION=\"1.8.0_402\"\n", "Java 8", CHECK_FAIL},
                {"/usr/lib/jvm/j/release", "JAVA_VERSION=\"11.0.2\"\n", "Java 11", CHECK_FAIL},
                {"/proc/self/mountinfo", "1 0 8:1 / / rw,relatime - ext4 x rw\n",
                 "on the root file system", CHECK_WARN},
                {"/proc/self/mountinfo", "1 0 8:1 / /data rw,relatime - xfs x rw\n",
                 "/data is mounted without noatime", CHECK_WARN},
                {"/proc/self/mountinfo", "1 0 8:1 / / rw - nfs4 x rw\n", "is on nfs4", CHECK_FAIL},
                {"/proc/net/tcp", "  sl\n   0: 00000000:2384 00000000:0000 0A 0\n",
                 "9092 (Kafka's clients)", CHECK_WARN},
                {"/proc/77/comm", "firewalld\n", "zone public cannot be read", CHECK_WARN},
                {"/etc/millrace/hostd.yaml", "java: /opt/java/bin/java\n",
                 "there is no /opt/java/bin/java", CHECK_FAIL},
                {"/etc/millrace/hostd.yaml", "java: [\n",
                 "/etc/millrace/hostd.yaml:2:", CHECK_FAIL},
                {"/etc/millrace/hostd.yaml", "address: h1\n", "no distribution of Kafka is named",
                 CHECK_WARN},
                {"/etc/millrace/hostd.yaml",
                 "distributions: [{software: kafka, version: 3.9.1, directory: /data}]\n",
                 "/data holds no libs/", CHECK_FAIL},
                {"/etc/millrace/hostd.yaml", "adress: h1\n", "adress: there is no such field",
                 CHECK_FAIL},
                {"/sys/fs/selinux/enforce", "1", "SELinux is enforcing", CHECK_OK},
                {"/sys/fs/selinux/booleans/deny_execmem", "1 1", "denies Java", CHECK_WARN},
                {"/proc/sys/crypto/fips_enabled", "1\n", "but OpenSSL is not", CHECK_WARN},
                {"/proc/77/comm", "fapolicyd\n", "compiled.rules cannot be read", CHECK_WARN},
        };

        for (size_t i = 0; i < MR_ELEMENTS(flaws); i++) {
                _cleanup_free_ char *full = mr_strf("%s%s", host->root, flaws[i].path);
                char old[4096] = {};
                FILE *file = fopen(full, "r");
                if (file) {
                        (void) !fread(old, 1, sizeof(old) - 1, file);
                        fclose(file);
                }
                put(host, flaws[i].path, flaws[i].text);
                check_run(&host->check);
                assert_int_equal(level_of(host, flaws[i].words), flaws[i].level);
                check_done(&host->check);
                if (file)
                        put(host, flaws[i].path, old);
                else
                        assert_int_equal(unlink(full), 0);
        }
}

static void a_policy_that_denies_execmem_is_found(void **state) {
        Host *host = *state;

        put(host, "/sys/fs/selinux/enforce", "1");
        put(host, SYSADM_BOOLEAN, "0 0");
        put(host, "/sys/fs/selinux/booleans/allow_execmem", "0 0");
        check_system(&host->check);
        assert_int_equal(level_of(host, "denies Java executable memory"), CHECK_FAIL);
        check_done(&host->check);
        put(host, "/sys/fs/selinux/booleans/allow_execmem", "1 1");
        a_good_host_has_nothing_to_change(state);
}

static void fapolicyd_needs_a_rule_for_the_jars(void **state) {
        Host *host = *state;

        put(host, "/proc/77/comm", "fapolicyd\n");
        put(host, "/etc/fapolicyd/compiled.rules", "deny_audit perm=any all : ftype=%languages\n");
        check_system(&host->check);
        assert_int_equal(level_of(host, "fapolicyd runs without a rule"), CHECK_WARN);
        put(host, "/etc/fapolicyd/compiled.rules",
            "allow perm=open all : dir=/var/lib/millrace-dist/\n");
        check_system(&host->check);
        assert_int_equal(level_of(host, "fapolicyd runs with a rule"), CHECK_OK);
}

static void control_groups_of_the_first_version(void **state) {
        Host *host = *state;
        _cleanup_free_ char *path = mr_strf("%s/sys/fs/cgroup/cgroup.controllers", host->root);

        assert_int_equal(unlink(path), 0);
        check_run(&host->check);
        assert_int_equal(level_of(host, "control groups are not version 2"), CHECK_WARN);
}

static void the_zone_says_who_is_let_in(void **state) {
        Host *host = *state;

        put(host, "/proc/77/comm", "firewalld\n");
        put(host, "/etc/firewalld/firewalld.conf", "# zones\nDefaultZone=work\nLockdown=no\n");
        put(host, "/etc/firewalld/zones/work.xml", "<zone><service name=\"ssh\"/></zone>");
        check_network(&host->check);
        assert_int_equal(level_of(host, "zone work blocks Kafka clients"), CHECK_WARN);
        check_done(&host->check);
        put(host, "/etc/firewalld/zones/work.xml",
            "<zone><service name=\"ssh\"/><service name=\"millrace-kafka\"/></zone>");
        check_network(&host->check);
        assert_int_equal(level_of(host, "zone work admits Kafka clients"), CHECK_OK);
}

static void java_that_is_too_new_for_a_release_is_a_warning(void **state) {
        Host *host = *state;

        put(host, "/etc/millrace/hostd.yaml",
            "distributions: [{software: kafka, version: 3.9.0}, {software: kafka, version: 4.1.2},"
            " {software: kafka, version: 4.2.0}, {software: other, version: 1.0.0}]\n");
        check_config(&host->check);
        size_t before = host->check.n_findings;
        put(host, "/usr/lib/jvm/j/release", "JAVA_VERSION=\"21.0.9\"\n");
        check_java(&host->check);
        assert_int_equal(level_of(host, "Java 21 in "), CHECK_OK);
        assert_int_equal(host->check.n_findings, before + 1);

        put(host, "/usr/lib/jvm/j/release", "JAVA_VERSION=\"25\"\n");
        check_java(&host->check);
        assert_int_equal(level_of(host, "Kafka 3.9.0 is made for Java 17 to 21"), CHECK_WARN);
        assert_int_equal(level_of(host, "Kafka 4.1.2 is made for Java 17 to 23"), CHECK_WARN);
        assert_int_equal(host->check.n_findings, before + 4);
}

static void java_is_the_one_nodes_start_with(void **state) {
        Host *host = *state;

        put(host, "/opt/java/release", "JAVA_VERSION=\"11.0.2\"\n");
        put(host, "/opt/java/bin/java", "");
        put(host, "/etc/millrace/hostd.yaml", "java: /opt/java/bin/java\n");
        check_config(&host->check);
        check_java(&host->check);
        assert_int_equal(level_of(host, "Java 11 in "), CHECK_FAIL);
}

static void a_port_in_use_by_a_connection_is_not_taken(void **state) {
        Host *host = *state;

        put(host, "/proc/net/tcp", "  sl\n   0: 0100007F:2384 0100007F:1234 01 0\n");
        check_network(&host->check);
        assert_int_equal(level_of(host, "ports of Kafka and ZooKeeper are free"), CHECK_OK);
}

static void heaps_leave_half_of_the_memory(void **state) {
        Host *host = *state;

        host->check.heap = 6ULL * 1024 * 1024 * 1024;
        check_memory(&host->check);
        assert_int_equal(level_of(host, "heaps take 6.0 of"), CHECK_OK);
        check_done(&host->check);
        host->check.heap = 12ULL * 1024 * 1024 * 1024;
        check_memory(&host->check);
        assert_int_equal(level_of(host, "heaps take 12.0 of"), CHECK_WARN);
}

static void node(Host *host, const char *name, const char *options) {
        _cleanup_free_ char *path = mr_strf("/etc/millrace/nodes/%s/manifest.json", name),
                            *text = mr_strf("{\"properties\":{\"jvm_options\":[%s]}}", options);

        put(host, path, text);
}

static void heaps_of_nodes_that_there_are_are_summed(void **state) {
        Host *host = *state;

        node(host, "a-0", "\"-Xms1g\",\"-Xmx4g\"");
        node(host, "a-1", "\"-Xmx2048M\",\"-ea\"");
        check_memory(&host->check);
        assert_int_equal(level_of(host, "heaps take 6.0 of"), CHECK_OK);
        check_done(&host->check);
        node(host, "a-2", "\"-Xmx6291456k\"");
        put(host, "/etc/millrace/nodes/a-3/x", "");
        check_memory(&host->check);
        assert_int_equal(level_of(host, "heaps take 12.0 of"), CHECK_WARN);
        assert_int_equal(level_of(host, "the heaps of some nodes cannot be read"), CHECK_WARN);
}

/* Names are no matter of files, so this is the host the test runs on. */
static void the_name_must_lead_here_from_elsewhere(void **state) {
        Host *host = *state;
        static const char *const names[][2] = {
                {"address: localhost", "localhost resolves to the loopback address"},
                {"address: a-label-of-more-than-63-characters-is-none-that-any-server-is-asked-for",
                 "-asked-for has no address"},
        };

        for (size_t i = 0; i < MR_ELEMENTS(names); i++) {
                put(host, "/etc/millrace/hostd.yaml", names[i][0]);
                check_config(&host->check);
                host->check.root = "";
                check_network(&host->check);
                assert_int_equal(level_of(host, names[i][1]), CHECK_WARN);
                check_done(&host->check);
                host->check.root = host->root;
        }
}

static void a_directory_others_can_write_is_no_place_for_data(void **state) {
        Host *host = *state;
        _cleanup_free_ char *data = mr_strf("%s/data/millrace", host->root);

        assert_int_equal(chmod(data, 0777), 0);
        check_storage(&host->check);
        assert_int_equal(level_of(host, "mode 0777"), CHECK_FAIL);
}

static void each_storage_class_is_looked_at(void **state) {
        Host *host = *state;

        put(host, "/database/x", "");
        put(host, "/etc/millrace/hostd.yaml",
            "storage_classes:\n- {name: directory, path: /data/millrace}\n"
            "- {name: slow, path: /database/claims}\n"
            "- {name: disks, path: /disks, devices: [/dev/sdx]}\n");
        check_config(&host->check);
        check_storage(&host->check);
        assert_int_equal(level_of(host, "/data/millrace is on xfs"), CHECK_OK);
        assert_int_equal(level_of(host, "/database is on nfs4"), CHECK_FAIL);
        for (size_t i = 0; i < host->check.n_findings; i++)
                assert_null(strstr(host->check.findings[i].what, "/disks"));
}

static void label(Host *host, const char *path, const char *text) {
        _cleanup_free_ char *full = mr_strf("%s%s", host->root, path);

        if (setxattr(full, "security.selinux", text, strlen(text) + 1, 0) < 0)
                skip_because("it needs root and a file system with labels");
}

static void the_label_of_each_storage_class_is_looked_at(void **state) {
        Host *host = *state;

        put(host, "/sys/fs/selinux/enforce", "1");
        put(host, "/fast/claims/x", "");
        put(host, "/etc/millrace/hostd.yaml",
            "storage_classes:\n- {name: directory, path: /data/millrace}\n"
            "- {name: fast, path: /fast/claims}\n- {name: disks, path: /disks, devices: "
            "[/dev/a]}\n");
        put(host, "/disks/a/data/x", "");
        label(host, "/disks/a/data", "system_u:object_r:unlabeled_t:s0");
        label(host, "/data/millrace", "system_u:object_r:millrace_data_t:s0");
        label(host, "/fast/claims", "system_u:object_r:var_t:s0");
        check_config(&host->check);
        check_storage(&host->check);
        assert_int_equal(level_of(host, "/data/millrace is labelled"), CHECK_OK);
        assert_int_equal(level_of(host, "/fast/claims is labelled"), CHECK_WARN);
        assert_int_equal(level_of(host, "/disks/a/data is labelled"), CHECK_WARN);
}

/* Checks the host anew. `remedy` NULL: no finding with these words has advice. */
static void expect_advice(Host *host, const char *words, const char *remedy) {
        const char *advice = NULL;

        check_done(&host->check);
        check_run(&host->check);
        for (size_t i = 0; !advice && i < host->check.n_findings; i++)
                if (strstr(host->check.findings[i].what, words))
                        advice = host->check.findings[i].advice;
        if (remedy ? !advice || !strstr(advice, remedy) : advice != NULL)
                fail_msg("the advice for '%s' is: %s", words, advice ? advice : "none");
}

static void link_to(Host *host, const char *path, const char *target) {
        _cleanup_free_ char *full = mr_strf("%s%s", host->root, path);

        assert_int_equal(symlink(target, full), 0);
}

static void a_confined_administrator_is_told_the_boolean(void **state) {
        Host *host = *state;

        put(host, "/sys/fs/selinux/enforce", "1");
        expect_advice(host, "module of millrace is not loaded", "millrace-selinux load");
        put(host, SYSADM_BOOLEAN, "0 0");
        put(host, "/proc/self/attr/current", "unconfined_u:unconfined_r:unconfined_t:s0");
        expect_advice(host, "SELinux", NULL);
        put(host, "/proc/self/attr/current", "staff_u:sysadm_r:sysadm_t:s0-s0:c0.c1023");
        expect_advice(host, "sysadm_t", "setsebool -P millrace_sysadm_connect on");
        assert_int_equal(level_of(host, "sysadm_t"), CHECK_FAIL);
        put(host, SYSADM_BOOLEAN, "1 1");
        expect_advice(host, "SELinux", NULL);
}

static void a_link_for_data_is_judged_by_its_target(void **state) {
        Host *host = *state;

        put(host, "/sys/fs/selinux/enforce", "1");
        put(host, "/var/lib/x", "");
        link_to(host, "/var/lib/millrace-data", "../../data/millrace");
        label(host, "/data/millrace", "system_u:object_r:default_t:s0");
        host->check.data = "/var/lib/millrace-data";
        expect_advice(host, "/data/millrace is labelled", "semanage fcontext");
        expect_advice(host, "/data/millrace is labelled", "policycoreutils-python-utils");
        assert_int_equal(level_of(host, "/data/millrace is on xfs"), CHECK_OK);
}

static void put_java(Host *host, const char *name, const char *version) {
        _cleanup_free_ char *java = mr_strf("/usr/lib/jvm/%s/bin/java", name),
                            *release = mr_strf("/usr/lib/jvm/%s/release", name),
                            *text = mr_strf("JAVA_VERSION=\"%s\"\n", version);

        put(host, java, "");
        put(host, release, text);
}

static void an_installed_java_that_fits_is_named(void **state) {
        Host *host = *state;

        put_java(host, "j", "11.0.2");
        put_java(host, "java-1.8.0", "1.8.0_402");
        expect_advice(host, "Java 11 in ", "dnf install");
        put_java(host, "jre-25", "25");
        put_java(host, "java-17-openjdk-17.0.9.0.9-2.el9.x86_64", "17.0.9");
        link_to(host, "/usr/lib/jvm/jre-17", "java-17-openjdk-17.0.9.0.9-2.el9.x86_64");
        link_to(host, "/usr/lib/jvm/jre", "jre-17");
        expect_advice(host, "Java 11 in ", "set 'java: /usr/lib/jvm/jre-17/bin/java'");
        put_java(host, "j", "25");
        expect_advice(host, "is made for Java", "set 'java: /usr/lib/jvm/jre-17/bin/java'");
        put(host, "/etc/millrace/hostd.yaml", "java: /nowhere/java\n");
        expect_advice(host, "there is no /nowhere", "set 'java: /usr/lib/jvm/jre-17/bin/java'");
}

static void put_certificate(Host *host, const char *path, KeyKind kind, bool is_authority) {
        _cleanup_(secret_text_freep) char *key = NULL, *both = NULL;
        _cleanup_free_ char *certificate = NULL;
        CertificateRequest request = {
                .common_name = "c", .validity_days = 1, .is_authority = is_authority};

        assert_int_equal(key_generate(kind, &key, NULL), 0);
        assert_int_equal(certificate_issue(&request, key, NULL, NULL, &certificate, NULL), 0);
        both = secret_text_join(key, certificate, NULL);
        put(host, path, both);
}

static void keys_that_the_crypto_policy_refuses_are_named(void **state) {
        Host *host = *state;

        put_certificate(host, "/etc/millrace/nodes/c-0/c-0.pem", KEY_RSA_2048, false);
        put_certificate(host, "/etc/millrace/nodes/c-0/clients-ca.crt", KEY_RSA_2048, true);
        put_certificate(host, "/etc/millrace/nodes/c-0/cluster-ca.crt", KEY_EC_P256, true);
        put(host, "/etc/crypto-policies/state/CURRENT.pol", "# DEFAULT\nmin_rsa_size = 2048\n");
        expect_advice(host, "crypto policy", NULL);
        put(host, "/etc/crypto-policies/state/CURRENT.pol", "# FUTURE\nmin_rsa_size = 3072\n");
        expect_advice(host, "c-0/c-0.pem", "force-renew");
        expect_advice(host, "c-0/clients-ca.crt", "replace the CA's key");
        expect_advice(host, "c-0/cluster-ca.crt", NULL);
}

static void an_unsigned_package_is_found_where_dnf_wants_signatures(void **state) {
        Host *host = *state;

        put(host, "/run/rpm-signature", "unsigned");
        put(host, "/etc/dnf/dnf.conf", "[main]\ngpgcheck=1\n#localpkg_gpgcheck=1\n");
        expect_advice(host, "signed", NULL);
        put(host, "/etc/dnf/dnf.conf", "[main]\nlocalpkg_gpgcheck = True\n");
        expect_advice(host, "signed", "packaging/build --sign");
        put(host, "/run/rpm-signature", "signed");
        expect_advice(host, "signed", NULL);
}

static void an_old_systemd_is_told_the_release_of_rhel(void **state) {
        put(*state, "/run/systemd/version", "250-12.el9_1\n");
        expect_advice(*state, "systemd is version 250", "RHEL 9.2");
}

static void nodes_must_be_able_to_read_kafka(void **state) {
        Host *host = *state;
        _cleanup_free_ char *libs = mr_strf("%s/opt/kafka/libs", host->root);

        check_config(&host->check);
        check_software(&host->check);
        assert_int_equal(level_of(host, "kafka 3.9.1 is in /opt/kafka"), CHECK_OK);
        check_done(&host->check);
        assert_int_equal(chmod(libs, 0700), 0);
        check_config(&host->check);
        check_software(&host->check);
        assert_int_equal(level_of(host, "/opt/kafka, which is not world-readable"), CHECK_FAIL);
        check_done(&host->check);
        put(host, "/var/lib/millrace-dist/kafka-4.3.1/libs/x", "");
        put(host, "/etc/millrace/hostd.yaml",
            "distributions: [{software: kafka, version: 4.3.1, archive: /a.tgz}]\n");
        check_config(&host->check);
        check_software(&host->check);
        assert_int_equal(level_of(host, "kafka 4.3.1 is in /var/lib/millrace-dist/"), CHECK_OK);
}

static void the_daemon_must_be_able_to_use_its_own_files(void **state) {
        static const char *const paths[] = {"/etc/millrace", "/etc/millrace/millraced.yaml",
                                            "/etc/millrace/resources.d", "/var/lib/millrace"};
        Host *host = *state;

        host->check.user = "nobody";
        put(host, paths[1], "");
        put(host, "/etc/millrace/resources.d/x", "");
        put(host, "/var/lib/millrace/x", "");
        for (size_t i = 0; i < MR_ELEMENTS(paths); i++) {
                _cleanup_free_ char *full = mr_strf("%s%s", host->root, paths[i]),
                                    *words = mr_strf("the daemon cannot use %s,", paths[i]);
                assert_int_equal(chmod(full, 0700), 0);
                expect_advice(host, words, "run '");
                assert_int_equal(level_of(host, words), CHECK_FAIL);
                assert_int_equal(chmod(full, 0777), 0);
                expect_advice(host, words, NULL);
        }
}

static void sshd_must_accept_the_file_with_the_daemons_key(void **state) {
        static const struct {
                const char *path;
                mode_t bad, good;
                const char *remedy;
        } modes[] = {
                {"/etc/ssh/millrace_authorized_keys", 0600, 0644, "chmod 0644"},
                {"/etc/ssh/millrace_authorized_keys", 0640, 0444, "chmod 0644"},
                {"/etc/ssh/millrace_authorized_keys", 0664, 0644, "chmod 0644"},
                {"/etc/ssh", 0700, 0711, "chmod 0755 /etc/ssh"},
                {"/etc/ssh", 0775, 0755, "chmod 0755 /etc/ssh"},
        };
        Host *host = *state;

        put(host, modes[0].path, "a key\n");
        for (size_t i = 0; i < MR_ELEMENTS(modes); i++) {
                _cleanup_free_ char *full = mr_strf("%s%s", host->root, modes[i].path);
                assert_int_equal(chmod(full, modes[i].bad), 0);
                expect_advice(host, "sshd refuses the control host", modes[i].remedy);
                assert_int_equal(level_of(host, "sshd refuses the control host"), CHECK_FAIL);
                assert_int_equal(chmod(full, modes[i].good), 0);
                expect_advice(host, "sshd refuses the control host", NULL);
        }
}

/* 'sysctl --system' would otherwise lower the limit under running brokers. */
static void the_advised_map_count_is_the_one_that_a_node_sets(void **state) {
        _cleanup_free_ char *unit = check_read(&(Check){.root = getenv("MILLRACE_SOURCE")},
                                               "/units/millrace-sysctl.service");
        const char *writes = strstr(unit ?: "", "|| echo ");

        assert_non_null(writes);
        _cleanup_free_ char *setting =
                mr_strf("vm.max_map_count=%ld ", strtol(writes + strlen("|| echo "), NULL, 10));
        put(*state, "/proc/sys/vm/max_map_count", "65530\n");
        expect_advice(*state, "vm.max_map_count is 65530", setting);
}

static void what_cannot_be_read_is_said(void **state) {
        Host *host = *state;
        Check empty = {.root = "/tmp/there-is-no-such-host", .data = "/data"};

        check_run(&empty);
        assert_true(empty.n_findings >= 10);
        check_done(&empty);
        (void) host;
}

int main(void) {
#define TEST(function) cmocka_unit_test_setup_teardown(function, set_up, tear_down)
        const struct CMUnitTest tests[] = {
                TEST(a_good_host_has_nothing_to_change),
                TEST(each_flaw_is_found_and_comes_with_advice),
                TEST(a_policy_that_denies_execmem_is_found),
                TEST(fapolicyd_needs_a_rule_for_the_jars),
                TEST(control_groups_of_the_first_version),
                TEST(the_zone_says_who_is_let_in),
                TEST(java_that_is_too_new_for_a_release_is_a_warning),
                TEST(java_is_the_one_nodes_start_with),
                TEST(a_port_in_use_by_a_connection_is_not_taken),
                TEST(heaps_leave_half_of_the_memory),
                TEST(heaps_of_nodes_that_there_are_are_summed),
                TEST(the_name_must_lead_here_from_elsewhere),
                TEST(a_directory_others_can_write_is_no_place_for_data),
                TEST(each_storage_class_is_looked_at),
                TEST(the_label_of_each_storage_class_is_looked_at),
                TEST(a_confined_administrator_is_told_the_boolean),
                TEST(a_link_for_data_is_judged_by_its_target),
                TEST(an_installed_java_that_fits_is_named),
                TEST(keys_that_the_crypto_policy_refuses_are_named),
                TEST(an_unsigned_package_is_found_where_dnf_wants_signatures),
                TEST(an_old_systemd_is_told_the_release_of_rhel),
                TEST(nodes_must_be_able_to_read_kafka),
                TEST(the_daemon_must_be_able_to_use_its_own_files),
                TEST(sshd_must_accept_the_file_with_the_daemons_key),
                TEST(the_advised_map_count_is_the_one_that_a_node_sets),
                TEST(what_cannot_be_read_is_said),
        };
        return cmocka_run_group_tests(tests, NULL, NULL);
}
