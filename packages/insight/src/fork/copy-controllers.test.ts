/** Everything that runs in a cluster runs in a fork, or is left out with a reason. */
import { API_SERVER_ADD_ONS } from "@sagong/addons/apiserver";
import { controllerAddOns } from "@sagong/addons/controllers";
import { type Resource, SERVICE_ACCOUNTS } from "@sagong/api";
import { pluginNames } from "@sagong/apiserver";
import { seededRandom, silentLogger, VirtualClock } from "@sagong/base";
import { type ControllerContext, EventRecorder } from "@sagong/client/controller";
import { deferredControllers, immediateControllers, NODE_MASK_SIZES } from "@sagong/controllers";
import { runScheduler } from "@sagong/scheduler";
import { expect, it, onTestFinished, vi } from "vitest";
import { createCopyAdmission, LEFT_OUT_PLUGINS } from "./copy-admission.ts";
import { COPIED } from "./copy-cluster.ts";
import {
  createCopyContext,
  createCopyControllers,
  LEFT_OUT_CONTROLLERS,
} from "./copy-controllers.ts";
import { openMemoryCluster } from "./memory-cluster.ts";
import { advanceUntilSettled } from "./virtual-time.ts";

function unused(): never {
  throw new Error("the controllers are not started");
}

/** A new setting does not compile until it is here, so no controller can hide behind it. */
const ALL_SETTINGS: Required<Parameters<typeof immediateControllers>[0]> = {
  nodeLifecycle: { monitorMs: 1_000, graceMs: 1_000 },
  nodeRanges: { clusterCidrs: ["10.244.0.0/16"], maskSizes: NODE_MASK_SIZES },
  loadBalancerPool: ["192.0.2.0/24"],
  rootCa: unused,
  signing: { authority: unused },
  openNodeClient: unused,
  openTokenKey: unused,
  addOns: controllerAddOns({ hasIngress: true }),
};

/** Resources that the components of a fork watch, although the copy lacks their objects. */
const NOT_COPIED: Readonly<Record<string, string>> = {
  certificatesigningrequests: "no pod depends on them",
  clusterroles: "only a change of rights needs them",
  leases: "no node is silent in a fork",
  secrets: "only those that a change needs are read",
};

async function openParts() {
  const clock = new VirtualClock(0);
  const cluster = await openMemoryCluster({ clock });
  const dependencies = {
    client: cluster.client,
    clock,
    random: seededRandom(1),
    logger: silentLogger,
  };
  const context: ControllerContext = createCopyContext(dependencies);
  const events = new EventRecorder({ component: "test" }, dependencies);
  onTestFinished(async () => {
    await advanceUntilSettled(clock, context.close());
    await cluster.close();
  });
  const options = { complete: COPIED, unseen: [], rootCa: "" };
  const createOfCopy = () => createCopyControllers(options, { context, events });
  return { dependencies, context, events, createOfCopy };
}

it("each controller of a cluster runs in a fork, or is left out with a reason", async () => {
  const { dependencies, context, events, createOfCopy } = await openParts();
  const parts = { context, recorder: () => events };
  const ofCluster = [
    ...immediateControllers(ALL_SETTINGS, parts),
    ...deferredControllers(ALL_SETTINGS, parts, await dependencies.client.resources()),
  ];
  const accounted = [
    ...createOfCopy().map(({ name }) => name),
    ...Object.keys(LEFT_OUT_CONTROLLERS),
  ];
  expect(accounted.toSorted()).toEqual(ofCluster.map(({ name }) => name).toSorted());
});

it("each resource that the controllers and the scheduler watch is copied, or has a reason", async () => {
  const { dependencies, context, createOfCopy } = await openParts();
  const { client, clock } = dependencies;
  const reads = [vi.spyOn(client, "list"), vi.spyOn(client, "watch")];
  createOfCopy();
  await advanceUntilSettled(clock, context.waitForSync());
  const { signal } = new AbortController();
  const scheduler = await advanceUntilSettled(clock, runScheduler({}, dependencies, signal));
  await advanceUntilSettled(clock, scheduler.close());
  const watched = reads.flatMap(({ mock }) => mock.calls.map(([one]): Resource => one));
  const names = new Set(watched.map(({ resource }) => resource));
  expect(names).toContain(SERVICE_ACCOUNTS.resource);
  for (const { resource } of COPIED) names.delete(resource);
  expect([...names].toSorted()).toEqual(Object.keys(NOT_COPIED));
});

it("each default admission plug-in runs in a fork, or is left out with a reason", () => {
  const chain = createCopyAdmission([]);
  expect(pluginNames(true, API_SERVER_ADD_ONS).filter((name) => !chain.has(name))).toEqual(
    Object.keys(LEFT_OUT_PLUGINS),
  );
});
