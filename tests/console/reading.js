// Steps in which the page must tell the user something that is easy to miss.

import assert from "node:assert/strict";
import { apply, feed, fill, follow, json, millctl, on, press, resource, sees, until } from "./session.js";

const produce = (text, partition) => feed(text, "millctl", "kafka", "produce", "large", "--partition", partition);

export const reading = {
  async "the newest of many large messages is shown, with the topic's size and rate"({ frame, card, tab, shot }) {
    apply([resource("KafkaTopic", "large", { partitions: 2, replicas: 1, config: { "min.insync.replicas": 1 } })]);
    millctl("wait", "kafkatopic/large");
    produce(`${"x".repeat(500_000)}\n`.repeat(20) + "the newest\n", "0");
    produce("a\nb\nc\n", "1");
    await tab("Topics");
    await sees(frame.getByRole("row", { name: "large" }), /^9[.\d]* MiB$/);
    await sees(frame.getByRole("row", { name: "large" }), /B\/s$/);
    await shot("topic-sizes");
    await follow(frame, "large");
    await sees(card("Newest messages"), "Older messages are too many or too large");
    await sees(card("Newest messages"), /^the newest$/);
  },

  async "a chart has an axis of values and one of time"({ frame, shots }) {
    const chart = frame.getByRole("figure", { name: "Size" });
    await sees(chart.locator(".axis"), /^9[.\d]* MiB$/);
    await sees(chart, / ago$/);
    await shots("axes");
  },

  async "the lag and a reset of a group include its partition without a commit"({ frame, dialog, card, tab }) {
    millctl("kafka", "groups", "reset", "half", "--topic", "large:0", "--to", "latest", "--yes");
    await tab("Consumer groups");
    await sees(frame.getByRole("row", { name: "half" }), /^3$/);
    await follow(frame, "half");
    await fill(frame, { "Reset to": "The end" });
    await press(frame, "Preview");
    await sees(card("Reset offsets"), "It also gets its first commit in 1 partition.");
    await press(frame, "Reset");
    await press(dialog, "Reset");
    await sees(frame, "The offsets are reset");
    assert.deepEqual(json("kafka", "groups", "describe", "half").map(row => row.committed), [21, 3]);
    millctl("kafka", "groups", "delete", "half", "--yes");
  },

  async "the question before a restart names a topic with one replica"({ frame, dialog, tab }) {
    const needed = () => json("describe", "kafka", "shop").nodes.find(node => node.interrupts);
    await tab("Overview");
    await until(needed);
    for (const button of [`Restart ${needed().name}`, "Rolling restart"])
      await until(async () => {
        await press(frame, button);
        const text = await dialog.innerText();
        await press(dialog, "Cancel");
        return /While shop-main-\d is down, partitions of large/.test(text);
      });
    millctl("delete", "kafkatopic", "large");
  },

  async "the commands for other clients save the CA of the brokers"({ frame, dialog, tab, shot }) {
    const address = json("get", "kafka", "shop").status.listeners.find(one => one.name === "apps").bootstrapServers.split(",")[0];
    await tab("Users");
    await press(frame, "Client settings of ann");
    await sees(dialog, "Trust ./ca/ca.crt.");
    await sees(dialog, "The kcat of RHEL 9 and Debian 12 is too old.");
    await shot("other-clients");
    const verify = 'openssl s_client -connect "$0" -CAfile ca/ca.crt </dev/null 2>&1';
    const commands = await dialog.locator("pre").innerText();
    assert.match(on("h1", "sh", "-ec", `cd "$(mktemp -d)"\n${commands}\n${verify}`, address), /Verification: OK/);
    await press(dialog, "Close");
    await tab("Overview");
  },
};
