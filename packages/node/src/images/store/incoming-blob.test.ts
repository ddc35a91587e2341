import { createHash } from "node:crypto";
import {
  constants,
  lstatSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { IS_LINUX, realClock } from "@sagong/base/real";
import { expect, it, onTestFinished, vi } from "vitest";
import { IncomingBlob } from "./incoming-blob.ts";

it.runIf(IS_LINUX)("closes an unfinished blob whose content cannot be hashed", async () => {
  const dir = mkdtempSync(join(tmpdir(), "sagong-blob-"));
  const update = vi.spyOn(Object.getPrototypeOf(createHash("sha256")), "update");
  onTestFinished(() => {
    update.mockRestore();
    rmSync(dir, { recursive: true });
  });
  const path = join(dir, "blob");
  writeFileSync(path, "the first half");
  update.mockImplementation(() => {
    throw new Error("unreadable");
  });

  const options = { clock: realClock(), owner: { id: "1.1", close: vi.fn<() => void>() } };
  await expect(IncomingBlob.open(path, options)).rejects.toThrow("unreadable");

  // The reader closes itself later. A poll would pass through the garbage collection of the writer.
  const { dev, ino } = statSync(path);
  const writers = readdirSync("/proc/self/fd").filter((fd) => {
    const file = statSync(`/proc/self/fd/${fd}`, { throwIfNoEntry: false });
    const mode = lstatSync(`/proc/self/fd/${fd}`, { throwIfNoEntry: false })?.mode ?? 0;
    return file?.dev === dev && file.ino === ino && (mode & constants.S_IWUSR) !== 0;
  });
  expect(writers).toEqual([]);
});
