// @ts-check
/**
 * Says what really happened, from two snapshots of a cluster. Uses no code of the prediction, and
 * takes the reasons of waiting pods from the scheduler and the nodes. Pure.
 */

/**
 * @typedef {{ pods: readonly any[], workloads: readonly any[], claims: readonly any[], volumes: readonly any[] }} Snapshot
 *   Workloads include replica sets, and have a `kind`.
 * @typedef {object} RealWorkload
 * @property {string[]} created Nodes of the new pods; `none` for a pod without one.
 * @property {string[]} removed
 * @property {number} placed
 * @property {number} completed
 * @property {[number, number]} ready Before and after.
 * @property {number} wanted
 * @property {boolean} isPlacedByRules Whether the rules leave the scheduler no choice.
 */

const PINNING_LABEL = "kubernetes.io/hostname";
const NODES = 3;

/** The changed workloads, by `namespace kind/name`. @param {Snapshot} before @param {Snapshot} after */
export function observeWorkloads(before, after) {
  const all = [...before.workloads, ...after.workloads];
  const keys = new Set([
    ...[...before.pods, ...after.pods].map((pod) => topOwnerOf(pod, all)),
    ...all.map((one) => topOwnerOf(one, all)),
  ]);
  /** @type {Map<string, RealWorkload>} */
  const changed = new Map();
  for (const key of keys) {
    const podsOf = (/** @type {Snapshot} */ { pods }) =>
      pods.filter((pod) => topOwnerOf(pod, all) === key);
    const [old, now] = [podsOf(before), podsOf(after)];
    const [oldActive, active] = [old.filter(isActive), now.filter(isActive)];
    const completed = now.filter(
      (pod) => pod.status.phase === "Succeeded" && !find(old, pod)?.status.phase.startsWith("Succ"),
    );
    const created = [...active, ...completed].filter((pod) => !find(old, pod));
    const removed = oldActive.filter((pod) => !find(active, pod));
    const placed = active.filter(
      (pod) => pod.spec.nodeName && find(old, pod) && !find(old, pod).spec.nodeName,
    ).length;
    const ready = /** @type {[number, number]} */ ([
      old.filter(isReady).length,
      now.filter(isReady).length,
    ]);
    const wanted = wantedBy(key, after) ?? active.length;
    const isSame = ready[0] === ready[1] && wanted === (wantedBy(key, before) ?? oldActive.length);
    if (isSame && created.length + removed.length + placed === 0) continue;
    const isPlacedByRules =
      created.every((pod) => hasOnePlace(pod, before)) ||
      (removed.length + placed === 0 && fillsAllNodes(active));
    changed.set(key, {
      created: created.map(nodeOf),
      removed: removed.map(nodeOf),
      placed,
      completed: completed.length,
      ready,
      wanted,
      isPlacedByRules,
    });
  }
  return changed;
}

/** Unready pods that are new or were ready, with the words of their node or the scheduler. @param {Snapshot} before @param {Snapshot} after */
export function observeWaiting(before, after) {
  return after.pods
    .filter((pod) => isActive(pod) && !isReady(pod))
    .filter((pod) => !find(before.pods, pod) || isReady(find(before.pods, pod)))
    .map(({ metadata, status }) => ({
      name: /** @type {string} */ (metadata.name),
      reason: [
        ...(status.conditions ?? []).filter(
          (/** @type {any} */ one) => one.type === "PodScheduled",
        ),
        ...(status.containerStatuses ?? []).map((/** @type {any} */ one) => one.state?.waiting),
      ]
        .map((one) => `${one?.reason ?? ""} ${one?.message?.split(" preemption:")[0] ?? ""}`)
        .join(" ")
        .trim(),
    }));
}

/** The claims and volumes that are gone or being deleted, as `namespace kind/name`. @param {Snapshot} before @param {Snapshot} after */
export function observeDeletedData(before, after) {
  const living = dataOf(after);
  return [...dataOf(before)].flatMap(([uid, name]) => (living.has(uid) ? [] : name)).toSorted();
}

/** Names by UID. @param {Snapshot} snapshot @returns {Map<string, string>} */
function dataOf({ claims, volumes }) {
  const living = [...claims, ...volumes].filter(({ metadata }) => !metadata.deletionTimestamp);
  return new Map(
    living.map(({ metadata: { uid, namespace, name } }) => [
      uid,
      namespace ? `${namespace} persistentvolumeclaim/${name}` : `persistentvolume/${name}`,
    ]),
  );
}

