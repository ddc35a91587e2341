import { expect, it } from "vitest";
import { SharedObjects } from "./shared-objects.ts";

const pod = (resourceVersion: string, phase = "Pending") => ({
  metadata: { name: "web", uid: "1", resourceVersion },
  spec: { containers: [{ args: ["x".repeat(3_000)] }] },
  status: { phase },
});

it("a second informer gets the first one's object, even if it is a version behind", () => {
  const table = new SharedObjects();
  const first = table.share(pod("1"), undefined);
  const second = table.share(pod("2", "Running"), first);
  expect(second.spec).toBe(first.spec);
  expect(table.share(pod("1"), undefined)).toBe(first);
  expect(table.share(pod("2", "Running"), first)).toBe(second);
});

it("an object of another cluster with the same UID and version keeps its content", () => {
  const table = new SharedObjects();
  table.share(pod("1"), undefined);
  expect(table.share(pod("1", "Failed"), undefined)).toEqual(pod("1", "Failed"));
});

it("large objects are not retained", () => {
  const table = new SharedObjects();
  const large = () => ({ ...pod("1"), data: "x".repeat(20_000) });
  expect(table.share(large(), undefined)).not.toBe(table.share(large(), undefined));
});

it("objects of a small cache are not retained", () => {
  const table = new SharedObjects();
  const first = table.share(pod("1"), undefined, 10);
  expect(table.share(pod("1"), undefined).status).not.toBe(first.status);
});
