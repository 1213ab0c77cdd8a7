// Edit a spec, see its plan, apply it.

import { operationPath, pluralOf } from "../lib/api.js";
import { h } from "../lib/dom.js";
import { local, pollPath, set } from "../lib/live.js";
import { linkTo } from "../lib/route.js";
import { apply, change, discard, editOf, isOutdated, plan } from "../model/edits.js";
import { lossesOf } from "../model/losses.js";
import { members } from "../model/sources.js";
import { ask } from "../widgets/dialog.js";
import { button, card, chooser, loaded, note, notice } from "../widgets/parts.js";
import { planLines } from "./plan.js";

/** @import { Content } from "../lib/dom.js" */
/** @import { Draft, Edit } from "../model/edits.js" */
/** @import { Preview, Resource } from "../model/types.js" */

/** @type {Record<string, string>} */
const TAB_OF_KIND = { KafkaTopic: "topics", KafkaUser: "users", KafkaConnector: "connectors" };

/** @type {(resource: Resource) => string} */
const itemOf = resource => `${pluralOf(resource)}/${resource.metadata.name}`;

/** @type {(cluster: Resource, resource: Resource | undefined, text: string, label?: string) => Content} */
export const editLink = (cluster, resource, text, label) =>
  resource ? h("a", { href: linkTo(cluster, "spec", itemOf(resource)), "aria-label": label }, text) : text;

/** @type {(cluster: Resource, edit: Edit, losses: string[]) => void} */
function confirm(cluster, edit, losses) {
  const { kind, metadata: { name } } = edit.base.resource;
  ask({
    title: `Apply the new spec of ${name}?`,
    text: "millrace begins with the plan at once.",
    verb: "Apply",
    deletes: { name, losses },
    act: async () => {
      await apply(edit);
      location.hash = linkTo(cluster, TAB_OF_KIND[kind]);
    },
  });
}

/** @type {(preview: Preview) => Content} */
export const previewOf = ({ resource, summary, losses = [], risks = [], warnings, error, procedure }) => [
  h("h3", {}, resource),
  losses.map(loss => notice("warn", "Loss", loss.message)),
  risks.map(risk => notice("warn", "Warning", risk.message)),
  error ? notice("bad", "This spec cannot be planned", error) : planLines(summary),
  procedure && note(`More steps follow as the procedure '${procedure}' runs.`),
  !error && !procedure && summary.length === 0 && note("No step is needed now."),
  warnings.filter(warning => !risks.some(risk => risk.message === warning.message))
    .map(warning => notice("warn", "Warning", warning.message)),
];

/** @type {(cluster: Resource, edit?: Edit) => Content} */
function outcome(cluster, edit) {
  if (edit?.error) return notice("bad", "There is no plan for this text", edit.error);
  if (!edit?.planned) return note(edit?.isBusy ? "Planning…" : "Edit the spec and choose Show plan. That changes nothing yet.");
  const { plans } = edit.planned;
  return [
    plans.length > 0 ? plans.map(previewOf) : note("No cluster is affected."),
    plans.every(one => !one.error) && h("p", {},
      button("Apply", () => confirm(cluster, edit, lossesOf(plans)), { class: "primary" })),
  ];
}

/** @type {(draft: Draft, edit?: Edit) => Content} */
function textField(draft, edit) {
  const view = local(`secrets of ${draft.resource.metadata.uid}`, () => ({ showsSecrets: false }));
  if ((edit?.base ?? draft).hasSecrets && !view.showsSecrets) {
    return [
      note("This spec contains a password, so it is hidden."),
      h("p", {}, button("Show the spec", () => set(view, { showsSecrets: true }))),
    ];
  }
  const readonly = draft.source !== "api";
  const origin = draft.source.startsWith("file:") ? draft.source.slice("file:".length) : "Kubernetes";
  const off = { "aria-disabled": String(!edit) };
  return [
    readonly && notice("idle", "Read-only", `This resource comes from ${origin}. Change it there.`),
    edit && isOutdated(edit, draft.resource) &&
      notice("warn", "Someone else has changed this spec", "Copy what you need, and discard your changes."),
    h("textarea", {
      "aria-label": "Spec as YAML", spellcheck: "false", autocapitalize: "off", wrap: "off", readonly,
      value: edit?.text ?? draft.text, oninput: event => change(draft, event.target.value),
    }),
    !readonly && h("div", { class: "row" },
      button("Show plan", () => edit && plan(edit), { ...off, class: !edit?.planned && "primary" }),
      button("Discard changes", () => discard(draft), { ...off, class: "link" })),
  ];
}

/** `item` is PLURAL/NAME, or empty for the cluster itself. @type {(cluster: Resource, item: string) => Content} */
export function editor(cluster, item) {
  const [plural, name = ""] = (item || itemOf(cluster)).split("/");
  const live = pollPath(operationPath(cluster, plural, name, "draft"));
  const pools = cluster.kind === "Kafka" ? members(cluster, "kafkanodepools").data ?? [] : [];
  const choices = [cluster, ...pools, live.data?.resource ?? cluster].map(resource =>
    ({ href: linkTo(cluster, "spec", itemOf(resource)), name: `${resource.kind} ${resource.metadata.name}` }));
  const current = linkTo(cluster, "spec", `${plural}/${name}`);
  const edit = live.data && editOf(live.data);
  return h("div", { class: "columns" },
    card("Spec",
      h("p", {}, chooser("Resource", choices.some(one => one.href === current) ? current : "", choices)),
      loaded(live, draft => textField(draft, edit))),
    card("Plan", h("div", { class: "stack", "aria-live": "polite" }, outcome(cluster, edit))));
}