/** Whether a new replica set or job lacks pods that the API server refuses. @param {Snapshot} before @param {Snapshot} after */
export function hasRefusedPods(before, after) {
  return after.workloads.some((one) => {
    if (find(before.workloads, one)) return false;
    const { kind, spec, status = {} } = one;
    if (kind === "Job") return !spec.suspend && !status.active && !status.succeeded;
    return kind === "ReplicaSet" && (status.replicas ?? 0) < spec.replicas;
  });
}

/** Whether the scheduler, a node or a controller has yet to react. @param {Snapshot} snapshot */
export function isBusy({ pods, workloads }) {
  const isPodBusy = (/** @type {any} */ { metadata, spec, status }) =>
    metadata.deletionTimestamp !== undefined ||
    (spec.nodeName
      ? status.phase === "Pending" &&
        !/ConfigError/.test(JSON.stringify(status.containerStatuses ?? []))
      : !status.conditions?.length);
  const isBehind = (/** @type {any} */ { kind, metadata, status }) =>
    kind !== "Job" && (status?.observedGeneration ?? 0) < metadata.generation;
  return pods.some(isPodBusy) || workloads.some(isBehind);
}

/** Equal for snapshots in which the same pods are in the same state, and the same data exists. @param {Snapshot} snapshot */
export function signatureOf(snapshot) {
  return snapshot.pods
    .map((pod) => [pod.metadata.uid, nodeOf(pod), isReady(pod), pod.status.phase].join())
    .concat([...dataOf(snapshot).keys()])
    .toSorted()
    .join();
}

/** @param {any} object @param {readonly any[]} workloads @returns {string} */
function topOwnerOf(object, workloads) {
  const { namespace, name, ownerReferences: [owner] = [] } = object.metadata;
  const parent = owner && workloads.find(({ metadata }) => metadata.uid === owner.uid);
  if (parent) return topOwnerOf(parent, workloads);
  return `${namespace} ${(owner?.kind ?? object.kind ?? "Pod").toLowerCase()}/${owner?.name ?? name}`;
}

/** @param {string} key @param {Snapshot} snapshot @returns {number | undefined} */
function wantedBy(key, { workloads }) {
  const found = workloads.find(
    ({ kind, metadata }) => key === `${metadata.namespace} ${kind.toLowerCase()}/${metadata.name}`,
  );
  return found?.kind === "DaemonSet" ? found.status.desiredNumberScheduled : found?.spec.replicas;
}

/** Whether the pod has no node, or could only get this one. @param {any} pod @param {Snapshot} before */
function hasOnePlace({ metadata, spec }, { claims }) {
  const hasBoundClaim = (spec.volumes ?? []).some(
    (/** @type {any} */ { persistentVolumeClaim: used }) =>
      claims.some(
        (one) =>
          one.metadata.namespace === metadata.namespace &&
          one.metadata.name === used?.claimName &&
          one.spec.volumeName,
      ),
  );
  const isDaemon = metadata.ownerReferences?.[0]?.kind === "DaemonSet";
  return (
    !spec.nodeName || isDaemon || hasBoundClaim || spec.nodeSelector?.[PINNING_LABEL] !== undefined
  );
}

/** Whether pods that must keep apart are on every node. @param {readonly any[]} pods */
function fillsAllNodes(pods) {
  const placed = pods.filter(({ spec }) => spec.nodeName && spec.affinity?.podAntiAffinity);
  return placed.length === NODES;
}

/** @param {readonly any[]} objects @param {any} wanted */
function find(objects, wanted) {
  return objects.find(({ metadata }) => metadata.uid === wanted.metadata.uid);
}

/** @param {any} pod @returns {string} */
function nodeOf({ spec }) {
  return spec.nodeName || "none";
}

/** @param {any} pod */
function isActive({ status }) {
  return status.phase !== "Succeeded" && status.phase !== "Failed";
}

/** @param {any} pod */
function isReady({ status }) {
  return (status.conditions ?? []).some(
    (/** @type {any} */ one) => one.type === "Ready" && one.status === "True",
  );
}
