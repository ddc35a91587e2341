// @ts-check
/**
 * The objects that `npm run bench -- console` shows: pods that no node runs, deployments and warnings.
 * Their statuses change as if a kubelet and the controllers reported them.
 */
import { pod } from "../api/api-loads.mjs";

/** @typedef {import("../api/api-client.mjs").ApiClient} ApiClient */

const NAMESPACES = 50;
const DEPLOYMENTS_PER_NAMESPACE = 2;
const CREATES_IN_FLIGHT = 64;
/** Maximum number of unanswered changes. At this limit the server cannot keep up, and the rate falls. */
const CHANGES_IN_FLIGHT = 100;
const TICK_MS = 50;
/** Attempts to create an object. A busy machine causes some timeouts. */
const ATTEMPTS_MAX = 10;
const MERGE_PATCH = { "content-type": "application/merge-patch+json" };

const namespaceOf = (/** @type {number} */ i) => `team-${i % NAMESPACES}`;
const podPath = (/** @type {number} */ i) => `/api/v1/namespaces/${namespaceOf(i)}/pods/web-${i}`;
const deploymentPath = (/** @type {number} */ i) =>
  `/apis/apps/v1/namespaces/${namespaceOf(i)}/deployments/web-${Math.floor(i / NAMESPACES)}`;

/** Namespace and name of a pod that changes every second. */
export const WATCHED_POD = { namespace: namespaceOf(0), name: "web-0" };

/** Creates everything. @param {ApiClient} client @param {number} pods */
export async function createObjects(client, pods) {
  await repeat(NAMESPACES, (i) => {
    const body = JSON.stringify({ metadata: { name: namespaceOf(i) } });
    return create(client, "/api/v1/namespaces", body);
  });
  await repeat(NAMESPACES * DEPLOYMENTS_PER_NAMESPACE, (i) => {
    const [folder, name] = splitPath(deploymentPath(i));
    return create(client, folder, deployment(name));
  });
  await repeat(pods, (i) => {
    const [folder, name] = splitPath(podPath(i));
    return create(client, folder, pod(name));
  });
}

/** @param {ApiClient} client @param {string} path @param {string} body */
async function create(client, path, body) {
  for (let attempt = 1; ; attempt++) {
    try {
      return await client.send(path, { method: "POST", body });
    } catch (error) {
      // An attempt that timed out may have succeeded.
      if (attempt > 1 && String(error).includes(": 409 ")) return 0;
      if (attempt === ATTEMPTS_MAX || !isTimeout(error)) throw error;
    }
  }
}

function isTimeout(/** @type {unknown} */ error) {
  return String(error).includes(": 504 ");
}

/**
 * Splits a path into its folder and its name.
 * @param {string} path
 * @returns {[string, string]}
 */
function splitPath(path) {
  const end = path.lastIndexOf("/");
  return [path.slice(0, end), path.slice(end + 1)];
}

/**
 * Changes pods at a steady rate. Every second, one change goes to the watched pod, and one
 * deployment also changes and gets a warning.
 */
export class PodChangeLoad {
  #client;
  #pods;
  #perSecond;
  #beganMs = performance.now();
  #inFlight = 0;
  #started = 0;
  #seconds = 0;
  /** @type {unknown} */
  #failure;
  #timer;
  /** Number of pods whose change was acknowledged. */
  done = 0;

  /** @param {ApiClient} client @param {{ pods: number, perSecond: number }} load */
  constructor(client, { pods, perSecond }) {
    this.#client = client;
    this.#pods = pods;
    this.#perSecond = perSecond;
    this.#timer = setInterval(() => this.#catchUp(), TICK_MS);
  }

  /** Throws if a change was refused. Timeouts only lower the rate. */
  check() {
    if (this.#failure) throw this.#failure;
  }

  async stop() {
    clearInterval(this.#timer);
    while (this.#inFlight > 0) await new Promise((resolve) => setTimeout(resolve, TICK_MS));
  }

  #catchUp() {
    const seconds = (performance.now() - this.#beganMs) / 1_000;
    while (this.#started < seconds * this.#perSecond && this.#inFlight < CHANGES_IN_FLIGHT) {
      const i = this.#started++;
      // The step has no common factor with the number of pods, so every pod gets its turn.
      const index = i % this.#perSecond === 0 ? 0 : (i * 7_919) % this.#pods;
      void this.#patch(`${podPath(index)}/status`, podStatus(i)).then((isDone) => {
        this.done += Number(isDone);
      });
    }
    for (; this.#seconds < Math.floor(seconds); this.#seconds++) this.#changeDeployment();
  }

  #changeDeployment() {
    const i = this.#seconds;
    const path = deploymentPath(i % (NAMESPACES * DEPLOYMENTS_PER_NAMESPACE));
    void this.#patch(path, { spec: { replicas: 2 + (i % 7) } });
    void this.#patch(`${path}/status`, { status: { replicas: 2, readyReplicas: i % 3 } });
    void this.#send(`/api/v1/namespaces/${namespaceOf(i)}/events`, {
      method: "POST",
      body: JSON.stringify(warning(i, splitPath(path)[1])),
    });
  }

  /** @param {string} path @param {object} change */
  #patch(path, change) {
    return this.#send(path, {
      method: "PATCH",
      body: JSON.stringify(change),
      headers: MERGE_PATCH,
    });
  }

  /** @param {string} path @param {import("../api/api-client.mjs").Request} request */
  async #send(path, request) {
    this.#inFlight++;
    try {
      await this.#client.send(path, request);
      return true;
    } catch (error) {
      if (!isTimeout(error)) this.#failure ??= error;
      return false;
    } finally {
      this.#inFlight--;
    }
  }
}

/** The container runs, crashes and starts again. @param {number} i */
function podStatus(i) {
  const isReady = i % 3 !== 0;
  const state = isReady
    ? { running: { startedAt: new Date().toISOString() }, waiting: null }
    : { waiting: { reason: "CrashLoopBackOff", message: "back-off 40s" }, running: null };
  const container = { name: "main", ready: isReady, restartCount: i % 100, state };
  return {
    status: {
      phase: "Running",
      podIP: `10.1.${i % 200}.${i % 250}`,
      conditions: [{ type: "Ready", status: isReady ? "True" : "False" }],
      containerStatuses: [{ ...container, image: "registry.example/web:1.2.3", imageID: "" }],
    },
  };
}

/** @param {string} name */
function deployment(name) {
  const labels = { app: name };
  const containers = [{ name: "main", image: "registry.example/web:1.2.3" }];
  return JSON.stringify({
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name, labels },
    spec: {
      replicas: 2,
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { containers } },
    },
  });
}

/** @param {number} i @param {string} name of the deployment */
function warning(i, name) {
  const time = new Date().toISOString();
  return {
    metadata: { name: `${name}.${i}` },
    involvedObject: { apiVersion: "apps/v1", kind: "Deployment", namespace: namespaceOf(i), name },
    type: "Warning",
    reason: "FailedCreate",
    message: `pods "${name}-${i}" is forbidden: exceeded quota`,
    firstTimestamp: time,
    lastTimestamp: time,
    count: 1,
  };
}

/** @param {number} count @param {(i: number) => Promise<unknown>} act */
async function repeat(count, act) {
  let next = 0;
  const worker = async () => {
    while (next < count) await act(next++);
  };
  await Promise.all(Array.from({ length: CREATES_IN_FLIGHT }, worker));
}
