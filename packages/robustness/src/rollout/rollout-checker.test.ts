import type { Deployment, ReplicaSet } from "@sagong/api/gen/apps-v1";
import type { Pod } from "@sagong/api/gen/core-v1";
import { beforeEach, describe, expect, it } from "vitest";
import { SimulatedWorld } from "../world/simulated-world.ts";
import { RolloutChecker } from "./rollout-checker.ts";
import { SimulatedProcess } from "./simulated-process.ts";

let world: SimulatedWorld;
let checker: RolloutChecker;
let manager: SimulatedProcess;
let version = 0;

beforeEach(() => {
  world = new SimulatedWorld(1);
  checker = new RolloutChecker(world);
  manager = new SimulatedProcess(world, "controller-manager-0");
  version = 0;
});

const ownerMetadata = (uid: string, kind: string) => ({
  ownerReferences: [{ apiVersion: "apps/v1", kind, name: uid, uid, controller: true }],
});

function deployment(replicas: number, image = "v1"): Deployment {
  const rollingUpdate = { maxSurge: 1, maxUnavailable: 1 };
  const template = { spec: { containers: [{ name: "c", image }] } };
  return {
    metadata: { name: "web", namespace: "default", uid: "web" },
    spec: { replicas, selector: {}, template, strategy: { type: "RollingUpdate", rollingUpdate } },
  };
}

function replicaSet(name: string, replicas: number, desired = 3): ReplicaSet {
  const annotations = { "deployment.kubernetes.io/desired-replicas": `${desired}` };
  const template = { spec: { containers: [{ name: "c", image: name }] } };
  return {
    metadata: { name, uid: name, annotations, ...ownerMetadata("web", "Deployment") },
    spec: { replicas, selector: {}, template },
  };
}

function pod(name: string, of: string, isReady = true): Pod {
  const conditions = [{ type: "Ready", status: isReady ? "True" : "False" }];
  return {
    metadata: { name, uid: name, ...ownerMetadata(of, "ReplicaSet") },
    spec: { nodeName: "n", containers: [] },
    status: { phase: "Running", conditions },
  };
}

function storeObject(
  folder: string,
  after: Deployment | ReplicaSet | Pod,
  before?: typeof after,
): void {
  const key = `/${folder}/default/${after.metadata.name}`;
  checker.onChange({ key, version: ++version, before, after });
}

/** Simulates the controller writing a size while its cache is up to date. */
function writeSize(name: string, to: number, from?: number): void {
  checker.onWrite(manager, from === undefined ? "create" : "change", `replicasets/${name}`);
  const before = from === undefined ? undefined : replicaSet(name, from);
  storeObject("replicasets", replicaSet(name, to), before);
  checker.onWatchEvent(manager, "replicasets", replicaSet(name, to));
}

function createPod(name: string, of: string, isReady = true): void {
  checker.onWrite(manager, "create", `pods/${of}`);
  storeObject("pods", pod(name, of, isReady));
}

function deletePod(name: string, of: string, isReady = true): void {
  checker.onWrite(manager, "delete", `pods/${name}`);
  const before = pod(name, of, isReady);
  const metadata = { ...before.metadata, deletionTimestamp: "2026-01-01T00:00:00Z" };
  storeObject("pods", { ...before, metadata }, before);
}

/** A Deployment of three, rolled out. */
function setUpDeployment(): void {
  storeObject("deployments", deployment(3));
  checker.onWatchEvent(manager, "deployments", deployment(3));
  writeSize("v1", 3);
  for (const name of ["a", "b", "c"]) createPod(name, "v1");
}

const violatedGuarantees = (): string[] => checker.violations.map(({ guarantee }) => guarantee);

describe("RolloutChecker", () => {
  it("finds nothing wrong with a rollout within its bounds", () => {
    setUpDeployment();
    writeSize("v2", 1);
    createPod("d", "v2", false);
    writeSize("v1", 2, 3);
    deletePod("a", "v1");
    expect(violatedGuarantees()).toEqual([]);
  });

  it("detects replica sets whose total size exceeds maxSurge", () => {
    setUpDeployment();
    writeSize("v2", 2);
    expect(violatedGuarantees()).toEqual(["rollout-max-surge"]);
  });

  it("allows the controller to act on a stale Deployment for a limited time", async () => {
    setUpDeployment();
    storeObject("deployments", deployment(1), deployment(3));
    writeSize("v2", 1);
    expect(violatedGuarantees()).toEqual([]);
    checker.onWatchEvent(manager, "deployments", deployment(1));
    await world.runUntil(11_000);
    writeSize("v2", 2, 1);
    expect(violatedGuarantees()).toEqual(["rollout-max-surge"]);
  });

  it("detects a new pod that exceeds its replica set's size", () => {
    setUpDeployment();
    createPod("d", "v1");
    expect(violatedGuarantees()).toContain("rollout-expectations");
  });

  it("catches a pod that is deleted although its replica set still needs it", () => {
    setUpDeployment();
    deletePod("a", "v1");
    expect(violatedGuarantees()).toEqual(["rollout-expectations"]);
  });

  it("detects deletions of available pods that exceed maxUnavailable", () => {
    setUpDeployment();
    writeSize("v1", 1, 3);
    deletePod("a", "v1");
    expect(violatedGuarantees()).toEqual([]);
    deletePod("b", "v1");
    expect(violatedGuarantees()).toEqual(["rollout-max-unavailable"]);
  });

  it("counts a failed pod as available while the controller may not know of the failure", async () => {
    setUpDeployment();
    writeSize("v1", 1, 3);
    storeObject("pods", pod("c", "v1", false), pod("c", "v1"));
    deletePod("a", "v1");
    expect(violatedGuarantees()).toEqual([]);
    await world.runUntil(61_000);
    deletePod("b", "v1");
    expect(violatedGuarantees()).toContain("rollout-max-unavailable");
  });

  it("detects a second replica set for the same pod template", () => {
    setUpDeployment();
    const twin = replicaSet("v1", 0);
    storeObject("replicasets", {
      ...twin,
      metadata: { ...twin.metadata, name: "twin", uid: "twin" },
    });
    expect(violatedGuarantees()).toEqual(["rollout-one-replica-set"]);
  });

  it("catches a replica set that grows while old pods remain under the Recreate strategy", () => {
    setUpDeployment();
    const { metadata, spec } = deployment(3);
    const recreate: Deployment = {
      metadata,
      spec: { selector: {}, template: {}, ...spec, strategy: { type: "Recreate" } },
    };
    storeObject("deployments", recreate, deployment(3));
    checker.onWatchEvent(manager, "deployments", recreate);
    return world.runUntil(11_000).then(() => {
      writeSize("v1", 0, 3);
      writeSize("v2", 3);
      expect(violatedGuarantees()).toEqual(["rollout-recreate"]);
    });
  });

  it("catches an event that reports a change that was not made", () => {
    setUpDeployment();
    const event = (message: string) => ({
      metadata: { name: message },
      reason: "ScalingReplicaSet",
      message,
      involvedObject: {},
    });
    const reportEvent = (message: string): void =>
      checker.onChange({
        key: "/events/default/e",
        version,
        before: undefined,
        after: event(message),
      });
    reportEvent("Scaled up replica set v1 from 0 to 3");
    expect(violatedGuarantees()).toEqual([]);
    reportEvent("Scaled down replica set v1 from 3 to 2");
    expect(violatedGuarantees()).toEqual(["rollout-events"]);
  });
});
