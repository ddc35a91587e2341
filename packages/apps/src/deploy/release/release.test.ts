import { randomBytes } from "node:crypto";
import type { ReleaseSummary } from "@sagong/addons/annotations";
import { expect, it } from "vitest";
import { testObject, testWorkload } from "../../testing/released-app.ts";
import { describeChanges, NO_CONTENT } from "./describe-changes.ts";
import { keptReleases, rollbackTarget } from "./release.ts";
import { compressContent } from "./release-store.ts";

function history(...states: readonly ReleaseSummary["state"][]): readonly ReleaseSummary[] {
  return states.map((state, at) => {
    const previous = states.slice(0, at).lastIndexOf("succeeded") + 1 || undefined;
    return { number: at + 1, project: "shop", state, author: "", startedAt: "", previous };
  });
}

it("keptReleases() keeps ten releases, and the current one with its predecessor", () => {
  const all = history(
    "succeeded",
    "succeeded",
    "succeeded",
    ...Array.from({ length: 11 }, () => "failed" as const),
  );
  expect(keptReleases(all).map(({ number }) => number)).toEqual([
    2, 3, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14,
  ]);
});

it("rollbackTarget() skips failed releases, and returns to the current one after an interruption", () => {
  expect(rollbackTarget(history("succeeded", "failed", "succeeded"), undefined).number).toBe(1);
  expect(rollbackTarget(history("succeeded", "succeeded", "pending"), undefined).number).toBe(2);
});

it("rollbackTarget() names the possible releases", () => {
  const all = history("succeeded", "failed");
  expect(() => rollbackTarget(all, 2)).toThrow("release 2 did not succeed: expected one of 1");
  expect(() => rollbackTarget(all, 7)).toThrow("release 7 is not kept: expected one of 1");
  expect(() => rollbackTarget(all, undefined)).toThrow("release 1 is the first release");
});

it("compressContent() refuses a release that does not fit into a Secret", () => {
  const objects = [
    testObject("ConfigMap", "big", { data: { a: randomBytes(1_000_000).toString("base64") } }),
  ];
  expect(() => compressContent({ ...NO_CONTENT, objects })).toThrow(
    "Put large files into an image",
  );
});

it("describeChanges() hides a setting that contains the value of a secret", () => {
  const content = (password: string) => ({
    ...NO_CONTENT,
    objects: [
      testWorkload("Deployment", "cache", { image: "a", args: [`--password=${password}`] }),
      testObject("Secret", "login", { data: { password: btoa(password) } }),
    ],
  });
  expect(describeChanges(content("hunter-1"), content("hunter-2"))).toMatchObject([
    { title: "deployment/cache", details: ["args: changed"] },
    { title: "secret/login", details: ["data.password: changed"] },
  ]);
});
