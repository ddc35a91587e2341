import { describe, expect, it } from "vitest";
import {
  ipError,
  ipText,
  legacyIpError,
  legacyRangeError,
  parseIp,
  parseRange,
  rangeError,
  rangeHolds,
  rangeText,
} from "./ip-range.ts";

describe("ipText()", () => {
  it.each([
    ["10.9.8.7", "10.9.8.7"],
    ["2001:DB8:0:0:0:0:0:1", "2001:db8::1"],
    ["2001:db8:0:0:1:0:0:0", "2001:db8:0:0:1::"],
    ["0:0:0:0:0:0:0:0", "::"],
    ["::1", "::1"],
    ["1:0:2:3:4:5:6:7", "1:0:2:3:4:5:6:7"],
    ["1:10:0:0:4:5:6:7", "1:10::4:5:6:7"],
    ["::ffff:1.2.3.4", "::ffff:102:304"],
  ])("writes %s as RFC 5952 does: %s", (text, canonical) => {
    const address = parseIp(text);
    expect(address && ipText(address)).toBe(canonical);
  });
});

describe("ipError(), rangeError()", () => {
  it.each([
    ["10.0.0.1", undefined],
    ["010.0.0.1", "must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)"],
    ["::ffff:1.2.3.4", "must not be an IPv4-mapped IPv6 address"],
    ["2001:DB8::1", 'must be in canonical form ("2001:db8::1")'],
  ])("check the address %s and report: %s", (text, error) => {
    expect(ipError(text)).toBe(error);
  });

  it.each([
    ["10.0.0.0/8", undefined],
    ["10.0.0.0", "must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)"],
    ["10.0.0.0/33", "must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)"],
    ["10.0.0.1/8", "must not have bits set beyond the prefix length"],
    ["2001:DB8::/64", 'must be in canonical form ("2001:db8::/64")'],
  ])("check the range %s and report: %s", (text, error) => {
    expect(rangeError(text)).toBe(error);
  });
});

it("legacyIpError() and legacyRangeError() accept every form except ambiguous ones", () => {
  expect(legacyIpError("2001:DB8::1")).toBeUndefined();
  expect(legacyIpError("::ffff:1.2.3.4")).toBe("must not be an IPv4-mapped IPv6 address");
  expect(legacyRangeError("2001:DB8::/64")).toBeUndefined();
  expect(legacyRangeError("10.0.0.1/8")).toBe("must not have bits set beyond the prefix length");
});

it("rangeHolds() checks the prefix and the address family", () => {
  const rangeContains = (range: string, ip: string): boolean | undefined => {
    const [whole, address] = [parseRange(range), parseIp(ip)];
    return whole && address && rangeHolds(whole, address);
  };
  expect(rangeContains("10.1.0.0/16", "10.1.255.255")).toBe(true);
  expect(rangeContains("10.1.0.0/16", "10.2.0.0")).toBe(false);
  expect(rangeContains("::/0", "10.1.0.0")).toBe(false);
  const range = parseRange("10.1.2.3/16");
  expect(range && rangeText(range)).toBe("10.1.0.0/16");
});
