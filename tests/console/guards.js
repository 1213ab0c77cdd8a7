// Steps that guard against a leak or a loss, in the cluster that creating.js made.

import assert from "node:assert/strict";
import { apply, follow, json, logIn, millctl, on, press, resource, sees, until } from "./session.js";

async function planEdit(frame, from, to) {
  const field = frame.getByRole("textbox", { name: "Spec as YAML" });
  await field.fill((await field.inputValue()).replace(from, to));
  await press(frame, "Show plan");
}

const assertHidden = async (frame, secret) => assert.ok(!(await frame.locator("body").ariaSnapshot()).includes(secret));
const retention = () => json("kafka", "topics", "list", "sales")[0].config["retention.ms"];
const sales = milliseconds =>
  resource("KafkaTopic", "sales", { partitions: 3, replicas: 1, config: { "retention.ms": milliseconds } });

export const guards = {
  async "a user without rights is told so, and administrative access opens the page"() {
    const { page, frame, password, shot } = await logIn("dave", "sudo");
    await sees(frame, "You lack the rights to manage Kafka");
    await shot("no-rights");
    await press(page, "Limited access");
    await page.locator("input[type=password]").fill(password);
    await press(page, "Authenticate");
    await sees(frame, "1 of 1 node ready");
    await page.close();
  },

  async "a user's password is shown only on request"({ frame, dialog, tab, shot }) {
    millctl("secret", "get", "ann", "-o", "/root/ann");
    const password = on("h1", "cat", "/root/ann/password");
    await tab("Users");
    await sees(frame, "scram-sha-512");
    await assertHidden(frame, password);
    await shot("users");
    await press(frame, "Show password of ann");
    await sees(dialog, password);
    await press(dialog, "Close");
    await assertHidden(frame, password);
  },

  async "an invalid spec is refused with its line"({ frame, tab }) {
    await tab("Spec");
    await planEdit(frame, "port: 9093", "port: many");
    await sees(frame.getByRole("alert"), /Line \d+: spec.kafka.listeners\[0\].port/);
    await press(frame, "Discard changes");
    await sees(frame, "That changes nothing yet");
  },

  async "a shorter retention names the topic and needs its name typed"({ frame, dialog, tab, shots }) {
    apply([sales(604800000)]);
    millctl("wait", "kafkatopic/sales");
    await tab("Topics");
    await follow(frame, "Edit sales");
    await planEdit(frame, "604800000", "86400000");
    await press(frame, "Apply");
    await sees(dialog, "in topic sales, messages older than 1 day are deleted");
    await dialog.getByRole("textbox").press("Enter");
    await shots("deletion");
    assert.equal(retention(), "604800000");
    await dialog.getByRole("textbox").fill("sales");
    await press(dialog, "Apply");
    await sees(frame.getByRole("row", { name: "sales" }), "24 hours");
    assert.equal(retention(), "86400000");
  },

  async "an edit does not overwrite another user's change"({ frame, dialog, tab }) {
    await tab("Topics");
    await follow(frame, "Edit sales");
    await planEdit(frame, "partitions: 3", "partitions: 4");
    await press(frame, "Apply");
    apply([sales(-1)]);
    await press(dialog, "Apply");
    await sees(dialog, "while you edited it");
    await press(dialog, "Cancel");
    await sees(frame, "Someone else has changed this spec");
    await press(frame, "Discard changes");
    assert.equal(json("get", "kafkatopic", "sales").spec.partitions, 3);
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
  },
};
