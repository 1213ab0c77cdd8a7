// Edits of specs that are not applied yet. They outlast a change of tab and a restart of the daemon.

import { call, pathOf, retryOn, viewPath } from "../lib/api.js";
import { redraw, set } from "../lib/live.js";

/** @import { Preview, Resource } from "./types.js" */
/** @typedef {{ text: string, hasSecrets: boolean, source: string, resource: Resource }} Draft */
/**
 * @typedef {object} Edit  Each keystroke makes a new one, so a plan always belongs to its text.
 * @property {Draft} base what the user began with
 * @property {string} text
 * @property {boolean} [isBusy]
 * @property {string} [error]
 * @property {{ spec: Record<string, any>, plans: Preview[] }} [planned]
 */

/** @type {Map<string, Edit>} */
const edits = new Map();

/** @type {(draft: Draft) => Edit | undefined} */
export const editOf = draft => edits.get(pathOf(draft.resource));

/** @type {(draft: Draft) => void} */
export function discard(draft) {
  edits.delete(pathOf(draft.resource));
  redraw();
}

/** @type {(draft: Draft, text: string) => void} */
export function change(draft, text) {
  const base = editOf(draft)?.base ?? draft;
  if (text === base.text) return discard(draft);
  edits.set(pathOf(draft.resource), { base, text });
  redraw();
}

/** @type {(edit: Edit) => Promise<void>} */
export async function plan(edit) {
  set(edit, { isBusy: true, error: undefined, planned: undefined });
  try {
    // The daemon answers 503 while it takes a fresh look at the cluster.
    const planned = await retryOn(503, () => call("POST", viewPath(edit.base.resource, "draft"), edit.text));
    set(edit, { isBusy: false, planned });
  } catch (/** @type {any} */ error) {
    set(edit, { isBusy: false, error: `${error.line ? `Line ${error.line}: ` : ""}${error.message}` });
  }
}

/** @type {(edit: Edit, current: Resource) => boolean} */
export const isOutdated = ({ base: { resource } }, { metadata }) =>
  metadata.uid !== resource.metadata.uid || metadata.generation !== resource.metadata.generation;

/** @type {(edit: Edit) => Promise<void>} */
export async function apply(edit) {
  const path = viewPath(edit.base.resource, "spec");
  const { uid, generation } = edit.base.resource.metadata;
  // The text is sent, not the parsed spec: JavaScript would round numbers such as 9223372036854775807.
  await call("PUT", `${path}?uid=${uid}&generation=${generation}`, edit.text);
  discard(edit.base);
}
