// From choices to YAML, from YAML to a plan, and only then to new resources.

import { call, pluralOf, retryOn } from "../lib/api.js";
import { h } from "../lib/dom.js";
import { local, set } from "../lib/live.js";
import { yaml } from "../lib/yaml.js";
import { lossesOf } from "../model/losses.js";
import { ask } from "../widgets/dialog.js";
import { choicesOf, form } from "../widgets/form.js";
import { button, card, note, notice } from "../widgets/parts.js";
import { previewOf } from "./editor.js";

/** @import { Content } from "../lib/dom.js" */
/** @import { Choices, Proposal } from "../model/proposals.js" */
/** @import { Preview } from "../model/types.js" */
/** @import { Field } from "../widgets/form.js" */
/**
 * @typedef {object} Creation
 * @property {string} title
 * @property {(entered: Choices) => Field[]} fields
 * @property {(choices: Choices) => Proposal[] | Promise<Proposal[]>} propose may throw, to refuse the choices
 * @property {(created: Proposal[]) => void} close the list is empty after Cancel
 */
/** @typedef {{ resources: Proposal[], plans?: Preview[], error?: string, isBusy?: boolean }} Attempt */

/** A POST never replaces a resource. @type {(resource: Proposal, query?: string) => Promise<unknown>} */
const post = (resource, query = "") =>
  call("POST", `/apis/${resource.apiVersion}/namespaces/${resource.metadata.namespace}/${pluralOf(resource)}${query}`,
    yaml(resource));

/** @type {(resources: Proposal[]) => Promise<void>} */
async function rehearse(resources) {
  for (const resource of resources) await post(resource, "?dryRun=All&fieldValidation=Strict");
}

/** @type {(attempt: Attempt, work: () => Promise<void>) => Promise<void>} */
async function carryOut(attempt, work) {
  if (attempt.isBusy) return;
  set(attempt, { isBusy: true });
  await work().catch(error => set(attempt, { error: error.message, plans: undefined }));
  set(attempt, { isBusy: false });
}

/** @type {(attempt: Attempt, propose: () => Proposal[] | Promise<Proposal[]>) => Promise<void>} */
const plan = (attempt, propose) => carryOut(attempt, async () => {
  attempt.resources = await propose();
  await rehearse(attempt.resources);
  const preview = () => call("POST", "/apis/millrace.io/v1/previews", { items: attempt.resources });
  attempt.plans = (await retryOn(503, preview)).items;
});

/** @type {(attempt: Attempt, check: () => unknown, close: Creation["close"]) => Promise<void>} */
const create = (attempt, check, close) => carryOut(attempt, async () => {
  // A name may have been taken since the plan. That must not leave a pool behind.
  await check();
  await rehearse(attempt.resources);
  for (const resource of attempt.resources) await post(resource);
  close(attempt.resources);
});

/** A new resource may take over data that exists. @type {(plans: Preview[], act: () => Promise<void>) => unknown} */
function confirm(plans, act) {
  const losses = lossesOf(plans);
  if (losses.length === 0) return act();
  const name = plans[0].resource.replace(/.*\//, "");
  const text = "millrace begins with the plan at once.";
  return ask({ title: `Create ${name}?`, text, verb: "Create", deletes: { name, losses }, act });
}

/** @type {(attempt: Attempt | undefined, act: (attempt: Attempt) => Promise<void>) => Content} */
function outcome(attempt, act) {
  if (!attempt) return note("Choose Show plan to see the YAML and the steps. That changes nothing yet.");
  const { plans, error, isBusy } = attempt;
  if (error) return notice("bad", "This cannot be created", error);
  if (!plans) return note("Planning…");
  return [
    plans.map(previewOf),
    plans.every(one => !one.error) && h("p", {},
      button("Create", () => confirm(plans, () => act(attempt)), { class: "primary", "aria-disabled": String(Boolean(isBusy)) })),
  ];
}

/** Each change drops the attempt, so Create sends what is shown. @type {(what: Creation, ...intro: Content[]) => Content} */
export function creation({ title, fields, propose, close }, ...intro) {
  const state = local(title, () => /** @type {{ entered: Choices, attempt?: Attempt }} */ ({ entered: {} }));
  const { entered, attempt } = state;
  const shown = fields(entered);
  const choices = choicesOf(shown, entered);
  const change = (/** @type {Choices} */ part) => set(state, { entered: { ...state.entered, ...part }, attempt: undefined });
  // A key and Enter may both come before the next drawing.
  const submit = () => plan(state.attempt = { resources: [] }, () => propose(choicesOf(fields(state.entered), state.entered)));
  return h("div", { class: "columns" },
    card(title, intro,
      form(shown, choices, change, submit, [
        h("button", { class: !attempt?.plans && "primary" }, "Show plan"),
        button("Cancel", () => close([]), { class: "link" }),
      ]),
      attempt?.resources[0] && h("pre", { role: "group", "aria-label": "YAML" }, attempt.resources.map(yaml).join("---\n"))),
    card("Plan", h("div", { class: "stack", "aria-live": "polite" },
      outcome(attempt, planned => create(planned, () => propose(choices), close)))));
}
