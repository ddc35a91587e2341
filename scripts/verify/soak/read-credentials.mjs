// @ts-check
/** Finds a cluster's certificates and tokens: in files, at ports, in pods and in config maps. */
import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { readdirSync, readFileSync } from "node:fs";
import { connect } from "node:tls";
import { addressOf, CONTROL_PLANE } from "./cluster.mjs";
import { fetchText, HOLDER_PORT } from "./workloads.mjs";

/**
 * @typedef {import("./cluster.mjs").Cluster} Cluster
 * @typedef {{ name: string, startMs: number, endMs: number }} Credential
 */

const NODE_PORTS = { "node agent": 10_250 };
const CONTROL_PLANE_PORTS = {
  ...NODE_PORTS,
  "store clients": 2379,
  "store peers": 2380,
  "API server": 6443,
  "controller manager": 10_257,
  scheduler: 10_259,
  ingress: 10_443,
};
const POD_CERTIFICATES = ["kubernetes.io/serviceaccount/ca.crt", "own/ca.crt", "own/pod.crt"];
const POD_TOKENS = ["kubernetes.io/serviceaccount/token", "own/token"];
const CONFIG_MAPS = {
  "cluster-info": "kube-public",
  "extension-apiserver-authentication": "kube-system",
};
const HANDSHAKE_MS = 10_000;

/** Rejects if a server does not answer, or a token is refused. @param {Cluster} cluster */
export async function readCredentials(cluster) {
  /** @type {Credential[]} */
  const found = [];
  for (const name of cluster.names) found.push(...(await readPod(name)));
  for (const name of cluster.names)
    found.push(...readFiles(cluster, name), ...(await readPorts(name)));
  for (const [name, namespace] of Object.entries(CONFIG_MAPS)) {
    const { data = {} } = await cluster.client().configMaps.get(name, { namespace });
    found.push(...parseCertificates(`configmap ${name}`, Object.values(data).join("\n")));
  }
  return found;
}

/** @param {Cluster} cluster @param {string} name */
function readFiles(cluster, name) {
  const folder = cluster.dataDir(name);
  const files = readdirSync(folder).flatMap((entry) =>
    entry === "pki"
      ? readdirSync(`${folder}/pki`, { recursive: true, encoding: "utf8" }).map(
          (file) => `pki/${file}`,
        )
      : entry,
  );
  return files
    .filter((file) => /(\.crt|kubeconfig)$/.test(file))
    .flatMap((file) =>
      parseCertificates(`${name}: file ${file}`, readFileSync(`${folder}/${file}`, "utf8")),
    );
}

/** @param {string} name */
async function readPorts(name) {
  const ports = CONTROL_PLANE.includes(name) ? CONTROL_PLANE_PORTS : NODE_PORTS;
  const found = [];
  for (const [server, port] of Object.entries(ports)) {
    const socket = connect({ host: addressOf(name), port, rejectUnauthorized: false });
    try {
      await once(socket, "secureConnect", { signal: AbortSignal.timeout(HANDSHAKE_MS) });
      found.push(
        ...parseCertificates(`${name}: port of ${server}`, String(socket.getPeerX509Certificate())),
      );
    } finally {
      socket.destroy();
    }
  }
  return found;
}

/** @param {string} name */
async function readPod(name) {
  const url = `http://${addressOf(name)}:${HOLDER_PORT}`;
  const found = [];
  for (const file of POD_CERTIFICATES)
    found.push(...parseCertificates(`${name}: pod ${file}`, await fetchText(`${url}/${file}`)));
  for (const file of POD_TOKENS) {
    const token = await fetchText(`${url}/${file}`);
    const ca = await fetchText(`${url}/${POD_CERTIFICATES[0]}`);
    const headers = { authorization: `Bearer ${token}` };
    await fetchText(`https://${addressOf("a")}:6443/api?with=${name}/${file}`, { ca, headers });
    const { iat, exp } = JSON.parse(Buffer.from(token.split(".")[1] ?? "", "base64url").toString());
    found.push({ name: `${name}: pod ${file}`, startMs: iat * 1_000, endMs: exp * 1_000 });
  }
  return found;
}

/** @param {string} place @param {string} text PEM or a kubeconfig @returns {Credential[]} */
function parseCertificates(place, text) {
  const decoded = text.replaceAll(/LS0tLS1CRUdJTi[\w+/=]+/g, (base64) => atob(base64));
  const pems = decoded.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g);
  assert(pems, `${place} has no certificate`);
  const all = pems.map((pem) => {
    const { subject, validFrom, validTo } = new X509Certificate(pem);
    const name = `${place} (${subject.replaceAll("\n", ", ")})`;
    return { name, startMs: Date.parse(validFrom), endMs: Date.parse(validTo) };
  });
  // A bundle may keep a renewed authority until it expires.
  return all.filter(
    (one) => !all.some(({ name, endMs }) => name === one.name && endMs > one.endMs),
  );
}
