import type { Stored } from "@sagong/api";
import type { Deployment, ReplicaSet } from "@sagong/api/gen/apps-v1";
import { asStored } from "@sagong/api/testing";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { resolveFenceposts, type ScalingPlan, sizeOf } from "./replica-set-sizes.ts";
import { DESIRED_ANNOTATION, findNewReplicaSet, MAX_ANNOTATION } from "./new-replica-set.ts";
import { rolloutRecreate, rolloutRolling } from "./rolling-update.ts";
import { isScalingEvent, scale } from "./scaling.ts";

type Bound = number | string;

interface DeploymentOptions {
  readonly replicas: number;
  readonly maxSurge?: Bound;
  readonly maxUnavailable?: Bound;
  readonly type?: string;
}

function deployment(
  { type = "RollingUpdate", ...shape }: DeploymentOptions,
  version = 1,
): Deployment {
  const { replicas, maxSurge, maxUnavailable } = shape;
  return {
    metadata: { name: "d", uid: "d" },
    spec: {
      replicas,
      selector: { matchLabels: { app: "d" } },
      strategy:
        type === "Recreate" ? { type } : { type, rollingUpdate: { maxSurge, maxUnavailable } },
      template: { metadata: { annotations: { version: `${version}` } } },
    },
  };
}

interface Counts {
  readonly size: number;
  readonly pods?: number;
  readonly available?: number;
  /** The `max-replicas` annotation for which the replica set was sized. */
  readonly max?: number;
}

function replicaSet(
  version: number,
  { size, pods = size, available = pods, max }: Counts,
): Stored<ReplicaSet> {
  return asStored({
    metadata: {
      name: `rs-${version}`,
      creationTimestamp: new Date(version * 1000).toISOString(),
      ...(max === undefined ? {} : { annotations: { [MAX_ANNOTATION]: `${max}` } }),
    },
    spec: {
      replicas: size,
      selector: {},
      template: { metadata: { annotations: { version: `${version}` } } },
    },
    status: { replicas: pods, availableReplicas: available },
  });
}

function sizes({ create, sizes: changed }: ScalingPlan): Record<string, number> {
  const named = [...changed].map(([one, size]) => [one.metadata.name ?? "", size] as const);
  return Object.fromEntries(create === undefined ? named : [...named, ["new", create]]);
}

describe("resolveFenceposts()", () => {
  it.each<[Bound, Bound, number, [number, number]]>([
    ["25%", "25%", 10, [3, 2]],
    ["25%", "25%", 1, [1, 0]],
    [0, "10%", 5, [0, 1]], // If both were 0, no pod could be replaced.
    [0, 0, 3, [0, 1]],
    [2, 9, 3, [2, 3]],
    ["25%", "25%", 0, [0, 0]],
  ])(
    "resolves maxSurge %s and maxUnavailable %s for %i replicas",
    (maxSurge, maxUnavailable, replicas, wanted) => {
      const resolved = resolveFenceposts(deployment({ replicas, maxSurge, maxUnavailable }));
      expect([resolved.maxSurge, resolved.maxUnavailable]).toEqual(wanted);
    },
  );
});

describe("rolloutRecreate()", () => {
  const wanted = deployment({ replicas: 2, type: "Recreate" }, 2);

  it("stops all old pods, waits until they have terminated, then creates new ones", () => {
    const running = replicaSet(1, { size: 2 });
    const old = (one: Stored<ReplicaSet>) => ({ fresh: undefined, old: [one] });
    expect(sizes(rolloutRecreate(wanted, old(running), true))).toEqual({ "rs-1": 0 });
    const stopping = replicaSet(1, { size: 0, pods: 1 });
    expect(sizes(rolloutRecreate(wanted, old(stopping), true))).toEqual({});
    const ending = replicaSet(1, { size: 0 });
    expect(sizes(rolloutRecreate(wanted, old(ending), true))).toEqual({});
    expect(sizes(rolloutRecreate(wanted, old(ending), false))).toEqual({ new: 2 });
  });

  it("waits while the status of a scaled-down replica set is out of date", () => {
    const one = replicaSet(1, { size: 0 });
    const behind = { ...one, metadata: { ...one.metadata, generation: 2 } };
    expect(sizes(rolloutRecreate(wanted, { fresh: undefined, old: [behind] }, false))).toEqual({});
  });
});

