// Steps in which the user only watches.

import assert from "node:assert/strict";
import { addSingle, feed, follow, json, logIn, millctl, nodeOn, on, press, sees, until, withoutBroker } from "./session.js";

export const watching = {
  async "after login the page shows the verdict, zones, hosts, disks and addresses"({ frame, card, tile }) {
    feed(`${"x".repeat(5000)}\n`.repeat(1200), "millctl", "kafka", "produce", "orders");
    await sees(frame, "All nodes are ready. It survives the loss of any one host.");
    for (const [zone, host] of [["a", "h1"], ["b", "h2"], ["c", "h3"]]) {
      const { name } = nodeOn(host);
      await sees(frame.getByRole("group", { name: `Zone ${zone}` }).getByRole("group", { name: host }), name);
      await sees(tile(name), /\d MiB of \d+ [MG]iB/);
      await tile(name).getByRole("progressbar").waitFor();
    }
    await sees(card("Plan"), "Nothing to do.");
    await sees(card("How to connect"), json("get", "kafka", "shop").status.listeners[0].bootstrapServers);
  },

  // Each visit leaves a watch behind, and Cockpit's Python bridge has at most 32 threads.
  async "the page still answers after many visits to a list that does not change"({ frame, tab }) {
    for (let visits = 0; visits < 35; visits++) {
      await tab("Users");
      await sees(frame, "scram-sha-512");
      await tab("Overview");
      await sees(frame, "Nothing to do.");
    }
  },

  async "a stopped broker's offline topic is named in the verdict, in its row and by millctl"({ frame, card, tab, shot, shots }) {
    const row = name => frame.getByRole("row", { name });
    addSingle();
    for (const partition of ["0", "1", "2"]) feed("alone\n", "millctl", "kafka", "produce", "single", "--partition", partition);
    await withoutBroker("h2", async (node, note) => {
      await sees(frame.locator("header"), `1 partition of single has no leader; ${node} is down`);
      note("the page named the topic");
      await sees(frame.locator("header"), /^Offline$/);
      await shot("offline");
      await tab("Topics");
      await sees(row("single"), /^Offline$/);
      await sees(row("orders"), /^Redundancy lost$/);
      await shots("offline-topics");
      assert.match(millctl("get", "kafka"), /^shop .* Offline$/m);
      assert.match(millctl("get", "kafkatopics"), /^orders .* RedundancyLost\nsingle .* Offline$/m);
      assert.match(millctl("describe", "kafka", "shop"), /^Kafka default\/shop {2}not ready.*\n.* verdict +Offline: .* single/);
      assert.match(millctl("describe", "kafkatopic", "single"), / verdict +Offline$/m);
      await until(() => json("top").problem === "1 partition has no leader");
      await follow(frame, "single");
      await sees(card("Newest messages"), "1 partition has no leader");
      await sees(card("Newest messages"), "1–2 of 2");
      await tab("Topics");
    });
    await sees(row("single"), /^Healthy$/);
    millctl("delete", "kafkatopic", "single");
    await row("single").waitFor({ state: "detached" });
    await tab("Overview");
  },

  async "a warning is shown until its cause is gone"({ frame }) {
    await sees(frame.getByRole("status"), "NoStandby");
    feed("a passphrase for the test", "sh", "-c", "umask 077; cat >/root/passphrase");
    millctl("backup", "/root/backup", "--passphrase-file", "/root/passphrase");
    await frame.getByRole("status").getByText("NoStandby").waitFor({ state: "detached" });
  },

  async "the page marks the controller that Kafka calls the leader"({ frame, tile }) {
    const leader = millctl("kafka", "quorum").match(/^(\d+) .*leader/im)[1];
    await sees(tile(`shop-main-${leader}`), "Active controller");
    assert.equal(await frame.getByText("Active controller").count(), 1);
  },

  async "the page follows the style that is chosen in Cockpit"({ page, frame }) {
    const background = () => frame.locator("body").evaluate(body => getComputedStyle(body).backgroundColor);
    const light = await background();
    for (const style of ["Dark", "Default"]) {
      if (!await page.getByRole("button", { name: style }).isVisible()) await press(page, "Session");
      await press(page, style);
      await until(async () => (await background() === light) === (style === "Default"));
    }
    if (await page.getByRole("button", { name: "Dark" }).isVisible()) await press(page, "Session");
  },

  async "a killed broker fails and returns without a reload"({ frame, card, tile, shots }) {
    const { name, unit } = nodeOn("h2");
    // Its start waits for a file, so the outage lasts until the page has shown it.
    const dropIn = `/run/systemd/system/${unit}.d/gate.conf`;
    const gate = "[Service]\nExecStartPre=+/bin/sh -c 'until [ -e /run/gate ]; do sleep 1; done'";
    on("h2", "sh", "-c", 'echo "$1" | install -D -m 0644 /dev/stdin "$0" && systemctl daemon-reload', dropIn, gate);
    on("h2", "systemctl", "kill", "--kill-whom=main", "-s", "KILL", unit);
    await sees(frame.locator("header"), "2 of 3 nodes ready");
    await sees(frame.locator("header"), name);
    await sees(card("Plan"), name);
    assert.equal(await tile(name).getByText(/^Ready$/).count(), 0);
    await shots("broker-down");
    on("h2", "touch", "/run/gate");
    await sees(tile(name), /^Ready$/);
    await sees(frame, "It survives the loss of any one host.");
    await sees(card("Plan"), "Nothing to do.");
    await sees(frame, "Active controller");
    await shots("overview");
  },

  async "the log of a node on another host follows new lines"({ frame, tab, shots }) {
    await follow(frame, `Logs of ${nodeOn("h3").name}`);
    await sees(frame.getByRole("log"), "INFO");
    await shots("logs");
    await frame.getByRole("searchbox").fill("payments-0");
    await sees(frame, "No line matches");
    millctl("kafka", "topics", "create", "payments");
    await sees(frame.getByRole("log"), "payments-0");
    await tab("Overview");
  },
};

export const outages = {
  async "a user without rights is told so, and administrative access opens the page"() {
    const { page, frame, password, shot } = await logIn("dave", "sudo");
    await sees(frame, "You lack the rights to manage Kafka");
    await shot("no-rights");
    await press(page, "Limited access");
    await page.locator("input[type=password]").fill(password);
    await press(page, "Authenticate");
    await sees(frame, "3 of 3 nodes ready");
    await page.close();
  },

  async "the page says when the daemon is down, and keeps an edit until it returns"({ frame, tab, shot }) {
    await tab("Spec");
    await frame.getByRole("textbox").fill("spec: unfinished");
    on("h1", "systemctl", "stop", "millraced");
    await sees(frame, "The millrace daemon does not answer");
    assert.equal(await frame.getByText("nodes ready").count(), 0);
    await shot("daemon-down");
    on("h1", "systemctl", "start", "millraced");
    assert.equal(await frame.getByRole("textbox").inputValue(), "spec: unfinished");
  },
};
