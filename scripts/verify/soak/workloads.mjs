// @ts-check
/** The workloads that both checks run, and the proof that a cluster still works. */
import assert from "node:assert/strict";
import { once } from "node:events";
import http from "node:http";
import https from "node:https";
import { TEST_IMAGE } from "../../../packages/node/src/agent/runtime/cri/testing/test-images.ts";
import { addressOf, CONTROL_PLANE, waitUntil } from "./cluster.mjs";

/** @typedef {import("./cluster.mjs").Cluster} Cluster */

export const HOLDER_PORT = 8080;
const REQUEST_MS = 10_000;

/** @param {string} script @param {object} [container] */
export const podSpec = (script, container) => ({
  terminationGracePeriodSeconds: 1,
  containers: [{ name: "main", image: TEST_IMAGE, command: ["sh", "-c", script], ...container }],
});

/** A deployment with its service. @param {string} name @param {number} replicas */
export const webApp = (name, replicas) => [
  {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name },
    spec: {
      replicas,
      selector: { matchLabels: { app: name } },
      template: {
        metadata: { labels: { app: name } },
        spec: podSpec("hostname | tee /tmp/index.html; exec httpd -f -h /tmp"),
      },
    },
  },
  {
    apiVersion: "v1",
    kind: "Service",
    metadata: { name },
    spec: { selector: { app: name }, ports: [{ port: 80 }] },
  },
];

const SOURCES = [
  { serviceAccountToken: { path: "token", expirationSeconds: 600 } },
  { clusterTrustBundle: { name: "sagong.dev:pod-identity:ca", path: "ca.crt" } },
  {
    podCertificate: {
      signerName: "sagong.dev/pod-identity",
      keyType: "ECDSAP256",
      credentialBundlePath: "pod.crt",
    },
  },
];

/** A pod on each node that serves its own tokens and certificates. */
const HOLDER = {
  apiVersion: "apps/v1",
  kind: "DaemonSet",
  metadata: { name: "holder" },
  spec: {
    selector: { matchLabels: { app: "holder" } },
    template: {
      metadata: { labels: { app: "holder" } },
      spec: {
        ...podSpec(`exec httpd -f -p ${HOLDER_PORT} -h /var/run/secrets`, {
          volumeMounts: [{ name: "own", mountPath: "/var/run/secrets/own" }],
        }),
        hostNetwork: true,
        volumes: [{ name: "own", projected: { sources: SOURCES } }],
      },
    },
  },
};

const INGRESS = {
  apiVersion: "networking.k8s.io/v1",
  kind: "Ingress",
  metadata: { name: "probe" },
  spec: { defaultBackend: { service: { name: "probe", port: { number: 80 } } } },
};

/** @param {Cluster} cluster */
export async function startWorkloads(cluster) {
  await cluster.client().apply([HOLDER, ...webApp("probe", cluster.names.length), INGRESS]);
  await proveHealth(cluster);
}

/** Needs a rollout, each ingress, and logs from each node through each API server. @param {Cluster} cluster */
export async function proveHealth(cluster) {
  for (const name of cluster.names)
    await waitUntil(`${name} is ready`, () => cluster.client().ready(`node/${name}`));
  await rollOut(cluster, "probe");
  for (const name of CONTROL_PLANE) {
    await waitUntil(`${name} serves logs and the ingress`, async () => {
      const client = cluster.client(name);
      for (const { metadata } of await client.pods.list({ labelSelector: "app=holder" }))
        await client.logs(`pod/${metadata.name}`);
      assert.match(await fetchText(`http://${addressOf(name)}:10080/`), /^probe-/);
    });
  }
}

/** @param {Cluster} cluster @param {string} name */
export async function rollOut(cluster, name) {
  const metadata = { annotations: { at: new Date().toISOString() } };
  await waitUntil(`${name} is rolled out`, async () => {
    await cluster.client().deployments.patch(name, { spec: { template: { metadata } } });
    await cluster.client().ready(`deployment/${name}`);
  });
}

/** Makes the nodes update the holders' volumes now, and not within a minute. @param {Cluster} cluster */
export async function touchHolders(cluster) {
  const annotations = { day: String(cluster.clock.days) };
  await waitUntil("the holders are annotated", async () => {
    const { pods } = cluster.client();
    for (const { metadata } of await pods.list({ labelSelector: "app=holder" }))
      await pods.patch(metadata.name ?? "", { metadata: { annotations } });
  });
}

/** Uses a new connection. @param {string} url @param {https.RequestOptions} [options] @returns {Promise<string>} */
export async function fetchText(url, options) {
  const { get } = url.startsWith("https:") ? https : http;
  const request = get(url, { ...options, agent: false, signal: AbortSignal.timeout(REQUEST_MS) });
  const [response] = await once(request, "response");
  request.on("error", (error) => response.destroy(error));
  const text = (await response.toArray()).join("");
  assert(response.statusCode === 200, `${url}: status ${response.statusCode}, expected 200`);
  return text;
}
