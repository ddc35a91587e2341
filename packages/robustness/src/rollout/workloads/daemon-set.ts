/**
 * Daemon sets that are updated, on nodes that are drained. Verified:
 *
 * - `daemon-one-a-node`: a node never has two active pods of a set.
 * - `daemon-max-unavailable`: an update deletes no ready pod while maxUnavailable nodes are already
 *   without one. A pod that became unready by itself, or was deleted by others, counts as ready for
 *   `LATE_MS`, because an informer may be late.
 */
import { DAEMON_SETS } from "@sagong/api";
import type { DaemonSet } from "@sagong/api/gen/apps-v1";
import type { Pod } from "@sagong/api/gen/core-v1";
import { type Random, randomBelow } from "@sagong/base";
import { imageOf, isActive, isServing, filterOwnedBy, ownerOf } from "../object-facts.ts";
import type { StoreChange } from "../simulated-store.ts";
import type { CheckerContext, Workload, WorkloadChecker, WorkloadPlan } from "../workload.ts";
import { labelledTemplate, NAMESPACE, templateOf } from "./pod-template.ts";
import { create, deletePod, scheduleActions, patch } from "./user-actions.ts";

const NAME = "agent";
const SET = [DAEMON_SETS, NAME] as [typeof DAEMON_SETS, string];
const LAST_VERSION = 1_000;
const LATE_MS = 30_000;

export const DAEMON_SET: Workload = {
  name: "daemon-set",
  resources: ["daemonsets", "controllerrevisions", "nodes"],
  plan: planDaemonSets,
  check: (scene) => new DaemonSetChecker(scene),
};

function planDaemonSets(random: Random, { safetyMs }: { readonly safetyMs: number }): WorkloadPlan {
  const below = (limit: number): number => randomBelow(random, limit);
  const object: DaemonSet = {
    metadata: { namespace: NAMESPACE, name: NAME },
    spec: {
      selector: { matchLabels: { app: NAME } },
      template: labelledTemplate(NAME, { version: 1 }),
      updateStrategy: { type: "RollingUpdate", rollingUpdate: { maxUnavailable: 1 } },
    },
  };
  let version = 1;
  const steps = scheduleActions(random, safetyMs, () => {
    if (below(4) === 0) return deletePod;
    const template = templateOf({ version: ++version, readyMs: 200 + below(3_000) });
    return patch("template", SET, { template });
  });
  const template = templateOf({ version: LAST_VERSION });
  return {
    begin: [create(DAEMON_SETS, object)],
    steps,
    settle: [patch("settle", SET, { template })],
  };
}

class DaemonSetChecker implements WorkloadChecker {
  readonly #scene: CheckerContext;
  /** The time at which a pod was lost for a reason other than an update, by pod uid. */
  readonly #lostMs = new Map<string, number>();

  constructor(scene: CheckerContext) {
    this.#scene = scene;
  }

  onChange({ key, before, after }: StoreChange): void {
    if (!key.startsWith("/pods/")) return;
    // The cast is safe, because the key prefix determines the type.
    const [was, is] = [before, after] as [Pod | undefined, Pod | undefined];
    const set = this.#set;
    if (!set || ownerOf(is ?? was) !== set.metadata.uid) return;
    if (!was && is) this.#checkCreatedPod(is);
    if (was && isServing(was) && !(is && isServing(is))) this.#checkLostPod(was, is);
  }

  describeMissing(): string | undefined {
    const set = this.#set;
    if (!set) return undefined;
    const pods = filterOwnedBy(this.#pods, set.metadata.uid);
    const nodes = this.#scene.store.list("/minions/").length;
    if (pods.length !== nodes) return `${NAME} has ${pods.length} pods on ${nodes} nodes`;
    const image = imageOf(set.spec?.template.spec);
    const bad = pods.find((pod) => !isServing(pod) || imageOf(pod.spec) !== image);
    return bad && `${bad.metadata.name} is not ready, or not of the last template`;
  }

  get #set(): DaemonSet | undefined {
    // The cast is safe, because the key prefix determines the type.
    return this.#scene.store.list("/daemonsets/")[0] as DaemonSet | undefined;
  }

  get #pods(): Pod[] {
    return this.#scene.store.list("/pods/") as Pod[]; // The key prefix determines the type.
  }

  #checkCreatedPod(made: Pod): void {
    const node = targetNodeOf(made);
    const own = filterOwnedBy(this.#pods, ownerOf(made)).filter(
      (pod) => isActive(pod) && targetNodeOf(pod) === node,
    );
    if (own.length < 2) return;
    const names = own.map(({ metadata }) => metadata.name).join(", ");
    this.#scene.violationLog.recordViolation("daemon-one-a-node", `${node} has ${names}`);
  }

  #checkLostPod(pod: Pod, now: Pod | undefined): void {
    const { world, askedBy, violationLog } = this.#scene;
    const { name = "", uid = "" } = pod.metadata;
    const isTaken = !now || now.metadata.deletionTimestamp !== undefined;
    const asked = isTaken ? askedBy("delete", `pods/${name}`) : undefined;
    if (!asked?.program.startsWith("controller-manager")) {
      this.#lostMs.set(uid, world.nowMs);
      return;
    }
    const lost = [...this.#lostMs.values()].filter((atMs) => world.nowMs - atMs <= LATE_MS).length;
    const serving = filterOwnedBy(this.#pods, ownerOf(pod)).filter(isServing).length;
    const least = this.#scene.store.list("/minions/").length - 1;
    if (serving + lost >= least) return;
    const text = `${name} was taken: ${serving} are ready (${lost} were lost), less than ${least}`;
    violationLog.recordViolation("daemon-max-unavailable", text);
  }
}

/** The node for which the pod was created. */
function targetNodeOf({ spec }: Pod): string {
  const terms =
    spec?.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms;
  return terms?.[0]?.matchFields?.[0]?.values?.[0] ?? spec?.nodeName ?? "";
}
