import { ApiError, type Resource } from "@sagong/api";
import { UnknownTypeError } from "@sagong/client/objects";
import { expect, it } from "vitest";
import { workloadWord } from "./workload-words.js";

const unknown = new UnknownTypeError("api", []);

/** Each of the `kinds` has an object with this name. */
function wordAmong(kinds: readonly string[], words = ["api"]): Promise<string> {
  const get = async ({ kind }: Resource) => {
    if (!kinds.includes(kind)) throw new ApiError("NotFound", "not found");
    return {};
  };
  const session = { calls: { get }, namespace: "shop" };
  return workloadWord(unknown, words, session as unknown as Parameters<typeof workloadWord>[2]);
}

it("workloadWord() finds the workload if only one has the name", async () => {
  expect(await wordAmong(["Deployment", "Service"])).toBe("deployments.apps/api");
});

it("workloadWord() lists the workloads if several have the name", async () => {
  await expect(wordAmong(["Job", "Pod"])).rejects.toThrow("one of jobs.batch/api, pods/api");
});

it("workloadWord() keeps the error about a word that was meant as a type", async () => {
  await expect(wordAmong([])).rejects.toBe(unknown);
  await expect(wordAmong(["Deployment"], ["api", "web"])).rejects.toBe(unknown);
});
