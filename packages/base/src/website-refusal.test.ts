import { describe, expect, it } from "vitest";
import { hostRefusal, originRefusal, websiteRefusal } from "./website-refusal.js";

describe("rejecting requests from websites", () => {
  it("accepts only local origins", () => {
    const own = [undefined, "http://localhost:3000", "https://127.0.0.1", "http://[::1]:80"];
    const foreign = ["null", "", "https://example.com", "http://localhost.example.com"];
    expect(own.filter((origin) => originRefusal(origin))).toEqual([]);
    expect(foreign.filter((origin) => originRefusal(origin))).toEqual(foreign);
  });

  it("accepts only host names that a public website cannot use", () => {
    const own = [undefined, "LOCALHOST:1", "10.0.0.1:1", "[::1]:1", "db", "host.docker.internal:1"];
    const foreign = ["example.com:2379", "example.com.", "127.0.0.1.example.com", "a.test.org"];
    expect(own.filter((host) => hostRefusal(host))).toEqual([]);
    expect(foreign.filter((host) => hostRefusal(host))).toEqual(foreign);
  });

  it("accepts any host when listening on an externally reachable address", () => {
    const at = (localAddress: string) =>
      websiteRefusal({ headers: { host: "example.com" }, socket: { localAddress } });
    expect(at("192.0.2.1")).toBeUndefined();
    for (const address of ["127.0.0.1", "::1", "::ffff:127.0.0.1"]) {
      expect(at(address)).toContain('Host is "example.com"');
    }
  });
});
