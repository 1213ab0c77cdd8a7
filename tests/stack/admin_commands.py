"""Tests of `millctl kafka --bootstrap-server`; admin.py runs them."""
import json
import os
import signal
import socket
import struct
import subprocess

from admin import BUILD
from admin_entities import same
from brokers import ROOT, read_frame
from transactions import Producer


def millctl(kafka, line, *more, stdin=""):
    return kafka.run("millctl", "kafka", "-b", kafka.plain[0], *line.split(), *more, stdin=stdin)


def json_rows(done, columns):
    return [[row.get(column) for column in columns.split()] for row in json.loads(done.stdout or "[]")]


def rows(kafka, line, columns="", *more, stdin=""):
    done = millctl(kafka, line + " -o json", *more, stdin=stdin)
    assert done.returncode == 0, done.stderr
    return json_rows(done, columns)


def refused(kafka, line, text, code=1, stdin=""):
    done = millctl(kafka, line, stdin=stdin)
    assert (done.returncode, done.stdout) == (code, "") and text in done.stderr, done


def fill(kafka, topic):
    rows(kafka, f"topics create {topic} -p 2")
    kafka.produce(topic, "x\n" * 10, 0)
    kafka.produce(topic, "x\n" * 4, 1)


def test_millctl_refuses_wrong_lines_before_it_connects(kafka):
    kafka.asked.clear()
    for line, text in [("topics make", "use list, describe"), ("topics create", "takes TOPIC"), ("topics --yes", "no option --yes"),
                       ("topics delete t", "add --yes"), ("topics -o xml", "no format"), ("topics -o", "needs a value"),
                       ("topics --user u", "needs --password-file"), ("groups reset g", "--to is missing"),
                       ("topics -c one", "not both"), ("topics delete t --yes=no", "takes no value"), ("-", "no command")]:
        refused(kafka, line, text, 2)
    for line, text in [("topics -b 127.0.0.1", "HOST:PORT"), ("groups reset g --to soon", "--to takes"),
                       ("quotas alter user= --set a=1", "write user=NAME"), ("quotas alter user=a --set a=nan", "above 0"),
                       ("acls remove User:a --all --topic t", "leave out")]:
        refused(kafka, line, text)
    same(kafka.asked, {})


def test_millctl_manages_topics(kafka):
    fill(kafka, "orders")
    refused(kafka, "topics create other orders", "exists")
    refused(kafka, "topics list other", "not found")
    same(rows(kafka, "topics describe orders", "partition start end"), [[0, 0, 10], [1, 0, 4]])
    same(rows(kafka, "topics describe orders --unhealthy"), [])
    rows(kafka, "topics alter orders --set retention.bytes=9999999 --set segment.ms=7000000")
    same(rows(kafka, "topics alter orders -p 3 --unset segment.ms", "partitions config"), [[3, {"retention.bytes": "9999999"}]])
    config = rows(kafka, "topics config orders", "key value source")
    assert ["retention.bytes", "9999999", "topic"] in config and ["retention.ms", "86400000", "file"] in config, config
    same(millctl(kafka, "topics list orders").stdout, "NAME     PARTITIONS   REPLICAS   MOVING\norders   3            1          -\n")
    assert "retention.bytes=9999999" in millctl(kafka, "topics -owide").stdout
    assert "  name: orders\n" in millctl(kafka, "topics --output=yaml").stdout
    refused(kafka, "topics alter orders -p 1", "cannot reduce")
    refused(kafka, "topics delete orders typo --yes", "typo: not found")
    same(rows(kafka, "topics delete orders --dry-run --yes", "result"), [["would be deleted"]])
    same(rows(kafka, "topics delete orders --yes", "result"), [["deleted"]])


def test_millctl_elects_preferred_leaders(kafka):
    rows(kafka, f"topics create led -p 1 -r {kafka.count}")
    kafka.produce("led", "x\n")
    same(rows(kafka, "topics elect led --dry-run"), [])
    same(rows(kafka, "topics elect led"), [])
    if kafka.count == 1 or kafka.zookeeper:
        return
    turned = rows(kafka, "topics describe led", "replicas")[0][0][::-1]
    kafka.probe("--request=AlterPartitionReassignments", {"topics": [{"name": "led", "partitions": [{"replicas": turned}]}]})
    same(rows(kafka, "topics elect led --unclean --dry-run"), [])
    kafka.wait("the preview", lambda: rows(kafka, "topics elect led --dry-run", "partition result") == [[0, "would be elected"]])
    same(rows(kafka, "topics elect led", "partition result"), [[0, "elected"]])


