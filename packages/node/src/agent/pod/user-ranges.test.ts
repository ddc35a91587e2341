import { describe, expect, it } from "vitest";
import type { IdRange, PodSandbox } from "../runtime/model/pod-sandbox.ts";
import { UserRanges } from "./user-ranges.ts";

const sandbox = (uid: string, userNamespace: IdRange): PodSandbox => ({
  id: uid,
  config: { namespace: "n", name: uid, uid, logDirectory: "/", userNamespace },
  createdAtMs: 0,
  ip: "",
});

describe("UserRanges", () => {
  it("gives concurrent pods disjoint ranges from the IDs reserved for containers", async () => {
    const sandboxes: PodSandbox[] = [];
    const ranges = new UserRanges({ listPodSandboxes: async () => [...sandboxes] });
    const uids = Array.from({ length: 200 }, (_, at) => `pod-${at}`);
    await Promise.all(
      uids.map((uid) =>
        ranges.withRange(uid, async (range) => void sandboxes.push(sandbox(uid, range))),
      ),
    );
    const first = sandboxes.map(({ config }) => config.userNamespace?.hostId ?? 0);
    expect(new Set(first).size).toBe(uids.length);
    expect(first.every((id) => id >= 524_288 && id + 65_535 <= 1_879_048_191)).toBe(true);
    expect(first.every((id) => id % 65_536 === 0)).toBe(true);
  });

  it("keeps a pod's range when its sandbox is recreated, even after a restart", async () => {
    const range = { hostId: 131_072, length: 65_536 };
    const ranges = new UserRanges({ listPodSandboxes: async () => [sandbox("a", range)] });
    expect(await ranges.withRange("a", async (given) => given)).toEqual(range);
  });

  it("releases a range if the sandbox creation fails", async () => {
    const ranges = new UserRanges({ listPodSandboxes: async () => [] });
    const failing = ranges.withRange("a", async ({ hostId }) => {
      throw new Error(String(hostId));
    });
    const { message } = await failing.then(
      () => new Error("made"),
      (error: Error) => error,
    );
    expect(await ranges.withRange("a", async ({ hostId }) => String(hostId))).toBe(message);
  });
});
