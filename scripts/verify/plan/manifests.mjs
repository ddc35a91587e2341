// @ts-check
/** The manifests of the generated applications. Pods are host processes. Pure. */

/**
 * @typedef {{ apiVersion: string, kind: string, metadata: { name: string, namespace?: string,
 *   ownerReferences?: readonly { name: string }[] },
 *   [field: string]: unknown }} Manifest
 * @typedef {object} App
 * @property {string} name Has no dash, so that the name of a pod shows its workload.
 * @property {string} namespace
 * @property {"Deployment" | "StatefulSet" | "DaemonSet" | "Job" | "Pod"} kind
 * @property {number} [replicas]
 * @property {number} [version]
 * @property {number} [port] The program listens on it.
 * @property {string} [cpu]
 * @property {string} [key] Key of the config map `settings` that the pods use.
 * @property {boolean} [restartsOnChange]
 * @property {boolean} [recreates] Whether the old pods end before the new ones begin.
 * @property {string} [waitFor]
 * @property {string} [claim]
 * @property {object} [retention] The retention policy of a stateful set's claims.
 * @property {boolean} [isSuspended]
 * @property {string[]} [command]
 * @property {object} [pod] More fields of the pods' spec.
 */

export const HOSTNAME = "kubernetes.io/hostname";
export const ZONE = "topology.kubernetes.io/zone";

/** Starts in a few milliseconds, unlike Node. */
const LISTENER = [
  "perl",
  "-MSocket",
  "-e",
  "socket(S, PF_INET, SOCK_STREAM, 0); bind(S, sockaddr_in($ENV{PORT}, inet_aton($ENV{POD_IP}))) or die; listen(S, 5); sleep",
];
const API_VERSIONS = { Job: "batch/v1", Pod: "v1" };

/** @param {string} type `apiVersion kind` @param {string} place `namespace/name` or `name` @param {object} [fields] @returns {Manifest} */
export function manifest(type, place, fields = {}) {
  const [apiVersion = "", kind = ""] = type.split(" ");
  const [name = "", namespace] = place.split("/").toReversed();
  return { apiVersion, kind, metadata: { name, ...(namespace && { namespace }) }, ...fields };
}

/** @param {App} app @returns {Manifest} */
export function workload(app) {
  const { name, namespace, kind, replicas = 1 } = app;
  const labels = { app: name };
  const annotations = app.waitFor ? { "sagong.dev/wait-for": app.waitFor } : {};
  const template = { metadata: { labels, annotations }, spec: podSpec(app) };
  const selected = { selector: { matchLabels: labels }, template };
  const specs = {
    Deployment: { ...selected, replicas, ...(app.recreates && { strategy: { type: "Recreate" } }) },
    StatefulSet: {
      ...selected,
      replicas,
      serviceName: name,
      volumeClaimTemplates: [CLAIM],
      persistentVolumeClaimRetentionPolicy: app.retention,
    },
    DaemonSet: selected,
    Job: { parallelism: replicas, suspend: app.isSuspended ?? false, template },
    Pod: template.spec,
  };
  const own = app.restartsOnChange ? { "sagong.dev/restart-on-change": "true" } : {};
  const metadata = { name, namespace, labels, annotations: own };
  const apiVersion = kind === "Job" || kind === "Pod" ? API_VERSIONS[kind] : "apps/v1";
  return { apiVersion, kind, metadata, spec: specs[kind] };
}

export const CLAIM = {
  metadata: { name: "data" },
  spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Mi" } } },
};

