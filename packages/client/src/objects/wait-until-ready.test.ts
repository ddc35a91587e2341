import { ApiError } from "@sagong/api";
import { VirtualClock } from "@sagong/base";
import { advanceClock } from "@sagong/insight/fork";
import { describe, expect, it } from "vitest";
import type { ApiCalls } from "./api-calls.ts";
import { waitUntilReady } from "./wait-until-ready.ts";

const deployments = { group: "apps", version: "v1", kind: "Deployment", resource: "deployments" };

it("reports an unreachable server rather than a missing object", async () => {
  const clock = new VirtualClock();
  const list = (_resource: unknown, { signal }: { signal: AbortSignal }) =>
    new Promise<never>((_resolve, reject) =>
      signal.addEventListener("abort", () => reject(signal.reason)),
    );
  const waited = waitUntilReady(
    { calls: { list } as unknown as ApiCalls, clock } as never,
    { resource: deployments as never, namespace: "default", name: "web" },
    { timeoutMs: 4_000, signal: new AbortController().signal },
  );
  await Promise.all([
    expect(waited).rejects.toThrow(/web is not ready after 4 s: the API server has not answered$/),
    advanceClock(clock, 5_000),
  ]);
});

describe("waitUntilReady() for a failed pod that has printed a Secret", () => {
  const PASSWORD = "correct-horse";
  const terminated = { exitCode: 1, message: `bad login ${PASSWORD}` };
  const pod = {
    metadata: { name: "web", namespace: "default" },
    status: { phase: "Failed", containerStatuses: [{ name: "main", state: { terminated } }] },
  };

  function errorWith(listSecrets: () => readonly object[]): Promise<unknown> {
    const calls = {
      list: async ({ resource }: { readonly resource: string }) => ({
        metadata: {},
        items: resource === "secrets" ? listSecrets() : resource === "pods" ? [pod] : [],
      }),
      stream: async () => [Buffer.from(`cannot open db://app:${PASSWORD}@db\n`)],
    };
    const resource = { group: "", version: "v1", kind: "Pod", resource: "pods", namespaced: true };
    return waitUntilReady(
      { calls, clock: new VirtualClock() } as never,
      { resource: resource as never, namespace: "default", name: "web" },
      { timeoutMs: 4_000, signal: new AbortController().signal },
    ).catch(String);
  }

  it("masks the value in the log and in the termination message", async () => {
    const error = await errorWith(() => [{ data: { password: btoa(PASSWORD) } }]);
    expect(error).toContain("bad login ***");
    expect(error).toContain("cannot open db://app:***@db");
  });

  it("quotes neither if the user may not list Secrets", async () => {
    const error = await errorWith(() => {
      throw new ApiError("Forbidden", "no");
    });
    expect(error).toContain("sagong why pod/web -n default");
    expect(error).not.toContain(PASSWORD);
  });
});
