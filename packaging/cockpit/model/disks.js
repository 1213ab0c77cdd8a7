// How full a node's disk is. Pure.

/** @import { Claim } from "./types.js" */

/**
 * The fuller of a claim and its file system, because either can run out. Hosts do not measure claims with many files.
 * @type {(claim: Claim) => { label: string, used: number, size: number } | undefined}
 */
export const diskUse = ({ used = NaN, size, capacity = NaN, available = NaN, ephemeral }) => [
  { label: ephemeral ? "Ephemeral disk" : "Disk", used, size },
  { label: "File system", used: capacity - available, size: capacity },
].filter(use => use.used >= 0 && use.size > 0).sort((a, b) => b.used / b.size - a.used / a.size)[0];
