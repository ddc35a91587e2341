/** The settings from which a runtime creates a container. */
import type { Ulimit } from "@sagong/api/extensions";
import type { ResourceLimits } from "./resource-limits.ts";

export interface ContainerConfig {
  readonly name: string;
  /** Number of previous starts of this container in its pod. */
  readonly attempt: number;
  /** Image name from the pod's spec. */
  readonly image: string;
  /** Id from `ImageService`. Undefined if images are not unpacked. */
  readonly imageId?: string | undefined;
  /**
   * Replaces the image's entry point. If `args` is empty, the image's arguments are dropped too.
   * Empty: the image's command.
   */
  readonly command: readonly string[];
  readonly args: readonly string[];
  readonly workingDir: string | undefined;
  readonly env: readonly { readonly name: string; readonly value: string }[];
  readonly mounts: readonly Mount[];
  /** Whether the files in a `VOLUME` of the image stay visible below a mount. Needs `fillsVolumes`. */
  readonly keepsImageVolumes?: boolean;
  /**
   * Folder of the machine that stores each `VOLUME` of the image. Default: the volumes are part of
   * the container or its pod. Needs `fillsVolumes`.
   */
  readonly anonymousVolumesFolder?: string | undefined;
  /**
   * Whether the container begins with the files that its previous attempt wrote outside of volumes.
   * Only the `oci` runtime supports this.
   */
  readonly keepsFiles?: boolean;
  /** Creation time of the pod. Only set if a mount has `copyFromImage`. */
  readonly podCreatedAtMs?: number;
  /** The pod's /etc/hosts, which replaces the machine's if the runtime has `hasOwnNames`. */
  readonly hostsPath?: string | undefined;
  readonly limits?: ResourceLimits;
  /** Only a runtime with `ulimits` among its `securityFields` applies this field and the next. */
  readonly ulimits?: readonly Ulimit[] | undefined;
  readonly networkSysctls?: Readonly<Record<string, string>> | undefined;
  /** Undefined: the runtime's default user. */
  readonly user: ContainerUser | undefined;
  /**
   * Whether clients can attach to the input. With `once`, the input ends with the first client.
   * Default: the input is empty.
   */
  readonly stdin?: "open" | "once" | undefined;
  /** Runs the container on a terminal, if the runtime supports it. */
  readonly tty?: boolean;
  /** Path relative to the sandbox's log folder. */
  readonly logPath: string;
  /** The agent's own data, which the runtime returns unchanged. */
  readonly annotations: Readonly<Record<string, string>>;
  readonly security?: ContainerSecurity;
  readonly devices?: readonly Device[];
  /** Replaces the image's stop signal, for example `SIGQUIT`. Default: the image's, or SIGTERM. */
  readonly stopSignal?: string | undefined;
  /** A running container of the pod, whose PID namespace this container joins. */
  readonly targetContainerId?: string | undefined;
}

/** The part of a container's configuration that can change while it runs. */
export type ContainerChange = Pick<ContainerConfig, "limits" | "annotations">;

export interface Mount {
  readonly containerPath: string;
  readonly hostPath: string;
  /** Only enforced if the runtime isolates file systems. */
  readonly readOnly: boolean;
  /** Whether mounts below this one are read-only too. Needs `hasRecursiveReadOnlyMounts`. */
  readonly isRecursivelyReadOnly?: boolean;
  /** Direction in which later mounts become visible. Default: none. */
  readonly propagation?: "host-to-container" | "bidirectional" | undefined;
  /** Mounts files of an image instead of the machine's. In this case `hostPath` is empty. */
  readonly image?: { readonly id: string; readonly subPath?: string | undefined } | undefined;
  /**
   * Fills an empty volume with the image's files at this path. With `once`, the volume outlives
   * the pod and is not filled again after it was emptied. `if-empty` only applies to a container's
   * first attempt. Needs `fillsVolumes`.
   */
  readonly copyFromImage?: "once" | "if-empty";
}

export interface Device {
  readonly containerPath: string;
  readonly hostPath: string;
  /** Any of `r`, `w` and `m` (mknod). */
  readonly permissions: string;
}

/** Isolation settings of a container. Missing ones have Kubernetes' defaults. */
export interface ContainerSecurity {
  readonly privileged?: boolean | undefined;
  readonly readOnlyRootFilesystem?: boolean | undefined;
  /** Names without the prefix `CAP_`. `ALL` means all capabilities. */
  readonly capabilities?: { readonly add: readonly string[]; readonly drop: readonly string[] };
  readonly seccomp?: SecurityProfile | undefined;
  readonly appArmor?: SecurityProfile | undefined;
  /** Prevents programs from gaining additional permissions (`allowPrivilegeEscalation: false`). */
  readonly noNewPrivileges?: boolean | undefined;
  /** Whether the spec explicitly sets `allowPrivilegeEscalation: true`. */
  readonly mayGainPrivileges?: boolean | undefined;
  /** `Unmasked` makes all of /proc visible. */
  readonly procMount?: "Default" | "Unmasked" | undefined;
}

export type SecurityProfile =
  | { readonly type: "RuntimeDefault" | "Unconfined" }
  /** The absolute path of a seccomp profile, or the name of an AppArmor profile in the kernel. */
  | { readonly type: "Localhost"; readonly name: string };

/** User of a container's processes. The runtime chooses the values that are undefined. */
export interface ContainerUser {
  readonly uid: number | undefined;
  readonly gid: number | undefined;
  /** Whether to refuse the container if it would run as root. */
  readonly nonRoot: boolean;
  /** Supplementary groups. */
  readonly groups?: readonly number[];
  /** Whether to ignore the groups in the image's /etc/group (`supplementalGroupsPolicy: Strict`). */
  readonly hasOnlyTheseGroups?: boolean;
  /**
   * Names to look up in the image's /etc/passwd and /etc/group. A runtime that cannot read these
   * files refuses the container.
   */
  readonly names?: UserNames;
}

export interface UserNames {
  /** Only set if `uid` is not set. */
  readonly user: string | undefined;
  /** Only set if `gid` is not set. */
  readonly group: string | undefined;
  /** Further supplementary groups. */
  readonly groups: readonly string[];
}
