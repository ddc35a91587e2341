import { describe, expect, it } from "vitest";
import { rangeText } from "./meta/ip-range.ts";
import {
  isServiceIp,
  kubernetesServiceIp,
  parseNodePorts,
  parseServiceIps,
  parseServiceRanges,
} from "./service-ranges.ts";

describe("--service-cluster-ip-range", () => {
  it("accepts one range, or one per address family", () => {
    expect(parseServiceIps("10.0.0.0/24").map(rangeText)).toEqual(["10.0.0.0/24"]);
    const both = parseServiceIps("fd00:96::/112, 10.0.0.0/24");
    expect(both.map(rangeText)).toEqual(["fd00:96::/112", "10.0.0.0/24"]);
  });

  it.each([
    ["", "service-cluster-ip-range[0] is not a valid cidr"],
    ["10.0.0.0/24,here", "service-cluster-ip-range[1] is not a valid cidr"],
    ["10.0.0.0/24,10.1.0.0/24", "must be of different IP family"],
    ["10.0.0.0/24,fd00::/112,fd01::/112", "must not contain more than two entries"],
    ["10.0.0.0/30", "the service cluster IP range must be at least 8 IP addresses"],
  ])("%j is refused", (text, why) => {
    expect(() => parseServiceIps(text)).toThrow(why);
  });

  it("excludes the first address, and for IPv4 also the last", () => {
    const [v4, v6] = parseServiceIps("10.0.0.8/29,fd00::/125");
    if (!v4 || !v6) throw new Error("expected two ranges");
    const has = ["10.0.0.8", "10.0.0.9", "10.0.0.14", "10.0.0.15", "10.0.0.16"];
    expect(has.filter((ip) => isServiceIp(v4, ip))).toEqual(["10.0.0.9", "10.0.0.14"]);
    expect(["fd00::", "fd00::1", "fd00::7"].filter((ip) => isServiceIp(v6, ip))).toEqual([
      "fd00::1",
      "fd00::7",
    ]);
    expect(kubernetesServiceIp(parseServiceRanges({ ips: "127.64.128.0/17" }))).toBe(
      "127.64.128.1",
    );
  });
});

describe("--service-node-port-range", () => {
  it("accepts three notations", () => {
    expect(["30000-30009", "30000+9", "30000"].map(parseNodePorts)).toEqual([
      { first: 30_000, last: 30_009 },
      { first: 30_000, last: 30_009 },
      { first: 30_000, last: 30_000 },
    ]);
  });

  it.each([
    ["a-b", "unable to parse port range: a-b"],
    ["0-10", "cannot begin with 0"],
    ["10-9", "end port cannot be less than start port: 10-9"],
    ["1-70000", "the port range cannot be greater than 65535: 1-70000"],
  ])("%j is refused", (text, why) => {
    expect(() => parseNodePorts(text)).toThrow(why);
  });
});
