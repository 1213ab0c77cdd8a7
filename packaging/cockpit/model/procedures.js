// What a user can ask of a cluster's long work. The rules are those of `millctl procedure`.

/** @import { Procedure } from "./types.js" */
/** @typedef {{ verb: string, value: string | null, text: string }} Choice  `value` is that of the annotation. */

export const PROCEDURE_ANNOTATION = "millrace.io/procedure";

/** @type {Record<string, string>} */
const FINISHES = {
  Migration: "millrace removes ZooKeeper. Afterwards run 'millctl procedure finish', which takes it out of the resource too.",
  Adoption: "millrace gives up the way back to the old supervisor.",
};

/** @type {Record<string, string>} */
const UNDOS = {
  Moves: "Unfinished moves are cancelled. Replicas that have moved stay where they are.",
  Migration: "The brokers restart with ZooKeeper, and the data of the controllers is deleted.",
  Adoption: "Each node restarts under its old supervisor.",
};

/** @type {(procedures: Procedure[], asked?: string) => Choice[]} */
export function choices(procedures, asked) {
  const undoes = asked === "undo" || asked === "cancel";
  const finishing = asked !== "finish" && procedures.find(one => one.awaitsFinish && !one.isUndoing);
  const undoable = !undoes && procedures.find(one => !one.noWayBack && !one.isUndoing);
  // The annotation has one value, so a pause would withdraw an undo.
  const mayPause = asked !== "pause" && procedures.some(one => !one.awaitsFinish) &&
    !(undoes && procedures.some(one => one.isUndoing));
  return [
    mayPause && { verb: "Pause", value: "pause", text: "The current batch, phase or node ends, and nothing further starts." },
    asked && asked !== "finish" && { verb: "Resume", value: null,
      text: undoes ? "The undo is withdrawn. Work that the resource still asks for begins again." : "The work goes on." },
    finishing && { verb: "Finish", value: "finish", text: `This cannot be undone. ${FINISHES[finishing.kind] ?? ""}` },
    undoable && { verb: "Undo", value: "undo",
      text: `${UNDOS[undoable.kind] ?? `millrace undoes ${undoable.title}.`} No such work begins until you resume.` },
  ].flatMap(choice => choice || []);
}
