"""commands.py CHECK BUILD: runs millctl in a terminal, against a mock of the daemon that records each write.

commands.json is what `commands.py record BUILD` printed for a build of c7aa1b46. Never record it from a later one.
"""
import fcntl
import json
import os
import re
import socketserver
import subprocess
import sys
import tempfile
import termios
import threading
from http.server import BaseHTTPRequestHandler
from pathlib import Path

LINES = """list retained; delete-data c-a-0 --yes; delete-data c-a-2 -n other --reason why --yes; delete-data c-a-0;
delete-data --names=other c-a-0 --re why --yes; delete-data a b; start-empty c-a-0 --yes; start-empty c-a-0 --lose-data --yes;
start-empty -nother --reason=why --yes -- c-a-0; start-empty; move c-a-0 h2; hold; list holds; hold c-a-0 --reason why; release c-a-0;
restart c-a-0; restart kafka c; delete kafka c; delete kafkatopic t u --no-wait; pause kafka c; resume kafka c;
annotate kafka c a=b; scale kafkanodepool a --replicas 1; kubeconfig; kubeconfig --revoke ann; review accept kafka/c;
host drain h2; host maintain h2; host undrain h2; host remove h2; withdraw c-a-0; approve kafka c TOKEN;
stop kafka c --no-wait; delete kafka c --dry-run; kafka topics delete t; kafka groups delete g; kafka users delete u"""
RESOURCE = {"metadata": {"name": "c"}, "spec": {"replicas": 3}, "status": {"kafkaMetadataState": "KRaft"}}
ANSWERS = {
    "kafkas": {"items": [RESOURCE]},
    "hosts": {"items": [{"metadata": {"name": "h2"}}]},
    "holds": {"items": [{"node": "c-a-1"}]},
    "leftovers": {"items": [{"node": "c-a-2", "claim": "data-c-a-2", "size": 1024}]},
    "undeletions": {"items": [{"id": "17", "node": "c-a-2", "claim": "older-c-a-2", "cluster": "Kafka/default/c"}]},
    "describe": {"namespace": "default", "name": "c",
                 "nodes": [{"name": "c-a-0", "role": "kafka", "host": "h1", "storage": [{"claim": "data-c-a-0", "deleteClaim": True}]}],
                 "unspecified": [{"name": "c-gone-4", "group": "not in the spec", "state": "running"}]},
}
# Each verb that takes a cluster. The first ones also take its bare name.
BARE = """rebalance {}; rebalance {} approve; rebalance {} add-brokers 3; top {}; top groups {}; undelete {}; recover-quorum {} --dry-run;
adopt start {}; relocate export {} --network hosts;""" + ";".join(
    f"relocate {command} {{}} --target-namespace b" for command in ("check", "start", "hand-over", "clean-up", "delete-data"))
WITH_KIND = """get {}; describe {}; plan {}; wait {} --timeout 0; restart {}; scale {} --replicas 1; approve {} TOKEN; delete {} --no-wait;
edit {}; annotate {} a=b; withdraw {}; withdraw {} TOKEN; migrate {} --dry-run; stop {}; start {}; pause {}; resume {}; review accept {};
procedure {};""" + ";".join(f"procedure {command} {{}}" for command in ("status", "pause", "resume", "finish", "undo"))
writes, requests = [], []


