/* Commits that applications once noticed. See commits/commits.h. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "commits/commits.h"

#define LISTENERS " 9092=main/plain 9093=secure/tls 9094=login/scram "

static const struct {
        const char *name, *line;
} cases[] = {
        {"a retention moves from a topic to the brokers",
         "hosts-dual orders.ms=720h; commit orders.ms=- hours=720"},
        {"a retention moves to the brokers during a roll, document by document",
         "pods-zookeeper orders.policy=compact pairs.ms=720h; trickle orders.policy=- pairs.ms=- "
         "orders.ms=720h & starts 4 & trickle orders.ms=- hours=720"},
        {"a topic falls back to a retention that the brokers had at their start",
         "pods-zookeeper hours=2000 ms=24h pairs.ms=720h; trickle hours=- & starts 4 & "
         "trickle ms=-; trickle pairs.ms=-"},
        {"a revert takes back a shorter default together with a topic's own retention",
         "machines-dual orders.policy=delete; commit ms=24h orders.ms=720h & starts 1 & "
         "commit ms=- orders.ms=-"},
        {"a revert just after a broker's restart needs no approval",
         "pods-jbod ms=-1 policy=compact; commit ms=- policy=- hours=2000 & starts 4 & "
         "commit hours=- ms=-1 policy=compact"},
        {"a size limit that leaves the spec refuses no more messages",
         "hosts-static bytes=500000 orders.bytes=5000000; commit bytes=-"},
        {"a renamed listener serves its clients during the roll",
         "pods-zookeeper 9093=secure/sasl ann=scram; commit 9093=zulu/sasl pause=2m"},
        {"a topic's last rule stays until brokers stop allowing everyone",
         "hosts-dual" LISTENERS "acls=on everyone=true ann=scram/write; commit ann=- everyone=-"},
        {"a topic's first rule waits until brokers know the new super user",
         "hosts-dual" LISTENERS "acls=on everyone=true ann=scram; commit everyone=- super=ann "
         "bob=tls/orders"},
        {"two users get the first rules of a topic that was open to everyone",
         "machines-dual" LISTENERS "acls=on ann=scram/write bob=tls bob.resource=robert "
         "everyone=true; commit everyone=- ann=scram/pairs bob=tls/pairs window=closed; "
         "commit super=bob; commit window=-; commit bob=- ann=tls/write pause=2m"},
        {"an edit and a deletion remove the last rules of a topic, which opens to everyone",
         "machines-dual" LISTENERS "acls=on ann=scram/write bob=scram/read+pairs everyone=true "
         "minimum=3 orders.minimum=2 pairs.minimum=1; commit ann=- pairs.minimum=- bob=scram & "
         "starts 1 & commit ann=scram/write bob=scram/read+pairs pairs.minimum=1; "
         "commit bob=- pairs.minimum=- orders.bytes=500000 super=ann version=4.3.1"},
        {"a topic's only rule moves to another user, and the topic does not open to everyone",
         "hosts-dual" LISTENERS "acls=on everyone=true ann=scram/write bob=tls; "
         "commit ann=scram bob=tls/write"},
        {"ACLs go on with KRaft",
         "machines-dual" LISTENERS "ann=scram/orders bob=tls/all+deny; trickle bob=- acls=on & "
         "starts 2 & trickle bob=tls/orders"},
        {"ACLs go on with ZooKeeper",
         "hosts-zookeeper" LISTENERS
         "bob=scram/all+deny; commit acls=on bob=scram/write super=cat"},
        {"ACLs go on in a closed window",
         "hosts-static" LISTENERS "ann=scram/write; commit acls=on window=closed; commit window=-"},
        {"a user's rules go together with the cluster's authorization",
         "hosts-dual" LISTENERS "acls=on ann=scram/orders; commit acls=- ann=scram"},
        {"a user's rules give way to superUsers",
         "pods-dual" LISTENERS "acls=on bob=external/prefix; commit ann=scram/read+pairs "
         "bob=external brokers=4 super=ann,bob"},
        {"a KafkaAccess stays at its listener until the brokers have one that sorts first",
         "machines-dual 9092=main/tls 9093=secure/tls 9094=login/scram access=ann "
         "ann=scram/all+deny; trickle 9092=main/plain 9095=alpha/scram"},
        {"a restarted broker gets its lost passwords back",
         "pods-dual" LISTENERS "ann=tls bob=scram/write; forget c-dual-2 & starts 1 & "
         "trickle ann=scram/orders"},
        {"a deleted user loses its password although one broker lacks it",
         "hosts-dual" LISTENERS "ann=scram; forget c-dual-0 & starts 1 & commit ann=-"},
        {"a deletion ends no controller that has lost the password",
         "hosts-dual" LISTENERS "ann=scram; forget-for-good c-dual-2 & starts 1 & commit ann=-"},
        {"a user that is deleted while ACLs are off has no rights when they return",
         "hosts-dual" LISTENERS "acls=on bob=tls/orders; commit acls=-; commit bob=-; "
         "commit acls=on"},
        {"rules that are removed while ACLs are off do not return with them",
         "pods-zookeeper" LISTENERS "acls=on ann=scram/orders bob=tls/all+deny; commit acls=-; "
         "commit bob=tls; commit acls=on"},
        {"a user's new name gets its rules before the old name loses a topic's last one",
         "machines-dual" LISTENERS
         "acls=on ann=scram/read+pairs bob=scram/prefix cat=scram/pairs everyone=true; commit "
         "ann=scram bob=scram/all; forget c-dual-0 & starts 1 & wait 4 & commit bob=external/all"},
        {"a rule that was removed while ACLs were off closes no topic when they return",
         "hosts-static" LISTENERS
         "acls=on ann=tls bob=tls/orders everyone=true minimum=2 orders.minimum=2 pairs.minimum=1; "
         "commit acls=-; commit minimum=- bob=tls/pairs super=ann; commit acls=on"},
        {"a deleted user's last rule stays closed until another user's first rule is written",
         "machines-dual" LISTENERS
         "acls=on ann=scram/pairs bob=tls/pairs everyone=true; commit ann=scram; commit bob=- "
         "bob.resource=robert cat=external/all super=ANONYMOUS & starts 3 & commit acls=-"},
        {"two listeners swap their names",
         "pods-dual 9092=main/scram 9094=login/scram access=ann ann=scram/all heap=640m; commit "
         "heap=- window=closed; commit window=-; commit 9092=login/scram 9093=main/tls "
         "9094=plain/sasl heap=640m & starts 4 & trickle 9093=- heap=- 9092=main/scram "
         "9094=login/scram"},
        {"a listener's name moves to a port that another listener had",
         "pods-jbod 9092=plain/ssl 9093=secure/tls access=ann/main ann=tls/all; trickle "
         "9092=secure/tls 9093=main/plain pause=2m"},
        {"a listener takes the name of one that is removed",
         "pods-zookeeper 9092=plain/tls 9093=main/tls 9094=alpha/tls access=ann ann=tls; trickle "
         "9093=- 9092=main/tls"},
        {"a topic's last denial goes before the grants",
         "pods-zookeeper" LISTENERS "acls=on everyone=true ann=scram/all+deny; commit ann=scram"},
        {"a new listener does not take the name that another one has kept",
         "hosts-dual 9093=main/ssl; commit 9093=- 9092=main/ssl; commit 9092=plain/ssl "
         "9093=main/tls"},
        {"a new user gets no credentials while brokers would give it all rights",
         "hosts-dual 9094=login/scram 9093=secure/tls ann=scram/orders; commit acls=on "
         "bob=scram/read cat=tls/read window=closed; commit window=-"},
        {"a topic's last rule stays until the anonymous listener is gone",
         "hosts-dual 9092=main/plain 9094=login/scram acls=on everyone=true ann=scram/orders; "
         "commit 9092=- ann=scram pause=2m"},
        {"a topic's first denial comes after the grants",
         "hosts-zookeeper 9094=login/scram acls=on everyone=true ann=scram; commit "
         "ann=scram/all+deny"},
        {"last rules go only after the first ones that wait for a new super user",
         "hosts-dual 9093=secure/tls 9094=login/scram acls=on everyone=true ann=scram/orders "
         "bob=tls/read+pairs cat=scram; commit super=cat ann=scram bob=- cat=scram/pairs"},
        {"a KafkaAccess leaves a removed listener for one that gets another port",
         "pods-dual 9094=login/scram 9095=alpha/scram access=ann ann=scram; commit 9095=- 9094=- "
         "9093=login/scram"},
        {"a KafkaAccess on hosts follows its listener to another port",
         "machines-dual 9094=login/scram 9095=alpha/scram access=ann ann=scram; commit 9095=- "
         "9094=- 9093=login/scram; commit 9093=- 9092=login/scram"},
        {"a new user gets no credentials while the last old broker stops",
         "pods-dual" LISTENERS "acls=on super=cat; commit super=- cat=scram/orders pause=2m"},
        {"a new user gets its password after the rules that close its topics",
         "hosts-dual" LISTENERS "acls=on everyone=true; commit ann=scram/all+deny"},
        {"a new user gets its certificate after the rules that close its topics",
         "pods-zookeeper" LISTENERS "acls=on everyone=true; commit ann=tls/read"},
        {"a new user gets its credentials after another user's first rules",
         "hosts-dual" LISTENERS "acls=on everyone=true bob=tls; commit ann=scram cat=tls "
         "bob=tls/orders"},
        {"a new user gets no credentials while first rules wait for a super user",
         "hosts-dual" LISTENERS "acls=on everyone=true bob=tls cat=scram; commit ann=scram "
         "super=cat bob=tls/orders window=closed"},
        {"a new user gets no credentials between a roll and the rules that waited for it",
         "hosts-dual" LISTENERS "acls=on everyone=true bob=tls cat=scram; commit ann=scram "
         "super=cat bob=tls/orders"},
};

static void passes(void **state) {
        assert_true(commits_pass(cases[(uintptr_t) *state].line, (SlipOptions){1}));
}

int main(void) {
        struct CMUnitTest tests[MR_ELEMENTS(cases)];

        for (uintptr_t i = 0; i < MR_ELEMENTS(cases); i++)
                tests[i] = (struct CMUnitTest){cases[i].name, passes, .initial_state = (void *) i};
        return cmocka_run_group_tests(tests, NULL, NULL);
}
