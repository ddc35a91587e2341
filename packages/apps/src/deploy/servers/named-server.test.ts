import { describe, expect, it } from "vitest";
import { hostOf, parseNamedServer } from "./named-server.ts";

describe("parseNamedServer()", () => {
  it.each([
    ["web-1", "web-1"],
    ["root@a.example.com", "a.example.com"],
    ["root@2001:db8::1", "2001:db8::1"],
    ["ssh://deploy@10.0.0.1:2222", "10.0.0.1"],
    ["ssh://[2001:db8::1]:22", "2001:db8::1"],
  ])("accepts %s", (destination, host) => {
    expect([parseNamedServer(destination), hostOf(destination)]).toEqual([{ destination }, host]);
  });

  it.each([
    "",
    "-v",
    "root@-v",
    "-l@a",
    "ssh://-v",
    "a b",
    "a;b",
    "a:2222",
    "ssh://a:70000",
    "root@",
  ])("refuses %j", (word) => {
    expect(() => parseNamedServer(word)).toThrow("expected user@host, an alias of ssh, or ssh://");
  });

  it("reads the address at which servers reach each other", () => {
    expect(parseNamedServer("root@a=10.0.0.1")).toEqual({
      destination: "root@a",
      address: "10.0.0.1",
    });
    expect(() => parseNamedServer("root@a=b")).toThrow(
      'expected an IP address after "=", found "b"',
    );
  });
});
