import { describe, expect, it } from "vitest";
import { planImageGc, type TrackedImage } from "./plan-image-gc.ts";

const NOW = 1_000_000;
const seenImage = (id: string, more: Partial<TrackedImage> = {}): TrackedImage => ({
  image: { id, tags: [], digests: [`r/${id}@sha256:0`], sizeBytes: 40 },
  firstSeenAtMs: 0,
  usedAtMs: 0,
  ...more,
});
const plan = (images: readonly TrackedImage[], freeBytes: number): readonly string[] =>
  planImageGc(images, { nowMs: NOW, room: { freeBytes, totalBytes: 1000 } }).map(({ id }) => id);

describe("planImageGc()", () => {
  it("starts removing images when the disk is 85 % full, and stops at 80 %", () => {
    const images = ["a", "b", "c"].map((id) => seenImage(id));
    expect(plan(images, 151)).toEqual([]);
    expect(plan(images, 150)).toEqual(["a", "b"]);
  });

  it("removes the least recently used images, but keeps in-use, new, pinned and local images", () => {
    const images = [
      seenImage("used", { usedAtMs: NOW }),
      seenImage("new", { firstSeenAtMs: NOW - 1000 }),
      seenImage("built", { image: { id: "built", tags: ["x:1"], digests: [], sizeBytes: 40 } }),
      seenImage("pause", { image: { ...seenImage("pause").image, isPinned: true } }),
      seenImage("lately", { usedAtMs: NOW - 1 }),
      seenImage("never"),
    ];
    expect(plan(images, 0)).toEqual(["never", "lately"]);
  });
});
