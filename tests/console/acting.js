// Steps that change something. Each asks the daemon or Kafka whether it happened.

import assert from "node:assert/strict";
import {
  HOSTILE, addSingle, apply, feed, follow, json, millctl, nodeOn, on, press, resource, sees, until, withoutBroker,
} from "./session.js";

async function planEdit(frame, from, to) {
  const field = frame.getByRole("textbox", { name: "Spec as YAML" });
  await field.fill((await field.inputValue()).replace(from, to));
  await press(frame, "Show plan");
}

const hasFocus = locator => locator.evaluate(element => element === document.activeElement);
const retention = () => json("kafka", "topics", "list", "orders")[0].config["retention.ms"];

export const acting = {
  async "an invalid spec is refused with its line"({ frame, tab }) {
    await tab("Spec");
    await planEdit(frame, "port: 9092", "port: many");
    await sees(frame.getByRole("alert"), /Line \d+: spec.kafka.listeners\[0\].port/);
    await press(frame, "Discard changes");
    await sees(frame, "That changes nothing yet");
  },

  async "a changed spec shows its plan, and reaches Kafka only after Apply"({ frame, dialog, card, tab, shots }) {
    await tab("Spec");
    await planEdit(frame, "2000000", "3000000");
    await sees(card("Plan"), /message.max.bytes.*3000000/);
    await shots("spec");
    assert.equal(json("get", "kafka", "shop").metadata.generation, 1);
    await press(frame, "Apply");
    await press(dialog, "Apply");
    await until(() => /max.message.bytes +3000000/.test(millctl("kafka", "topics", "config", "orders")));
    assert.match(millctl("get", "kafka", "shop", "-o", "yaml"), /log.roll.ms: 9223372036854775807/);
    await sees(card("Events"), "3000000");
  },

  async "a shorter retention names the topic and needs its name typed"({ frame, dialog, tab, shots }) {
    await tab("Topics");
    await follow(frame, "Edit orders");
    await planEdit(frame, "604800000", "86400000");
    await press(frame, "Apply");
    await sees(dialog, "in topic orders, messages older than 1 day are deleted");
    await dialog.getByRole("textbox").press("Enter");
    await shots("deletion");
    assert.equal(retention(), "604800000");
    await dialog.getByRole("textbox").fill("orders");
    await press(dialog, "Apply");
    await sees(frame.getByRole("row", { name: "orders" }), "24 hours");
    assert.equal(retention(), "86400000");
  },

  async "the daemon's losses and cautions are shown, and a loss needs the name typed"({ frame, dialog, card, tab }) {
    await tab("Spec");
    await planEdit(frame, "message.max.bytes: 3000000", "unclean.leader.election.enable: true");
    await sees(card("Plan"), /^Loss$/);
    await press(frame, "Apply");
    await sees(dialog, "unclean.leader.election.enable");
    await sees(dialog, "Type shop to confirm");
    await press(dialog, "Cancel");
    await planEdit(frame, "port: 9092", "port: 9095");
    await sees(card("Plan"), "port changes from 9092 to 9095");
    await press(frame, "Discard changes");
  },

  async "deleteClaim on a node pool names the nodes whose disks it can delete"({ frame, dialog, tab }) {
    await tab("Spec");
    await frame.getByRole("combobox").selectOption({ label: "KafkaNodePool main" });
    await until(async () => (await frame.getByRole("textbox").inputValue()).includes("64Mi"));
    await planEdit(frame, "64Mi", "64Mi\n    deleteClaim: true");
    await press(frame, "Apply");
    await sees(dialog, "The disk of shop-main-0, shop-main-1, shop-main-2");
    await press(dialog, "Cancel");
    assert.equal(json("get", "kafkanodepool", "main").spec.storage.deleteClaim, undefined);
  },

  async "an edit does not overwrite another user's change"({ frame, dialog, tab }) {
    await tab("Topics");
    await follow(frame, "Edit orders");
    await planEdit(frame, "partitions: 3", "partitions: 4");
    await press(frame, "Apply");
    apply([resource("KafkaTopic", "orders", { partitions: 3, replicas: 3, config: { "retention.ms": -1 } })]);
    await press(dialog, "Apply");
    await sees(dialog, "while you edited it");
    await press(dialog, "Cancel");
    await sees(frame, "Someone else has changed this spec");
    await press(frame, "Discard changes");
    assert.equal(json("get", "kafkatopic", "orders").spec.partitions, 3);
  },

  async "an approval that waits is shown, and its button gives it"({ frame, dialog, card, tab, shots }) {
    const kept = () => json("kafka", "topics", "list", "audit")[0].config?.["retention.ms"];
    millctl("kafka", "topics", "create", "audit");
    apply([resource("KafkaTopic", "audit", { config: { "retention.ms": 1000 } })]);
    await tab("Overview");
    await sees(frame.locator("header"), /^Waiting for you$/);
    await sees(card("Approvals"), "this spec could lose its data");
    await shots("approval");
    await press(frame, "Approve FirstSync of KafkaTopic audit");
    await dialog.getByRole("textbox").fill("audit");
    assert.equal(kept(), undefined);
    await press(dialog, "Approve");
    await until(() => kept() === "1000");
    await sees(frame.locator("header"), /^Healthy$/);
  },

  async "a resource from a file is read-only"({ frame, tab }) {
    feed(JSON.stringify(resource("KafkaUser", "filed", {})), "tee", "/etc/millrace/resources.d/filed.yaml");
    await tab("Users");
    await follow(frame, "filed");
    await sees(frame, "comes from /etc/millrace/resources.d/filed.yaml");
    assert.equal(await frame.getByRole("textbox").isEditable(), false);
  },

  async "the keyboard alone holds a node, and the focus survives the update"({ page, frame, dialog, tile }) {
    const { name } = nodeOn("h3");
    await frame.getByRole("link", { name: "Overview" }).press("Enter");
    for (let presses = 0; !await hasFocus(frame.getByRole("button", { name: `Hold ${name}` })); presses++) {
      assert.ok(presses < 40);
      await page.keyboard.press("Tab");
    }
    for (const [key, state] of [["Enter", "visible"], ["Escape", "hidden"], ["Space", "visible"]]) {
      await page.keyboard.press(key);
      await dialog.waitFor({ state });
    }
    await page.keyboard.insertText(HOSTILE);
    await page.keyboard.press("Enter");
    await sees(tile(name), HOSTILE);
    assert.ok(await hasFocus(frame.getByRole("button", { name: `Release ${name}` })));
  },

  async "a restart waits for a hold, and follows its release"({ frame, dialog, card, shot }) {
    const { name, pid } = nodeOn("h3");
    await press(frame, `Restart ${name}`);
    await press(dialog, "Restart");
    await sees(card("Plan"), HOSTILE);
    assert.equal(await frame.locator("img").count(), 0);
    await shot("held");
    await press(frame, `Release ${name}`);
    await press(dialog, "Release");
    await until(() => nodeOn("h3").pid !== pid && nodeOn("h3").ready);
  },

  async "a drain names the disks that it may delete, and Resume ends it"({ frame, dialog, tile, shot }) {
    const { name } = nodeOn("h3");
    await press(frame, "Drain h3");
    await sees(dialog, `The disks of default/${name}`);
    await dialog.getByRole("textbox").fill("h3");
    await press(dialog, "Drain");
    await sees(frame.getByRole("group", { name: "h3" }), /^Drained$/);
    assert.equal(json("get", "host", "h3").spec.drain, true);
    await sees(tile(name), /^Stopped$/);
    await shot("drained");
    // The other two brokers get all of this topic, which gives the rebalance its work.
    millctl("kafka", "topics", "create", "clicks", "--partitions", "6", "--replicas", "2");
    await press(frame, "Resume h3");
    await press(dialog, "Resume");
    await sees(tile(name), /^Ready$/);
  },

  async "maintenance stops the nodes of a host without a drain"({ frame, dialog, tile }) {
    const { name } = nodeOn("h3");
    await press(frame, "Maintain h3");
    await press(dialog, "Stop its nodes");
    await sees(tile(name), /^Stopped$/);
    const { drain, maintenance } = json("get", "host", "h3").spec;
    assert.deepEqual([drain, maintenance], [undefined, true]);
    await press(frame, "Resume h3");
    await press(dialog, "Resume");
    await sees(tile(name), /^Ready$/);
  },

  async "an approved rebalance shows its progress, an outage meanwhile, and its end"({ frame, dialog, card, shot }) {
    addSingle();
    on("h1", "sh", "-c", "seq -f '%g:' 600 | sed \"s/$/$(printf %010000d 0)/\" | millctl kafka produce clicks --key-separator :");
    apply([resource("KafkaRebalance", "even", { replicationThrottle: 150_000 })]);
    await press(frame, "Approve even");
    await sees(dialog, /moves [1-9]\d* replica/);
    await press(dialog, "Approve");
    await card("Plan").getByRole("progressbar").waitFor();
    await sees(frame.locator("header"), /^Changing$/);
    await shot("rebalance");
    await withoutBroker("h3", async (node, note) => {
      await sees(frame.locator("header"), /of single ha(s|ve) no leader/);
      note("during a move, the page named the topic");
      await sees(frame.locator("header"), /^Offline$/);
      await sees(card("Rebalances"), /^Rebalancing$/);
      await shot("offline-move");
    });
    await sees(card("Rebalances"), /^Done$/);
    assert.equal(json("get", "kafkarebalance", "even").status.state, "Ready");
  },
};
