// @ts-check
/** Fills an API server with healthy apps. No controller or node runs, so this also writes their objects. */
import * as api from "@sagong/api";

/** @typedef {import("@sagong/client").ObjectClient} Client */

const REPLICAS = 10;
const PODS_PER_NODE = 50;
const APPS_IN_FLIGHT = 10;
const TIME = "2026-01-01T00:00:00Z";
const PORTS = [{ name: "http", port: 8080, protocol: "TCP" }];

/** @param {Client} client @param {{ pods: number, namespaces: number }} size */
export async function createApps(client, { pods, namespaces }) {
  const nodes = Math.ceil(pods / PODS_PER_NODE);
  const capacity = { cpu: "16", memory: "64Gi", pods: "110" };
  for (let i = 0; i < nodes; i++) {
    const name = `node-${i}`;
    const metadata = { name, labels: { "kubernetes.io/hostname": name } };
    const status = { capacity, allocatable: capacity, conditions: conditions("Ready") };
    await create(client, api.NODES, { metadata, status });
    await client.patch(api.NODES, { name }, { spec: { taints: null } }, { type: "merge" });
  }
  for (let i = 0; i < namespaces; i++) {
    const namespace = `team-${i}`;
    await client.create(api.NAMESPACES, { metadata: { name: namespace } });
    await client.create(api.SERVICE_ACCOUNTS, { metadata: { name: "default", namespace } });
    const metadata = { name: api.ROOT_CA_NAME, namespace };
    await client.create(api.CONFIG_MAPS, { metadata, data: { "ca.crt": "none" } });
  }
  let next = 0;
  const work = async () => {
    for (let index = next++; index < pods / REPLICAS; index = next++)
      await createApp(client, { index, namespace: `team-${index % namespaces}`, nodes });
  };
  await Promise.all(Array.from({ length: APPS_IN_FLIGHT }, work));
}

/** @param {Client} client @param {string} namespace */
export async function createBrokenObjects(client, namespace) {
  await create(client, api.PODS, {
    metadata: { namespace, name: "too-large" },
    spec: { containers: [{ name: "main", image: "web", resources: { requests: { cpu: "15" } } }] },
    status: { conditions: [{ type: "PodScheduled", status: "False", reason: "Unschedulable" }] },
  });
  const spec = { selector: { app: "wbe-0" }, ports: PORTS };
  await create(client, api.SERVICES, { metadata: { namespace, name: "misspelt" }, spec });
}

/** @param {string} namespace @param {string} name @param {string} image */
export function deploymentOf(namespace, name, image) {
  const labels = { app: name };
  const container = {
    name: "main",
    image,
    ports: [{ name: "http", containerPort: 8080 }],
    envFrom: [{ configMapRef: { name } }, { secretRef: { name } }],
    resources: { requests: { cpu: "100m", memory: "128Mi" } },
    readinessProbe: { httpGet: { path: "/ready", port: "http" } },
  };
  const template = { metadata: { labels }, spec: { containers: [container] } };
  const spec = { replicas: REPLICAS, selector: { matchLabels: labels }, template };
  return { apiVersion: "apps/v1", kind: "Deployment", metadata: { namespace, name }, spec };
}

/** @param {Client} client @param {{ index: number, namespace: string, nodes: number }} app */
async function createApp(client, { index, namespace, nodes }) {
  const [name, image] = [`web-${index}`, "registry.example/web:1"];
  const { metadata, spec } = deploymentOf(namespace, name, image);
  await client.create(api.CONFIG_MAPS, { metadata, data: { MODE: "fast" } });
  await client.create(api.SECRETS, { metadata, stringData: { KEY: name } });
  const counts = { replicas: REPLICAS, readyReplicas: REPLICAS, availableReplicas: REPLICAS };
  const status = { ...counts, observedGeneration: 1 };
  const annotations = { "deployment.kubernetes.io/revision": "1" };
  const deployment = await create(client, api.DEPLOYMENTS, {
    metadata: { ...metadata, annotations },
    spec,
    status: { ...status, updatedReplicas: REPLICAS, conditions: conditions("Available") },
  });
  const labels = { app: name, "pod-template-hash": "a" };
  const template = { ...spec.template, metadata: { labels } };
  const set = await create(client, api.REPLICA_SETS, {
    metadata: { ...ownedBy(deployment, "a"), labels, annotations },
    spec: { ...spec, selector: { matchLabels: labels }, template },
    status: { ...status, fullyLabeledReplicas: REPLICAS },
  });
  const state = { running: { startedAt: TIME } };
  const container = { name: "main", image, imageID: image, ready: true, restartCount: 0, state };
  const pods = Array.from({ length: REPLICAS }, (_, i) => {
    const n = index * REPLICAS + i;
    return create(client, api.PODS, {
      metadata: { ...ownedBy(set, String(i)), labels },
      spec: { ...template.spec, nodeName: `node-${n % nodes}` },
      status: {
        phase: "Running",
        podIP: `10.${128 + (n >> 16)}.${(n >> 8) & 255}.${n & 255}`,
        conditions: conditions("PodScheduled", "Initialized", "ContainersReady", "Ready"),
        containerStatuses: [container],
      },
    });
  });
  await createService(client, metadata, await Promise.all(pods));
}

/** @param {Client} client @param {{ namespace: string, name: string }} metadata @param {readonly any[]} pods */
async function createService(client, metadata, pods) {
  const spec = { selector: { app: metadata.name }, ports: PORTS };
  const service = await create(client, api.SERVICES, { metadata, spec });
  const addresses = pods.map((pod) => ({
    ip: pod.status.podIP,
    nodeName: pod.spec.nodeName,
    targetRef: { kind: "Pod", ...api.keyOf(pod), uid: pod.metadata.uid },
  }));
  await create(client, api.ENDPOINTS, { metadata, subsets: [{ addresses, ports: PORTS }] });
  const labels = {
    "kubernetes.io/service-name": metadata.name,
    "endpointslice.kubernetes.io/managed-by": "endpointslice-controller.k8s.io",
  };
  const ready = { ready: true, serving: true, terminating: false };
  await create(client, api.ENDPOINT_SLICES, {
    metadata: { ...ownedBy(service, "a"), labels },
    addressType: "IPv4",
    ports: PORTS,
    endpoints: addresses.map(({ ip, ...pod }) => ({ ...pod, addresses: [ip], conditions: ready })),
  });
}

/** @param {Client} client @param {api.Resource} resource @param {any} object */
async function create(client, resource, { status, ...object }) {
  const created = await client.create(resource, object);
  const options = /** @type {const} */ ({ type: "merge", subresource: "status" });
  if (status) await client.patch(resource, api.keyOf(object), { status }, options);
  return { ...created, apiVersion: api.apiVersionOf(resource), kind: resource.kind, status };
}

/** @param {any} owner @param {string} suffix */
function ownedBy({ apiVersion, kind, metadata: { namespace, name, uid } }, suffix) {
  const ownerReferences = [{ apiVersion, kind, name, uid, controller: true }];
  return { namespace, name: `${name}-${suffix}`, ownerReferences };
}

/** @param {...string} types */
function conditions(...types) {
  return types.map((type) => ({ type, status: "True", lastTransitionTime: TIME }));
}
