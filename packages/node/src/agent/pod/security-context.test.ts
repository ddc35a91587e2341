import type { Container, Pod } from "@sagong/api/gen/core-v1";
import { describe, expect, it } from "vitest";
import { containerSecurity, containerUser, ignoredSecurityFields } from "./security-context.ts";

type PodContext = NonNullable<Pod["spec"]>["securityContext"];
type OwnContext = Container["securityContext"];

function podAndContainer(ofPod: PodContext, own: OwnContext): [Pod, Container] {
  const container: Container = { name: "c", ...(own ? { securityContext: own } : {}) };
  const spec = { containers: [container], ...(ofPod ? { securityContext: ofPod } : {}) };
  return [{ metadata: { namespace: "ns", name: "p", uid: "u" }, spec }, container];
}

describe("containerUser()", () => {
  it("returns no user if the spec names none", () => {
    expect(containerUser(...podAndContainer(undefined, { privileged: true }))).toBeUndefined();
  });

  it("prefers each container field to the pod's field", () => {
    const ofPod = { runAsUser: 1, runAsGroup: 2 };
    expect(containerUser(...podAndContainer(ofPod, { runAsUser: 7 }))).toEqual({
      uid: 7,
      gid: 2,
      nonRoot: false,
    });
    expect(containerUser(...podAndContainer({ runAsNonRoot: true }, undefined))).toEqual({
      uid: undefined,
      gid: undefined,
      nonRoot: true,
    });
  });

  it("adds the pod's groups to all its containers", () => {
    const ofPod = { fsGroup: 3, supplementalGroups: [4] };
    expect(containerUser(...podAndContainer(ofPod, undefined))).toMatchObject({ groups: [4, 3] });
  });

  it("rejects root if the spec forbids it", () => {
    expect(() =>
      containerUser(...podAndContainer({ runAsNonRoot: true }, { runAsUser: 0 })),
    ).toThrow('container\'s runAsUser breaks non-root policy (pod: "p_ns(u)", container: c)');
  });
});

it("containerSecurity() rejects a profile without a name (CVE-2023-2431)", () => {
  const seccompProfile = { type: "Localhost", localhostProfile: "" };
  for (const [pod, container] of [
    podAndContainer({ seccompProfile }, undefined),
    podAndContainer(undefined, { seccompProfile }),
  ] as const)
    expect(() => containerSecurity(pod, container, "/profiles")).toThrow(
      "localhostProfile must be set",
    );
});

describe("ignoredSecurityFields()", () => {
  it("lists only the settings that are requested but not applied", () => {
    const [pod] = podAndContainer(
      { runAsUser: 1, fsGroup: 2, supplementalGroups: [], seLinuxOptions: {} },
      { privileged: false, allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } },
    );
    expect(ignoredSecurityFields(pod, ["runAsUser"])).toEqual([
      "spec.securityContext.fsGroup",
      "spec.containers{c}.securityContext.allowPrivilegeEscalation",
      "spec.containers{c}.securityContext.capabilities",
    ]);
  });
});
