import { mkdtemp, readdir, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { RotatingLogFile, type LogFileRotation } from "./rotating-log-file.ts";

let folder: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), "sagong-log-"));
});
afterEach(() => rm(folder, { recursive: true }));

const ROTATION: LogFileRotation = {
  bytesMax: 10,
  keptMax: 2,
  ageMsMax: 0,
  isLocalTime: false,
  compresses: false,
};

function openLogFile(rotation?: Partial<LogFileRotation>) {
  const clock = { now: Date.UTC(2026, 0, 31, 12), wallMs: () => clock.now };
  const errors: string[] = [];
  const file = new RotatingLogFile(join(folder, "logs", "store.log"), {
    clock,
    onError: (sentence) => errors.push(sentence),
    ...(rotation ? { rotation: { ...ROTATION, ...rotation } } : {}),
  });
  return { clock, errors, file, read: (name: string) => readFile(join(folder, "logs", name)) };
}

describe("RotatingLogFile", () => {
  it("appends to an existing log", async () => {
    const first = openLogFile();
    first.file.write("one\n");
    await first.file.close();
    const second = openLogFile();
    second.file.write("two\n");
    await second.file.close();
    expect(String(await second.read("store.log"))).toBe("one\ntwo\n");
  });

  it("rotates a full file to a timestamped name, and keeps the newest files", async () => {
    const { clock, errors, file, read } = openLogFile({});
    for (const line of ["first one\n", "second\n", "third\n", "fourth\n"]) {
      file.write(line);
      clock.now += 1_000;
    }
    await file.close();
    expect(errors).toEqual([]);
    expect((await readdir(join(folder, "logs"))).toSorted()).toEqual([
      "store-2026-01-31T12-00-02.000.log",
      "store-2026-01-31T12-00-03.000.log",
      "store.log",
    ]);
    expect(String(await read("store-2026-01-31T12-00-02.000.log"))).toBe("second\n");
    expect(String(await read("store.log"))).toBe("fourth\n");
  });

  it("compresses old files, and removes those that are too old", async () => {
    const { clock, errors, file, read } = openLogFile({
      compresses: true,
      ageMsMax: 60_000,
      keptMax: 0,
    });
    file.write("first one\n");
    file.write("second one\n");
    clock.now += 61_000;
    file.write("third\n");
    await file.close();
    expect(errors).toEqual([]);
    const [kept = "", ...rest] = (await readdir(join(folder, "logs"))).toSorted();
    expect(rest).toEqual(["store.log"]);
    expect(kept).toBe("store-2026-01-31T12-01-01.000.log.gz");
    expect(String(gunzipSync(await read(kept)))).toBe("second one\n");
  });

  it("reports a write failure once and continues", async () => {
    const { errors, file } = openLogFile({});
    await rm(join(folder, "logs"), { recursive: true });
    file.write("first one\n");
    file.write("second one\n");
    file.write("third one\n");
    await file.close();
    expect(errors).toEqual([expect.stringContaining("Cannot write the log")]);
  });
});
