import type { PersistentVolume, PersistentVolumeClaim } from "@sagong/api/gen/core-v1";
import { asStored } from "@sagong/api/testing";
import {
  LOCAL_PROVISIONER,
  LOST_CLAIMS,
  NODES_WITHOUT_ROOM,
  SELECTED_NODE,
} from "@sagong/api/types";
import { describe, expect, it } from "vitest";
import { NO_STORAGE, type StorageView } from "../../framework/cluster-view.ts";
import { clusterOf, nodeInfoOf, nodeOf, podInfo, podOf } from "../../testing/cluster-objects.ts";
import { volumeBinding } from "./volume-binding.ts";

const POD = podInfo(
  podOf("p", { spec: { volumes: [{ name: "v", persistentVolumeClaim: { claimName: "data" } }] } }),
);
const WITH_FILES = nodeOf("b");
Object.assign(WITH_FILES.metadata, { annotations: { [LOST_CLAIMS]: "other/data,shop/data" } });
const NODES = [nodeOf("a"), WITH_FILES].map((node) => nodeInfoOf(node, []));
const ON_B: PersistentVolume = {
  metadata: { name: "on-b" },
  spec: {
    storageClassName: "by-hand",
    capacity: { storage: "1Gi" },
    nodeAffinity: {
      required: {
        nodeSelectorTerms: [
          { matchFields: [{ key: "metadata.name", operator: "In", values: ["b"] }] },
        ],
      },
    },
  },
};

function cluster(claim: PersistentVolumeClaim | undefined) {
  const cache = clusterOf(NODES);
  const provisioners = new Map([
    ["standard", LOCAL_PROVISIONER],
    ["by-hand", "kubernetes.io/no-provisioner"],
    ["of-others", "example.com/disks"],
  ]);
  const storage: StorageView = {
    ...NO_STORAGE,
    claim: () => claim && asStored(claim),
    volume: (name) => (name === "on-b" ? ON_B : undefined),
    volumes: () => [ON_B],
    storageClass: (name = "") => {
      const provisioner = provisioners.get(name);
      if (provisioner === undefined) return undefined;
      return { metadata: { name }, provisioner, volumeBindingMode: "WaitForFirstConsumer" };
    },
  };
  return Object.assign(cache, { storage });
}

const claim = (
  storageClassName: string,
  more: Partial<PersistentVolumeClaim> = {},
): PersistentVolumeClaim => ({ metadata: { name: "data" }, spec: { storageClassName }, ...more });
const bound = (volumeName: string) => ({ spec: { volumeName }, status: { phase: "Bound" } });
const claimWithSelectedNode = (node: string) => ({
  metadata: { name: "data", annotations: { [SELECTED_NODE]: node } },
});
const claimWithFullNodes = (nodes: string) => ({
  metadata: { name: "data", annotations: { [NODES_WITHOUT_ROOM]: nodes } },
});

describe("volumeBinding", () => {
  it.each([
    ["is missing", undefined, 'persistentvolumeclaim "data" not found'],
    [
      "is being deleted",
      claim("standard", { metadata: { deletionTimestamp: "2026-01-01T00:00:00Z" } }),
      'persistentvolumeclaim "data" is being deleted',
    ],
    ["has no volume", claim("none"), "pod has unbound immediate PersistentVolumeClaims"],
    ["waits for the pod", claim("standard"), undefined],
  ])("rejects() reports the reason when the claim %s", (_, given, expected) => {
    expect(volumeBinding.rejects?.(POD, cluster(given))).toBe(expected);
  });

  it.each([
    ["where its volume is", claim("", bound("on-b")), ["b"]],
    ["nowhere when its volume is gone", claim("", bound("gone")), []],
    ["where a matching volume is available", claim("by-hand"), ["b"]],
    ["anywhere when its volume can be provisioned", claim("standard"), ["a", "b"]],
    ["anywhere when an external provisioner creates its volume", claim("of-others"), ["a", "b"]],
    [
      "on the node that is already selected for the claim",
      claim("standard", claimWithSelectedNode("a")),
      ["a"],
    ],
    [
      "where the files of a lost claim with that name are",
      claim("standard", { metadata: { namespace: "shop", name: "data" } }),
      ["b"],
    ],
    ["where the driver may have capacity", claim("of-others", claimWithFullNodes("a,c")), ["b"]],
    [
      "anywhere when the selected node is gone",
      claim("standard", claimWithSelectedNode("gone")),
      ["a", "b"],
    ],
  ])("filter() lets the pod run %s", (_, given, expected) => {
    const filter = volumeBinding.filter(POD, cluster(asStored(given)));
    const fitting = NODES.filter((node) => !filter?.(node)).map(({ node }) => node.metadata.name);
    expect(fitting).toEqual(expected);
  });
});
