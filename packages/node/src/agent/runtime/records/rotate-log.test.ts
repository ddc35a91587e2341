import {
  closeSync,
  existsSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { LOG_BYTES_MAX, rotateLog } from "./rotate-log.ts";

let folder: string;
let path: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "sagong-rotate-"));
  path = join(folder, "0.log");
});
afterEach(() => rmSync(folder, { recursive: true }));

/** Writes a full log that begins with the text. */
function writeFullLog(text: string): void {
  writeFileSync(path, text);
  truncateSync(path, LOG_BYTES_MAX);
}
const reopen = async (): Promise<void> => writeFileSync(path, "");
const beginOf = (name: string): string => {
  const [file, text] = [openSync(join(folder, name), "r"), Buffer.alloc(1)];
  readSync(file, text);
  closeSync(file);
  return text.toString();
};

describe("rotateLog()", () => {
  it("keeps five files, the newest first", async () => {
    for (const text of ["a", "b", "c", "d", "e", "f"]) {
      writeFullLog(text);
      await rotateLog(path, reopen);
    }
    const names = ["0.log.1", "0.log.2", "0.log.3", "0.log.4"];
    expect(readdirSync(folder)).toEqual(["0.log", ...names]);
    expect(names.map(beginOf)).toEqual(["f", "e", "d", "c"]);
  });

  it("does not rotate a log that is not full", async () => {
    writeFileSync(path, "short");
    await rotateLog(path, () => Promise.reject(new Error("must not be called")));
    expect(readdirSync(folder)).toEqual(["0.log"]);
  });

  it("loses no file while the log cannot be reopened", async () => {
    writeFullLog("a");
    await rotateLog(path, reopen);
    writeFullLog("b");
    const fail = (): Promise<void> => Promise.reject(new Error("the runtime is away"));
    for (let tries = 0; tries < 6; tries++) {
      await expect(rotateLog(path, fail)).rejects.toThrow("the runtime is away");
    }
    expect(beginOf("0.log")).toBe("b");
    await rotateLog(path, reopen);
    expect(existsSync(join(folder, "0.log.3"))).toBe(false);
    expect(["0.log.1", "0.log.2"].map(beginOf)).toEqual(["b", "a"]);
  });
});
