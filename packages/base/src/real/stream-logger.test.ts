import { PassThrough } from "node:stream";
import { VirtualClock } from "@sagong/base";
import { expect, it } from "vitest";
import { isLogDraining, streamLogger } from "./stream-logger.ts";

const TEXT = "a\u001b[2J\u009b\u202e\r\nb";

function captureLog(format: "console" | "json"): string {
  let lines = "";
  const write = (line: string): void => void (lines += line);
  const logger = streamLogger({ level: "info", clock: new VirtualClock(), write, format });
  logger.info(TEXT, { [TEXT]: TEXT });
  return lines;
}

it.each(["console", "json"] as const)(
  "a record in the format %s is one printable line",
  (format) => {
    expect(captureLog(format)).toMatch(/^[ -~]+\n$/);
  },
);

it("a JSON record keeps its strings unchanged", () => {
  expect(JSON.parse(captureLog("json"))).toMatchObject({ msg: TEXT, [TEXT]: TEXT });
});

it("isLogDraining() is false when the log is not read, or is closed", () => {
  const unread = new PassThrough();
  expect(isLogDraining(unread)).toBe(true);
  unread.write(Buffer.alloc(2 * 1024 * 1024));
  expect(isLogDraining(unread)).toBe(false);
  expect(isLogDraining(new PassThrough().destroy())).toBe(false);
});
