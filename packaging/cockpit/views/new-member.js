// The choices for a new topic or user of a cluster.

import { listPath } from "../lib/api.js";
import { h } from "../lib/dom.js";
import { local, set, watch } from "../lib/live.js";
import { listenersOf } from "../model/client.js";
import { newTopic, newUser } from "../model/proposals.js";
import { description } from "../model/sources.js";
import { button, note } from "../widgets/parts.js";
import { creation } from "./create.js";
import { LOGINS, NAME } from "./new-cluster.js";

/** @import { Content } from "../lib/dom.js" */
/** @import { Live } from "../lib/live.js" */
/** @import { Choices } from "../model/proposals.js" */
/** @import { Resource } from "../model/types.js" */
/** @import { Field } from "../widgets/form.js" */

/** A button that gives way to the form. @type {(noun: string, view: (close: () => void) => Content) => Content} */
function offer(noun, view) {
  const state = local(`offer of a ${noun}`, () => ({ isOpen: false }));
  return state.isOpen ? view(() => set(state, { isOpen: false }))
    : h("p", {}, button(`Create a ${noun}`, () => set(state, { isOpen: true }), { class: "primary" }));
}

/** @type {(cluster: Resource, entered: Choices) => Field[]} */
function topicFields(cluster, { cleanup }) {
  const nodes = description(cluster).data?.nodes ?? [];
  const brokers = nodes.filter(node => node.role === "kafka" && (node.duties?.includes("data") ?? true)).length;
  const number = { type: "number", min: 1 };
  const hint = "Empty for the cluster's default";
  const days = { name: "days", label: "Retention in days", hint, input: { ...number, max: 100_000 } };
  return [
    {
      name: "name", label: "Name", hint: "Letters, digits, dots, dashes and underscores",
      input: { required: true, pattern: "[\\w.\\-]+" },
    },
    { name: "partitions", label: "Partitions", initial: "3", input: { ...number, required: true } },
    { name: "replicas", label: "Replicas", hint, input: { ...number, max: brokers || undefined } },
    { name: "cleanup", label: "Keeps", options: [["delete", "Messages for some time"], ["compact", "The last of each key"]] },
    ...cleanup === "compact" ? [] : [days],
  ];
}

/**
 * A resource would take over a topic that exists, and added partitions cannot be removed. So the name must be known to be free.
 * @type {(cluster: Resource, topics: Live<{ name: string }[]>) => Content}
 */
export const topicCreation = (cluster, { data, error }) => offer("topic", close => {
  const resources = watch(listPath("kafkatopics", cluster.metadata.namespace)).data ?? [];
  /** @param {Choices} choices */
  const propose = choices => {
    if (data?.some(topic => topic.name === choices.name)) throw new Error(`The topic ${choices.name} exists already.`);
    if (!data || error) throw new Error("The name may be taken: the list of topics is incomplete. Try again when Kafka answers.");
    return [newTopic(cluster, choices, resources.map(one => one.metadata.name))];
  };
  return creation({ title: "New topic", fields: entered => topicFields(cluster, entered), propose, close });
});

/** @type {Field[]} */
const RULES = [["writes", "Writes to the topic"], ["reads", "Reads the topic"], ["group", "Reads in the group"]]
  .map(([name, label]) => ({ name, label, hint: "Optional. A * at the end makes it a prefix" }));

/** @type {(cluster: Resource) => Content} */
export const userCreation = cluster => offer("user", close => {
  const accepted = LOGINS.filter(([type]) => listenersOf(cluster).some(listener => listener.login === type));
  const authorization = cluster.spec?.kafka?.authorization;
  const login = { name: "login", label: "Logs in with", options: accepted.length > 0 ? accepted : LOGINS };
  const fields = () => [NAME, login, ...authorization?.type === "simple" ? RULES : []];
  return creation({ title: "New user", fields, propose: choices => [newUser(cluster, choices)], close },
    accepted.length === 0 && note("No listener takes passwords or certificates yet. Add one under Spec."),
    !authorization && note("ACLs are off in this cluster, so each user may do everything."));
});
