import { DAEMON_SETS, type KubeObject, REPLICA_SETS, RUNTIME_CLASSES } from "@sagong/api";
import type { PodSpec } from "@sagong/api/gen/core-v1";
import { nodeOf, podOf } from "@sagong/scheduler/testing";
import { describe, expect, it } from "vitest";
import { object } from "../testing/given-objects.js";
import { explainFirstObject, explainGivenPod } from "../testing/why-of.js";

const owner = { apiVersion: "apps/v1", name: "shop", uid: "uid-of-shop", controller: true };
const LOST =
  "has no container: it runs as a process of its machine, because its image is not available: shop:2";

function node(containerRuntimeVersion = "runc://1.1.5"): KubeObject {
  const status = {
    conditions: [{ type: "Ready", status: "True" }],
    nodeInfo: { containerRuntimeVersion },
  };
  return { apiVersion: "v1", kind: "Node", ...nodeOf("a"), status } as KubeObject;
}

/** A ready pod on node `a`, whose containers have these images. */
function pod(
  name: string,
  { scheme = "process", images = ["shop:2"], spec = {} }: PodOptions = {},
): KubeObject {
  const one = podOf(name, { spec: { nodeName: "a", ...spec } });
  const containerStatuses = images.map((image, i) => ({
    name: `c${i}`,
    image,
    imageID: "",
    ready: true,
    restartCount: 0,
    containerID: `${scheme}://${i}`,
    state: { running: {} },
  }));
  return {
    apiVersion: "v1",
    kind: "Pod",
    ...one,
    metadata: { ...one.metadata, ownerReferences: [{ kind: "ReplicaSet", ...owner }] },
    status: {
      phase: "Running",
      conditions: [{ type: "Ready", status: "True" }],
      containerStatuses,
    },
  } as KubeObject;
}

interface PodOptions {
  readonly scheme?: string;
  readonly images?: readonly string[];
  readonly spec?: Partial<PodSpec>;
}

describe("withMissingImages()", () => {
  it("says that a ready pod runs without its image", () => {
    expect(explainGivenPod([pod("web"), node()])).toEqual({
      about: "pod/web",
      isWell: true,
      text: "is ready",
      causes: [{ about: "pod/web", isWell: true, isDoubt: true, text: LOST }],
    });
    const [several] =
      explainGivenPod([pod("web", { images: ["host", "a", "b"] }), node()]).causes ?? [];
    expect(several?.text).toContain("because one of its images is not available: a, b");
  });

  it("says so on a node that runs all pods as processes", () => {
    const text = "has no container: it runs as a process of its machine, not from shop:2";
    const { causes } = explainGivenPod([pod("web"), node("process://v24.0.0")]);
    expect(causes).toEqual([{ about: "pod/web", isWell: true, text }]);
  });

  it.each([
    ["runs from its image", pod("web", { scheme: "oci" }), node()],
    ["has the image host", pod("web", { images: ["host"] }), node()],
    ["has a RuntimeClass", pod("web", { spec: { runtimeClassName: "process" } }), node()],
  ])("says nothing about a pod that %s", (_, one, on) => {
    expect(explainGivenPod([one, on, object(RUNTIME_CLASSES, "process")])).toEqual({
      about: "pod/web",
      isWell: true,
      text: "is ready",
    });
  });

  it("lists the affected pods of a workload even if all of them are ready", () => {
    const metadata = { name: "shop", namespace: "default", uid: owner.uid };
    const pods = [pod("shop-1"), pod("shop-2"), node()];
    const causes = [
      { about: "pod/shop-1", alike: ["pod/shop-2"], isWell: true, isDoubt: true, text: LOST },
    ];
    const set = { apiVersion: "apps/v1", kind: "ReplicaSet", metadata, spec: { replicas: 2 } };
    expect(explainFirstObject(REPLICA_SETS, { objects: [set, ...pods] })).toEqual({
      about: "replicaset/shop",
      isWell: true,
      text: "has all 2 pods ready",
      causes,
    });
    const status = { desiredNumberScheduled: 2, numberAvailable: 2, updatedNumberScheduled: 2 };
    const daemons = { apiVersion: "apps/v1", kind: "DaemonSet", metadata, status };
    expect(explainFirstObject(DAEMON_SETS, { objects: [daemons, ...pods] })).toMatchObject({
      causes,
    });
  });
});
