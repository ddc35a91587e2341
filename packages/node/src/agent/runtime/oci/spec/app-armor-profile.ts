/**
 * Chooses a container's AppArmor profile, and defines the default profile. Like containerd's
 * default, this profile forbids mounts and changes to the machine's configuration. Pure.
 */
import type { ContainerSecurity } from "../../model/container-config.ts";
import { RuntimeError } from "../../runtime.ts";

/** State of AppArmor in the kernel. */
export interface AppArmor {
  readonly profiles: ReadonlySet<string>;
}

export const DEFAULT_PROFILE = "sagong-default";

/**
 * The meaning of our rules, as a file in /etc/apparmor.d. In newer ABIs, `network` no longer allows
 * Unix sockets (containerd's pull request 12864). AppArmor 2 has neither such files nor that problem.
 */
export const ABI = "abi/3.0";

/** Docker denies these too: the kernel's crypto API, a virtual machine's host, and obsolete families. */
const DENIED_SOCKETS: readonly string[] =
  "alg vsock appletalk atmsvc ax25 caif econet ipx irda isdn netrom rose wanpipe".split(" ");

/**
 * Returns the profile's name. Undefined means no change of profile: the container runs unconfined
 * like the agent. Throws `RuntimeError` if the kernel does not have the profile.
 */
export function appArmorProfile(
  { appArmor, privileged = false }: ContainerSecurity,
  { profiles }: AppArmor,
): string | undefined {
  if (appArmor?.type === "Unconfined") return "unconfined";
  if (appArmor?.type === "Localhost") return requireLoadedProfile(appArmor.name, profiles);
  if (privileged) return undefined;
  // If the default profile is requested explicitly, it must exist. Otherwise it is only used if it
  // is available.
  if (appArmor === undefined && !profiles.has(DEFAULT_PROFILE)) return undefined;
  return requireLoadedProfile(DEFAULT_PROFILE, profiles);
}

/**
 * Returns the name if the profile is loaded. Otherwise throws containerd's message, which
 * Kubernetes' documentation quotes.
 */
function requireLoadedProfile(name: string, profiles: ReadonlySet<string>): string {
  if (profiles.has(name)) return name;
  throw new RuntimeError(
    "CreateContainerError",
    `failed to get container spec opts: failed to generate apparmor spec opts: apparmor profile not found ${name}`,
  );
}

/** Returns the default profile in the format of `apparmor_parser`. `hasAbi`: the machine has `ABI`. */
export function defaultProfileText({ hasAbi }: { readonly hasAbi: boolean }): string {
  // Since Linux 6.17, the processes of `exec` may have this profile stacked with their old one.
  const peers = [DEFAULT_PROFILE, `"${DEFAULT_PROFILE}//&unconfined"`];
  const writing = [
    "/proc/*",
    "/proc/[^0-9/]*/**", // All folders except those of processes.
    ...patternsExcept("/sys", "fs"),
    ...patternsExcept("/sys/fs", "cgroup"),
  ];
  const any = [
    "/proc/kcore",
    "/proc/sysrq-trigger",
    "/sys/firmware/**",
    "/sys/devices/virtual/powercap/**",
    "/sys/kernel/security/**",
  ];
  const rules = [
    "network",
    ...DENIED_SOCKETS.map((family) => `deny network ${family}`),
    "capability",
    "file",
    "umount",
    "deny mount",
    "signal (receive)",
    ...peers.map((peer) => `signal (send) peer=${peer}`),
    ...peers.map((peer) => `ptrace (trace, tracedby, read, readby) peer=${peer}`),
    ...writing.map((path) => `deny ${path} wkl`),
    ...any.map((path) => `deny ${path} rwklx`),
  ];
  const lines = rules.map((rule) => `  ${rule},\n`).join("");
  const abi = hasAbi ? `abi <${ABI}>,\n` : "";
  return `${abi}profile ${DEFAULT_PROFILE} flags=(attach_disconnected, mediate_deleted) {\n${lines}}\n`;
}

/**
 * Returns patterns for all folders except `name`. AppArmor cannot make an exception to a deny rule.
 */
function patternsExcept(parent: string, name: string): string[] {
  return Array.from(name, (char, at) => `${parent}/${name.slice(0, at)}[^${char}/]*/**`);
}
