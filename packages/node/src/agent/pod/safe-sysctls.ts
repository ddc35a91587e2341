/** Checks the sysctls of a pod like the kubelet. Pure. */
import type { Pod } from "@sagong/api/gen/core-v1";
import { SAFE_SYSCTLS } from "@sagong/api/types";

/**
 * Returns undefined if the pod may set all of its sysctls, and otherwise the kubelet's message
 * about the first forbidden one.
 */
export function forbiddenSysctl({ spec }: Pod): string | undefined {
  for (const { name } of spec?.securityContext?.sysctls ?? []) {
    // sysctl(8) also accepts slashes instead of dots.
    const dotted = name.replaceAll("/", ".");
    if (!SAFE_SYSCTLS.has(dotted)) return `forbidden sysctl: "${name}" not allowlisted`;
    const isOfNetwork = dotted.startsWith("net.");
    const isShared = isOfNetwork ? spec?.hostNetwork : spec?.hostIPC;
    if (!isShared) continue;
    const namespace = isOfNetwork ? "net" : "ipc";
    return `forbidden sysctl: "${name}" not allowed with host ${namespace} enabled`;
  }
  return undefined;
}