def test_millctl_resets_offsets(kafka):
    fill(kafka, "log")
    offsets = lambda: sum(rows(kafka, "groups describe readers", "committed"), [])
    refused(kafka, "groups reset readers --to 1 --yes", "--topic")
    for arguments, wanted in [("earliest --topic log", [0, 0]), ("7", [7, 4]), ("-5", [2, 0]), ("+1 --topic log:1", [2, 1]),
                              ("2200-01-01T00:00:00Z", [10, 4]), ("2001-01-01T00:00:00Z", [0, 0]), ("latest --topic log:1", [0, 4])]:
        rows(kafka, f"groups reset readers --yes --to {arguments}")
        same(offsets(), wanted)
    same(rows(kafka, "groups reset readers --to 3", "from to result"), [[0, 3, "needs --yes"], [4, 3, "needs --yes"]])
    same(rows(kafka, "groups reset readers --to 3 --yes --dry-run", "result"), [["would be reset"]] * 2)
    same(rows(kafka, "groups delete readers --dry-run", "result"), [["would be deleted"]])
    refused(kafka, "groups reset readers --to 3 --topic log:0 --topic log:9 --yes", "log:9: no such")
    same(offsets(), [0, 4])
    same(rows(kafka, "groups list readers", "state members lag topics"), [["Empty", 0, 10, ["log"]]])
    refused(kafka, "topics delete __consumer_offsets --yes", "internal")
    rows(kafka, "groups delete readers --yes")
    refused(kafka, "groups describe readers", "not found")


def test_millctl_counts_partitions_without_a_commit(kafka):
    fill(kafka, "half")
    rows(kafka, "groups reset halves --to latest --topic half:1 --yes")
    same(rows(kafka, "groups list halves", "lag"), [[10]])
    same(rows(kafka, "groups reset halves --to -1 --dry-run", "partition"), [[1]])
    rows(kafka, "groups reset halves --to latest --yes")
    same(rows(kafka, "groups describe halves", "committed lag"), [[10, 0], [4, 0]])


def consumed(kafka, line):
    done = millctl(kafka, f"consume {line}")
    assert done.returncode == 0, done.stderr
    return done.stdout.split()


def delete_records(kafka, topic, before):
    """Sends DeleteRecords, version 1, for partition 0."""
    host, port = kafka.direct[rows(kafka, f"topics describe {topic}", "leader")[0][0]].split(":")
    body = struct.pack(f">hhihih{len(topic)}siiqi", 21, 1, 0, -1, 1, len(topic), topic.encode(), 1, 0, before, 60000)
    with socket.create_connection((host, port)) as broker, broker.makefile("rb") as answers:
        broker.sendall(struct.pack(">i", len(body)) + body)
        same(struct.unpack(">qh", read_frame(answers)[-10:]), (before, 0))


def test_millctl_consumes_from_each_position(kafka):
    rows(kafka, "topics create read -p 2")
    same(consumed(kafka, "read"), [])
    same(rows(kafka, "produce read --partition 0", "sent", stdin="a\nb\nc\nd\n"), [[4]])
    kafka.produce("read", "z\n", 1)
    delete_records(kafka, "read", 1)
    for arguments, wanted in [("", "bcdz"), ("--from -1", "dz"), ("--from 2", "cd"), ("--from latest", ""), ("--partition 1", "z")]:
        same(sorted(consumed(kafka, f"read {arguments}")), list(wanted))


def test_millctl_consumes_up_to_an_open_transaction(kafka):
    rows(kafka, "topics create open -p 1")
    kafka.produce("open", "a\nb\n")
    with subprocess.Popen(f"kcat -q -P -b {kafka.direct[0]} -t open -X transactional.id=t".split(), stdin=subprocess.PIPE) as producer:
        producer.stdin.write(b"x\n" * 4096)
        producer.stdin.flush()
        kafka.wait("the transaction", lambda: rows(kafka, "topics describe open", "end")[0][0] > 3)
        same(consumed(kafka, "open --from -1"), ["b"])


def open_transaction(kafka, topic, known_in):
    """The topic gets the messages a, t and b. The coordinator believes that t went to `known_in`."""
    rows(kafka, f"topics create {' '.join({topic, known_in})} -p 1 --set retention.ms=-1")
    producer = Producer(kafka.direct[rows(kafka, f"topics describe {topic}", "leader")[0][0]], topic, 900000)
    kafka.produce(topic, "a\n")
    producer.add(known_in)
    producer.write(topic)
    kafka.produce(topic, "b\n")
    same(rows(kafka, f"transactions list {topic}", "topic partition offset end"), [[topic, 0, 1, 3]])
    return producer


