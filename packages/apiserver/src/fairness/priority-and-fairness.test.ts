import type { FlowSchema, PriorityLevelConfiguration } from "@sagong/api/gen/flowcontrol-v1";
import { MetricsRegistry, VirtualClock } from "@sagong/base";
import { describe, expect, it } from "vitest";
import { renderDebugDump, DUMPS_PATH } from "./debug-dumps.ts";
import { PriorityAndFairness } from "./priority-and-fairness.ts";
import type { FlowRequest } from "./flow-rules.ts";
import { pickQueuesForFlow } from "./shuffle-sharding.ts";

function openFairness(
  seats: number,
  levels: readonly PriorityLevelConfiguration[] = [],
  schemas: readonly FlowSchema[] = [],
): {
  readonly fairness: PriorityAndFairness;
  readonly metrics: MetricsRegistry;
  readonly clock: VirtualClock;
} {
  const clock = new VirtualClock();
  const metrics = new MetricsRegistry();
  const dependencies = { clock, metrics, levels: () => levels, schemas: () => schemas };
  return { fairness: new PriorityAndFairness(seats, dependencies), metrics, clock };
}

function flowRequest(
  name: string,
  groups: readonly string[],
  given: Partial<FlowRequest> = {},
): FlowRequest {
  const info = { group: "", resource: "pods", subresource: undefined, namespace: "shop" };
  const user = { name, groups: [...groups, "system:authenticated"] };
  return { user, verb: "list", path: "/api/v1/pods", info, ...given };
}

/** The levels `a` and `b` each have half of the seats. They serve the users `a` and `b`. */
const level = (name: string, lendablePercent: number): PriorityLevelConfiguration => ({
  metadata: { name },
  spec: {
    type: "Limited",
    limited: {
      nominalConcurrencyShares: 1_000,
      lendablePercent,
      limitResponse: { type: "Queue", queuing: { queues: 8, handSize: 1, queueLengthLimit: 3 } },
    },
  },
});
const schema = (name: string): FlowSchema => ({
  metadata: { name },
  spec: {
    matchingPrecedence: 5,
    priorityLevelConfiguration: { name },
    distinguisherMethod: { type: "ByNamespace" },
    rules: [
      {
        subjects: [{ kind: "User", user: { name } }],
        resourceRules: [
          {
            verbs: ["*"],
            apiGroups: ["*"],
            resources: ["*"],
            namespaces: ["*"],
            clusterScope: true,
          },
        ],
      },
    ],
  },
});
const neverAbortedSignal = (): AbortSignal => new AbortController().signal;

function acquireSeats(
  fairness: PriorityAndFairness,
  request: FlowRequest,
  seats = 1,
  signal = neverAbortedSignal,
): (() => void) | Promise<() => void> {
  return fairness.enter(fairness.flowOf(request), { request, seats, signal });
}

