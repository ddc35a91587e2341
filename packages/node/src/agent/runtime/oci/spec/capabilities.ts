/** Capabilities of a container (capabilities(7)). Pure. */
import { CAPABILITIES, shortName } from "../../capability-names.ts";
import type { ContainerSecurity } from "../../model/container-config.ts";
import type { CapabilitySet } from "./runtime-spec.ts";

/** Default capabilities, as in containerd and Docker. */
const DEFAULT: readonly string[] = [
  "CHOWN",
  "DAC_OVERRIDE",
  "FSETID",
  "FOWNER",
  "MKNOD",
  "NET_RAW",
  "SETGID",
  "SETUID",
  "SETFCAP",
  "SETPCAP",
  "NET_BIND_SERVICE",
  "SYS_CHROOT",
  "KILL",
  "AUDIT_WRITE",
];

/**
 * Returns the names in the kernel's format. `own` is the mask of the agent's own capabilities
 * (CapBnd in its status). ALL is limited to this mask. If a capability outside the mask is
 * requested by name, the kernel refuses it.
 */
export function containerCapabilities(
  { privileged, capabilities }: ContainerSecurity,
  own: bigint,
): readonly string[] {
  const known = CAPABILITIES.filter((_, bit) => (own & (1n << BigInt(bit))) !== 0n);
  if (privileged) return known.map(fullName);
  const { add = [], drop = [] } = capabilities ?? {};
  const [added, dropped] = [add, drop].map((names) => names.map(shortName));
  const begin = dropped?.includes("ALL") ? [] : added?.includes("ALL") ? known : DEFAULT;
  const kept = begin.filter((name) => !dropped?.includes(name));
  // Adding a capability by name overrides both dropping ALL and dropping that capability.
  const wanted = added?.includes("ALL") && dropped?.includes("ALL") ? known : (added ?? []);
  return [...new Set([...kept, ...wanted.filter((name) => name !== "ALL")])].map(fullName);
}

/**
 * Returns the capability sets for runc. A non-root process keeps only the file capabilities of its
 * program, as under containerd.
 */
export function capabilitySets(
  names: readonly string[],
): Readonly<Record<CapabilitySet, readonly string[]>> {
  return { bounding: names, effective: names, permitted: names, inheritable: [], ambient: [] };
}

function fullName(name: string): string {
  return `CAP_${name}`;
}