/** @param {App} app */
function podSpec({ kind, version = 1, port, cpu, key, claim, command, pod }) {
  const env = [
    { name: "VERSION", value: String(version) },
    { name: "POD_IP", valueFrom: { fieldRef: { fieldPath: "status.podIP" } } },
    ...(port ? [{ name: "PORT", value: String(port) }] : []),
    ...(key
      ? [{ name: "SETTING", valueFrom: { configMapKeyRef: { name: "settings", key } } }]
      : []),
  ];
  const hasData = claim !== undefined || kind === "StatefulSet";
  const container = {
    name: "main",
    image: "host",
    command: command ?? (port ? LISTENER : ["sleep", "100000"]),
    env,
    ...(port && { ports: [{ name: "http", containerPort: port }] }),
    ...(cpu && { resources: { requests: { cpu } } }),
    ...(hasData && { volumeMounts: [{ name: "data", mountPath: "/data" }] }),
  };
  return {
    terminationGracePeriodSeconds: 1,
    containers: [container],
    ...(claim && { volumes: [{ name: "data", persistentVolumeClaim: { claimName: claim } }] }),
    ...(kind === "Job" && { restartPolicy: "Never" }),
    ...pod,
  };
}

/** @param {string} app */
export function onePerNode(app) {
  const term = { labelSelector: { matchLabels: { app } }, topologyKey: HOSTNAME };
  return {
    affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } },
  };
}

/** @param {string} app */
export function spreadEvenly(app) {
  const rule = { maxSkew: 1, topologyKey: HOSTNAME, whenUnsatisfiable: "DoNotSchedule" };
  return { topologySpreadConstraints: [{ ...rule, labelSelector: { matchLabels: { app } } }] };
}

/** @param {string} namespace @param {{ app: string, port: number, targetPort: number | string }} service */
export function service(namespace, { app, port, targetPort }) {
  const spec = { selector: { app }, ports: [{ name: "http", port, targetPort }] };
  return manifest("v1 Service", `${namespace}/web`, { spec });
}

/** @param {string} namespace @param {{ name: string, port: number, className: string }} backend */
export function ingress(namespace, { name, port, className }) {
  const backend = { service: { name, port: { number: port } } };
  const http = { paths: [{ path: "/", pathType: "Prefix", backend }] };
  const spec = { ingressClassName: className, rules: [{ host: `${namespace}.localhost`, http }] };
  return manifest("networking.k8s.io/v1 Ingress", `${namespace}/web`, { spec });
}

/** @param {string} namespace @param {readonly object[]} rules */
export function networkPolicy(namespace, rules) {
  const spec = {
    podSelector: { matchLabels: { app: "web" } },
    policyTypes: ["Ingress"],
    ingress: rules,
  };
  return manifest("networking.k8s.io/v1 NetworkPolicy", `${namespace}/web`, { spec });
}

/** The load never decides: the target is out of reach, and scaling down is off. @param {string} namespace @param {number} min @param {number} max */
export function autoscaler(namespace, min, max) {
  const target = { type: "AverageValue", averageValue: "100" };
  const spec = {
    scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "elastic" },
    minReplicas: min,
    maxReplicas: max,
    metrics: [{ type: "Resource", resource: { name: "cpu", target } }],
    behavior: { scaleDown: { selectPolicy: "Disabled" } },
  };
  return manifest("autoscaling/v2 HorizontalPodAutoscaler", `${namespace}/elastic`, { spec });
}

/** @param {string} namespace @param {boolean} suspend */
export function cronJob(namespace, suspend) {
  const template = { spec: podSpec({ name: "yearly", namespace, kind: "Job" }) };
  const spec = { schedule: "0 0 29 2 *", suspend, jobTemplate: { spec: { template } } };
  return manifest("batch/v1 CronJob", `${namespace}/yearly`, { spec });
}

/** @param {number} version @param {number} replicas @param {string} condition */
export function composeProject(version, replicas, condition) {
  const common = {
    image: "host",
    stop_grace_period: "1s",
    environment: { VERSION: String(version) },
  };
  const sleeper = { ...common, command: ["sleep", "100000"], restart: "always" };
  const healthcheck = { test: ["CMD", "true"], interval: "60s" };
  const depends_on = {
    store: { condition },
    migrate: { condition: "service_completed_successfully" },
  };
  const services = {
    store: { ...sleeper, environment: {}, healthcheck },
    migrate: { ...common, command: ["true"], depends_on: ["store"] },
    site: { ...sleeper, depends_on, deploy: { replicas } },
  };
  return JSON.stringify({ name: "blog", services });
}
