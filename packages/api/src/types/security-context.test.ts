import { containerErrors, podErrors } from "@sagong/fixtures/pod-errors";
import { describe, expect, it } from "vitest";

const ID = "must be between 0 and 2147483647, inclusive";

describe("a container's security context is refused", () => {
  it.each([
    [{ runAsUser: -1 }, `.runAsUser: Invalid value: -1: ${ID}`],
    [{ runAsGroup: -1 }, `.runAsGroup: Invalid value: -1: ${ID}`],
    [
      { privileged: true, allowPrivilegeEscalation: false },
      ': Invalid value: {"privileged":true,"allowPrivilegeEscalation":false}: cannot set `allowPrivilegeEscalation` to false and `privileged` to true',
    ],
    [
      { procMount: "Foo" },
      '.procMount: Unsupported value: "Foo": supported values: "Default", "Unmasked"',
    ],
    [
      { procMount: "Unmasked" },
      '.procMount: Invalid value: "Unmasked": `hostUsers` must be false to use `Unmasked`',
    ],
  ])("%j", (securityContext, why) => {
    expect(containerErrors({ securityContext })).toEqual([`securityContext${why}`]);
  });
});

describe("a pod's security context is refused", () => {
  it.each([
    [{ fsGroup: -1 }, `fsGroup: Invalid value: -1: ${ID}`],
    [{ supplementalGroups: [-1] }, `supplementalGroups[0]: Invalid value: -1: ${ID}`],
    [
      { sysctls: [{ name: "A", value: "x" }] },
      'sysctls[0].name: Invalid value: "A": must have at most 253 characters and match regex ^([a-z0-9]([-_a-z0-9]*[a-z0-9])?[\\./])*[a-z0-9]([-_a-z0-9]*[a-z0-9])?$',
    ],
    [
      { seccompProfile: { type: "Foo" } },
      'seccompProfile.type: Unsupported value: "Foo": supported values: "Localhost", "RuntimeDefault", "Unconfined"',
    ],
    [
      { seccompProfile: { type: "Localhost" } },
      "seccompProfile.localhostProfile: Required value: must be set when seccomp type is Localhost",
    ],
  ])("%j", (securityContext, why) => {
    expect(podErrors({ securityContext })).toEqual([`spec.securityContext.${why}`]);
  });

  it.each([
    [
      { shareProcessNamespace: true, hostPID: true },
      "spec.securityContext.shareProcessNamespace: Invalid value: true: ShareProcessNamespace and HostPID cannot both be enabled",
    ],
    [
      { hostUsers: false, hostNetwork: true },
      "spec.hostNetwork: Forbidden: when `hostUsers` is false",
    ],
  ])("for the host namespaces that the pod shares: %j", (spec, why) => {
    expect(podErrors(spec)).toEqual([why]);
  });
});
