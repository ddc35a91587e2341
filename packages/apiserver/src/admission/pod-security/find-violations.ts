/** The checks of each level and version of Kubernetes (k8s.io/pod-security-admission, policy/registry.go). */
import {
  appArmorProfile,
  checkCapabilities,
  hostNamespaces,
  hostPathVolumes,
  hostPorts,
  hostProbes,
  privilegedAnnotations,
  checkPrivileged,
  procMount,
  seccompAnnotations,
  seccompProfile,
  seLinuxOptions,
  createSysctlCheck,
  unlessInUserNamespace,
  windowsHostProcess,
} from "./baseline-checks.ts";
import { hostProcesses } from "./host-processes.ts";
import type { LevelVersion } from "./pod-policy.ts";
import {
  allowPrivilegeEscalation,
  fewCapabilities,
  checkRestrictedVolumes,
  runAsNonRoot,
  runAsUser,
  seccompDemanded,
  unlessOnWindows,
} from "./restricted-checks.ts";
import type { Check, PodOrTemplate, Violation } from "./violation.ts";

/** The variants of a check. Each variant names the first Kubernetes minor version that uses it. */
type Forms = readonly (readonly [since: number, check: Check])[];

const RESERVED_PORTS = "net.ipv4.ip_local_reserved_ports";
const KEEPALIVE = [
  "net.ipv4.tcp_keepalive_time",
  "net.ipv4.tcp_fin_timeout",
  "net.ipv4.tcp_keepalive_intvl",
  "net.ipv4.tcp_keepalive_probes",
];
const BUFFERS = ["net.ipv4.tcp_rmem", "net.ipv4.tcp_wmem"];
const SENDING = ["net.ipv4.tcp_slow_start_after_idle", "net.ipv4.tcp_notsent_lowat"];

const BASELINE: ReadonlyMap<string, Forms> = new Map<string, Forms>([
  ["appArmorProfile", [[0, appArmorProfile]]],
  ["capabilities", [[0, checkCapabilities]]],
  ["hostNamespaces", [[0, hostNamespaces]]],
  ["hostPathVolumes", [[0, hostPathVolumes]]],
  ["hostPorts", [[0, hostPorts]]],
  ["hostProbes", [[34, hostProbes]]],
  ["hostProcesses", [[0, hostProcesses]]],
  ["kernelAnnotations", [[0, privilegedAnnotations]]],
  ["privileged", [[0, checkPrivileged]]],
  [
    "procMount",
    [
      [0, procMount],
      [35, unlessInUserNamespace(procMount)],
    ],
  ],
  [
    "seLinuxOptions",
    [
      [0, seLinuxOptions()],
      [31, seLinuxOptions("container_engine_t")],
    ],
  ],
  [
    "seccompProfile",
    [
      [0, seccompAnnotations],
      [19, seccompProfile],
    ],
  ],
  [
    "sysctls",
    [
      [0, createSysctlCheck()],
      [27, createSysctlCheck(RESERVED_PORTS)],
      [29, createSysctlCheck(RESERVED_PORTS, ...KEEPALIVE)],
      [32, createSysctlCheck(RESERVED_PORTS, ...KEEPALIVE, ...BUFFERS)],
      [37, createSysctlCheck(RESERVED_PORTS, ...KEEPALIVE, ...BUFFERS, ...SENDING)],
    ],
  ],
  ["windowsHostProcess", [[0, windowsHostProcess]]],
]);

interface RestrictedCheck {
  readonly forms: Forms;
  /** The lower level's check that this check replaces. */
  readonly replaces?: string;
}

const RESTRICTED: readonly RestrictedCheck[] = [
  {
    forms: [
      [8, allowPrivilegeEscalation],
      [25, unlessOnWindows(allowPrivilegeEscalation)],
    ],
  },
  {
    forms: [
      [22, fewCapabilities],
      [25, unlessOnWindows(fewCapabilities)],
    ],
    replaces: "capabilities",
  },
  { forms: [[35, procMount]], replaces: "procMount" },
  { forms: [[0, checkRestrictedVolumes]], replaces: "hostPathVolumes" },
  {
    forms: [
      [0, runAsNonRoot],
      [35, unlessInUserNamespace(runAsNonRoot)],
    ],
  },
  {
    forms: [
      [23, runAsUser],
      [35, unlessInUserNamespace(runAsUser)],
    ],
  },
  {
    forms: [
      [19, seccompDemanded],
      [25, unlessOnWindows(seccompDemanded)],
    ],
    replaces: "seccompProfile",
  },
];

/** All violations of the level; empty if the pod complies. */
export function findViolations(
  pod: PodOrTemplate,
  { level, version }: LevelVersion,
): readonly Violation[] {
  if (level === "privileged") return [];
  const minor =
    version === "latest" ? Number.POSITIVE_INFINITY : Number(version.slice("v1.".length));
  const asOf = (forms: Forms): Check[] =>
    forms.flatMap(([since, check]) => (since <= minor ? check : [])).slice(-1);
  const own = RESTRICTED.filter(({ forms }) => level === "restricted" && asOf(forms).length > 0);
  const replaced = own.map(({ replaces }) => replaces);
  const below = [...BASELINE].filter(([id]) => !replaced.includes(id)).map(([, forms]) => forms);
  const checks = [...below, ...own.map(({ forms }) => forms)].flatMap(asOf);
  return checks.flatMap((check) => check(pod) ?? []);
}

/** Formats violations, for example `privileged (container "a" must not …), hostPort (…)`. */
export function violationText(violations: readonly Violation[]): string {
  return violations.map(({ reason, detail }) => `${reason} (${detail})`).join(", ");
}
