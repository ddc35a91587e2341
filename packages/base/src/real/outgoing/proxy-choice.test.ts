import { describe, expect, it } from "vitest";
import { createProxySelector } from "./proxy-choice.ts";

const PROXIES = { HTTP_PROXY: "plain:3128", HTTPS_PROXY: "http://secure" };

const hostOf = (url: string, env: Readonly<Record<string, string>>): string | undefined =>
  createProxySelector(env)(new URL(url))?.host;

describe("createProxySelector()", () => {
  it("reads the protocol's proxy variable, in upper or lower case", () => {
    expect(hostOf("http://x.io", PROXIES)).toBe("plain:3128");
    expect(hostOf("https://x.io", PROXIES)).toBe("secure");
    expect(hostOf("https://x.io", { https_proxy: "lower:1" })).toBe("lower:1");
    expect(hostOf("https://x.io", { HTTP_PROXY: "plain" })).toBeUndefined();
  });

  it("never uses a proxy for requests to the local machine", () => {
    const own = ["https://localhost:5000", "https://127.0.0.2", "https://[::1]:1"];
    expect(own.map((url) => hostOf(url, PROXIES))).toEqual(own.map(() => undefined));
  });

  it.each<[entry: string, excluded: readonly string[], others: readonly string[]]>([
    ["*", ["a.io", "10.1.2.3"], []],
    ["x.io", ["x.io", "a.x.io", "X.IO"], ["yx.io", "x.io.com"]],
    [".x.io", ["a.x.io"], ["x.io"]],
    ["*.x.io", ["a.x.io"], ["x.io"]],
    ["x.io:5000", ["x.io:5000"], ["x.io"]],
    ["10.0.0.0/8, y.io", ["10.1.2.3", "y.io"], ["11.1.2.3", "x10.io"]],
    ["10.1.2.3:443", ["10.1.2.3"], ["10.1.2.3:5000", "10.1.2.4"]],
    ["fd00::/8", ["[fd00::1]"], ["[fe00::1]"]],
  ])("NO_PROXY=%s excludes %j", (entry, excluded, others) => {
    const env = { ...PROXIES, no_proxy: entry };
    const used = [...excluded, ...others].filter((host) => hostOf(`https://${host}`, env));
    expect(used).toEqual(others);
  });

  it("rejects an invalid proxy only when a request needs it, and hides its password", () => {
    const env = { HTTPS_PROXY: "ftp://ann:secret@x", NO_PROXY: "10.0.0.0/99" };
    expect(hostOf("https://127.0.0.1", env)).toBeUndefined();
    expect(() => hostOf("https://x.io", env)).toThrow(
      'HTTPS_PROXY is "ftp://***@x", expected a URL with http://, https:// or socks5://',
    );
  });
});
