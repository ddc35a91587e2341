import { describe, expect, it } from "vitest";
import { websiteRefusal } from "./website-refusal.ts";

const FIREFOX = "Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0";
const originRefusal = (origin?: string) => websiteRefusal({ headers: { origin } });
const hostRefusal = (host?: string) => websiteRefusal({ headers: { host, "user-agent": FIREFOX } });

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

  it("recognises the read of a page that has replaced its user agent", () => {
    const page = { host: "example.com", "user-agent": "curl/8", "accept-language": "" };
    expect(websiteRefusal({ method: "GET", headers: page })).toContain('Host is "example.com"');
    expect(websiteRefusal({ method: "POST", headers: page })).toBeUndefined();
    const nodeFetch = { ...page, "accept-language": "*", "sec-fetch-mode": "cors" };
    expect(websiteRefusal({ method: "GET", headers: nodeFetch })).toBeUndefined();
  });

  it("accepts any host from other programs, except on a loopback address", () => {
    const at = (localAddress: string) =>
      websiteRefusal({ headers: { host: "example.com" }, socket: { localAddress } });
    expect(at("192.0.2.1")).toBeUndefined();
    for (const address of ["127.0.0.1", "::1", "::ffff:127.0.0.1"]) {
      expect(at(address)).toContain('Host is "example.com"');
    }
  });
});
