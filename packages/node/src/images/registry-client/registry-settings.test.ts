import { describe, expect, it } from "vitest";
import { endpointsOf, isLoopback, parseEndpoint } from "./registry-settings.ts";

describe("endpointsOf()", () => {
  it("uses plain HTTP only for localhost and for registries that are configured for it", () => {
    const isInsecure = (registry: string): boolean | undefined =>
      endpointsOf(registry, { insecure: ["reg.lan", "other.lan:5000"] })[0]?.isInsecure;
    expect(
      ["localhost:5000", "127.0.0.1", "[::1]:5000", "reg.lan", "reg.lan:80", "other.lan:5000"].map(
        isInsecure,
      ),
    ).toEqual(Array(6).fill(true));
    expect(
      ["docker.io", "ghcr.io", "other.lan", "localhost.example.com", "127.0.0.1.example.com"].map(
        isInsecure,
      ),
    ).toEqual(Array(5).fill(false));
  });

  it("puts mirrors first, and the registry last", () => {
    const settings = {
      mirrors: {
        "*": ["https://all.lan"],
        "docker.io": ["hub.lan/proxy/", "http://10.0.0.1:5000"],
      },
    };
    expect(endpointsOf("docker.io", settings)).toMatchObject([
      { host: "hub.lan", path: "proxy", isInsecure: false, mirrorOf: "docker.io" },
      { host: "10.0.0.1:5000", protocol: "http:", isInsecure: true },
      { host: "registry-1.docker.io", path: "" },
    ]);
    expect(endpointsOf("ghcr.io", settings).map(({ host }) => host)).toEqual([
      "all.lan",
      "ghcr.io",
    ]);
  });
});

it("isLoopback() recognizes addresses with and without ports", () => {
  expect(["::1", "[::1]:5000", "127.1.2.3:5", "localhost", "a.localhost:1"].every(isLoopback)).toBe(
    true,
  );
  expect(["::2", "0.0.0.0", "128.0.0.1", "[::]:1"].some(isLoopback)).toBe(false);
});

it("parseEndpoint() rejects invalid addresses", () => {
  expect(() => parseEndpoint("http://u@x.io")).toThrow('Cannot use "http://u@x.io" as a registry');
  expect(() => parseEndpoint("")).toThrow("expected a form such as");
});
