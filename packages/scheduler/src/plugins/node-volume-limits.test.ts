import type { Pod } from "@sagong/api/gen/core-v1";
import { describe, expect, it } from "vitest";
import { nodeInfoOf, nodeOf, refusalBy } from "../testing/cluster-objects.ts";
import { claimOf, clusterWith, podWith, storageOf, volumeFor } from "../testing/storage.ts";
import { nodeVolumeLimits } from "./node-volume-limits.ts";

const DRIVER = "disks.example.com";
const FULL = "node(s) exceed max volume count";

interface NodeSetup {
  readonly there?: readonly Pod[];
  readonly limit?: number;
  readonly installed?: string;
  readonly isRequired?: boolean;
  readonly attached?: readonly string[];
}

/**
 * Claims d1 … d9 each have a disk. The claim `new` will get a disk. The claim `folder` is not a
 * disk.
 */
function refusalReasonOf(
  incoming: Pod,
  { there = [], limit, attached = [], installed = DRIVER, isRequired }: NodeSetup,
): string | undefined {
  const disks = Array.from({ length: 9 }, (_, i) => `d${i + 1}`);
  const csi = (name: string) => ({ spec: { csi: { driver: DRIVER, volumeHandle: name } } });
  const node = nodeInfoOf(nodeOf("n"), there);
  const allocatable = limit === undefined ? undefined : { count: limit };
  const storage = storageOf(
    [...disks, "folder"]
      .map((name) => claimOf(name))
      .concat([claimOf("new", { volumeName: undefined, storageClassName: "disks" })]),
    [...disks.map((name) => volumeFor(name, csi(name))), volumeFor("folder", {})],
    {
      storageClass: (name) =>
        name === "disks" ? { metadata: { name }, provisioner: DRIVER } : undefined,
      csiDriver: (name) => ({
        metadata: { name },
        spec: { preventPodSchedulingIfMissing: isRequired },
      }),
      csiNode: () => ({
        metadata: { name: "n" },
        spec: { drivers: [{ name: installed, nodeID: "n", allocatable }] },
      }),
      attachments: () => new Map(attached.map((handle) => [`${DRIVER}/${handle}`, DRIVER])),
    },
  );
  const cluster = clusterWith(storage, [node]);
  return refusalBy(nodeVolumeLimits, incoming, node, cluster)?.reasons[0];
}

describe("NodeVolumeLimits", () => {
  it.each<[string, Pod, NodeSetup, string | undefined]>([
    [
      "the last volume that fits",
      podWith("p", "d2"),
      { there: [podWith("q", "d1")], limit: 2 },
      undefined,
    ],
    [
      "one volume too many",
      podWith("p", "d3"),
      { there: [podWith("q", "d1", "d2")], limit: 2 },
      FULL,
    ],
    [
      "two volumes at once",
      podWith("p", "d2", "d3"),
      { there: [podWith("q", "d1")], limit: 2 },
      FULL,
    ],
    [
      "a volume that another pod on the node uses",
      podWith("p", "d1"),
      { there: [podWith("q", "d1", "d2")], limit: 2 },
      undefined,
    ],
    [
      "a volume that is not provisioned yet",
      podWith("p", "new"),
      { there: [podWith("q", "d1")], limit: 1 },
      FULL,
    ],
    [
      "a volume next to an unused attached disk",
      podWith("p", "d1"),
      { attached: ["old"], limit: 1 },
      FULL,
    ],
    [
      "a volume that is already attached",
      podWith("p", "d1"),
      { attached: ["d1"], limit: 1 },
      undefined,
    ],
    [
      "a volume that is not a disk",
      podWith("p", "folder"),
      { there: [podWith("q", "d1")], limit: 1 },
      undefined,
    ],
    ["a missing driver", podWith("p", "d1"), { installed: "other" }, undefined],
    ["a required driver", podWith("p", "d1"), { isRequired: true }, undefined],
    [
      "a required driver that is missing",
      podWith("p", "d1"),
      { installed: "other", isRequired: true },
      `${DRIVER} CSI driver is not installed on the node`,
    ],
    ["any number of volumes without a limit", podWith("p", "d1", "d2", "d3"), {}, undefined],
  ])("enforces the volume limits of a node's drivers: %s", (_, incoming, facts, expected) => {
    expect(refusalReasonOf(incoming, facts)).toBe(expected);
  });
});
