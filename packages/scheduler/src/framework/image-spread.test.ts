import { describe, expect, it } from "vitest";
import { nodeOf } from "../testing/cluster-objects.ts";
import { ClusterCache } from "./cluster-cache.ts";

describe("ImageSpread", () => {
  it("counts the nodes that have each image while images and nodes are added and removed", () => {
    const cache = new ClusterCache();
    const set = (name: string, ...names: string[]): void => {
      const images = names.map((image) => ({ names: [image], sizeBytes: 1 }));
      cache.setNode(name, { ...nodeOf(name), status: { images } });
    };
    const counts = (): number[] => ["web", "db"].map((name) => cache.images.nodesWith(name));
    set("a", "web", "db");
    set("b", "web");
    expect(counts()).toEqual([2, 1]);
    set("a", "web");
    expect(counts()).toEqual([2, 0]);
    cache.setNode("b", undefined);
    expect(counts()).toEqual([1, 0]);
  });
});
