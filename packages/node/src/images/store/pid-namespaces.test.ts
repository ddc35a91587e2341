/** Processes in different PID namespaces can have the same id, and cannot see each other. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { realClock } from "@sagong/base/real";
import { beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { digestOf } from "../format/digest.ts";

const clock = realClock();
/** Larger than any process id of Linux. */
const UNSEEN_PID = 5_000_000;
let dir = "";

beforeEach(() => {
  // The path is too long for the address of a socket.
  dir = mkdtempSync(join(tmpdir(), "sagong-images-".padEnd(120, "x")));
  onTestFinished(() => rmSync(dir, { recursive: true }));
});

/** Opens the store with new copies of the modules, as another process would. */
async function openAsOtherProcess() {
  vi.resetModules();
  const { ImageStore } = await import("./image-store.ts");
  return ImageStore.open(dir, clock);
}

async function withUnseenPid<T>(action: () => Promise<T>): Promise<T> {
  const pid = vi.spyOn(process, "pid", "get").mockReturnValue(UNSEEN_PID);
  try {
    return await action();
  } finally {
    pid.mockRestore();
  }
}

describe.runIf(process.platform === "linux")("a store that several PID namespaces share", () => {
  it.each([
    ["the same id", (action: () => Promise<unknown>) => action()],
    ["ids that the others cannot see", withUnseenPid],
  ])("loses no name if the processes have %s", async (_, run) => {
    const [one, other] = [await openAsOtherProcess(), await openAsOtherProcess()];
    const target = { mediaType: "", digest: await one.blobs.put(Buffer.from("{}")), size: 2 };
    const names = Array.from({ length: 10 }, (__, at) => `name-${at}`);
    await run(() =>
      Promise.all(names.map((name, at) => (at % 2 ? one : other).name([name], target))),
    );
    expect((await one.list()).map(({ name }) => name).toSorted()).toEqual(names);
    expect(readdirSync(join(dir, "holds"))).toEqual([]);
  });

  it("keeps the content that a process in another namespace holds", async () => {
    const [one, other] = [await openAsOtherProcess(), await openAsOtherProcess()];
    const hold = await withUnseenPid(() => one.createHold());
    const digest = await one.blobs.put(Buffer.from("layer"));
    await other.collectGarbage();
    expect(await other.blobs.find(digest)).toBeDefined();
    await hold.release();
  });

  it("does not take over the running download of a process with the same id", async () => {
    const [one, other] = [await openAsOtherProcess(), await openAsOtherProcess()];
    const digest = digestOf(Buffer.from("layer"));
    const running = await one.blobs.openIncoming(digest);
    await running.append(Buffer.from("lay"));
    expect(await other.blobs.resumableBytes(digest)).toBe(0);
    await running.keep();
    expect(await other.blobs.resumableBytes(digest)).toBe(3);
  });

  it("removes the files of a killed process, although its id is in use here", async () => {
    const store = await openAsOtherProcess();
    const [holds, id] = [join(dir, "holds"), `${process.ppid}.7`];
    const script = `require("net").createServer().listen("owner.${id}", () => process.kill(process.pid, "SIGKILL"))`;
    spawnSync(process.execPath, ["-e", script], { cwd: holds });
    utimesSync(join(holds, `owner.${id}`), 0, 0);
    for (const name of ["lock", id, `lock.${id}`])
      writeFileSync(join(holds, name), JSON.stringify({ owner: id }));
    await store.collectGarbage();
    expect(readdirSync(holds)).toEqual([]);
  });
});