describe("scale()", () => {
  const at = (replicas: number): Deployment =>
    deployment({ replicas, maxSurge: 3, maxUnavailable: 2 }, 2);

  it("scales the only active replica set to the full size", () => {
    const old = [replicaSet(1, { size: 4 })];
    expect(sizes(scale(at(7), { fresh: replicaSet(2, { size: 0 }), old }))).toEqual({ "rs-1": 7 });
  });

  it("scales proportionally during a rollout, as in the Kubernetes documentation", () => {
    // With 10 replicas and maxSurge 3, there are 8 old and 5 new pods. Scaling to 15 adds 5 pods,
    // and the larger replica set gets 3 of them.
    const fresh = replicaSet(2, { size: 5, max: 13 });
    const old = [replicaSet(1, { size: 8, max: 13 })];
    expect(sizes(scale(at(15), { fresh, old }))).toEqual({ "rs-1": 11, "rs-2": 7 });
  });

  it("waits until one replica set has removed its surplus pods before it scales up another set", () => {
    const fresh = replicaSet(2, { size: 5, max: 13 });
    const shrinking = replicaSet(1, { size: 1, pods: 3 });
    expect(sizes(scale(at(10), { fresh, old: [shrinking] }))).toEqual({});
    const shrunk = replicaSet(1, { size: 1 });
    expect(sizes(scale(at(10), { fresh, old: [shrunk] }))).toEqual({ "rs-1": 1, "rs-2": 12 });
    // If all replica sets shrink, there is nothing to wait for.
    expect(sizes(scale(at(1), { fresh, old: [shrinking] }))).toEqual({ "rs-1": 1, "rs-2": 3 });
  });

  it("scales all replica sets to zero when replicas is 0", () => {
    const fresh = replicaSet(2, { size: 5, max: 13 });
    const old = [replicaSet(1, { size: 8, max: 13 })];
    expect(sizes(scale(at(0), { fresh, old }))).toEqual({ "rs-1": 0, "rs-2": 0 });
  });

  it("scales old replica sets to zero when the new one is saturated", () => {
    const full = replicaSet(2, { size: 3 });
    const annotations = { [DESIRED_ANNOTATION]: "3" };
    const fresh = { ...full, metadata: { ...full.metadata, annotations } };
    const old = [replicaSet(1, { size: 1 })];
    expect(sizes(scale(at(3), { fresh, old }))).toEqual({ "rs-1": 0 });
  });

  it("keeps the total at replicas + maxSurge, and scales all sets in one direction, never below 0", async () => {
    const counts = fc.record({ size: fc.integer({ min: 1, max: 40 }), max: fc.option(fc.nat(60)) });
    const property = fc.property(
      fc.array(counts, { minLength: 2, maxLength: 5 }),
      fc.integer({ min: 0, max: 100 }),
      (all, replicas) => {
        const sets = all.map(({ size, max }, i) =>
          replicaSet(i + 1, max === null ? { size } : { size, max }),
        );
        const wanted = deployment({ replicas, maxSurge: 3, maxUnavailable: 2 }, sets.length);
        const fresh = findNewReplicaSet(wanted, sets);
        const { sizes: scaled } = scale(wanted, {
          fresh,
          old: sets.filter((one) => one !== fresh),
        });
        const total = [...scaled.values()].reduce((sum, size) => sum + size, 0);
        expect(total).toBe(replicas === 0 ? 0 : replicas + 3);
        const steps = [...scaled].map(([one, size]) => Math.sign(size - sizeOf(one)));
        expect(new Set(steps.filter((step) => step !== 0)).size).toBeLessThanOrEqual(1);
        for (const size of scaled.values()) expect(size).toBeGreaterThanOrEqual(0);
      },
    );
    await fc.assert(property, { numRuns: 200 });
  });
});

