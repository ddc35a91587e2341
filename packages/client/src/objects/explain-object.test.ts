import type { KubeObject } from "@sagong/api";
import type { ContainerStatus } from "@sagong/api/gen/core-v1";
import { describe, expect, it } from "vitest";
import type { ApiCalls } from "./api-calls.ts";
import { explainObject } from "./explain-object.ts";

const metadata = { name: "web", namespace: "default" };

/** Explains a pod or service in a cluster with these pods and this log. */
function explain(
  resource: string,
  object: KubeObject,
  {
    pods = [],
    log = [],
  }: { readonly pods?: readonly KubeObject[]; readonly log?: readonly string[] } = {},
): Promise<readonly string[]> {
  const calls = {
    list: async (of: { readonly resource: string }) => ({
      items: of.resource === "pods" ? pods : [],
    }),
    stream: async () => [Buffer.from(log.map((line) => `${line}\n`).join(""))],
  } as unknown as ApiCalls;
  return explainObject({ calls } as never, { group: "", version: "v1", resource } as never, object);
}

function podWith(status: Partial<ContainerStatus>): KubeObject {
  const containerStatuses = [{ name: "main", ready: false, restartCount: 1, ...status }];
  return { metadata, status: { phase: "Running", containerStatuses } } as KubeObject;
}

describe("explainObject()", () => {
  it("shows the log from the error line onward if the log ends with a long stack trace", async () => {
    const frames = Array.from({ length: 30 }, (_, i) => `    at step${i} (/app/a.js:${i}:1)`);
    const log = ["ready", "TypeError: no url", ...frames, "", "Node.js v20.20.2"];
    const state = { waiting: { reason: "CrashLoopBackOff" } };
    expect(await explain("pods", podWith({ state }), { log })).toEqual([
      "container main waits (CrashLoopBackOff), started 2 times",
      "container main wrote last:",
      "  TypeError: no url",
      ...frames.slice(0, 9).map((line) => `  ${line}`),
    ]);
  });

  it("shows the last lines of a log without an error", async () => {
    const log = Array.from({ length: 30 }, (_, i) => `line ${i}`);
    const lines = await explain("pods", podWith({ state: { running: {} } }), { log });
    expect(lines.slice(-10)).toEqual(log.slice(-10).map((line) => `  ${line}`));
  });

  it("names the reason if the container was terminated externally", async () => {
    const terminatedState = (reason: string) => ({
      exitCode: 137,
      reason,
      startedAt: "",
      finishedAt: "",
    });
    const text = async (reason: string) =>
      explain("pods", podWith({ state: { terminated: terminatedState(reason) } }));
    expect(await text("OOMKilled")).toEqual([
      "container main ended with exit code 137 (OOMKilled), started 2 times",
    ]);
    expect(await text("Error")).toEqual([
      "container main ended with exit code 137, started 2 times",
    ]);
  });

  it("names the selector of a service that matches no pod", async () => {
    const service = { metadata, spec: { selector: { app: "wbe", tier: "front" } } };
    expect(await explain("services", service)).toEqual([
      "no pod has the labels of its selector: app=wbe,tier=front",
    ]);
  });
});
