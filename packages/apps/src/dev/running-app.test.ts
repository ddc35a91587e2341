import { realClock } from "@sagong/base/real";
import type { Session } from "@sagong/client/session";
import { describe, expect, it } from "vitest";
import type { App } from "../project/project-apps.ts";
import { RunningApp } from "./running-app.ts";

describe("RunningApp.wait()", () => {
  it("prints nothing after a new deployment has ended the wait", async () => {
    const lines: string[] = [];
    const { signal } = new AbortController();
    const session = { io: {}, clock: realClock(), signal } as Session;
    const say = (line: string): void => void lines.push(line);
    const running = new RunningApp(session, { say, log: undefined, shown: [] });
    const object = { metadata: {}, spec: { replicas: 0 } };
    const app = { name: "api", service: "api", isCompose: true, resource: {}, object };
    await running.setApps([app as unknown as App], new Map());
    const options = { timeoutMs: 1_000, isStrict: true, endsAtFailure: false };

    const superseded = new AbortController();
    const first = running.wait({ ...options, signal: superseded.signal });
    superseded.abort(new Error("deployed again"));
    await expect(first).rejects.toThrow("deployed again");
    expect(lines).toEqual([]);

    await running.wait({ ...options, signal });
    expect(lines).toEqual(["api has no replicas"]);
    await running.close();
  });
});
