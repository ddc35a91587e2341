// @ts-check
/**
 * The everyday work of a small team on a cluster: rollouts, scaling, settings, jobs, short-lived
 * namespaces, custom resources, watches and reads. Each action repeats at its own interval.
 */

/** @typedef {import("../../../packages/orchestrator/dist/client/index.js").ClusterClient} ClusterClient */

const SECOND_MS = 1_000;
const READY = { timeoutMs: 120 * SECOND_MS };
const LARGE_SETTINGS_BYTES = 200_000;
const SMALL_SETTINGS_BYTES = 1_000;
const REPLICAS_MAX = 4;
const WIDGET = { apiVersion: "soak.example.com/v1", kind: "Widget", plural: "widgets" };

/** @param {readonly string[]} command */
const podSpec = (command) => ({
  terminationGracePeriodSeconds: 1,
  containers: [{ name: "main", image: "host", command }],
});

/** @param {string} name @param {number} replicas */
const deployment = (name, replicas) => ({
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name },
  spec: {
    replicas,
    selector: { matchLabels: { app: name } },
    template: {
      metadata: { labels: { app: name } },
      spec: podSpec(["sh", "-c", "while :; do date; sleep 2; done"]),
    },
  },
});

/** @param {string} name @param {number} seconds */
const job = (name, seconds) => ({
  apiVersion: "batch/v1",
  kind: "Job",
  metadata: { name },
  spec: {
    ttlSecondsAfterFinished: 30,
    template: { spec: { ...podSpec(["sleep", String(seconds)]), restartPolicy: "Never" } },
  },
});

const SETUP = [
  deployment("web", 2),
  deployment("steady", 1),
  {
    apiVersion: "v1",
    kind: "Service",
    metadata: { name: "web" },
    spec: { selector: { app: "web" }, ports: [{ port: 80 }] },
  },
  { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "settings" } },
  { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "large-settings" } },
  {
    apiVersion: "batch/v1",
    kind: "CronJob",
    metadata: { name: "report" },
    spec: { schedule: "* * * * *", jobTemplate: { spec: job("report", 1).spec } },
  },
  {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: "widgets.soak.example.com" },
    spec: {
      group: "soak.example.com",
      scope: "Namespaced",
      names: { plural: "widgets", singular: "widget", kind: "Widget" },
      versions: [
        {
          name: "v1",
          served: true,
          storage: true,
          schema: {
            openAPIV3Schema: {
              type: "object",
              properties: { spec: { type: "object", properties: { size: { type: "integer" } } } },
            },
          },
        },
      ],
    },
  },
];

/**
 * Actions by name: their interval, and what they do in their nth round.
 * @type {Readonly<Record<string, { everyMs: number, act: (cluster: ClusterClient, n: number) => Promise<unknown> }>>}
 */
const ACTIONS = {
  rollout: {
    everyMs: 60 * SECOND_MS,
    act: async (cluster, n) => {
      const annotations = { round: String(n) };
      await cluster.deployments.patch("web", { spec: { template: { metadata: { annotations } } } });
      await cluster.ready("deployment/web", READY);
    },
  },
  scale: {
    everyMs: 25 * SECOND_MS,
    act: (cluster, n) =>
      cluster.deployments.patch("web", { spec: { replicas: 1 + (n % REPLICAS_MAX) } }),
  },
  settings: {
    everyMs: SECOND_MS,
    act: (cluster, n) =>
      cluster.configMaps.patch("settings", { data: { text: text(n, SMALL_SETTINGS_BYTES) } }),
  },
  "large settings": {
    everyMs: 20 * SECOND_MS,
    act: (cluster, n) =>
      cluster.configMaps.patch("large-settings", { data: { text: text(n, LARGE_SETTINGS_BYTES) } }),
  },
  job: {
    everyMs: 30 * SECOND_MS,
    act: (cluster, n) => cluster.apply(job(`import-${n}`, 2)),
  },
  namespace: {
    everyMs: 60 * SECOND_MS,
    act: async (cluster, n) => {
      const namespace = `preview-${n}`;
      await cluster.apply({ apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } });
      await cluster.apply(deployment("app", 1), { namespace });
      await cluster.ready("deployment/app", { namespace, ...READY });
      await cluster.namespaces.delete(namespace);
    },
  },
  "custom resource": {
    everyMs: 5 * SECOND_MS,
    act: async (cluster, n) => {
      const name = `widget-${n % 20}`;
      const { apiVersion, kind } = WIDGET;
      await cluster.apply({ apiVersion, kind, metadata: { name }, spec: { size: n } });
    },
  },
  watch: {
    everyMs: 15 * SECOND_MS,
    act: async (cluster) => {
      const pods = await cluster.pods.informer();
      await new Promise((resolve) => setTimeout(resolve, 5 * SECOND_MS));
      await pods.close();
    },
  },
  read: {
    everyMs: 2 * SECOND_MS,
    act: (cluster) =>
      Promise.all([cluster.pods.list(), cluster.events.list(), cluster.deployments.get("web")]),
  },
  logs: { everyMs: 10 * SECOND_MS, act: (cluster) => cluster.logs("deployment/steady") },
};

/**
 * Repeats all actions until the signal aborts. A round that takes longer than its interval delays
 * the next one.
 * @param {ClusterClient} cluster
 * @param {{ signal: AbortSignal, onFailure: (action: string, error: unknown) => void }} options
 * @returns {Promise<number>} number of finished actions
 */
export async function churn(cluster, { signal, onFailure }) {
  await cluster.apply(SETUP);
  await Promise.all(["web", "steady"].map((name) => cluster.ready(`deployment/${name}`, READY)));
  let done = 0;
  /** @param {string} name @param {typeof ACTIONS[string]} action */
  const repeat = async (name, { everyMs, act }) => {
    for (let n = 1; !signal.aborted; n++) {
      const begunMs = performance.now();
      try {
        await act(cluster, n);
        done++;
      } catch (error) {
        if (!signal.aborted) onFailure(name, error);
      }
      await pause(begunMs + everyMs - performance.now(), signal);
    }
  };
  await Promise.all(Object.entries(ACTIONS).map(([name, action]) => repeat(name, action)));
  return done;
}

/** Text that differs in each round. @param {number} n @param {number} bytes */
function text(n, bytes) {
  return `${n} `.repeat(Math.ceil(bytes / `${n} `.length)).slice(0, bytes);
}

/** @param {number} ms @param {AbortSignal} signal @returns {Promise<void>} */
function pause(ms, signal) {
  return new Promise((resolve) => {
    if (signal.aborted) return resolve();
    const end = () => {
      clearTimeout(timer);
      signal.removeEventListener("abort", end);
      resolve();
    };
    const timer = setTimeout(end, Math.max(0, ms));
    signal.addEventListener("abort", end);
  });
}
