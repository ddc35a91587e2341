/** Kernel parameters of a pod (k8s.io/kubernetes validateSysctls). */
import type { PodSpec } from "../gen/core-v1.ts";
import type { Check } from "../validation/checks.ts";

const NAME = /^(?:[a-z0-9](?:[-_a-z0-9]*[a-z0-9])?[./])*[a-z0-9](?:[-_a-z0-9]*[a-z0-9])?$/;
const MAX_NAME = 253;
const WHY = `must have at most ${MAX_NAME} characters and match regex ^([a-z0-9]([-_a-z0-9]*[a-z0-9])?[\\./])*[a-z0-9]([-_a-z0-9]*[a-z0-9])?$`;

/**
 * Sysctls that a pod may set without affecting others: the kubelet's list
 * (pkg/kubelet/sysctl/safe_sysctls.go).
 */
export const SAFE_SYSCTLS: ReadonlySet<string> = new Set([
  "kernel.shm_rmid_forced",
  "net.ipv4.ip_local_port_range",
  "net.ipv4.ip_local_reserved_ports",
  "net.ipv4.ip_unprivileged_port_start",
  "net.ipv4.ping_group_range",
  "net.ipv4.tcp_fin_timeout",
  "net.ipv4.tcp_keepalive_intvl",
  "net.ipv4.tcp_keepalive_probes",
  "net.ipv4.tcp_keepalive_time",
  "net.ipv4.tcp_notsent_lowat",
  "net.ipv4.tcp_rmem",
  "net.ipv4.tcp_slow_start_after_idle",
  "net.ipv4.tcp_syncookies",
  "net.ipv4.tcp_wmem",
]);

const OF_NETWORK = /^net[./]/;
const OF_IPC =
  /^(?:fs[./]mqueue[./]|kernel[./](?:sem|shm|shmall|shmmax|shmmni|shm_rmid_forced|msg|msgmax|msgmnb|msgmni)$)/;

export const checkSysctls: Check<PodSpec> = (spec, field, errors) => {
  const seen = new Set<string>();
  for (const [i, { name }] of (spec.securityContext?.sysctls ?? []).entries()) {
    const at = `${field}.securityContext.sysctls[${i}].name`;
    if (!name) errors.required(at);
    else if (name.length > MAX_NAME || !NAME.test(name)) errors.invalid(at, name, WHY);
    else if (seen.has(name)) errors.duplicate(at, name);
    seen.add(name);
    // A pod cannot change parameters of a namespace that it shares with the host.
    if (spec.hostNetwork && OF_NETWORK.test(name))
      errors.invalid(at, name, "may not be specified when 'hostNetwork' is true");
    else if (spec.hostIPC && OF_IPC.test(name))
      errors.invalid(at, name, "may not be specified when 'hostIPC' is true");
  }
};
