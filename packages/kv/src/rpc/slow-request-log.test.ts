import { encodeUtf8, silentLogger, VirtualClock } from "@sagong/base";
import { describe, expect, it } from "vitest";
import { PutRequest } from "../gen/rpc.ts";
import { SlowRequestLog } from "./slow-request-log.ts";

function setup() {
  const clock = new VirtualClock();
  const lines: unknown[] = [];
  const logger = {
    ...silentLogger,
    warn: (_: string, fields?: unknown) => void lines.push(fields),
  };
  return {
    clock,
    lines,
    log: new SlowRequestLog({ message: "slow", limitMs: 100, clock, logger }),
  };
}

describe("SlowRequestLog", () => {
  it("logs escaped keys and sizes, but no values or passwords", () => {
    const { lines, log } = setup();
    const request = PutRequest.create({ key: encodeUtf8("a\nb"), value: encodeUtf8("secret") });
    log.write({ kind: "put", request, tookMs: 150 });
    log.write({ kind: "authenticate", request: { name: "a", password: "secret" }, tookMs: 150 });
    const times = { took: "150ms", "expected-duration": "100ms" };
    expect(lines).toEqual([
      { ...times, request: "put key:a\\x0ab value_size:6" },
      { ...times, request: "authenticate" },
    ]);
  });

  it("writes ten lines in ten seconds, and counts the others in the next line", () => {
    const { clock, lines, log } = setup();
    for (let i = 0; i < 25; i++) log.write({ kind: "status", request: {}, tookMs: 150 });
    expect(lines).toHaveLength(10);
    clock.advance(10_000);
    log.write({ kind: "status", request: {}, tookMs: 150 });
    expect(lines.at(-1)).toMatchObject({ skipped: 15 });
  });
});
