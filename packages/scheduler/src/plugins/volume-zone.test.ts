import { describe, expect, it } from "vitest";
import { nodeInfoOf, nodeOf, refusalBy } from "../testing/cluster-objects.ts";
import { claimOf, clusterWith, podWith, storageOf, volumeFor } from "../testing/storage.ts";
import { volumeZone } from "./volume-zone.ts";

const ZONE = "topology.kubernetes.io/zone";
const OLD_ZONE = "failure-domain.beta.kubernetes.io/zone";
const ELSEWHERE = "node(s) had no available volume zone";

type Labels = Readonly<Record<string, string>>;

describe("VolumeZone", () => {
  it.each<[string, Labels, Labels, string | undefined]>([
    ["in its zone", { [ZONE]: "a" }, { [ZONE]: "a" }, undefined],
    ["in another zone", { [ZONE]: "a" }, { [ZONE]: "b" }, ELSEWHERE],
    ["in one of its zones", { [ZONE]: "a__b" }, { [ZONE]: "b" }, undefined],
    ["with the newer zone label", { [OLD_ZONE]: "a" }, { [ZONE]: "a" }, undefined],
    ["without a zone", { [ZONE]: "a" }, { rack: "1" }, undefined],
    ["with only a region", { [ZONE]: "a" }, { "topology.kubernetes.io/region": "r" }, ELSEWHERE],
    ["when the volume has no zone", {}, { [ZONE]: "b" }, undefined],
  ])("checks a volume against a node %s", (_, volumeLabels, nodeLabels, expected) => {
    const node = nodeInfoOf(nodeOf("n", { labels: nodeLabels }));
    const volume = volumeFor("data", { metadata: { labels: volumeLabels } });
    const cluster = clusterWith(storageOf([claimOf("data")], [volume]), [node]);
    const refusal = refusalBy(volumeZone, podWith("p", "data"), node, cluster);
    expect(refusal?.reasons[0]).toBe(expected);
  });

  it("is skipped for an unbound claim", () => {
    const node = nodeInfoOf(nodeOf("n", { labels: { [ZONE]: "a" } }));
    const cluster = clusterWith(storageOf([claimOf("data")]), [node]);
    expect(refusalBy(volumeZone, podWith("p", "data"), node, cluster)).toBeUndefined();
  });
});
