// @ts-check
/**
 * The objects of the benchmark. A namespace has 3,000 pods: half in deployments of 250, 40 %
 * in deployments of 30, and the rest in deployments of 5. Every second deployment has a service. Pure.
 */

/** @typedef {{ namespace: string, name: string, replicas: number, hasService: boolean }} App */

const PODS_PER_NAMESPACE = 3_000;
const [LARGE, MEDIUM, SMALL] = [250, 30, 5];
const PORT = 8080;

/** @param {number} pods @returns {App[]} apps whose replicas add up to `pods` */
export function planApps(pods) {
  return Array.from({ length: Math.ceil(pods / PODS_PER_NAMESPACE) }).flatMap((_, index) => {
    const namespace = `team-${index + 1}`;
    const sizes = sizesOf(Math.min(PODS_PER_NAMESPACE, pods - index * PODS_PER_NAMESPACE));
    return sizes.map((replicas, i) => ({
      namespace,
      name: `app-${index + 1}-${i + 1}`,
      replicas,
      hasService: i % 2 === 0,
    }));
  });
}

/** @param {number} pods of one namespace */
function sizesOf(pods) {
  const repeat = (/** @type {number} */ size, /** @type {number} */ room) =>
    Array.from({ length: Math.floor(room / size) }, () => size);
  const sizes = [...repeat(LARGE, pods / 2), ...repeat(MEDIUM, (pods * 2) / 5)];
  const rest = pods - sizes.reduce((sum, size) => sum + size, 0);
  return [...sizes, ...repeat(SMALL, rest), ...(rest % SMALL > 0 ? [rest % SMALL] : [])];
}

/** @param {App} app @returns {import("@sagong/api/gen/apps-v1").Deployment} */
export function deploymentOf(app) {
  const { namespace, name, replicas } = app;
  const labels = { app: name, tier: "web" };
  const container = {
    name: "main",
    image: imageOf(app, 1),
    ports: [{ name: "http", containerPort: PORT }],
    env: [
      { name: "APP_NAME", value: name },
      { name: "LOG_LEVEL", value: "info" },
      { name: "POD_NAME", valueFrom: { fieldRef: { fieldPath: "metadata.name" } } },
    ],
    resources: { requests: { cpu: "100m", memory: "128Mi" }, limits: { memory: "256Mi" } },
    readinessProbe: { httpGet: { path: "/ready", port: PORT } },
  };
  return {
    metadata: { namespace, name, labels },
    spec: {
      replicas,
      selector: { matchLabels: { app: name } },
      template: { metadata: { labels }, spec: { containers: [container] } },
    },
  };
}

/** @param {App} app @returns {import("@sagong/api/gen/core-v1").Service} */
export function serviceOf({ namespace, name }) {
  return {
    metadata: { namespace, name },
    spec: { selector: { app: name }, ports: [{ port: 80, targetPort: "http" }] },
  };
}

/** The strategic merge patch that starts a rolling update. @param {App} app */
export function updateOf(app) {
  return {
    spec: { template: { spec: { containers: [{ name: "main", image: imageOf(app, 2) }] } } },
  };
}

/** @param {App} app @param {number} version */
function imageOf({ name }, version) {
  return `registry.example/${name}:${version}`;
}
