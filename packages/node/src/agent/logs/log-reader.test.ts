import {
  appendFileSync,
  existsSync,
  mkdtempSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { realClock } from "@sagong/base/real";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { type LogQuery, parseLogQuery } from "./log-query.ts";
import { readLog } from "./log-reader.ts";

let path: string;
let running: boolean;
let abort: AbortController;

beforeEach(() => {
  path = join(mkdtempSync(join(tmpdir(), "sagong-log-")), "0.log");
  running = false;
  abort = new AbortController();
});
afterEach(() => rmSync(join(path, ".."), { recursive: true, force: true }));

const record = (second: number, text: string, stream = "stdout", tag = "F"): string =>
  `2026-01-01T00:00:${String(second).padStart(2, "0")}.000000000Z ${stream} ${tag} ${text}\n`;

function query(text: string): LogQuery {
  const nowMs = Date.parse("2026-01-01T00:01:00Z");
  return parseLogQuery(new URLSearchParams(text), { pod: "web", nowMs });
}

async function* read(text: string): AsyncGenerator<Buffer> {
  const source = {
    path,
    isRunning: () => Promise.resolve(running),
    clock: realClock(),
    signal: abort.signal,
  };
  yield* readLog(source, query(text));
}

async function readAll(text = ""): Promise<string> {
  const parts: Buffer[] = [];
  for await (const part of read(text)) parts.push(part);
  return Buffer.concat(parts).toString("latin1");
}

describe("readLog()", () => {
  beforeEach(() => {
    writeFileSync(
      path,
      record(1, "one") +
        record(2, "err", "stderr") +
        record(3, "par", "stdout", "P") +
        record(3, "tial"),
    );
  });

  it.each<[string, string]>([
    ["", "one\nerr\npartial\n"],
    ["stream=Stderr", "err\n"],
    ["stream=Stdout", "one\npartial\n"],
    ["tailLines=0", ""],
    ["tailLines=100", "one\nerr\npartial\n"],
    ["sinceTime=2026-01-01T00:00:02Z", "err\npartial\n"],
    ["sinceSeconds=57", "partial\n"],
    ["limitBytes=5", "one\ne"],
    ["tailLines=2&stream=Stdout", "partial\n"],
    ["tailLines=1&sinceSeconds=1", ""],
    ["timestamps=true&stream=Stdout&tailLines=2", "2026-01-01T00:00:03.000000000Z partial\n"],
    ["timestamps=true&stream=Stderr", "2026-01-01T00:00:02.000000000Z err\n"],
  ])("filters by %j", async (text, wanted) => {
    expect(await readAll(text)).toBe(wanted);
  });

  it("reads rotated files first, starting with the oldest", async () => {
    writeFileSync(`${path}.2`, record(0, "oldest"));
    writeFileSync(`${path}.1`, record(0, "older"));
    expect(await readAll()).toBe("oldest\nolder\none\nerr\npartial\n");
  });

  it("follows new output across a rotation, until the container exits", async () => {
    running = true;
    const log: Buffer[] = [];
    const reading = (async () => {
      for await (const part of read("follow=true&tailLines=1")) log.push(part);
    })();
    const seen = (text: string): Promise<void> =>
      vi.waitFor(() => expect(log.join("")).toContain(text));
    await seen("tial\n");
    appendFileSync(path, record(4, "four"));
    await seen("four\n");
    renameSync(path, `${path}.1`);
    writeFileSync(path, record(5, "five"));
    await seen("five\n");
    appendFileSync(path, record(6, "six"));
    running = false;
    await reading;
    expect(log.join("")).toMatch(/^(partial|tial)\nfour\nfive\nsix\n$/);
  });

  it("neither loses nor repeats lines when rotation is faster than the reader", async () => {
    running = true;
    writeFileSync(path, "");
    const log: Buffer[] = [];
    const reading = (async () => {
      for await (const part of read("follow=true")) log.push(part);
    })();
    const seen = (line: string): Promise<void> =>
      vi.waitFor(() => expect(String(log.at(-1))).toBe(line));
    let count = 0;
    for (let round = 0; round < 30; round++) {
      // Later files are longer, so the reader cannot detect a new file by its size.
      for (let i = 0; i <= round * 10; i++) appendFileSync(path, record(1, String(count++)));
      if (round % 10 === 9) await seen(`${count - 1}\n`);
      else if (round % 3 === 2) {
        for (let n = 8; n >= 1; n--) {
          if (existsSync(`${path}.${n}`)) renameSync(`${path}.${n}`, `${path}.${n + 1}`);
        }
        renameSync(path, `${path}.1`);
        writeFileSync(path, "");
      }
    }
    running = false;
    await reading;
    const expected = Array.from({ length: count }, (_none, n) => `${n}\n`).join("");
    expect(Buffer.concat(log).toString()).toBe(expected);
  });

  it("returns the last lines, even if they span several files and blocks", async () => {
    const lines = Array.from({ length: 5_000 }, (_none, n) => `${n} ${"x".repeat(n % 100)}`);
    const written = lines.map((line) => record(1, line));
    writeFileSync(`${path}.1`, written.slice(0, 4_000).join(""));
    writeFileSync(path, written.slice(4_000).join(""));
    for (const count of [1, 999, 1_000, 1_001, 4_999, 5_000, 6_000]) {
      expect(await readAll(`tailLines=${count}`)).toBe(`${lines.slice(-count).join("\n")}\n`);
    }
  });

  it("returns the bytes unchanged, up to the byte limit", async () => {
    writeFileSync(path, Buffer.from(record(1, "\xff\xfe漢"), "latin1"));
    const bytes = Buffer.from("\xff\xfe漢\n", "latin1").toString("latin1");
    expect(await readAll()).toBe(bytes);
    expect(await readAll("limitBytes=1")).toBe(bytes.slice(0, 1));
  });

  it("stops when the reader disconnects, and is empty if the file is missing", async () => {
    running = true;
    const reading = readAll("follow=true");
    abort.abort(new Error("gone"));
    expect(await reading).toContain("one\n");
    running = false;
    rmSync(path);
    expect(await readAll("follow=true")).toBe("");
  });
});