class Daemon(BaseHTTPRequestHandler):
    def answer(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if self.path != "/version":
            requests.append(f"{self.command} {self.path} {body.decode()}")
        if self.command != "GET" and not self.path.endswith(("?dryRun=All", "/previews")):
            writes.append([self.command, self.path, None if "yaml" in self.headers.get("Content-Type", "") else json.loads(body or "null")])
        words = self.path.split("?")[0].split("/")
        text = json.dumps(ANSWERS.get("/".join(words[-2:]), ANSWERS.get(words[-1], ANSWERS.get("*", RESOURCE)))).encode()
        self.wfile.write(b"HTTP/1.1 %d -\r\nContent-Length: %d\r\n\r\n%s" % (json.loads(text).get("code", 200), len(text), text))

    do_GET = do_POST = do_PUT = do_PATCH = do_DELETE = answer


def millctl(line):
    """Nobody types into the terminal, so a prompt runs into the timeout."""
    writes.clear()
    requests.clear()
    return subprocess.run([f"{build}/millctl", "--socket", socket, *line.split()], stdin=terminal, text=True, timeout=60,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False, env=os.environ | {"MILLRACE_PLUGINS": build},
                          start_new_session=True, preexec_fn=lambda: fcntl.ioctl(0, termios.TIOCSCTTY, 0))


def effect(line):
    return [millctl(line).returncode, *writes]


def options(command):
    rows = re.findall(r"^ +(?:(-\w), )?(--[\w-]+)( [A-Z])?", millctl(f"{command} --help").stdout, re.MULTILINE)
    return [name + " 1" * bool(value) for *names, value in rows for name in names if name]


def record():
    commands = millctl("completion verbs").stdout.split()
    commands += [f"kafka {words}" for words in re.findall(r"^  (?!millctl)([a-z][a-z-]+(?: [a-z]+)?)",
                                                         millctl("kafka --help").stdout, re.MULTILINE)]
    facts = {f"help {command}": options(command) for command in commands}
    facts["host commands"] = millctl("completion host").stdout.split()
    facts |= {f"run {line.strip()}": effect(line) for line in LINES.split(";")}
    print("{\n" + ",\n".join(f"{json.dumps(key)}: {json.dumps(value)}" for key, value in facts.items()) + "\n}")


def released(prefix):
    facts = json.loads(Path(__file__).with_suffix(".json").read_text())
    found = {key.removeprefix(prefix): value for key, value in facts.items() if key.startswith(prefix)}
    assert found, prefix
    return found


def released_options():
    for command, wanted in released("help ").items():
        assert set(wanted) <= set(options(command)), (command, wanted)
        done = millctl(f"{command} --help {' '.join(wanted)}")
        assert done.returncode == 0, done
    assert set(released("host ")["commands"]) <= set(millctl("completion host").stdout.split())


def released_effects():
    for line, wanted in released("run ").items():
        assert effect(line) == wanted, (line, effect(line), wanted)


def older_daemon():
    ANSWERS["version"] = {"millrace": "0.8.0"}
    for line in "delete kafka c --dry-run", "get kafkas", "get kafkas -w", "wait kafka/c", "restart c-a-0", "host drain h2":
        done = millctl(line)
        assert (done.returncode, requests) == (1, []) and "upgrade and restart the daemon" in done.stdout, done
    assert "millraced 0.8.0" in millctl("version").stdout
    ANSWERS["version"] = {"millrace": "0.10.0"}
    assert effect("restart c-a-0")[0] == 0 and writes


def previews():
    for line, code, text in [("delete-data c-a-0", 1, "add --yes"), ("start-empty c-a-0 --lose-data", 1, "add --yes"),
                             ("delete-data c-a-0 --dry-run --yes", 0, "data-c-a-0 on h1"),
                             ("start-empty c-a-0 --dry-run", 0, "may have the only copy"),
                             ("delete-data c-a-2 --dry-run", 0, "cannot be undone\n  claim data-c-a-2\nNothing was changed."),
                             ("delete-data 17 --dry-run", 0, "older-c-a-2"), ("delete-data typo --dry-run", 1, "no node typo"),
                             ("delete-data 17 --dry-run", 0, "may have the only copy"),
                             ("delete-data --yes", 2, "name one node"), ("move c-a-0 h2 --dry-run", 0, "empty on h2"),
                             ("delete kafka c --dry-run", 0, "c-a-0 would be removed\n    data-c-a-0 would be deleted"),
                             ("describe kafka c", 0, "c-gone-4  running"),
                             ("host remove h2 --dry-run", 2, "no option"), ("kafka topics create t --dry-run", 2, "no option"),
                             ("list retained c-a-2", 2, "one list"), ("list retained", 0, "data-c-a-2"),
                             ("list set-aside", 0, "older-c-a-2"), ("list approvals", 0, "Nothing waits")]:
        done = millctl(line)
        assert (done.returncode, writes) == (code, []) and text in done.stdout, (done, writes)
    ANSWERS["previews"] = {"code": 500}
    assert "2 deletions could not be previewed" in millctl("delete kafkatopic t u --dry-run").stdout


def waits():
    status = {"conditions": [{"type": "Ready", "status": "True"}, {"type": "Warning", "status": "True"}]}
    ANSWERS["c"] = ANSWERS["fresh"] = {"status": status}
    for verdict, plan, option, code, text in [
            ("Healthy", {}, "--for=complete", 0, "is complete"),
            ("Healthy", {}, "", 0, "condition met"), ("Healthy", {"error": "not planned yet"}, "", 3, "not planned yet"),
            ("WaitingForYou", {"waits": ["no room"]}, "--for=condition=Ready", 0, "warning: c: no room"),
            ("WaitingForYou", {"waits": ["no room"]}, "", 3, "timed out: kafka.kafka.strimzi.io/c: no room"),
            ("WaitingForYou", {"waits": ["no room"]}, "--for=complete", 3, "no room"),
            ("Healthy", {"steps": [{"verb": "remove", "subject": "c-a-2", "waits": "it is read"}]}, "", 3, "it is read"),
            ("Offline", {}, "", 3, "single has no leader"), ("Offline", {}, "--for=condition=Warning", 0, "condition met")]:
        ANSWERS["plan"] = plan
        status["verdict"] = {"state": verdict, "message": "single has no leader"}
        done = millctl(f"wait kafka/c --timeout 0 {option}")
        assert done.returncode == code and text in done.stdout, done


def obstacles():
    """The commands run side by side, each for a resource of its own."""
    def step(verb, kind, reason, **more):
        return {"steps": [{"verb": verb, "subject": "n", "waitsFor": [{"kind": kind, "reason": reason, "message": reason}]}], **more}

    unready = {"type": "Ready", "status": "False", "message": "it is wrong"}
    refused = [unready | {"reason": "KafkaError", "message": "Unknown: a.b"}, {"type": "Warning", "reason": "InvalidOption"}]
    cases = [("kafka", {"conditions": [unready, {"type": "Stalled"}]}, {}, "", "it is wrong"),
             ("kafkatopic", {"conditions": refused}, {}, "", "Unknown: a.b"),
             ("kafkatopic", {"conditions": [refused[0] | unready, refused[1]]}, {}, "", None),
             ("kafkarebalance", {"state": "Stopped"}, {}, "", "it is wrong"),
             ("kafka", {}, step("start", "hold", "Held"), "", "start n waits: Held"),
             ("kafka", {}, step("start", "dependency", "run 'millctl install kafka 4.3.2'"), "", "start n waits: run"),
             ("kafka", {}, step("restart", "time", "Window", windowClosedSeconds=3600), "", "restart n waits: Window"),
             ("kafka", {}, step("remove", "approval", "Loss"), "", "remove n waits: Loss"),
             ("kafka", {}, step("remove", "approval", "Loss"), "--for=condition=Ready", None),
             ("kafka", {}, step("start", "approval", "Loss", unready="m"), "", None),
             ("kafka", {}, step("restart", "time", "Window", windowClosedSeconds=1), "", None),
             ("kafka", {}, step("start", "hold", "Held"), "--for=condition=Degraded", None),
             ("kafkarebalance", {"state": "ProposalReady"}, {}, "", None),
             ("kafka", {}, step("remove", "approval", "Loss"), "--for=delete", "remove n waits: Loss"),
             ("kafka", {}, step("remove", "approval", "Loss", pending="the plan is old"), "--for=delete", None)]
    runs = []
    for i, (kind, status, plan, option, why) in enumerate(cases):
        ANSWERS[f"r{i}"], ANSWERS[f"r{i}/plan"] = {"spec": {"config": {"a.b": 1}}, "status": {"conditions": [unready]} | status}, plan
        ANSWERS[f"r{i}"]["metadata"] = {"deletionTimestamp": "now"} if "delete" in option else {
            "annotations": {"strimzi.io/rebalance-auto-approval": "true"}}
        ANSWERS[f"r{i}/fresh"] = plan
        line = f"wait {kind}/r{i} --timeout {50 if why else 3}s {option}"
        runs.append((why, subprocess.Popen([f"{build}/millctl", "--socket", socket, *line.split()], text=True, stdout=subprocess.PIPE,
                                           stderr=subprocess.STDOUT, env=os.environ | {"MILLRACE_PLUGINS": build})))
    for why, run in runs:
        code, words = (1, f"could only time out: {why}") if why else (3, "timed out")
        text = run.communicate()[0]
        assert run.returncode == code and words in text, (run.args, text)
    assert "did you mean Ready?" in millctl("wait kafka/c --for=condition=Raedy --timeout 0").stdout


def held_requests():
    ANSWERS["c-rebalance"] = {"metadata": {"labels": {"app.kubernetes.io/created-by": "millctl"}}, "status": {"state": "ProposalReady"}}
    ANSWERS["describe"]["procedures"] = [{"kind": "Migration", "title": "it", "needsFinish": True, "holdsUp": ["moves of replicas"]}]
    paused = {"strimzi.io/pause-reconciliation": "true"}, {"conditions": [{"type": "ReconciliationPaused"}]}
    migrating = {"kafkaMetadataState": "KRaftPostMigration", "procedure": {"kind": "Migration", "phase": "AwaitingApproval"}}
    for annotations, status, line, text in [
            ({"millrace.io/procedure": "undo"}, {}, "rebalance c", "an earlier undo"),
            ({"millrace.io/procedure": "pause"}, {}, "rebalance c approve", "'millctl procedure resume'"),
            ({}, migrating, "rebalance c", "until you finish or undo"),
            (*paused, "rebalance c", "'millctl resume'"), (*paused, "procedure resume kafka c", "'millctl resume'")]:
        ANSWERS["c"] = {"metadata": {"name": "c", "annotations": annotations}, "status": status}
        done = millctl(f"{line} --timeout 0")
        assert done.returncode == 1 and text in done.stdout and not ("rebalance" in line and writes), done


def details():
    status = {"verdict": {"state": "WaitingForYou", "message": "no host fits", "details": "add a host"}}
    ANSWERS["describe"]["status"] = status
    for conditions in [], [{"type": "Warning", "reason": "NoHostFits", "message": "no host fits; add a host"}]:
        status["conditions"] = conditions
        text = millctl("describe kafka c").stdout
        assert "WaitingForYou: no host fits\n" in text and text.count("add a host") == 1, text


def plans():
    Path(folder, "t.yaml").write_text("{apiVersion: kafka.strimzi.io/v1, kind: KafkaTopic, metadata: {name: t}, spec: {}}")
    for plan, codes in [({}, [0, 0]), ({"error": "no answer"}, [1, 0]), ({"error": "not known", "invalid": True}, [1, 1])]:
        ANSWERS["plan"], ANSWERS["previews"] = plan, {"items": [plan | {"resource": "Kafka/default/c"}]}
        for line, code in [(f"plan -f {folder}/t.yaml", codes[0]), ("plan kafka c", codes[1])]:
            done = millctl(line)
            assert done.returncode == code and plan.get("error", "Nothing to do") in done.stdout, done


def applies():
    Path(folder, "t.yaml").write_text("{apiVersion: kafka.strimzi.io/v1, kind: KafkaTopic, metadata: {name: t, labels: {strimzi.io/cluster: c}},"
                                      " spec: {partitions: 2}}")
    warnings = [{"reason": reason, "message": f"{reason} text"} for reason in ("Old", "Fresh")] + [{"message": "ignored", "ofField": True}]
    ANSWERS["previews"] = {"items": [{"resource": "KafkaTopic/default/t", "warnings": warnings, "risks": warnings[1:2], "error": "no plan"}]}
    status = {"conditions": [{"type": "Warning", "message": "Old text"}]}
    for stored, wanted in [({"code": 404}, ["Fresh text", "Old text", "no plan"]), ({"spec": {}, "status": status}, ["Fresh text", "no plan"]),
                           ({"spec": {"partitions": 2}, "metadata": {"labels": {"strimzi.io/cluster": "c"}}}, [])]:
        ANSWERS["t"] = stored
        text = millctl(f"apply -f {folder}/t.yaml").stdout
        assert re.findall("warning: KafkaTopic/default/t: (.*)", text) == wanted and writes, text


def stops():
    for line, value in [("stop kafka c -n shop", "shop/c"), ("start kafka/c -n shop", None)]:
        code, write = effect(f"{line} --no-wait")
        assert (code, write[2]) == (0, {"metadata": {"annotations": {"millrace.io/stop": value}}}), write
        ANSWERS["c"] = {"metadata": {"annotations": {"millrace.io/stop": "default/c"}}}
    for line, condition, code, text in [
            ("kafka c", {"type": "Stopped", "status": "True"}, 0, "is asked to stop"),
            ("kafka c", {"reason": "StopWaits", "message": "the upgrade ends first"}, 3, "the upgrade ends first"),
            ("kafka c", {"reason": "StartedByHand"}, 1, "then stop it again"), ("c-a-0", {}, 2, "name a whole cluster"),
            ("kafka c d", {}, 2, "one cluster at a time"), ("kafkaconnect c", {}, 2, "only a Kafka")]:
        ANSWERS["c"]["status"] = {"conditions": [condition]}
        done = millctl(f"stop {line} --timeout 0")
        assert (done.returncode, writes) == (code, []) and text in done.stdout, done
    ANSWERS["c"]["status"] = {"conditions": [{"type": "Stopped"}, {"type": "Ready", "status": "False", "message": "it is stopped"}]}
    assert "could only time out: it is stopped" in millctl("wait kafka/c --timeout 50s").stdout
    ANSWERS["describe"]["status"] = {"stopPhase": "Stopped"}
    assert "the cluster is stopped" in millctl("kafka topics list").stdout


def absent():
    for answer, is_absent in [({"message": "no", "details": {"cause": "Absent"}}, True),
                              ({"message": "the daemon has no valid spec of the Kafka c"}, False)]:
        ANSWERS["c"] = answer | {"code": 404}
        text = subprocess.check_output([f"{build}/millctl", "--socket", socket, "relocation-step"],
                                       input=b'{"step": "describe", "name": "c"}', env=os.environ | {"MILLRACE_PLUGINS": build})
        assert json.loads(text) == ({} if is_absent else {"error": answer["message"]}), text


def lacking_daemon():
    """Each verb then ends after it has asked for its cluster, and finds no program to run."""
    ANSWERS.clear()
    ANSWERS["*"] = {"code": 404, "message": "it is absent"}
    os.environ["PATH"] = folder


def outcome(line):
    done = millctl(line)
    return done.returncode, done.stdout, list(requests)


def cluster_names():
    lacking_daemon()
    for lines, more in (BARE, ["NAME"]), (WITH_KIND, []):
        for line in lines.split(";"):
            for name in "my-c", "kafka":
                first, *others = (outcome(line.format(form.replace("NAME", name)) + " -n a") for form in
                                  [*more, "kafka/NAME", "kafka NAME", "Kafka/NAME", "k NAME", "kafkas.kafka.strimzi.io/NAME"])
                assert all(other == first for other in others), (line, first, others)
                assert first[0] != 2 and (name == "kafka" or name in str(first[2])), (line, first)
    assert outcome("kafka topics -c kafka/my-c") == outcome("kafka topics -c my-c") and "/kafkas/my-c/" in requests[0], requests
    for line in [*BARE.split(";"), "kafka topics -c {}"]:
        for wrong in "kafkatopic/t", "kafka/", "kafka/a/b", "shop/c":
            code, text, asked = outcome(line.format(wrong))
            assert code != 0 and "does not name a Kafka" in text and not asked, (line, text, asked)
    tested = {line.split()[0] for line in f"{BARE};{WITH_KIND}".split(";")}
    for verb in millctl("completion verbs").stdout.split():
        usage = millctl(f"help {verb}").stdout.splitlines()[0]
        assert verb in tested or not re.search(r"CLUSTER|(KIND|kafka)\S* ?\[?NAME|COMMAND NAME", usage), usage


def habits():
    lacking_daemon()
    for line, text in [("describe my-cluster", "'describe kafka my-cluster'"), ("wait my-cluster", "'wait kafka my-cluster'"),
                       ("delete my-cluster", "'delete kafka my-cluster'"), ("scale brokers --replicas 1", "'scale kafkanodepool brokers'"),
                       ("get topics", "'get kafkatopics'"), ("get topics", "'millctl kafka topics'"), ("get pools", "'get kafkanodepools'"),
                       ("describe user ann", "'describe kafkausers'"), ("get groups", "'millctl kafka groups'"), ("get clusters", "'get kafkas'"),
                       ("get kafkatopcis", "'get kafkatopics'"), ("get pods", "'millctl describe kafka NAME'"),
                       ("validate -f a.yaml", "'millctl plan --platform"), ("lint", "'millctl plan --platform")]:
        code, said, asked = outcome(line)
        assert code != 0 and text in said and not asked, (line, said, asked)
    assert "Put the kind" not in millctl("explain nosuchreason").stdout
    for kind, version in ("kafka", "v1"), ("kafkatopic.spec", "v1"), ("kafkamirrormaker", "v1beta2"):
        assert f"VERSION:    {version}\n" in millctl(f"explain {kind}").stdout, kind
    millctl("get kafka/a kafkatopic/b")
    assert "/kafkas/a" in str(requests) and "/kafkatopics/b" in str(requests), requests


def logs():
    ANSWERS["describe"]["platform"] = "kubernetes"
    ANSWERS["describe"]["nodes"][0].pop("host")
    os.environ["PATH"] = folder
    assert "run 'kubectl logs c-a-0-0 -n other'" in (done := millctl("logs c-a-0 -n other")).stdout, done


check, build = sys.argv[1:]
_, terminal = os.openpty()
with tempfile.TemporaryDirectory() as folder:
    socket = f"{folder}/api.sock"
    socketserver.UnixStreamServer.request_queue_size = 64
    threading.Thread(target=socketserver.UnixStreamServer(socket, Daemon).serve_forever, daemon=True).start()
    globals()[check.replace("-", "_")]()