describe("isScalingEvent()", () => {
  it("uses the size annotation of active replica sets", () => {
    const withDesiredAnnotation = (size: number, desired: string): Stored<ReplicaSet> => {
      const one = replicaSet(1, { size });
      return {
        ...one,
        metadata: { ...one.metadata, annotations: { [DESIRED_ANNOTATION]: desired } },
      };
    };
    const wanted = deployment({ replicas: 3 }, 1);
    const scaledBy = (one: Stored<ReplicaSet>): boolean =>
      isScalingEvent(wanted, { fresh: one, old: [] });
    expect(
      [
        withDesiredAnnotation(2, "3"),
        withDesiredAnnotation(2, "5"),
        withDesiredAnnotation(0, "5"),
      ].map(scaledBy),
    ).toEqual([false, true, false]);
  });
});

/** Simulates replica sets whose pods start, become ready and end at their own pace. */
class Rollout {
  readonly wanted: DeploymentOptions;
  version = 1;
  /**
   * Replica sets by version: the object that the deployment controller sees, and the actual pods.
   */
  readonly sets = new Map<number, { object: Stored<ReplicaSet>; ready: number; unready: number }>();

  constructor(wanted: DeploymentOptions) {
    this.wanted = wanted;
    const object = withGeneration(replicaSet(1, { size: wanted.replicas }), 1, 1);
    this.sets.set(1, { object, ready: wanted.replicas, unready: 0 });
  }

  get pods(): number {
    return this.#sum(({ ready, unready }) => ready + unready);
  }

  get ready(): number {
    return this.#sum(({ ready }) => ready);
  }

  get isDone(): boolean {
    const { replicas } = this.wanted;
    return [...this.sets].every(([version, { ready, unready }]) =>
      version === this.version ? ready === replicas && unready === 0 : ready + unready === 0,
    );
  }

  plan(): void {
    const wanted = deployment(this.wanted, this.version);
    const all = [...this.sets.values()].map(({ object }) => object);
    const fresh = findNewReplicaSet(wanted, all);
    const { create, sizes: changed } = rolloutRolling(wanted, {
      fresh,
      old: all.filter((o) => o !== fresh),
    });
    if (create !== undefined) {
      const object = withGeneration(replicaSet(this.version, { size: create, pods: 0 }), 1, 0);
      this.sets.set(this.version, { object, ready: 0, unready: 0 });
    }
    for (const set of this.sets.values()) {
      const size = changed.get(set.object);
      if (size === undefined || size === sizeOf(set.object)) continue;
      const { metadata, spec, status } = set.object;
      const generation = (metadata.generation ?? 0) + 1;
      const resized = { ...set.object, spec: { selector: {}, ...spec, replicas: size } };
      set.object = withGeneration(resized, generation, status?.observedGeneration ?? 0);
    }
  }

  /**
   * One reconciliation of the replica set controller: writes the status that it sees, then creates
   * or deletes pods.
   */
  reconcileReplicaSet(version: number): void {
    this.writeStatus(version);
    const set = this.sets.get(version);
    if (!set) return;
    const surplus = set.ready + set.unready - sizeOf(set.object);
    if (surplus < 0) set.unready -= surplus;
    else {
      const unready = Math.min(surplus, set.unready); // Unready pods are deleted first.
      set.unready -= unready;
      set.ready -= surplus - unready;
    }
  }

  /** Writes only the status, as if the creation of pods was refused. */
  writeStatus(version: number): void {
    const set = this.sets.get(version);
    if (!set) return;
    const generation = set.object.metadata.generation ?? 0;
    const status = { replicas: set.ready + set.unready, availableReplicas: set.ready };
    set.object = withGeneration({ ...set.object, status }, generation, generation);
  }