describe("PriorityAndFairness", () => {
  it.each([
    ["an administrator", flowRequest("admin", ["system:masters"]), "exempt"],
    ["a node's heartbeat", heartbeat("system:node:a", ["system:nodes"]), "node-high"],
    ["a node", flowRequest("system:node:a", ["system:nodes"]), "system"],
    ["the scheduler's lease", heartbeat("system:kube-scheduler", []), "leader-election"],
    ["the scheduler", flowRequest("system:kube-scheduler", []), "workload-high"],
    [
      "a pod",
      flowRequest("system:serviceaccount:shop:web", ["system:serviceaccounts"]),
      "workload-low",
    ],
    ["a person", flowRequest("jane", []), "global-default"],
    ["a probe", flowRequest("x", [], { info: undefined, path: "/readyz", verb: "get" }), "exempt"],
  ])(
    "assigns %s the same level as Kubernetes if the store has no objects",
    (_who, request, name) => {
      expect(openFairness(600).fairness.flowOf(request).level.name).toBe(name);
    },
  );

  it("grants a free seat at once, and queues other requests", async () => {
    const { fairness } = openFairness(
      2,
      [level("a", 0), level("b", 0)],
      [schema("a"), schema("b")],
    );
    const leave = acquireSeats(fairness, flowRequest("a", []));
    expect(leave).toBeTypeOf("function");
    const waiting = acquireSeats(fairness, flowRequest("a", []));
    expect(waiting).toBeInstanceOf(Promise);
    // Seats that are not lendable remain reserved.
    expect(acquireSeats(fairness, flowRequest("b", []))).toBeTypeOf("function");
    (leave as () => void)(); // Checked above.
    expect(await waiting).toBeTypeOf("function");
  });

  it("lends a level's unused seats, and returns them when the level needs them", () => {
    const { fairness } = openFairness(
      4,
      [level("a", 0), level("b", 50)],
      [schema("a"), schema("b")],
    );
    const got = [1, 2, 3, 4].map(
      () => acquireSeats(fairness, flowRequest("a", [])) instanceof Promise,
    );
    expect(got).toEqual([false, false, false, true]);
    expect(acquireSeats(fairness, flowRequest("b", []))).toBeTypeOf("function");
    expect(acquireSeats(fairness, flowRequest("b", []))).toBeTypeOf("function");
  });

  it("serves flows round-robin, even if one flow has many more requests", async () => {
    const { fairness } = openFairness(
      2,
      [level("a", 0), level("b", 0)],
      [schema("a"), schema("b")],
    );
    const leave = acquireSeats(fairness, flowRequest("a", [])) as () => void; // A seat is free.
    const order: string[] = [];
    const from = async (namespace: string): Promise<void> => {
      const info = { group: "", resource: "pods", subresource: undefined, namespace };
      const next = await acquireSeats(fairness, flowRequest("a", [], { info }));
      order.push(namespace);
      next();
    };
    const [hog, other] = twoFlows();
    const all = [from(hog), from(hog), from(hog), from(other)];
    leave();
    await Promise.all(all);
    expect(order).toEqual([hog, other, hog, hog]);
  });

  it("rejects requests on a full queue or a timeout, and drops cancelled requests", async () => {
    const { fairness, metrics, clock } = openFairness(
      2,
      [level("a", 0), level("b", 0)],
      [schema("a"), schema("b")],
    );
    void acquireSeats(fairness, flowRequest("a", []));
    const abort = new AbortController();
    const left = acquireSeats(fairness, flowRequest("a", []), 1, () => abort.signal);
    const late = [1, 2].map(async () => acquireSeats(fairness, flowRequest("a", [])));
    const refusal = { reason: "TooManyRequests", details: { retryAfterSeconds: 1 } };
    await expect(acquireSeats(fairness, flowRequest("a", []))).rejects.toMatchObject(refusal);
    abort.abort();
    await expect(left).rejects.toMatchObject(refusal);
    expect(renderDebugDump(fairness, `${DUMPS_PATH}dump_requests`)?.split("\n")).toHaveLength(4);
    const ended = Promise.allSettled(late);
    clock.advance(15_000);
    expect((await ended).map(({ status }) => status)).toEqual(["rejected", "rejected"]);
    const text = metrics.render();
    for (const reason of ["queue-full", "cancelled", "time-out"])
      expect(text).toMatch(new RegExp(`rejected_requests_total\\{.*reason="${reason}"`));
    const dump = renderDebugDump(fairness, `${DUMPS_PATH}dump_priority_levels`);
    expect(dump).toContain("PriorityLevelName, ActiveQueues, IsIdle,");
    expect(dump).toMatch(/^a, +0, +false, +false, +0, +1, +1, +1, +2, +1$/m);
  });
});

describe("pickQueuesForFlow()", () => {
  it("always assigns the same set of distinct queues to a flow", () => {
    const hands = Array.from({ length: 200 }, (_, i) => pickQueuesForFlow(`flow ${i}`, 6, 64));
    for (const hand of hands) {
      expect(new Set(hand).size).toBe(6);
      expect(Math.max(...hand)).toBeLessThan(64);
    }
    expect(new Set(hands.flat()).size).toBe(64);
    expect(pickQueuesForFlow("flow 1", 6, 64)).toEqual(hands[1]);
  });
});

function heartbeat(name: string, groups: readonly string[]): FlowRequest {
  const info = {
    group: "coordination.k8s.io",
    resource: "leases",
    subresource: undefined,
    namespace: "kube-node-lease",
  };
  return flowRequest(name, groups, { verb: "update", info });
}

/** Two flows in different queues. */
function twoFlows(): readonly [string, string] {
  const queueOf = (name: string): number => pickQueuesForFlow(`a\0${name}`, 1, 8)[0] ?? 0;
  const other = ["b", "c", "d", "e", "f"].find((name) => queueOf(name) !== queueOf("hog")) ?? "";
  return ["hog", other];
}
