// @ts-check
/** Compares the output of `plan` or `what-if` with what really happened. Pure. */
import {
  hasRefusedPods,
  observeDeletedData,
  observeWaiting,
  observeWorkloads,
} from "./observe.mjs";

/**
 * @typedef {import("../../../packages/insight/src/fork/index.ts").Outcome & { isComplete: boolean }} Outcome
 * @typedef {import("../../../packages/insight/src/why/index.ts").Answer} Answer
 * @typedef {{ code: number, outcome: Outcome }} Prediction
 * @typedef {import("./observe.mjs").Snapshot} Snapshot
 * @typedef {import("./read-holdings.mjs").Holdings} Holdings
 * @typedef {{ namespace: string, answers: readonly Answer[], holdings: Holdings, variables: Holdings,
 *   refusals: Map<string, { generation: number, message: string }> }} Health
 * @typedef {object} Applied
 * @property {boolean} isRefused Whether the server refused an object.
 * @property {number} unevicted Pods that a budget kept on the drained node.
 * @property {boolean} needsForce Whether kubectl refused the drain because of a pod without a controller.
 */

/** A reason of the scheduler or a node, and what the prediction must then say. @type {readonly [RegExp, RegExp][]} */
const REASONS = [
  [/SchedulingGated/, /waits until other workloads|depends on/],
  [/ConfigError/, /needs (?:the key \S+ of )?configmap/],
  [/persistentvolumeclaim .* not found|unbound immediate/, /persistentvolumeclaim\//],
  [/Insufficient cpu/, /enough cpu/],
  [/node affinity\/selector/, /nodeSelector|nodeAffinity/],
  [/anti-affinity/, /podAntiAffinity/],
  [/topology spread/, /topologySpreadConstraints/],
  [/untolerated taint/, /taint|cordoned/],
  [/were unschedulable/, /cordoned/],
  [/PersistentVolume's node affinity/, /volume/],
];

/**
 * Compares refusals, pods and completion. Returns the differences.
 * @param {Prediction} prediction
 * @param {{ before: Snapshot, after: Snapshot, applied: Applied }} real
 */
export function comparePods({ code, outcome }, { before, after, applied }) {
  const workloads = observeWorkloads(before, after);
  const waiting = observeWaiting(before, after);
  const blocked = (/** @type {RegExp} */ pattern) =>
    outcome.blocked.filter(({ text }) => pattern.test(text)).length;
  const isRefused = code === 1 || blocked(/would be refused/) > 0;
  const isComplete =
    !(applied.isRefused || applied.unevicted > 0 || applied.needsForce) &&
    waiting.length === 0 &&
    !hasRefusedPods(before, after) &&
    [...workloads.values()].every(({ ready, wanted }) => ready[1] >= wanted);
  return [
    ...differ("refusal", isRefused, applied.isRefused),
    ...differ("pods that stay on the node", blocked(/does not leave/), applied.unevicted),
    ...differ("refusal by kubectl", blocked(/without --force/) > 0, applied.needsForce),
    ...differ("completion", code !== 1 && outcome.isComplete, isComplete),
    ...differ("exit code 0 or 4", code === 0 || code === 4, isComplete),
    ...differ(
      "deleted data",
      outcome.breaks
        .filter(({ isLoss }) => isLoss)
        .map(nameOf)
        .toSorted(),
      observeDeletedData(before, after).filter(
        (name) =>
          !(name.startsWith("persistentvolume/") && outcome.unseen.includes("persistentvolumes")),
      ),
    ),
    ...compareWorkloads(outcome, workloads),
    ...compareWaiting(outcome, waiting),
  ];
}

/**
 * Compares `breaks` and `repairs` with the answers of `why` about the real cluster, and with
 * the rights and data that were really lost.
 * @param {Prediction} prediction
 * @param {{ before: Health, after: Health }} health
 */
export function compareProblems({ outcome }, { before, after }) {
  // Without the volumes, the output says that claims are not predicted.
  const counts = (/** @type {Answer} */ one) =>
    isProblem(one) &&
    !(
      one.subject?.type === "persistentvolumeclaims" && outcome.unseen.includes("persistentvolumes")
    );
  const [old, now] = [before.answers.filter(counts), after.answers.filter(counts)];
  const same = (/** @type {readonly Answer[]} */ all, /** @type {Answer} */ one) =>
    all.find((other) => nameOf(other) === nameOf(one));
  // Without a history, `why` cannot see that pods have old values in their variables.
  const subject = { type: "deployments.apps", namespace: after.namespace, name: "web" };
  const stale = { about: "deployment/web", subject, isWell: false, text: "has old values" };
  if (findLosers(before.variables, after.variables).length > 0 && !same(now, stale))
    now.push(stale);
  const breaks = now.filter(
    (one) => !same(old, one) || (one.field && one.field !== same(old, one)?.field),
  );
  const repairs = old.filter((one) => !same(now, one));
  const losers = findLosers(before.holdings, after.holdings);
  const visible = outcome.breaks.filter((one) => !one.isLoss && !isAboutNextPod(one));
  const differences = [
    ...differ(
      "breaks",
      visible.map(nameOf).toSorted(),
      [...breaks.map(nameOf), ...losers].toSorted(),
    ),
    ...compareNextPods(outcome, before.refusals, after.refusals),
    ...differ("repairs", outcome.repairs.map(nameOf).toSorted(), repairs.map(nameOf).toSorted()),
  ];
  const line = (/** @type {string} */ when) => (/** @type {Answer} */ one) =>
    `\n      ${when}: ${nameOf(one)} ${one.text} [${one.field ?? ""}]`;
  const details = [
    ...outcome.breaks.map(line("predicted")),
    ...old.map(line("before")),
    ...now.map(line("after")),
  ];
  return differences.map((text) => `${text}${details.join("")}`);
}

/**
 * A plan calls no webhook that it changes, and a full quota still admits a pod that replaces another.
 * @param {Outcome} outcome @param {Health["refusals"]} before @param {Health["refusals"]} after
 */
function compareNextPods({ breaks, blocked, waiting }, before, after) {
  const told = new Set([...breaks, ...blocked, ...waiting].map(nameOf));
  const missed = [...after].filter(([name, { generation, message }]) => {
    const old = before.get(name);
    const isNew = old?.generation === generation && old.message === "" && message !== "";
    return isNew && !told.has(name) && !/webhook|exceeded quota/.test(message);
  });
  const invented = breaks.filter(
    (one) => isAboutNextPod(one) && after.get(nameOf(one))?.message === "",
  );
  return [
    ...missed.map(
      ([name, { message }]) => `next pod of ${name}: predicted no refusal, real ${message}`,
    ),
    ...invented.map((one) => `next pod of ${nameOf(one)}: predicted a refusal, real none`),
  ];
}

/** @param {Answer} answer */
export function isAboutNextPod({ text }) {
  return text.startsWith("could not create its next pod");
}

/** @param {Holdings} before @param {Holdings} after */
function findLosers(before, after) {
  return [...after].flatMap(([name, held]) =>
    before.get(name)?.some((one) => !held.includes(one)) ? name : [],
  );
}

/** Metrics of new pods are missing for a while. The output says that load is not predicted. @param {Answer} answer */
function isProblem({ isWell, about, field }) {
  return !isWell && !(about.startsWith("horizontalpodautoscaler/") && field === "spec.metrics");
}

/** @param {Answer} answer */
function nameOf({ subject, about }) {
  return `${subject?.namespace ?? ""} ${about}`.trim();
}

/** @param {Outcome} outcome @param {ReturnType<typeof observeWorkloads>} real */
function compareWorkloads(outcome, real) {
  const predicted = new Map(outcome.workloads.map((one) => [`${one.namespace} ${one.about}`, one]));
  return [...new Set([...predicted.keys(), ...real.keys()])].flatMap((key) => {
    const [said, seen] = [predicted.get(key), real.get(key)];
    const nodes = (said?.created ?? []).map(({ node = "none" }) => node);
    const counts = differ(
      key,
      said && {
        created: nodes.length,
        removed: said.removed.length,
        placed: said.placed.length,
        completed: said.completed ?? 0,
        ready: [said.ready.before, said.ready.after],
        wanted: said.wanted.after,
      },
      seen && {
        created: seen.created.length,
        removed: seen.removed.length,
        placed: seen.placed,
        completed: seen.completed,
        ready: seen.ready,
        wanted: seen.wanted,
      },
    );
    if (counts.length > 0 || !seen?.isPlacedByRules || outcome.unseen.includes("nodes"))
      return counts;
    return differ(`nodes of the new pods of ${key}`, nodes.toSorted(), seen.created.toSorted());
  });
}

/** @param {Outcome} outcome @param {ReturnType<typeof observeWaiting>} real */
function compareWaiting(outcome, real) {
  const appOf = (/** @type {string} */ name) => name.replace("pod/", "").split("-")[0] ?? "";
  const answers = outcome.waiting.filter(({ about }) => about.startsWith("pod/"));
  const appsOf = (/** @type {Answer} */ { about, alike = [] }) => [about, ...alike].map(appOf);
  const counts = differ(
    "waiting pods",
    answers.flatMap(appsOf).toSorted(),
    real.map(({ name }) => appOf(name)).toSorted(),
  );
  if (counts.length > 0) return counts;
  return real.flatMap(({ name, reason }) => {
    const said = JSON.stringify(answers.filter((one) => appsOf(one).includes(appOf(name))));
    const expected = REASONS.filter(([pattern]) => pattern.test(reason));
    const isSame = expected.length > 0 && expected.every(([, pattern]) => pattern.test(said));
    return isSame ? [] : `reason of pod/${name}: predicted ${said}, real ${reason}`;
  });
}

/** @param {string} what @param {unknown} predicted @param {unknown} real */
function differ(what, predicted, real) {
  const [a, b] = [predicted, real].map((one) => JSON.stringify(one) ?? "no change");
  return a === b ? [] : [`${what}: predicted ${a}, real ${b}`];
}