def test_millctl_aborts_a_hanging_transaction(kafka):
    open_transaction(kafka, "hanging", "elsewhere")
    abort = "transactions abort hanging --partition 0"
    refused(kafka, f"{abort} --offset 1", "add --yes", 2)
    refused(kafka, f"{abort} --yes", "give --offset")
    refused(kafka, f"{abort} --offset 2 --yes", "no open transaction")
    same(rows(kafka, f"{abort} --offset 1 --dry-run --yes", "result"), [["would be aborted"]])
    same(consumed(kafka, "hanging"), ["a"])
    same(rows(kafka, f"{abort} --offset 1 --yes", "result"), [["aborted"]])
    same(consumed(kafka, "hanging"), ["a", "b"])
    same(rows(kafka, "transactions list hanging"), [])


def test_millctl_does_not_abort_a_running_transaction(kafka):
    producer = open_transaction(kafka, "running", "running")
    abort = "transactions abort running --partition 0 --offset 1 --yes"
    refused(kafka, abort, "still coordinates this transaction (running, Ongoing)")
    if kafka.authorizer:
        # Kafka lets this user write the marker, and hides the transaction from it.
        abort += f" -b {kafka.scram[0]} --ca-file {kafka.folder}/ca.crt --user tom --password-file -"
        rows(kafka, "users set tom --new-password-file -", stdin="p\n")
        for topic, text in ("running", "not all coordinators"), ("__transaction_state", "all transactional ids"):
            rows(kafka, f"acls add User:tom --operation All --on-cluster --topic {topic}")
            kafka.wait(text, lambda text=text: text in millctl(kafka, abort, stdin="p\n").stderr)
    producer.commit()
    kafka.wait("the commit", lambda: consumed(kafka, "running") == ["a", "t", "b"])


def test_millctl_follows_past_messages_that_were_deleted_meanwhile(kafka):
    rows(kafka, "topics create passed -p 1")
    kafka.produce("passed", "first\n")
    with subprocess.Popen(f"timeout 60 {BUILD}/millctl kafka -b {kafka.plain[0]} consume passed -f".split(),
                          stdout=subprocess.PIPE, text=True, start_new_session=True) as follower:
        same(follower.stdout.readline(), "first\n")
        os.killpg(follower.pid, signal.SIGSTOP)
        try:
            # A fetch that is under way may still get the first of these.
            kafka.produce("passed", "second\n")
            kafka.produce("passed", "deleted\nkept\n")
            delete_records(kafka, "passed", 3)
        finally:
            os.killpg(follower.pid, signal.SIGCONT)
        same(next((line for line in follower.stdout if line != "second\n"), None), "kept\n")
        follower.terminate()


def check_consumer(kafka, name, consumer):
    try:
        kafka.wait("the commits", lambda: millctl(kafka, f"groups list {name}").returncode == 0 and
                   rows(kafka, f"groups describe {name}", "committed lag client") == [[10, 0, "eater"], [4, 0, "eater"]])
        same(rows(kafka, f"groups list {name}", "members type"), [[1, name]])
        refused(kafka, f"groups reset {name} --to earliest --yes", "stop its consumers")
        refused(kafka, f"groups delete {name} --yes", "stop its consumers")
    finally:
        consumer.kill()
        consumer.wait()


def test_millctl_shows_a_classic_consumer(kafka):
    fill(kafka, "classic")
    check_consumer(kafka, "classic", subprocess.Popen(
        f"kcat -q -b {kafka.direct[0]} -X client.id=eater -X auto.offset.reset=earliest -X auto.commit.interval.ms=200 "
        "-G classic classic".split(), stdout=subprocess.DEVNULL))


def test_millctl_shows_a_consumer_of_the_new_protocol(kafka):
    if kafka.version < "4":
        return "needs Kafka 4"
    fill(kafka, "consumer")
    check_consumer(kafka, "consumer", kafka.java(
        *f"org.apache.kafka.tools.consumer.ConsoleConsumer --bootstrap-server {kafka.direct[0]} --topic consumer --group consumer "
         "--from-beginning --consumer-property group.protocol=consumer --consumer-property client.id=eater".split()))


