// Steps of daily work in the cluster that creating.js made.

import assert from "node:assert/strict";
import { HOSTILE, apply, feed, fill, follow, json, millctl, on, press, resource, sees, until } from "./session.js";

const TOPIC = "Orders_EU";
const GROUP = `--${HOSTILE}`;

const connect = resource("KafkaConnect", "shop", {
  version: "4.3.1", replicas: 1, bootstrapServers: "shop-kafka-bootstrap:9092",
  groupId: "pipes", configStorageTopic: "pipes-c", offsetStorageTopic: "pipes-o", statusStorageTopic: "pipes-s",
  config: { "offset.storage.partitions": 1, "status.storage.partitions": 1, "plugin.discovery": "service_load" },
  jvmOptions: { "-Xmx": "256m", "-XX": { TieredStopAtLevel: "1" } },
}, { annotations: { "strimzi.io/use-connector-resources": "true" } });

const produce = (text, partition) => feed(text, "millctl", "kafka", "produce", TOPIC, "--partition", partition);
const committed = () => JSON.parse(millctl("kafka", "groups", "describe", "-o", "json", "--", GROUP)).map(row => row.committed);
const cells = row => row.getByRole("cell").allInnerTexts().then(all => all.map(text => text.trim()));

export const working = {
  async "a topic's page shows partitions, size, groups and the newest messages as text"({ frame, card, tab, shots }) {
    produce(Array.from({ length: 30 }, (_, i) => `{"order": ${i}}\n`).join(""), "0");
    produce(Buffer.concat([Buffer.from([0xff, 0xfe, 10]), Buffer.from(`${"x".repeat(50_000)}\n${HOSTILE}\n`)]), "1");
    millctl("kafka", "groups", "reset", "--topic", TOPIC, "--to", "latest", "--yes", "--", GROUP);
    millctl("kafka", "groups", "reset", "payroll", "--topic", "salaries", "--to", "latest", "--yes");
    await tab("Topics");
    await follow(frame, TOPIC);
    await sees(card(`Topic ${TOPIC}`), /2 partitions · 5\d KiB/);
    assert.deepEqual(await cells(card(`Topic ${TOPIC}`).getByRole("row").nth(1)), ["0", "0", "0", "0", "0", "30"]);
    await sees(card("Consumer groups"), GROUP);
    assert.equal(await frame.getByText("payroll").count(), 0);
    const messages = card("Newest messages");
    for (const text of [HOSTILE, "//4=", "48,000 more characters", '{"order": 29}', "1–23 of 23"]) await sees(messages, text);
    assert.equal(await frame.locator("img").count(), 0);
    await shots("topic");
    produce("the latest\n", "1");
    await press(frame, "Read again");
    await sees(messages.getByRole("row").nth(1), "the latest");
  },

  async "a reset of offsets changes nothing until its preview is confirmed"({ frame, dialog, card, shots }) {
    await follow(frame, GROUP);
    await fill(frame, { "Reset to": "A time", "Time": "2020-01-31T12:00" });
    await press(frame, "Preview");
    await sees(card("Reset offsets"), "reads 33 offsets again and skips 0");
    await fill(frame, { "Reset to": "Some messages back", "Messages in each partition": "5" });
    await press(frame, "Preview");
    await sees(card("Reset offsets"), "reads 8 offsets again");
    await shots("reset");
    await press(frame, "Reset");
    assert.deepEqual(committed(), [30, 3]);
    await press(dialog, "Reset");
    await sees(frame, "The offsets are reset");
    assert.deepEqual(committed(), [25, 0]);
  },

  async "the charts show the lag of a group, and the writes to a cluster and a topic"({ frame, tab, shot }) {
    const chart = name => frame.getByRole("figure", { name });
    const writeUntilCharted = () => until(async () => {
      produce(`${"x".repeat(1000)}\n`.repeat(200), "0");
      return /Peak [\d.]+ KiB\/s/.test(await chart("Written").innerText());
    });
    await sees(chart("Lag"), /^9$/);
    await tab("Overview");
    await writeUntilCharted();
    await sees(chart("Messages"), /Peak [1-9]/);
    await until(() => chart("Size").locator("polyline").last().evaluate(line => line.getBBox().height > 0));
    await chart("Size").scrollIntoViewIfNeeded();
    await shot("traffic");
    await tab("Topics");
    await follow(frame, TOPIC);
    await writeUntilCharted();
    await tab("Topics");
    await follow(frame, "salaries");
    await sees(chart("Written"), "Peak 0 B/s");
  },

  async "messages that are too large for the page end with a notice"({ frame, card, tab }) {
    produce(`${"x".repeat(900_000)}\n`.repeat(12) + "the newest\n", "0");
    await tab("Topics");
    await follow(frame, TOPIC);
    await sees(card("Newest messages"), "too large for this page");
    await sees(card("Newest messages"), "898,000 more characters");
    await sees(card("Newest messages"), "the newest");
  },

  async "Restart brings a failed connector back once its cause is gone"({ frame, dialog, tab, shot }) {
    const topics = Object.fromEntries(["config", "offset", "status"].map(name => [`${name}.storage.replication.factor`, 1]));
    const spec = { class: "FileStreamSink", config: { topics: "salaries", file: "/tmp/later/out.txt" } };
    const row = frame.getByRole("row", { name: "late" });
    const worker = () => String(json("describe", "kafkaconnect", "shop").nodes[0].pid);
    apply([{ ...connect, spec: { ...connect.spec, config: { ...connect.spec.config, ...topics } } },
      resource("KafkaConnector", "late", spec)]);
    await follow(frame, "‹ All clusters");
    await follow(frame.locator("section", { hasText: "KafkaConnect" }), "shop");
    await tab("Connectors");
    await sees(row, /^Failed$/);
    const pid = worker();
    on("h1", "mkdir", "-m", "0777", `/proc/${pid}/root/tmp/later`);
    await shot("connector-restart");
    await press(frame, "Restart late");
    await press(dialog, "Restart");
    await sees(row, /^Running$/);
    assert.deepEqual([on("h1", "ls", `/proc/${pid}/root/tmp/later`), worker()], ["out.txt", pid]);
    millctl("delete", "kafkaconnect", "shop");
    await follow(frame, "All clusters");
  },

  async "a new cluster is offered the hosts that take nodes, with their releases"({ frame }) {
    millctl("host", "add", "root@h1");
    await follow(frame, "Create a cluster");
    await sees(frame, "1 host can take nodes: h1.");
    assert.equal(await frame.getByRole("combobox", { name: "Kafka release" }).inputValue(), "4.3.1");
  },

  async "without a broker, topics are shown as offline and the form creates none"({ frame, tab, shot }) {
    await press(frame, "Cancel");
    millctl("hold", "shop-main-0");
    on("h1", "systemctl", "stop", "kafka@shop-main-0");
    await tab("Topics");
    await sees(frame, "This list may be incomplete");
    await sees(frame.getByRole("row", { name: TOPIC }), /^Offline$/);
    await press(frame, "Create a topic");
    await fill(frame, { Name: "salaries" });
    await press(frame, "Show plan");
    await sees(frame, "The name may be taken");
    await shot("no-broker");
    assert.match(on("h1", "sh", "-c", "millctl top 2>&1 || true"), /^Offline: no broker runs/m);
  },
};
