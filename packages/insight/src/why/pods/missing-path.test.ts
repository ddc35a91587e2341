import type { KubeObject } from "@sagong/api";
import type { Event, PersistentVolumeSpec, Volume } from "@sagong/api/gen/core-v1";
import { nodeOf, podOf } from "@sagong/scheduler/testing";
import { describe, expect, it } from "vitest";
import type { Answer } from "../answer.ts";
import { explainGivenPod } from "../testing/why-of.ts";

const NODE = {
  apiVersion: "v1",
  kind: "Node",
  ...nodeOf("node-1"),
  status: { conditions: [{ type: "Ready", status: "True" }] },
};
const CLAIMED = { name: "data", persistentVolumeClaim: { claimName: "orders" } };

/** Answer for a pod whose second volume failed with this message. */
function explainFailedVolume(
  volume: Volume,
  message: string,
  others: readonly KubeObject[] = [],
): Answer {
  const pod = podOf("web", {
    spec: {
      nodeName: "node-1",
      containers: [{ name: "main", image: "shop:2" }],
      volumes: [{ name: "tmp", emptyDir: {} }, volume],
    },
  });
  const failed = {
    apiVersion: "v1",
    kind: "Event",
    metadata: {},
    involvedObject: { name: "web" },
    reason: "FailedMount",
    message: `MountVolume.SetUp failed for volume "data" : ${message}`,
  } as Event;
  return explainGivenPod([pod, NODE, failed, ...others]);
}

function claimWith(spec: PersistentVolumeSpec): readonly KubeObject[] {
  const claim = {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { namespace: "default", name: "orders" },
    spec: { volumeName: "pv-1" },
  };
  return [
    claim,
    { apiVersion: "v1", kind: "PersistentVolume", metadata: { name: "pv-1" }, spec } as KubeObject,
  ];
}

describe("explainMissingPath()", () => {
  it("names the volume, the folder and the node, and suggests two fixes", () => {
    const volume = { name: "data", hostPath: { path: "/srv/shop data", type: "Directory" } };
    const message = "hostPath type check failed: /srv/shop data is not a directory";
    expect(explainFailedVolume(volume, message)).toEqual({
      about: "pod/web",
      isWell: false,
      text: "cannot start: its volume data needs the directory /srv/shop data, which node/node-1 does not have",
      field: "spec.volumes[1].hostPath",
      help: [
        "restore the data of /srv/shop data on node-1, or begin with an empty directory there: mkdir -p '/srv/shop data'",
        "to let each node create it, set spec.volumes[1].hostPath.type to DirectoryOrCreate in a new pod",
      ],
    });
  });

  it("does not suggest creating a socket or a device", () => {
    const volume = { name: "data", hostPath: { path: "/run/docker.sock", type: "Socket" } };
    const message = "hostPath type check failed: /run/docker.sock is not a socket file";
    expect(explainFailedVolume(volume, message).help).toEqual([
      "provide /run/docker.sock on node-1, or let the pod run on a node that has it",
    ]);
  });

  it.each([
    ["our node", 'persistentvolume "pv-1": path "/srv/a" is not a directory'],
    ["the kubelet", 'path "/srv/a" does not exist'],
  ])("finds the claim if %s reports that its volume folder is missing", (_, message) => {
    const answer = explainFailedVolume(CLAIMED, message, claimWith({ local: { path: "/srv/a" } }));
    expect([answer.text, answer.field, answer.help]).toEqual([
      "cannot start: its volume data (persistentvolume/pv-1) needs the directory /srv/a, which node/node-1 does not have",
      "spec.volumes[1].persistentVolumeClaim",
      [
        "restore the data of /srv/a on node-1, or begin with an empty directory there: mkdir -p /srv/a",
      ],
    ]);
  });

  it("shows the node's message for any other reason", () => {
    const answer = explainFailedVolume(CLAIMED, "mount.nfs: Connection timed out", claimWith({}));
    expect(answer.text).toBe("cannot start: its volumes cannot be set up");
    expect(answer.evidence?.[0]).toContain("mount.nfs: Connection timed out");
  });
});

describe("a failed mount of a pod whose volumes and network are ready", () => {
  it.each([
    ["is over if it came before", "2026-01-01T00:00:08Z", /^is being started by/],
    ["counts if it came later", "2026-01-01T00:00:12Z", /^cannot start: its volumes/],
  ])("%s", (_, lastTimestamp, text) => {
    const lastTransitionTime = "2026-01-01T00:00:10Z";
    const conditions = [{ type: "PodReadyToStartContainers", status: "True", lastTransitionTime }];
    const pod = { ...podOf("web", { spec: { nodeName: "node-1" } }), status: { conditions } };
    const event = { apiVersion: "v1", kind: "Event", metadata: {}, reason: "FailedMount" };
    const failed = { ...event, involvedObject: { name: "web" }, lastTimestamp };
    expect(explainGivenPod([pod, NODE, failed]).text).toMatch(text);
  });
});
