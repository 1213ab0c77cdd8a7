// The topics in Kafka, joined with the KafkaTopic resources.

import { h } from "../lib/dom.js";
import { bytes, duration } from "../lib/format.js";
import { memo } from "../lib/live.js";
import { linkTo } from "../lib/route.js";
import { fromKafka, members, verdicts } from "../model/sources.js";
import { resourceVerdict, topicVerdict } from "../model/verdict.js";
import { card, explained, loaded, note, state } from "../widgets/parts.js";
import { table } from "../widgets/table.js";
import { editLink } from "./editor.js";
import { topicCreation } from "./new-member.js";
import { topicPage } from "./topic.js";
import { trafficOf } from "./traffic.js";

/** @import { Content } from "../lib/dom.js" */
/** @import { Resource, Verdict, Verdicts } from "../model/types.js" */
/**
 * @typedef {{ name: string, partitions?: number, replicas?: number, config?: Record<string, string>,
 *   resource?: Resource, verdict?: Verdict, size?: number, bytesPerSecond?: number }} Topic
 */

/** @type {(found: Topic[], resources: Resource[], states?: Verdicts, traffic?: Record<string, any>[]) => Topic[]} */
function join(found, resources, states, traffic) {
  const measured = new Map(traffic?.map(({ name, size, bytesPerSecond }) => [name, { size, bytesPerSecond }]));
  const byName = new Map(found.map(topic =>
    [topic.name, { ...topic, ...measured.get(topic.name), verdict: states && topicVerdict(states, topic.name) }]));
  const managed = resources.map(resource => {
    const name = resource.spec?.topicName ?? resource.metadata.name;
    // Kafka lists nothing during an outage. A resource with an id has a topic there.
    const verdict = states && resource.status?.topicId ? topicVerdict(states, name) : undefined;
    return { verdict, ...byName.get(name), name, resource };
  });
  for (const { name } of managed) byName.delete(name);
  return [...managed, ...byName.values()];
}

/** In milliseconds. @type {(topic: Topic) => number | undefined} */
function retention({ config }) {
  const ms = Number(config?.["retention.ms"]);
  return Number.isNaN(ms) ? undefined : ms < 0 ? Infinity : ms;
}

/** @type {(topic: Topic) => Content} */
function showRetention(topic) {
  const ms = retention(topic);
  if (ms === undefined) return topic.partitions ? note("Default") : "–";
  return ms === Infinity ? "Unlimited" : duration(ms / 1000);
}

/** A ready resource says nothing about the data, so it gets no colour. @type {(resource: Resource) => Content} */
function showResource({ status }) {
  const verdict = resourceVerdict(status);
  return verdict.tone === "good" ? note(verdict.label) : explained(verdict);
}

/** @type {(cluster: Resource, item: string) => Content} */
export function topics(cluster, item) {
  if (item) return topicPage(cluster, item);
  const found = fromKafka(cluster, ["topics", "list"]);
  const resources = members(cluster, "kafkatopics");
  const states = verdicts(cluster);
  const traffic = trafficOf(cluster).data?.topics;
  const data = memo("topics", [found.data, resources.data, states.data, traffic],
    () => found.data && join(found.data, resources.data ?? [], states.data, traffic));
  // Kafka's own list is much smaller, so it is shown without waiting for the resources.
  const none = resources.data ? "None" : "Loading…";
  /** @type {(topic: Topic) => string} */
  const key = topic => topic.resource?.metadata.uid ?? topic.name;
  const error = found.error ?? resources.error ?? states.error;
  return [topicCreation(cluster, { data, error }), card("Topics", loaded({ data, error }, rows => table("topics", rows, key, [
    { title: "Name", value: topic => topic.name, show: ({ name }) => h("a", { href: linkTo(cluster, "topics", name) }, name) },
    { title: "Verdict", value: ({ verdict }) => verdict?.label, show: ({ verdict }) => verdict ? state(verdict) : "–" },
    { title: "Partitions", value: topic => topic.partitions, isNumber: true },
    { title: "Replicas", value: topic => topic.replicas, isNumber: true },
    { title: "Size", value: topic => topic.size, show: ({ size }) => size === undefined ? "–" : bytes(size), isNumber: true },
    {
      title: "Written",
      value: topic => topic.bytesPerSecond,
      show: ({ bytesPerSecond }) => bytesPerSecond === undefined ? "–" : `${bytes(bytesPerSecond)}/s`,
      isNumber: true,
    },
    { title: "Retention", value: retention, show: showRetention, isNumber: true },
    {
      title: "Resource",
      value: ({ resource }) => resource ? resourceVerdict(resource.status).label : none,
      show: ({ resource }) => resource ? showResource(resource) : note(none),
    },
    { title: "Spec", show: ({ resource, name }) => resource ? editLink(cluster, resource, "Edit", `Edit ${name}`) : "–" },
  ])))];
}
