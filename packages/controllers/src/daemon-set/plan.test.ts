import type { Stored } from "@sagong/api";
import type { DaemonSet, DaemonSetUpdateStrategy } from "@sagong/api/gen/apps-v1";
import type { Pod } from "@sagong/api/gen/core-v1";
import { asStored } from "@sagong/api/testing";
import { describe, expect, it } from "vitest";
import { type DaemonSetPlan, planDaemonSet } from "./plan.ts";

const NOW = Date.parse("2026-01-01T00:10:00Z");

interface PlanOptions {
  readonly strategy?: DaemonSetUpdateStrategy;
  readonly minReadySeconds?: number;
  readonly waits?: Readonly<Record<string, number>>;
  readonly nodes?: readonly string[];
}

/** Creates a pod from a text like `n1 old ready`: node, revision and state. */
function pod(text: string): Stored<Pod> {
  const [nodeName = "", hash = "", ...words] = text.split(" ");
  const is = (word: string): boolean => words.includes(word);
  const readySince = is("just") ? "2026-01-01T00:09:55Z" : "2026-01-01T00:00:00Z";
  return asStored({
    metadata: {
      name: text,
      labels: { "controller-revision-hash": hash },
      creationTimestamp: is("late") ? "2026-01-01T00:05:00Z" : "2026-01-01T00:00:00Z",
      ...(is("going") ? { deletionTimestamp: "2026-01-01T00:09:00Z" } : {}),
    },
    spec: { containers: [], nodeName },
    status: {
      phase: is("failed") ? "Failed" : is("succeeded") ? "Succeeded" : "Running",
      conditions: is("ready")
        ? [{ type: "Ready", status: "True", lastTransitionTime: readySince }]
        : [],
    },
  });
}

function plan(pods: readonly string[], setting: PlanOptions = {}): DaemonSetPlan {
  const { strategy, minReadySeconds = 0, waits = {}, nodes = ["n1", "n2", "n3"] } = setting;
  const daemonSet: DaemonSet = {
    metadata: { name: "d", generation: 4 },
    spec: {
      selector: { matchLabels: { app: "d" } },
      minReadySeconds,
      updateStrategy: strategy ?? { type: "RollingUpdate", rollingUpdate: { maxUnavailable: 1 } },
      template: { spec: { containers: [] } },
    },
  };
  return planDaemonSet({
    daemonSet,
    nodes: nodes.map((name) => ({ metadata: { name } })),
    pods: pods.map(pod),
    hash: "new",
    nowMs: NOW,
    failureWaitMs: (name) => waits[name] ?? 0,
  });
}

const names = (pods: readonly Pod[]): (string | undefined)[] =>
  pods.map((one) => one.metadata.name);
const surge = (maxSurge: number | string): PlanOptions => ({
  strategy: { type: "RollingUpdate", rollingUpdate: { maxSurge, maxUnavailable: 0 } },
});
const unavailable = (maxUnavailable: number | string): PlanOptions => ({
  strategy: { type: "RollingUpdate", rollingUpdate: { maxUnavailable, maxSurge: 0 } },
});

