import type { KubeObject } from "@sagong/api";
import { expect, it } from "vitest";
import { findConflicts } from "./find-conflicts.ts";

const web = (replicas: number, image: string, paused?: boolean) => ({
  metadata: { name: "web" },
  spec: { replicas, paused, template: { containers: [{ name: "main", image }] } },
});

it("findConflicts() finds fields that two users have changed differently", () => {
  const before = web(1, "a");
  const conflicts = (after: KubeObject, current: KubeObject) =>
    findConflicts({ before, after, current }).map(({ field }) => field);
  expect(conflicts(web(2, "a"), web(3, "b"))).toEqual(["spec.replicas"]);
  expect(conflicts(web(2, "a"), web(2, "b"))).toEqual([]);
  expect(conflicts(web(1, "b", true), web(3, "a"))).toEqual([]);
  expect(conflicts({ metadata: { name: "web" } }, web(1, "b"))).toEqual([
    "spec.template.containers[main].image",
  ]);
});

it("findConflicts() compares the values of a secret without showing them", () => {
  const secret = (a: string) => ({ apiVersion: "v1", kind: "Secret", metadata: {}, data: { a } });
  const [before, after] = [secret("MQ=="), secret("Mg==")];
  expect(findConflicts({ before, after, current: after })).toEqual([]);
  expect(findConflicts({ before, after, current: secret("Mw==") })).toEqual([
    { field: "data.a", before: "*** (before)", after: "*** (after)", isHidden: true },
  ]);
});
