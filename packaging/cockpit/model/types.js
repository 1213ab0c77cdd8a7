// The parts of the daemon's answers that the page reads.

/**
 * @typedef {"good" | "busy" | "warn" | "bad" | "idle"} Tone
 * @typedef {{ tone: Tone, label: string, reason?: string }} Verdict
 * @typedef {{ type: string, status: string, reason?: string, message?: string }} Condition
 * @typedef {{ token: string, reason: string, loss: string, approvedBy?: string }} Approval
 * @typedef {{ conditions?: Condition[], verdict?: { state: string, message: string, details?: string }, approvals?: Approval[],
 *   [field: string]: any }} Status
 * @typedef {{ entities: Record<string, string>, others: string }} Verdicts  The states of a cluster's topics.
 * @typedef {{ verb: string, text: string, waits: string[] }} PlanLine
 * @typedef {{ claim: string, size: number, used?: number, capacity?: number, available?: number, ephemeral: boolean }} Claim
 * @typedef {{ time: number, type: string, reason: string, message: string, count?: number }} ClusterEvent
 */

/**
 * @typedef {object} Resource
 * @property {string} kind
 * @property {{ name: string, namespace?: string, uid: string, resourceVersion: string, generation: number,
 *   labels?: Record<string, string>, annotations?: Record<string, string>, deletionTimestamp?: string }} metadata
 * @property {Record<string, any>} [spec]
 * @property {Status} [status]
 */

/**
 * @typedef {object} ClusterNode
 * @property {string} name
 * @property {string} role
 * @property {string} state
 * @property {boolean} ready
 * @property {string[]} [duties]
 * @property {boolean} [leads]
 * @property {string} [runBy]
 * @property {string} [host]
 * @property {string} [waits]
 * @property {boolean} [staysDown] its whole cluster is stopped on request
 * @property {string} [interrupts] what clients lose while it is down
 * @property {string} [message]
 * @property {Claim[]} [storage]
 */

/**
 * @typedef {object} Procedure
 * @property {string} kind
 * @property {string} title
 * @property {string} phase
 * @property {string[]} phases
 * @property {string} [message]
 * @property {boolean} [isPaused]
 * @property {boolean} [isUndoing]
 * @property {boolean} [needsFinish]
 * @property {boolean} [awaitsFinish]
 * @property {string} [noWayBack]
 * @property {string[]} [holdsUp]
 */

/**
 * @typedef {object} Description
 * @property {Procedure[]} [procedures]
 * @property {ClusterNode[]} nodes
 * @property {PlanLine[]} summary
 * @property {ClusterEvent[]} events
 * @property {Status} [status]
 * @property {string} [survival]
 * @property {{ kind: string, namespace: string, name: string }[]} [awaiting] resources in it with an open approval
 */

/**
 * @typedef {object} Preview
 * @property {string} resource
 * @property {string} [procedure]
 * @property {PlanLine[]} summary
 * @property {{ verb: string, subject: string }[]} steps
 * @property {{ message: string }[]} warnings
 * @property {{ reason: string, message: string }[]} [losses]
 * @property {{ message: string }[]} [risks] cautions, and the gravest of the warnings
 * @property {string} [error]
 */

export {};
