// Reads the newest messages of a topic, within limits that keep the page alive.

import { spawnKafka } from "../lib/api.js";

/** @import { Resource } from "./types.js" */
/**
 * @typedef {{ partition: number, offset: number, timestamp?: number, key?: string | null, keyBase64?: string,
 *   value?: string | null, valueBase64?: string }} Message
 * @typedef {{ rows: Message[], depth: number, problem?: string }} Sample
 */

const MESSAGES_MAX = 1000;
const LETTERS_MAX = 8_000_000;

/** @type {(cluster: Resource, topic: string, depth: number, end: AbortSignal) => Promise<Sample & { isCut: boolean }>} */
async function read(cluster, topic, depth, end) {
  const process = spawnKafka(cluster, ["consume", "--from", `-${depth}`, "--max", `${MESSAGES_MAX + 1}`], [topic]);
  const stop = () => process.close("cancelled");
  let text = "";
  let problem;
  end.addEventListener("abort", stop);
  try {
    await process.stream((/** @type {string} */ part) => {
      text += part;
      if (text.length > LETTERS_MAX) stop();
    });
  } catch (/** @type {any} */ error) {
    problem = error.message;
  }
  const rows = text.split("\n").slice(0, -1).map(line => JSON.parse(line)).reverse();
  return { rows, depth, problem, isCut: text.length > LETTERS_MAX || rows.length > MESSAGES_MAX };
}

/** @type {(cluster: Resource, topic: string, partitions: { leader?: number }[], end: AbortSignal) => Promise<Sample>} */
export async function newestMessages(cluster, topic, partitions, end) {
  // The last offset may be the marker of a transaction, so at least two are read.
  const depth = Math.max(2, Math.min(20, Math.floor(MESSAGES_MAX / partitions.length)));
  // millctl would wait for a leader.
  if (partitions.every(({ leader }) => leader === undefined)) return { rows: [], depth, problem: "No partition has a leader." };
  let sample = await read(cluster, topic, depth, end);
  if (!sample.isCut) return sample;
  // A partition comes oldest first, so a cut drops the newest. Fewer offsets may fit.
  while (sample.isCut && sample.depth > 1 && !end.aborted) sample = await read(cluster, topic, Math.ceil(sample.depth / 4), end);
  const which = sample.isCut ? "The messages" : "Older messages";
  return { ...sample, problem: `${which} are too many or too large for this page. Use millctl kafka consume.` };
}
