// The pure modules of the Cockpit page.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import test from "node:test";
import { yaml } from "../../packaging/cockpit/lib/yaml.js";
import { clientSettings, fileCommands } from "../../packaging/cockpit/model/client.js";
import { curves } from "../../packaging/cockpit/model/curves.js";
import { diskUse } from "../../packaging/cockpit/model/disks.js";
import { lossesOf } from "../../packaging/cockpit/model/losses.js";
import { choices } from "../../packaging/cockpit/model/procedures.js";
import { KNOWN_RELEASE, newCluster, newTopic, releaseOptions, whatFits } from "../../packaging/cockpit/model/proposals.js";
import { clusterVerdict, interruptions, rolesOf, topicVerdict, verdictDetails } from "../../packaging/cockpit/model/verdict.js";
import { previewOf } from "../../packaging/cockpit/views/editor.js";
import { longWork } from "../../packaging/cockpit/views/procedures.js";

const metadata = { name: "a", labels: { "strimzi.io/cluster": "k" } };
const nodes = ["k-a-0", "k-a-1", "k-a-b-2", "a-kafka-0"].map(name => ({ name }));

test("the losses are those of all plans", () => {
  assert.deepEqual(lossesOf([{ losses: [{ message: "a" }] }, {}, { losses: [{ message: "b" }] }]), ["a", "b"]);
});

