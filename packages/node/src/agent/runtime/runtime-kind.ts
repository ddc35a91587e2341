/** The kinds of container runtimes that a node can use. */
import type { RegistrySettings } from "../../images/registry-client/registry-settings.ts";

/** Values of `--container-runtime`. */
export const RUNTIME_KINDS = ["auto", "process", "oci", "cri"] as const;
export type RuntimeKind = (typeof RUNTIME_KINDS)[number];

/** Values of `--host-processes`. With `allow`, Pod Security can still forbid them in a namespace. */
export const HOST_PROCESS_POLICIES = ["allow", "never"] as const;
export type HostProcessPolicy = (typeof HOST_PROCESS_POLICIES)[number];

export interface RequestedRuntime {
  readonly kind: RuntimeKind;
  /** Whether pods may run as host processes. Default: `allow`. */
  readonly hostProcesses?: HostProcessPolicy | undefined;
  /** Disk space for the last log lines of removed containers. Default: that of the agent. */
  readonly keptLogBytes?: number | undefined;
  /** Only for `cri`: the socket of containerd or CRI-O. */
  readonly endpoint?: string | undefined;
  /** Mirrors and insecure registries. containerd and CRI-O use their own configuration instead. */
  readonly registries?: RegistrySettings | undefined;
  /**
   * Only for `auto`: pods run as host processes if each container names a program of the machine,
   * even if their images are available.
   */
  readonly prefersProcesses?: boolean | undefined;
}