  becomeReady(version: number): void {
    const set = this.sets.get(version);
    if (!set || set.unready === 0) return;
    set.unready--;
    set.ready++;
  }

  #sum(of: (set: { ready: number; unready: number }) => number): number {
    return [...this.sets.values()].reduce((sum, set) => sum + of(set), 0);
  }
}

function withGeneration(one: ReplicaSet, generation: number, observed: number): Stored<ReplicaSet> {
  const { status } = one;
  return asStored({
    ...one,
    metadata: { ...one.metadata, generation },
    status: { replicas: 0, ...status, observedGeneration: observed },
  });
}

describe("rolloutRolling()", () => {
  const bound = fc.oneof(
    fc.integer({ min: 0, max: 4 }),
    fc.integer({ min: 0, max: 100 }).map((percent) => `${percent}%`),
  );
  const shape = fc.record({
    replicas: fc.integer({ min: 1, max: 8 }),
    maxSurge: bound,
    maxUnavailable: bound,
  });
  const step = fc.oneof(
    { weight: 8, arbitrary: fc.constant("plan") },
    { weight: 6, arbitrary: fc.constant("control") },
    { weight: 3, arbitrary: fc.constant("tell") },
    { weight: 6, arbitrary: fc.constant("ready") },
    { weight: 2, arbitrary: fc.constant("new template") },
    { weight: 1, arbitrary: fc.constant("back") },
  );
  const steps = fc.array(fc.tuple(step, fc.nat(4)), { maxLength: 60, size: "max" });

  it("RU1 RU2: always respects maxSurge and maxUnavailable, and finishes", async () => {
    const property = fc.property(shape, steps, (wanted, chosen) => {
      const rollout = new Rollout(wanted);
      const { maxSurge, maxUnavailable } = resolveFenceposts(deployment(wanted));
      const check = (): void => {
        expect(rollout.pods).toBeLessThanOrEqual(wanted.replicas + maxSurge);
        expect(rollout.ready).toBeGreaterThanOrEqual(wanted.replicas - maxUnavailable);
      };
      rollout.version = 2;
      for (const [what, which] of chosen) {
        const versions = [...rollout.sets.keys()];
        const version = versions[which % versions.length] ?? 1;
        if (what === "plan") rollout.plan();
        else if (what === "control") rollout.reconcileReplicaSet(version);
        else if (what === "tell") rollout.writeStatus(version);
        else if (what === "ready") rollout.becomeReady(version);
        else if (what === "back") rollout.version = version;
        else rollout.version = Math.max(...versions) + 1;
        check();
      }
      for (let round = 0; !rollout.isDone; round++) {
        expect(round, "rounds without an end").toBeLessThan(200);
        rollout.plan();
        for (const version of rollout.sets.keys()) {
          rollout.reconcileReplicaSet(version);
          rollout.becomeReady(version);
          rollout.reconcileReplicaSet(version);
          check();
        }
      }
    });
    await fc.assert(property, { numRuns: 250 });
  });

  it("removes unhealthy old pods even if no new pod is available", () => {
    const wanted = deployment({ replicas: 4, maxSurge: 1, maxUnavailable: 1 }, 2);
    const old = [replicaSet(1, { size: 4, available: 2 })];
    const fresh = replicaSet(2, { size: 1, available: 0 });
    expect(sizes(rolloutRolling(wanted, { fresh, old }))).toEqual({ "rs-1": 3 });
  });

  it("shrinks a new replica set that is larger than the deployment", () => {
    const wanted = deployment({ replicas: 2, maxSurge: 1, maxUnavailable: 0 }, 1);
    expect(sizes(rolloutRolling(wanted, { fresh: replicaSet(1, { size: 5 }), old: [] }))).toEqual({
      "rs-1": 2,
    });
  });
});