test("a preview shows each loss, risk and warning once, the worst first", () => {
  const said = (...numbers) => numbers.map(n => ({ message: `#${n}` }));
  const shown = previewOf({ resource: "a", summary: [], losses: said(1), risks: said(2, 3), warnings: said(4, 3) });
  assert.deepEqual(JSON.stringify(shown).match(/#\d/g), ["#1", "#2", "#3", "#4"]);
});

test("a cluster shows the daemon's verdict, whatever its conditions and nodes say", () => {
  const conditions = ["Ready", "Reconciling"].map(type => ({ type, status: "True" }));
  const shown = verdict => clusterVerdict({ nodes, survival: "it survives", status: { conditions, verdict } });
  assert.deepEqual(shown({ state: "WritesRefused", message: "of a" }), { tone: "bad", label: "Writes refused", reason: "of a" });
  assert.deepEqual(shown({ state: "Healthy", message: "ok" }), { tone: "good", label: "Healthy", reason: "Ok. It survives." });
  assert.equal(shown({ state: "Stopped" }).tone, "idle");
  assert.equal(shown({ state: "Newer" }).tone, "warn");
  assert.equal(shown(undefined).label, "Not checked yet");
});

test("the details of a verdict stand once", () => {
  const beside = type => verdictDetails({
    status: { verdict: { details: "add a host" }, conditions: [{ type, message: "no room; add a host" }] },
  });
  assert.equal(beside("Ready"), "add a host");
  assert.equal(beside("Warning"), undefined);
});

test("a topic that the daemon does not name has the verdict of the others", () => {
  const label = name => topicVerdict({ entities: { a: "Offline" }, others: "Healthy" }, name).label;
  assert.deepEqual(["a", "b", "constructor"].map(label), ["Offline", "Healthy", "Healthy"]);
});

test("only a running node is shown as a leader", () => {
  const roles = node => rolesOf({ role: "kafka", state: "running", leads: true, ...node }).map(role => role.name);
  assert.deepEqual(roles({ duties: ["data"] }), ["Broker", "Active controller"]);
  assert.deepEqual(roles({ duties: ["quorum"], state: "failed" }), ["Controller"]);
  assert.deepEqual(roles({ role: "zookeeper" }), ["ZooKeeper leader"]);
});

test("a disk bar shows the fuller of the claim and its file system", () => {
  assert.deepEqual(diskUse({ used: 5, size: 10, capacity: 100, available: 90 }), { label: "Disk", used: 5, size: 10 });
  assert.deepEqual(diskUse({ used: 5, size: 10, capacity: 100, available: 1 }), { label: "File system", used: 99, size: 100 });
  assert.equal(diskUse({ size: 10, capacity: 100, available: 90 }).label, "File system");
  assert.equal(diskUse({ size: 10 }), undefined);
});

test("a new cluster fits the hosts that take nodes, and the releases that all of them have", () => {
  const host = (name, spec, status = "True") =>
    ({ metadata: { name }, spec, status: { conditions: [{ type: "Ready", status }] } });
  const has = (version, names, state = "ready") => [...names].map(name => ({ host: name, software: "kafka", version, state }));
  const out = [host("d", { drain: true }), host("e", {}, "False"), host("g", { spareAfter: "15m" }),
    host("f", { taints: [{ effect: "NoSchedule" }] })];
  const offered = [...has("4.9.0", "abc"), ...has("4.10.0", "abc"), ...has("4.11.0", "abd"), ...has("4.12.0", "abc", "failed")];
  assert.deepEqual(whatFits([host("a"), host("b"), host("c"), ...out], offered),
    { names: ["a", "b", "c"], releases: ["4.10.0", "4.9.0"], sizes: ["small", "medium", "large", "single", "laptop"] });
  assert.deepEqual(whatFits([host("a"), host("b"), ...out], offered).sizes, ["single", "laptop"]);
  assert.deepEqual(whatFits(out, offered).sizes, []);
});

test("an unknown release is offered, but never as the default", () => {
  const values = (...releases) => releaseOptions(releases).map(([value]) => value);
  assert.deepEqual(values("4.99.0", "4.3.2.redhat-1", "4.3.1"), ["4.3.1", "4.99.0", "4.3.2.redhat-1"]);
  assert.deepEqual(values("4.99.0"), ["", "4.99.0"]);
});

test("KNOWN_RELEASE has the releases of the daemon", () => {
  const table = readFileSync(new URL("../../plugins/common/version.c", import.meta.url), "utf8")
    .match(/(?<=\{")[\d.]+(?=", \d+, \d+, ")/g);
  const all = Array.from({ length: 1000 }, (_, n) => [...String(n)].join("."));
  assert.deepEqual(all.filter(one => KNOWN_RELEASE.test(one)), table);
});

test("a new cluster is the one of millctl init, with the choices of the form", () => {
  const { items } = JSON.parse(readFileSync(new URL("../golden/init/hosts.json", import.meta.url), "utf8"));
  const form = { name: "k", release: "4.4.0", disk: "7", login: "tls" };
  const [brokers, controllers, { spec }, ...rest] = newCluster(items, form, []);
  assert.deepEqual([brokers.spec.storage.volumes[0].size, controllers, rest], ["7Gi", items[1], []]);
  assert.deepEqual([spec.kafka.version, spec.kafka.listeners[0].authentication], ["4.4.0", { type: "tls" }]);
  const defaults = { name: "k", release: items[2].spec.kafka.version, disk: "", login: "scram-sha-512" };
  assert.deepEqual(newCluster(items, defaults, []), items.slice(0, 3));
});

test("a new topic avoids names that are taken", () => {
  const topic = newTopic({ metadata }, { name: "a_B" }, ["a-b"]);
  assert.deepEqual([topic.metadata.name, topic.spec.topicName], ["a-b-2", "a_B"]);
});

test("a new cluster does not take the node pools of a deleted one", () => {
  assert.throws(() => newCluster([], { name: "k" }, [{ metadata }]), /left node pools behind: a\./);
});

test("a text in YAML stays a text", () => {
  assert.equal(yaml({ a: ["no", "1e3", "x: y\n#", "b"], c: [{ d: 1, e: {}, f: undefined }] }),
    'a: ["no", "1e3", "x: y\\n#", b]\nc:\n- d: 1\n  e: {}\n');
});

test("client settings escape what Java's properties would change", () => {
  const secret = { "sasl.jaas.config": Buffer.from("a\\ü").toString("base64") };
  assert.match(clientSettings({ tls: false }, secret), /=SASL_PLAINTEXT\n.*\nsasl.jaas.config=a\\\\\\u00fc\n$/);
});

test("a chart's line ends where a value is unknown or readings are missing", () => {
  const points = [[0, 0], [5, 4], [10, undefined], [15, 2], [100, 1]].map(([time, value]) => ({ time, value }));
  assert.deepEqual(curves(points, 5), { lines: [[[0, 100], [5, 0]], [[15, 50]], [[100, 75]]], peak: 4, seconds: 100 });
});

test("other clients get the CA of the brokers, which the user's Secret lacks", () => {
  const user = { metadata: { name: "u", namespace: "n" }, status: { secret: "s" } };
  assert.equal(fileCommands({ metadata }, user),
    "millctl secret get s -n n -o ./u\nmillctl secret get a-cluster-ca-cert -n n -o ./ca");
});

test("long work offers only the verbs that can work", () => {
  const verbs = (asked, ...procedures) => choices(procedures, asked).map(({ verb, value }) => `${verb}=${value}`).join(" ");
  const upgrade = { kind: "Upgrade", noWayBack: "set the version back" };
  assert.equal(verbs(undefined), "");
  assert.equal(verbs(undefined, upgrade), "Pause=pause");
  assert.equal(verbs(undefined, upgrade, { kind: "Moves" }), "Pause=pause Undo=undo");
  assert.equal(verbs("pause", { kind: "Migration", needsFinish: true }), "Resume=null Undo=undo");
  assert.equal(verbs(undefined, { kind: "Adoption", needsFinish: true, awaitsFinish: true }), "Finish=finish Undo=undo");
  assert.equal(verbs("finish", { kind: "Migration", noWayBack: "too late" }), "Pause=pause");
  assert.equal(verbs("undo", { kind: "Migration", isUndoing: true }), "Resume=null");
  assert.equal(verbs("cancel"), "Resume=null");
});

test("the questions before a finish and an undo say what is lost", () => {
  const [finish, undo] = choices([{ kind: "Migration", awaitsFinish: true }]);
  assert.match(finish.text, /cannot be undone.*removes ZooKeeper/);
  assert.match(undo.text, /data of the controllers is deleted/);
});

test("the card of long work marks the phase, and shows the way back and what waits", () => {
  const all = content => [content].flat(Infinity).filter(Boolean).flatMap(one => [one, ...all(one.children ?? [])]);
  const procedure = { title: "the upgrade", phase: "B", phases: ["A", "B"], noWayBack: "too late", holdsUp: ["x", "y"] };
  const pieces = all(longWork({ metadata }, { procedures: [procedure] }));
  assert.deepEqual(pieces.filter(one => one.props?.["aria-current"]).map(one => one.children), [["B"]]);
  assert.equal(pieces.filter(one => !one.tag).join("|"),
    "Procedures|The upgrade|In progress|A|B|No undo|Too late|Holds up|X, y|Pause");
  assert.ok(!longWork({ metadata }, {}));
});

test("the question before a restart says what clients lose", () => {
  assert.equal(interruptions([{ name: "a" }, { name: "b", interrupts: "t is offline" }]), " While b is down, t is offline.");
});
