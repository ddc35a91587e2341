import { VirtualClock } from "@sagong/base";
import { beforeEach, describe, expect, it } from "vitest";
import { ZPages } from "./zpages.ts";

const STATUSZ = "application/json;v=v1beta1;g=config.k8s.io;as=Statusz";
let clock: VirtualClock;
let pages: ZPages;

beforeEach(() => {
  clock = new VirtualClock();
  const flags = { "secure-port": "10259", "log-level": "info" };
  pages = new ZPages({
    component: "kube-scheduler",
    paths: ["/metrics", "/healthz"],
    flags,
    clock,
  });
});

describe("ZPages", () => {
  it.each([undefined, "", "text/plain", "*/*", "application/json, */*"])(
    "statusz() returns plain text if the client accepts %j",
    (accept) => {
      clock.advance(3_725_000);
      const { type, body } = pages.statusz(accept);
      expect(type).toBe("text/plain; charset=utf-8");
      expect(body).toContain("\nkube-scheduler statusz\n");
      expect(body).toContain("\nUp: 1 hr 02 min 05 sec\n");
      expect(body).toContain("\nPaths: /flagz /healthz /metrics\n");
    },
  );

  it("statusz() returns a machine-readable object", () => {
    clock.advance(61_000);
    const { type, headers, body } = pages.statusz(STATUSZ);
    expect([type, headers]).toEqual(["application/json", undefined]);
    expect(JSON.parse(body)).toEqual({
      kind: "Statusz",
      apiVersion: "config.k8s.io/v1beta1",
      metadata: { name: "kube-scheduler" },
      startTime: new Date(clock.wallMs() - 61_000).toISOString().replace(".000", ""),
      uptimeSeconds: 61,
      goVersion: `node ${process.version}`,
      binaryVersion: expect.stringMatching(/^1\.\d+\.\d+$/) as string,
      emulationVersion: expect.stringMatching(/^1\.\d+$/) as string,
      paths: ["/flagz", "/healthz", "/metrics"],
    });
  });

  it("flagz() lists the flags by name, and supports YAML and the deprecated API version", () => {
    expect(pages.flagz("text/plain").body).toMatch(/\nlog-level: info\nsecure-port: 10259\n$/);
    const old = pages.flagz("application/yaml;v=v1alpha1;g=config.k8s.io;as=Flagz");
    expect(old.type).toBe("application/yaml");
    expect(old.headers).toEqual({ warning: expect.stringContaining("deprecated") as string });
    expect(old.body).toContain("apiVersion: config.k8s.io/v1alpha1\n");
    expect(old.body).toContain('flags:\n  secure-port: "10259"\n  log-level: info\n');
  });

  it.each([
    "application/json",
    "application/xml",
    "application/json;v=v1beta1;g=config.k8s.io",
    "application/json;v=v2;g=config.k8s.io;as=Statusz",
    "application/json;v=v1beta1;g=config.k8s.io;as=Flagz",
  ])("statusz() refuses %s", (accept) => {
    expect(() => pages.statusz(accept)).toThrow(
      "only the following media types are accepted: application/json, application/yaml, text/plain",
    );
  });
});