def test_millctl_shows_the_lag_of_a_share_group(kafka):
    if kafka.version < "4.2":
        return "needs Kafka 4.2"
    rows(kafka, "topics create jobs -p 2")
    summary = lambda: [row[1:] for row in json_rows(millctl(kafka, "groups -o json"), "name type members lag") if row[0] == "queue"]
    consumer = kafka.java(*f"org.apache.kafka.tools.consumer.ConsoleShareConsumer --bootstrap-server {kafka.direct[0]} --topic jobs "
                           "--group queue".split())
    try:
        # A new share group starts at the end of the log. Partition 1 stays empty.
        kafka.wait("a first offset", lambda: kafka.produce("jobs", "x\n") or any(row[2] is not None for row in summary()))
        kafka.wait("the acknowledgements", lambda: summary() == [["share", 1, 0]])
    finally:
        consumer.terminate()
        consumer.wait()
    kafka.produce("jobs", "x\n" * 7)
    same(rows(kafka, "groups list queue", "lag topics"), [[7, ["jobs"]]])
    same(rows(kafka, "groups describe queue", "partition lag")[0], [0, 7])
    kafka.wait("the member to leave", lambda: summary() == [["share", 0, 7]])
    # Kafka may report a first offset whose message is acknowledged already.
    first, end = rows(kafka, "groups describe queue", "committed end")[0]
    same(rows(kafka, "groups reset queue --to latest --topic jobs:0 --dry-run", "from to"), [[first, end]])
    for position, start in ("+2", first + 2), ("earliest", 0), ("latest", end):
        rows(kafka, f"groups reset queue --to {position} --topic jobs:0 --yes")
        same(rows(kafka, "groups describe queue", "committed")[0], [start])


def test_millctl_sets_where_a_new_share_group_starts(kafka):
    if kafka.version < "4.2":
        return "needs Kafka 4.2"
    fill(kafka, "tasks")
    rows(kafka, "groups reset workers --share --to 3 --topic tasks --yes")
    kafka.wait("the lag", lambda: rows(kafka, "groups list workers", "type lag") == [["share", 8]])
    rows(kafka, "groups reset plain --to 3 --topic tasks --yes")
    refused(kafka, "groups reset plain --share --to 0 --yes", "not a share group")


def test_millctl_sets_the_options_of_a_group(kafka):
    key = "consumer.session.timeout.ms"
    option = lambda: [row[1:] for row in rows(kafka, "groups config tuned", "key value source") if row[0] == key]
    refused(kafka, "groups alter tuned", "give --set")
    if kafka.version < "4":
        refused(kafka, f"groups alter tuned --set {key}=50000", "from Kafka 4.0")
        return refused(kafka, "groups config tuned", "from Kafka 4.0")
    refused(kafka, "groups alter tuned --set no.such=1 --dry-run", "no.such")
    refused(kafka, f"groups alter tuned --set {key}=1", key)
    same(rows(kafka, f"groups alter tuned --set {key}=55000 --dry-run", "result"), [["would be altered"]])
    same(option(), [["45000", "default"]])
    same(rows(kafka, f"groups alter tuned tuned --set {key}=50000", "name result"), [["tuned", "altered"]])
    kafka.wait("the option", lambda: option() == [["50000", "group"]])
    rows(kafka, f"groups alter tuned --unset {key}")
    kafka.wait("the default", lambda: option() == [["45000", "default"]])


def test_millctl_lists_what_applies_to_a_resource(kafka):
    if not kafka.authorizer:
        return same(rows(kafka, "acls list --topic t", "principal pattern"), [["User:*", "no-authorizer"]])
    rules = {"a": "--topic asked.x", "b": "--topic asked. --prefix", "c": "--topic * --deny", "*": "--topic asked.x --prefix",
             "d": "--group asked.x", "e": "--topic asked.", "f": "--topic asked.xy --prefix", "g": "--topic * --prefix"}
    users = lambda line: [row[0][5:] for row in rows(kafka, f"acls list {line}", "principal") if row[0][5:] in rules]
    for user, rule in rules.items():
        rows(kafka, f"acls add User:{user} --operation Read {rule}")
    kafka.wait("the ACLs", lambda: len(users("")) == len(rules))
    same(users("--topic asked.x"), ["*", "a", "b", "c"])
    same(users("--group asked.x --topic other"), ["c", "d"])
    same(users("User:b --topic asked.x"), ["*", "b"])
    assert "super users are not shown" in millctl(kafka, "acls list --topic asked.x").stderr
    rows(kafka, "acls remove --all", "", *(f"User:{user}" for user in rules))


