// What a new spec loses, as the daemon's plans tell it. Pure.

/** @import { Preview } from "./types.js" */

/** @type {(plans: Preview[]) => string[]} */
export const lossesOf = plans => plans.flatMap(plan => plan.losses ?? []).map(loss => loss.message);
