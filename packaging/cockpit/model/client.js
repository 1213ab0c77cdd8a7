// The settings with which a Java client connects as a user. They contain the certificates, so they need no other file. Pure.

import { decoded } from "../lib/format.js";

/** @import { Resource } from "./types.js" */
/** @typedef {{ name: string, tls: boolean, login?: string, bootstrapServers?: string, certificates?: string[] }} Listener */

/** Joins spec and status. @type {(cluster: Resource) => Listener[]} */
export const listenersOf = ({ spec, status }) => (spec?.kafka?.listeners ?? []).map((/** @type {any} */ one) => ({
  ...status?.listeners?.find((/** @type {Listener} */ { name }) => name === one.name),
  name: one.name, tls: one.tls, login: one.authentication?.type,
}));

/** @type {(cluster: Resource, user: Resource) => string} */
export const fileCommands = (cluster, { metadata, status }) =>
  [[status?.secret, metadata.name], [`${cluster.metadata.name}-cluster-ca-cert`, "ca"]]
    .map(([secret, folder]) => `millctl secret get ${secret} -n ${metadata.namespace} -o ./${folder}`).join("\n");

/** Java reads properties as Latin-1. @type {(value: string) => string} */
const escaped = value => value.trim().replaceAll("\\", "\\\\")
  .replace(/[^\n -~]/g, letter => `\\u${letter.charCodeAt(0).toString(16).padStart(4, "0")}`)
  .replaceAll("\n", "\\n\\\n  ");

/** `secret` is the data of the user's Secret. @type {(listener: Listener, secret: Record<string, string>) => string} */
export function clientSettings({ tls, login, bootstrapServers, certificates }, secret) {
  const credentials = login === "tls" ? {
    "security.protocol": "SSL",
    "ssl.keystore.type": "PEM",
    "ssl.keystore.certificate.chain": decoded(secret["user.crt"]),
    "ssl.keystore.key": decoded(secret["user.key"]),
  } : {
    "security.protocol": tls ? "SASL_SSL" : "SASL_PLAINTEXT",
    "sasl.mechanism": "SCRAM-SHA-512",
    "sasl.jaas.config": decoded(secret["sasl.jaas.config"]),
  };
  const trust = certificates && { "ssl.truststore.type": "PEM", "ssl.truststore.certificates": certificates.join("\n") };
  return Object.entries({ "bootstrap.servers": bootstrapServers, ...credentials, ...trust })
    .map(([key, value]) => `${key}=${escaped(value ?? "")}\n`).join("");
}
