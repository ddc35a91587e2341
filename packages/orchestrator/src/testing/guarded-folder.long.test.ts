import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { identifyProcess } from "@sagong/base/real";
import { afterEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { openSelfCleaningFolder } from "./guarded-folder.js";

const started: ChildProcess[] = [];
afterEach(() => {
  for (const child of started.splice(0)) child.kill("SIGKILL");
});

const isAlive = (pid: number): boolean => identifyProcess(pid) !== undefined;

/**
 * Starts a pod's process as the process runtime does. That process starts a child in a separate
 * session.
 */
async function startPod(folder: string): Promise<number[]> {
  const script = `
    const { spawn } = require("node:child_process");
    const daemon = spawn("sleep", ["600"], { detached: true, stdio: "ignore" });
    daemon.once("spawn", () => console.log(process.pid + " " + daemon.pid));
    setInterval(() => {}, 1000);
  `;
  const pod = spawn(process.execPath, ["-e", script], {
    detached: true,
    env: { PATH: process.env["PATH"], SAGONG_ROOT: `${folder}/containers/1/root` },
  });
  started.push(pod);
  const [line] = (await once(pod.stdout, "data")) as [Buffer];
  return line.toString().trim().split(" ").map(Number);
}

describe("openSelfCleaningFolder()", () => {
  it("remove() kills only the processes whose roots are in the folder", async () => {
    const [one, other] = [
      await openSelfCleaningFolder(process.env),
      await openSelfCleaningFolder(process.env),
    ];
    const [mine, others] = [await startPod(one.path), await startPod(other.path)];
    writeFileSync(`${one.path}/file`, "");
    await one.remove();
    expect(existsSync(one.path)).toBe(false);
    await vi.waitFor(() => expect(mine.filter(isAlive)).toEqual([]));
    expect(others.filter(isAlive)).toEqual(others);
    expect(existsSync(other.path)).toBe(true);
    await other.remove();
    await vi.waitFor(() => expect(others.filter(isAlive)).toEqual([]));
  });

  it("remove() keeps data that is mounted in the folder", async ({ skip }) => {
    const others = mkdtempSync(join(tmpdir(), "sagong-others-"));
    onTestFinished(() => rmSync(others, { recursive: true }));
    writeFileSync(join(others, "file"), "precious");
    const folder = await openSelfCleaningFolder(process.env);
    const place = join(folder.path, "volume");
    mkdirSync(place);
    const { status } = spawnSync("mount", ["--bind", others, place]);
    await folder.remove();
    if (status !== 0) skip("only root may mount");
    expect([existsSync(folder.path), existsSync(join(others, "file"))]).toEqual([false, true]);
  });

  it("leaves nothing behind if its process is killed", async () => {
    const module = fileURLToPath(new URL("../../dist/testing/guarded-folder.js", import.meta.url));
    const script = `
      import { openSelfCleaningFolder } from ${JSON.stringify(module)};
      console.log((await openSelfCleaningFolder(process.env)).path);
      setInterval(() => {}, 1000);
    `;
    const owner = spawn(process.execPath, ["--input-type=module", "-e", script]);
    started.push(owner);
    const [line] = (await once(owner.stdout, "data")) as [Buffer];
    const path = line.toString().trim();
    const pods = await startPod(path);
    expect(existsSync(path)).toBe(true);
    owner.kill("SIGKILL");
    await vi.waitFor(() => expect(existsSync(path)).toBe(false), { timeout: 10_000 });
    await vi.waitFor(() => expect(pods.filter(isAlive)).toEqual([]));
  });
});
