import { describe, expect, it } from "vitest";
import { BUILT_IN_KINDS } from "./kinds/built-in-kinds.ts";
import { apiVersionOf } from "./resource.ts";
import { servedKinds } from "./runtime-config.ts";

const servedKindNames = (text: string, emulatedVersion?: string): string[] =>
  servedKinds(text, emulatedVersion).map((kind) => `${apiVersionOf(kind)} ${kind.resource}`);

describe("servedKinds()", () => {
  it("returns only the kinds of stable API versions by default", () => {
    expect(servedKinds("")).toEqual(BUILT_IN_KINDS);
  });

  it("includes beta and alpha versions on request", () => {
    expect(servedKindNames("api/beta=true")).toContain("networking.k8s.io/v1beta1 ipaddresses");
    expect(servedKindNames("api/beta=true")).not.toContain("scheduling.k8s.io/v1alpha1 workloads");
    expect(servedKindNames("api/all=true")).toContain("scheduling.k8s.io/v1alpha1 workloads");
    const one = servedKindNames("storage.k8s.io/v1beta1");
    expect(one).toHaveLength(BUILT_IN_KINDS.length + 1);
  });

  it("lets a version setting override api/all, and a resource setting override a version setting", () => {
    const few = servedKindNames(
      "api/all=false,apps/v1=true,api/v1/pods=true,apps/v1/deployments=false",
    );
    expect(few.every((name) => name.startsWith("apps/v1 ") || name === "v1 pods")).toBe(true);
    expect(few).toContain("v1 pods");
    expect(few).not.toContain("apps/v1 deployments");
    expect(servedKindNames("apps/v1=false")).not.toContain("apps/v1 deployments");
  });

  it("serves a kind only from the release that introduced it", () => {
    const policies = "admissionregistration.k8s.io/v1 mutatingadmissionpolicies";
    expect(servedKindNames("api/all=true", "1.35")).not.toContain(policies);
    expect(servedKindNames("", "1.36")).toContain(policies);
    const key = policies.replace(" ", "/");
    expect(() => servedKinds(key, "1.35")).toThrow("introduced after the emulated version 1.35");
    expect(servedKinds(`${key}=false`, "1.35")).toEqual(servedKinds("", "1.35"));
  });

  it.each([
    ["api/all=false", "invalid key with only api/all=false"],
    ["apps=true", "runtime-config invalid key apps"],
    ["example.com/v1=true,apps/v1=true", "unknown api groups example.com"],
    ["apps/v1beta1=true", "group version apps/v1beta1 that has not been registered"],
    ["apps/v1/things=true", "resource things of apps/v1 that has not been registered"],
    [
      "api/beta=yes",
      'invalid value of api/beta: yes, err: strconv.ParseBool: parsing "yes": invalid syntax',
    ],
  ])("refuses %s", (text, message) => {
    expect(() => servedKinds(text)).toThrow(message);
  });
});