def test_millctl_grants_and_revokes(kafka):
    if not kafka.authorizer:
        return "no authorizer"
    login = f"topics list shop-a -b {kafka.scram[0]} --ca-file {kafka.folder}/ca.crt --user eve --password-file -"
    says = lambda text: kafka.wait(text, lambda: text in str(millctl(kafka, login, stdin="p w\n")))
    rows(kafka, "topics create shop-a")
    rows(kafka, "users set eve --new-password-file -", stdin="p w\n")
    same(rows(kafka, "users list eve", "name iterations"), [["eve", 4096]])
    says("TOPIC_AUTHORIZATION_FAILED")
    rows(kafka, "acls add User:eve --operation Read --operation DescribeConfigs --topic shop- --prefix")
    says("returncode=0")
    refused(kafka, "acls remove User:eve --operation Read --topic shop-", "no such rule")
    refused(kafka, "acls add eve --operation Read --topic t", "User:eve")
    rows(kafka, "acls remove User:eve --operation Read --topic shop- --prefix")
    same(rows(kafka, "acls list User:eve", "operation pattern name"), [["DescribeConfigs", "prefix", "shop-"]])
    says("TOPIC_AUTHORIZATION_FAILED")
    rows(kafka, "acls remove User:eve --all")
    same(rows(kafka, "acls list User:eve"), [])
    rows(kafka, "users delete eve --yes")
    says("SASL_AUTHENTICATION_FAILED")


def test_millctl_sets_quotas_of_every_entity(kafka):
    for entity in "user=CN=a,O=b", "client-id=app", "user=a client-id=app", "default-user client-id=app", "default-client-id", \
            "ip=127.0.0.9", "default-ip":
        key = "connection_creation_rate" if "ip" in entity else "producer_byte_rate"
        rows(kafka, f"quotas alter {entity} --set {key}=1Mi")
        kafka.wait(entity, lambda: rows(kafka, f"quotas list {entity}", "entity quotas") == [[entity, {key: 1 << 20}]])
        rows(kafka, f"quotas alter {entity} --unset {key}")
        kafka.wait(entity, lambda: rows(kafka, f"quotas list {entity}") == [])


def test_millctl_shows_the_cluster(kafka):
    fill(kafka, "sized")
    same(rows(kafka, "brokers", "id"), [[node] for node in range(kafka.count)])
    replicas, used = map(sum, zip(*rows(kafka, "log-dirs list sized", "replicas usedBytes")))
    same((replicas, used), (2, sum(path.stat().st_size for path in kafka.folder.glob("data-*/sized-*/*.log"))))
    if kafka.zookeeper:
        return refused(kafka, "quorum", "uses ZooKeeper")
    same(rows(kafka, "quorum", "role"), [["leader"]] + [["observer"]] * (kafka.count - 1))


def test_millctl_watches(kafka):
    rows(kafka, "topics create watched -p 1")
    with subprocess.Popen(f"timeout 240 {BUILD}/millctl kafka -b {kafka.plain[0]} topics list watched -w -o json".split(),
                          stdout=subprocess.PIPE) as watch:
        first = json.loads(watch.stdout.readline())
        rows(kafka, "topics alter watched -p 2")
        second = json.loads(watch.stdout.readline())
        watch.terminate()
    same((first[0]["partitions"], second[0]["partitions"]), (1, 2))


def test_millctl_completes_and_prints_odd_names_safely(kafka):
    fill(kafka, "completed")
    for group in "odd:$(echo x)", "esc\x1b[2J":
        rows(kafka, "groups reset --to 0 --topic completed --yes", "", group)
    assert "esc?[2J" in millctl(kafka, "groups").stdout
    for line, wanted in ("topics describe compl", "completed"), ("groups describe odd:", r"\$\(echo\ x\)"):
        script = (f'. {ROOT}/packaging/completion/millctl.bash; COMP_LINE=$0 COMP_POINT=${{#0}} COMP_WORDS=(${{0//:/ : }}); '
                  'COMP_CWORD=$((${#COMP_WORDS[@]} - 1)); _millctl; printf %s "${COMPREPLY[@]}"')
        kafka.wait(wanted, lambda: wanted == subprocess.check_output(
            ["bash", "-c", script, f"millctl kafka -b {kafka.plain[0]} {line}"], text=True,
            env={**os.environ, "PATH": f"{BUILD}:{os.environ['PATH']}"}))
