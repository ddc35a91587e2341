/** `startStores()` with real members, Sagong's and etcd's. */
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type StoreMember, startStores } from "@sagong/orchestrator/stores";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { REPEATS_ALL } from "../support/repetitions.ts";
import { repositoryRoot } from "../support/repository-root.ts";
import { findTool } from "../support/tools.ts";

const QUICK = { electionTimeoutMs: 300 };

describe.for(["sagong", "etcd"])("startStores() with %s", (name) => {
  const program = name === "etcd" ? findTool("etcd") : undefined;

  it.skipIf(name === "etcd" && !program)(
    "isolates in both directions, and survives each fault of its leader",
    async () => {
      await using stores = await startStores({ ...QUICK, program });
      const first = await stores.leader();
      const old = first.client();
      await old.put("key", "before");

      await first.isolate();
      // The leader appends this write at once, and would send it if anything could leave.
      const cutOff = old.put("escaped", "yes", { timeoutMs: 1_000 }).catch(() => "failed");
      const second = await stores.leader();
      expect(second).not.toBe(first);
      await second.client().put("key", "after");
      expect(await cutOff).toBe("failed");
      expect(await second.client().get("escaped")).toBeUndefined();
      // Nothing arrives: the old leader has neither the new write nor the new term.
      await vi.waitFor(async () => expect((await old.admin.status()).leader).toBeUndefined());
      expect(await old.get("key", { stale: true })).toBe("before");

      await stores.heal();
      expect([await old.get("key"), await old.get("escaped")]).toEqual(["after", undefined]);
      for (const fault of ["kill", "pause"] as const) {
        const leader: StoreMember = await stores.leader();
        await leader[fault]();
        const next = await stores.leader();
        expect(next).not.toBe(leader);
        await next.client().put("key", fault);
        await stores.heal();
        expect(await leader.client().get("key")).toBe(fault);
      }
    },
  );
});

it("delays its members, also while the test's thread is blocked", async () => {
  await using stores = await startStores({ members: 2, delayMs: 60 });
  const leader = await stores.leader();
  const put = `await fetch("${leader.endpoint}/v3/kv/put", { method: "POST", body: '{"key":"aw=="}' })`;
  execFileSync(process.execPath, ["--eval", put], { timeout: 30_000 });
  const client = leader.client();
  expect(await client.get("k")).toBe("");
  for (const delayMs of [60, 200]) {
    await stores.setDelay(delayMs);
    const startedMs = performance.now();
    await client.put("k", "delayed");
    expect(performance.now() - startedMs).toBeGreaterThanOrEqual(2 * delayMs);
  }
});

it("reports a crash, and explains wrong calls", async () => {
  const crash = Promise.withResolvers<Error>();
  const stores = await startStores({ members: 1, onCrash: (_, error) => crash.resolve(error) });
  onTestFinished(() => stores.stop());
  const member = await stores.leader();
  const { pid } = member;
  await stores.client().put("k", "kept");
  await member.restart();
  expect(member.pid).not.toBe(pid);
  process.kill(member.pid!, "SIGKILL");
  expect((await crash.promise).message).toMatch(/^m1 ended \(SIGKILL\).*starting a store member/s);
  await expect(member.resume()).rejects.toThrow('Cannot resume m1: its state is "crashed"');
  await expect(stores.leader()).rejects.toBe(await crash.promise);

  const squatter = createServer((socket) => socket.destroy());
  await once(squatter.listen(Number(new URL(member.endpoint).port), "127.0.0.1"), "listening");
  await expect(member.restart()).rejects.toThrow("already in use");
  await once(squatter.close(), "close");
  await stores.heal();
  expect(await stores.client().get("k")).toBe("kept");
  await member.pause();
  await expect(stores.leader({ timeoutMs: 0 })).rejects.toThrow("after 0 ms: m1 is paused");
  await stores.stop();
  await expect(member.restart()).rejects.toThrow("Cannot restart m1: the store is stopped");
});

describe("startStores() leaves nothing behind", () => {
  it.for([
    [{ program: "no-such-program" }, "spawn no-such-program ENOENT"],
    [
      { members: 1, flags: { colour: "red" } },
      /Cannot start m1: it ended \(exit code 2\).*colour/s,
    ],
  ] as const)("after a failed start with %j", async ([settings, message]) => {
    const folder = useOwnTmpdir();
    await expect(startStores(settings)).rejects.toThrow(message);
    expect(readdirSync(folder)).toEqual([]);
  });

  const signals = REPEATS_ALL ? ["SIGINT", "SIGKILL"] : ["SIGKILL"];
  it.for(signals)("after %s, with a paused member", async (signal) => {
    const folder = useOwnTmpdir();
    const script = `
      const { startStores } = await import("@sagong/orchestrator/stores");
      const member = await (await startStores({ members: 1 })).leader();
      await member.pause();
      process.stdout.write(String(member.pid));`;
    const test = spawn(process.execPath, ["--eval", script], {
      cwd: repositoryRoot(),
      detached: true,
      stdio: ["ignore", "pipe", "inherit"],
    });
    onTestFinished(() => void test.kill("SIGKILL"));
    const pid = Number(String((await once(test.stdout, "data"))[0]));
    const state = (): string => spawnSync("ps", ["-o", "stat=", String(pid)]).stdout.toString();
    await vi.waitFor(() => expect(state()).toMatch(/^T/));
    process.kill(-test.pid!, signal);
    // A container may have no process that collects zombies.
    await vi.waitFor(() => expect(state()).toMatch(/^Z|^$/));
    await vi.waitFor(() => expect(readdirSync(folder).join()).not.toContain("sagong-"));
  });
});

function useOwnTmpdir(): string {
  const folder = mkdtempSync(join(tmpdir(), "sagong-stores-"));
  vi.stubEnv("TMPDIR", folder);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(folder, { recursive: true });
  });
  return folder;
}
