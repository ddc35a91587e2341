// @ts-check
/**
 * A day of an ordinary cluster as writes of its API server: ten nodes with two hundred pods, ten
 * cron jobs that run every ten minutes, and ten rollouts per hour in working hours. Leases are four
 * fifths of the writes.
 */

export const NODES = 10;
const PODS = 200;
const CRON_JOBS = 10;
const DAY_SECONDS = 86_400;
const STEP_SECONDS = 10;
const EVENT_SECONDS = 3_600;

/**
 * @typedef {{ metadata: { name: string } & Record<string, unknown> } & Record<string, unknown>} StoredObject
 * @typedef {{ key: string, object?: StoredObject }} Write a write without an object is a deletion
 */

/** @returns {Generator<{ second: number, writes: Write[] }>} the writes of each ten seconds */
export function* ordinaryDay() {
  for (let node = 0; node < NODES; node++) yield { second: 0, writes: [nodeStatus(node, 0)] };
  yield { second: 0, writes: Array.from({ length: PODS }, (_, i) => pod(`web-${i}`, 0, 4)) };
  /** @type {Map<number, Write[]>} writes by second */
  const later = new Map();
  const at = (/** @type {number} */ second, /** @type {Write} */ write) => {
    const step = second - (second % STEP_SECONDS);
    later.set(step, [...(later.get(step) ?? []), write]);
  };
  for (let second = STEP_SECONDS; second < DAY_SECONDS; second += STEP_SECONDS) {
    const writes = leaseRenewals(second);
    for (let node = 0; node < NODES; node++)
      if ((second + node * 30) % 300 === 0) writes.push(nodeStatus(node, second));
    for (let job = 0; job < CRON_JOBS; job++)
      if ((second + job * 60) % 600 === 0) runPod(`job-${job}-${second}`, second, at);
    const isWorkingHour = second > DAY_SECONDS / 3 && second < (2 * DAY_SECONDS) / 3;
    if (isWorkingHour && second % 360 === 0) runRollout(second, at);
    yield { second, writes: [...writes, ...(later.get(second) ?? [])] };
    later.delete(second);
  }
}

/**
 * Lease renewals: every ten seconds for nodes, every two seconds for the two components with leader
 * election.
 */
function leaseRenewals(/** @type {number} */ second) {
  const names = Array.from({ length: NODES }, (_, i) => `kube-node-lease/node-${i}`);
  for (const name of ["kube-scheduler", "kube-controller-manager"])
    for (let renewal = 0; renewal < 5; renewal++) names.push(`kube-system/${name}`);
  return names.map((name) => ({
    key: `/leases/${name}`,
    object: object(name, { spec: { holderIdentity: name, renewTime: time(second) } }),
  }));
}

/** Creates, runs and deletes a pod, with its events. */
function runPod(
  /** @type {string} */ name,
  /** @type {number} */ second,
  /** @type {(second: number, write: Write) => void} */ at,
) {
  for (let phase = 0; phase < 6; phase++) at(second + phase * 10, pod(name, second, phase));
  at(second + 70, { key: `/pods/default/${name}` });
  for (const reason of [
    "Scheduled",
    "Pulled",
    "Created",
    "Started",
    "SuccessfulCreate",
    "Killing",
  ]) {
    const key = `/events/default/${name}.${reason}`;
    const content = { reason, message: `${reason} ${name}`, count: 1, lastTimestamp: time(second) };
    at(second + 10, { key, object: object(`${name}.${reason}`, { ...content, type: "Normal" }) });
    at(second + EVENT_SECONDS, { key });
  }
}

/** Replaces ten pods one after another, with the updates of the deployment's status. */
function runRollout(
  /** @type {number} */ second,
  /** @type {(second: number, write: Write) => void} */ at,
) {
  for (let i = 0; i < 10; i++) {
    runPod(`web-${second}-${i}`, second + i * 10, at);
    for (const name of ["deployments", "replicasets"]) {
      const spec = { replicas: 10, template: podSpec("web") };
      const status = { replicas: 10, readyReplicas: i, observedGeneration: second };
      at(second + i * 10, { key: `/${name}/default/web`, object: object("web", { spec, status }) });
    }
  }
}

function nodeStatus(/** @type {number} */ node, /** @type {number} */ second) {
  const kinds = ["MemoryPressure", "DiskPressure", "PIDPressure", "Ready"];
  const images = Array.from({ length: 30 }, (_, i) => ({
    names: [`registry.example.com/team-${i}/service@sha256:${hex(i * 7919)}`],
    sizeBytes: 40_000_000 + i * 12_345,
  }));
  const conditions = kinds.map((type) => ({
    type,
    status: type === "Ready" ? "True" : "False",
    lastHeartbeatTime: time(second),
    lastTransitionTime: time(0),
    reason: `Kubelet${type}`,
    message: `kubelet has told its ${type}`,
  }));
  const capacity = { cpu: "8", memory: "32Gi", pods: "110" };
  const name = `node-${node}`;
  return {
    key: `/minions/${name}`,
    object: object(name, { status: { capacity, conditions, images } }),
  };
}

/** @returns {Write} */
function pod(
  /** @type {string} */ name,
  /** @type {number} */ second,
  /** @type {number} */ phase,
) {
  const conditions = ["Initialized", "Ready", "ContainersReady", "PodScheduled"].map((type, i) => ({
    type,
    status: i < phase ? "True" : "False",
    lastTransitionTime: time(second + i),
  }));
  const status = { phase: phase < 3 ? "Pending" : "Running", conditions, podIP: `10.0.0.${phase}` };
  return { key: `/pods/default/${name}`, object: object(name, { spec: podSpec(name), status }) };
}

function podSpec(/** @type {string} */ name) {
  const env = Array.from({ length: 12 }, (_, i) => ({ name: `SETTING_${i}`, value: `value-${i}` }));
  const resources = { requests: { cpu: "100m", memory: "128Mi" }, limits: { memory: "256Mi" } };
  const image = `registry.example.com/shop/${name.split("-", 1)[0]}:1.42`;
  return { containers: [{ name: "main", image, env, resources }], restartPolicy: "Always" };
}

/** @returns {StoredObject} */
function object(/** @type {string} */ name, /** @type {Record<string, unknown>} */ content) {
  const uid = `${hex(name.length * 104_729).slice(0, 8)}-${hex(hash(name)).slice(0, 27)}`;
  return { metadata: { name, uid, creationTimestamp: time(0), labels: { app: name } }, ...content };
}

function time(/** @type {number} */ second) {
  return `${new Date(Date.UTC(2026, 0, 1) + second * 1_000).toISOString().slice(0, 19)}Z`;
}

function hash(/** @type {string} */ text) {
  let value = 7;
  for (const character of text) value = (value * 31 + character.charCodeAt(0)) % 2_147_483_647;
  return value;
}

/** Hexadecimal text that looks random and is the same in every run. */
function hex(/** @type {number} */ seed) {
  let [value, text] = [seed + 1, ""];
  while (text.length < 64) {
    value = (value * 48_271) % 2_147_483_647;
    text += value.toString(16).padStart(8, "0");
  }
  return text.slice(0, 64);
}