describe("planDaemonSet()", () => {
  it.each<[string, readonly string[], PlanOptions, readonly string[], readonly string[]]>([
    ["creates pods on nodes that have none", ["n2 new"], {}, ["n1", "n3"], []],
    ["waits for a terminating pod", ["n1 old going", "n2 new", "n3 new"], {}, [], []],
    [
      "deletes all pods of a node except the oldest",
      ["n1 new late", "n1 new", "n2 new", "n3 new"],
      {},
      [],
      ["n1 new late"],
    ],
    ["replaces a failed pod", ["n1 new failed", "n2 new", "n3 new"], {}, [], ["n1 new failed"]],
    [
      "keeps a failed pod during its backoff",
      ["n1 new failed", "n2 new ready", "n3 new ready"],
      { waits: { n1: 500 } },
      [],
      [],
    ],
    [
      "replaces a succeeded pod immediately",
      ["n1 new succeeded", "n2 new", "n3 new"],
      { waits: { n1: 500 } },
      [],
      ["n1 new succeeded"],
    ],
    [
      "updates one node after the other",
      ["n1 old ready", "n2 old ready", "n3 new ready"],
      {},
      [],
      ["n1 old ready"],
    ],
    [
      "waits for an updated pod to be ready",
      ["n1 old ready", "n2 old ready", "n3 new"],
      {},
      [],
      [],
    ],
    [
      "waits for minReadySeconds",
      ["n1 old ready", "n2 old ready", "n3 new ready just"],
      { minReadySeconds: 30 },
      [],
      [],
    ],
    [
      "replaces unavailable pods immediately",
      ["n1 old", "n2 old ready", "n3 new"],
      {},
      [],
      ["n1 old"],
    ],
    [
      "keeps an available old pod while another node's pod is unavailable",
      ["n1 old", "n2 old ready", "n3 new ready"],
      {},
      [],
      ["n1 old"],
    ],
    [
      "updates up to maxUnavailable pods",
      ["n1 old ready", "n2 old ready", "n3 old ready"],
      unavailable("50%"),
      [],
      ["n1 old ready", "n2 old ready"],
    ],
    [
      "does not update pods with OnDelete",
      ["n1 old ready", "n2 old ready", "n3 old ready"],
      { strategy: { type: "OnDelete" } },
      [],
      [],
    ],
    [
      "creates a new pod beside the old one with maxSurge",
      ["n1 old ready", "n2 old ready", "n3 old ready"],
      surge(1),
      ["n1"],
      [],
    ],
    [
      "waits for the surge pod",
      ["n1 old ready", "n1 new", "n2 old ready", "n3 old ready"],
      surge(1),
      [],
      [],
    ],
    [
      "deletes the old pod when the surge pod is ready",
      ["n1 old ready", "n1 new ready", "n2 old ready", "n3 old ready"],
      surge(1),
      [],
      ["n1 old ready"],
    ],
    [
      "deletes an unready old pod even if the surge pod is not ready",
      ["n1 old", "n1 new", "n2 new ready", "n3 new ready"],
      surge(1),
      [],
      ["n1 old"],
    ],
  ])("%s", (_what, pods, setting, create, remove) => {
    const planned = plan(pods, setting);
    expect([planned.create, names(planned.remove)]).toEqual([create, remove]);
  });

  it("deletes a pending pod whose node no longer exists", () => {
    const nodeAffinity = {
      requiredDuringSchedulingIgnoredDuringExecution: {
        nodeSelectorTerms: [
          { matchFields: [{ key: "metadata.name", operator: "In", values: ["gone"] }] },
        ],
      },
    };
    const lost = asStored({
      metadata: { name: "lost" },
      spec: { containers: [], affinity: { nodeAffinity } },
    });
    const daemonSet = { metadata: { name: "d" } };
    const planned = planDaemonSet({
      daemonSet,
      nodes: [],
      pods: [lost],
      hash: "new",
      nowMs: NOW,
      failureWaitMs: () => 0,
    });
    expect(names(planned.remove)).toEqual(["lost"]);
  });

  it("reports the node counts in the status", () => {
    const pods = ["n1 new ready", "n2 old ready just", "n3 new"];
    const setting = { minReadySeconds: 30, nodes: ["n1", "n2", "n3", "n4"] };
    const { status, wakeAtMs } = plan(pods, setting);
    expect(status).toEqual({
      currentNumberScheduled: 3,
      desiredNumberScheduled: 4,
      numberAvailable: 1,
      numberMisscheduled: 0,
      numberReady: 2,
      numberUnavailable: 3,
      observedGeneration: 4,
      updatedNumberScheduled: 2,
    });
    expect(wakeAtMs).toBe(NOW + 25_000);
  });
});
