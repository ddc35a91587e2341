import { API_SERVER_ADD_ONS } from "@sagong/addons/apiserver";
import type { Container, PodSpec, SecurityContext } from "@sagong/api/gen/core-v1";
import { describe, expect, it } from "vitest";
import type { LevelVersion } from "./pod-policy.ts";
import { findViolations, violationText } from "./find-violations.ts";

const container = (
  securityContext?: SecurityContext,
  more: Partial<Container> = {},
): Container => ({
  name: "a",
  image: "a",
  ...(securityContext ? { securityContext } : {}),
  ...more,
});

function describeViolations(
  spec: Partial<PodSpec>,
  level: LevelVersion["level"],
  version = "latest",
): string {
  const pod = { spec: { containers: [container()], ...spec } };
  return violationText(findViolations(pod, { level, version }));
}

const GOOD: SecurityContext = {
  allowPrivilegeEscalation: false,
  capabilities: { drop: ["ALL"] },
  runAsNonRoot: true,
  seccompProfile: { type: "RuntimeDefault" },
};

describe("findViolations()", () => {
  it("reports a typical pod's violations of the restricted level, as kubectl shows them", () => {
    expect(describeViolations({}, "restricted")).toBe(
      'allowPrivilegeEscalation != false (container "a" must set securityContext.allowPrivilegeEscalation=false), ' +
        'unrestricted capabilities (container "a" must set securityContext.capabilities.drop=["ALL"]), ' +
        'runAsNonRoot != true (pod or container "a" must set securityContext.runAsNonRoot=true), ' +
        'seccompProfile (pod or container "a" must set securityContext.seccompProfile.type to "RuntimeDefault" or "Localhost")',
    );
    expect(describeViolations({}, "baseline")).toBe("");
    expect(describeViolations({ containers: [container(GOOD)] }, "restricted")).toBe("");
  });

  it("allows everything at level privileged", () => {
    expect(describeViolations({ hostPID: true }, "privileged")).toBe("");
  });

  it.each<[Partial<PodSpec>, string]>([
    [{ hostNetwork: true, hostIPC: true }, "host namespaces (hostNetwork=true, hostIPC=true)"],
    [
      {
        containers: [
          container({ privileged: true }),
          container({ privileged: true }, { name: "b" }),
        ],
      },
      'privileged (containers "a", "b" must not set securityContext.privileged=true)',
    ],
    [
      { containers: [container({ capabilities: { add: ["NET_RAW", "CHOWN", "SYS_ADMIN"] } })] },
      'non-default capabilities (container "a" must not include "NET_RAW", "SYS_ADMIN" in securityContext.capabilities.add)',
    ],
    [{ volumes: [{ name: "v", hostPath: { path: "/" } }] }, 'hostPath volumes (volume "v")'],
    [
      { containers: [container(undefined, { ports: [{ containerPort: 80, hostPort: 80 }] })] },
      'hostPort (container "a" uses hostPort 80)',
    ],
    [
      { securityContext: { seccompProfile: { type: "Unconfined" } } },
      'seccompProfile (pod must not set securityContext.seccompProfile.type to "Unconfined")',
    ],
    [
      { securityContext: { seLinuxOptions: { type: "x_t", user: "u" } } },
      'seLinuxOptions (pod set forbidden securityContext.seLinuxOptions: type "x_t"; user may not be set)',
    ],
    [
      { securityContext: { sysctls: [{ name: "kernel.msgmax", value: "1" }] } },
      "forbidden sysctls (kernel.msgmax)",
    ],
    [
      {
        containers: [
          container(undefined, { livenessProbe: { httpGet: { port: 80, host: "10.0.0.1" } } }),
        ],
      },
      'probe or lifecycle host (container "a" uses probe or lifecycle host "10.0.0.1")',
    ],
    [
      { securityContext: { appArmorProfile: { type: "Unconfined" } } },
      'forbidden AppArmor profile (pod must not set AppArmor profile type to "Unconfined")',
    ],
  ])("baseline forbids %j", (spec, expected) => {
    expect(describeViolations(spec, "baseline")).toBe(expected);
  });

  it("uses the requested policy version", () => {
    const sysctls = [{ name: "net.ipv4.tcp_rmem", value: "1" }];
    expect(describeViolations({ securityContext: { sysctls } }, "baseline", "v1.31")).toBe(
      "forbidden sysctls (net.ipv4.tcp_rmem)",
    );
    expect(describeViolations({ securityContext: { sysctls } }, "baseline", "v1.32")).toBe("");
    const securityContext = { sysctls: [{ name: "net.ipv4.tcp_notsent_lowat", value: "1" }] };
    expect(describeViolations({ securityContext }, "baseline", "v1.36")).toContain("sysctls");
    expect(describeViolations({ securityContext }, "baseline")).toBe("");
    const root = { containers: [container({ ...GOOD, runAsNonRoot: false })], hostUsers: false };
    expect(describeViolations(root, "restricted", "v1.34")).toContain("runAsNonRoot");
    expect(describeViolations(root, "restricted")).toBe("");
  });

  it("names the volume type that the restricted level forbids", () => {
    const volumes = [
      { name: "v", nfs: { server: "a", path: "/" } },
      { name: "c", emptyDir: {} },
    ];
    expect(describeViolations({ containers: [container(GOOD)], volumes }, "restricted")).toBe(
      'restricted volume types (volume "v" uses restricted volume type "nfs")',
    );
  });
});

it.each([
  [{ "sagong.dev/network-sysctls": "net.core.somaxconn=9" }, 1],
  [{ "sagong.dev/ulimits": "rtprio=9:9" }, 1],
  [{ "sagong.dev/ulimits": "nofile=9:9" }, 0],
])("the annotations %j have %i violations of the baseline", (annotations, count) => {
  const { privileges } = API_SERVER_ADD_ONS;
  const pod = { metadata: { annotations }, spec: { containers: [container()] }, privileges };
  expect(findViolations(pod, { level: "baseline", version: "latest" })).toHaveLength(count);
});
