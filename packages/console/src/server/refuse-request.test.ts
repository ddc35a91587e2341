import { describe, expect, it } from "vitest";
import { refusalOf } from "./refuse-request.ts";

describe("refusalOf()", () => {
  it.each(["localhost:6440", "127.0.0.1:6440", "127.4.5.6", "[::1]:80", "LOCALHOST:1"])(
    "accepts the local host %s, with its own origin or none",
    (host) => {
      expect(refusalOf({ host })).toBeUndefined();
      expect(refusalOf({ host, origin: `http://${host}` })).toBeUndefined();
    },
  );

  it.each([
    undefined,
    "",
    "rebound.example:6440",
    "localhost.rebound.example",
    "127.0.0.1.rebound.example:6440",
    "user@127.0.0.1",
    "10.0.0.1:6440",
  ])("refuses the host %s, even if the origin has the same name", (host) => {
    expect(refusalOf({ host, origin: `http://${host}` })).toMatch(/^Host is .*expected localhost/);
  });

  it.each([
    "http://rebound.example",
    "http://localhost:3000",
    "https://localhost:6440",
    "null",
    "",
  ])("refuses the origin %s", (origin) => {
    expect(refusalOf({ host: "localhost:6440", origin })).toMatch(/^Origin is/);
  });
});
