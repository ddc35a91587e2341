import type { Volume } from "@sagong/api/gen/core-v1";
import { describe, expect, it } from "vitest";
import { nodeInfoOf, nodeOf, podInfo, refusalBy } from "../testing/cluster-objects.ts";
import { claimOf, clusterWith, podWith, podWithVolumes, storageOf } from "../testing/storage.ts";
import { volumeRestrictions } from "./volume-restrictions.ts";

const DISK = "node(s) had no available disk";

describe("VolumeRestrictions", () => {
  const gce = (pdName: string, readOnly: boolean): Volume => ({
    name: "v",
    gcePersistentDisk: { pdName, readOnly },
  });
  const rbd = (image: string, ...monitors: string[]): Volume => ({
    name: "v",
    rbd: { image, monitors },
  });
  it.each<[string, Volume, Volume, string | undefined]>([
    ["two pods, one of which writes", gce("a", false), gce("a", true), DISK],
    ["two readers", gce("a", true), gce("a", true), undefined],
    ["disks with different names", gce("a", false), gce("b", false), undefined],
    ["RBD volumes that share a monitor", rbd("a", "m1", "m2"), rbd("a", "m2", "m3"), DISK],
    ["RBD volumes with different monitors", rbd("a", "m1"), rbd("a", "m2"), undefined],
  ])("attaches a disk only once: %s", (_, wanted, there, expected) => {
    const node = nodeInfoOf(nodeOf("n"), [podWithVolumes("q", there)]);
    const refusal = refusalBy(volumeRestrictions, podWithVolumes("p", wanted), node);
    expect(refusal?.reasons[0]).toBe(expected);
  });

  it("allows only one pod in the cluster to use a ReadWriteOncePod claim", () => {
    const [a, b] = [nodeInfoOf(nodeOf("a"), [podWith("q", "data")]), nodeInfoOf(nodeOf("b"))];
    const claims = [claimOf("data", { accessModes: ["ReadWriteOncePod"] }), claimOf("shared")];
    const cluster = clusterWith(storageOf(claims), [a, b]);
    const filter = volumeRestrictions.filter(podInfo(podWith("p", "data")), cluster);
    expect(filter?.(b)?.reasons[0]).toContain("ReadWriteOncePod access mode already in-use");
    expect(filter?.(a, { come: [], gone: [...a.pods()] })).toBeUndefined();
    expect(refusalBy(volumeRestrictions, podWith("p", "shared"), a, cluster)).toBeUndefined();
  });
});
