import { describe, expect, it } from "vitest";
import type { CandidateNode } from "../framework/plugin.ts";
import { containerOf, nodeInfoOf, nodeOf, podOf, scoresBy } from "../testing/cluster-objects.ts";
import { imageLocality } from "./image-locality.ts";

const MB = 1024 * 1024;

function node(name: string, images: Readonly<Record<string, number>> = {}): CandidateNode {
  const made = nodeOf(name);
  const list = Object.entries(images).map(([image, mb]) => ({
    names: [image],
    sizeBytes: mb * MB,
  }));
  return nodeInfoOf({ ...made, status: { ...made.status, images: list } });
}
const scores = (images: readonly string[], ...nodes: CandidateNode[]) => {
  const containers = images.map((image, i) => containerOf(undefined, { name: `c${i}`, image }));
  return scoresBy(imageLocality, podOf("p", { spec: { containers } }), nodes);
};

describe("ImageLocality", () => {
  it("prefers nodes that have the images, weighted by size", () => {
    const nodes = [
      node("a", { "web:1": 500, "db:1": 500 }),
      node("b", { "web:1": 500 }),
      node("c"),
    ];
    // With two containers, the maximum is 2000 MB. Node a gets 500 MB × 2/3 plus 500 MB × 1/3,
    // minus the minimum of 23 MB.
    expect(scores(["web:1", "db:1"], ...nodes)).toEqual({ a: 24, b: 15, c: 0 });
  });

  it("caps the score for large images, and gives small images a score of 0", () => {
    expect(scores(["big:1"], node("a", { "big:1": 9_000 }))).toEqual({ a: 100 });
    expect(scores(["tiny:1"], node("a", { "tiny:1": 20 }))).toEqual({ a: 0 });
  });

  it("treats an untagged image as latest, even if its registry has a port", () => {
    const latest = node("a", { "registry:5000/web:latest": 1_000 });
    expect(scores(["registry:5000/web"], latest)).toEqual({ a: 100 });
  });

  it("counts the image of a volume like that of a container", () => {
    const containers = [containerOf(undefined, { image: "web:1" })];
    const volumes = [{ name: "v", image: { reference: "db:1" } }];
    const nodes = [node("a", { "db:1": 500 }), node("b", { "web:1": 500 })];
    expect(scoresBy(imageLocality, podOf("p", { spec: { containers, volumes } }), nodes)).toEqual(
      scores(["web:1", "db:1"], ...nodes),
    );
  });

  it("is skipped if no node has any of the images", () => {
    expect(scores(["web:1"], node("a", { "db:1": 500 }), node("b"))).toBeUndefined();
  });
});
