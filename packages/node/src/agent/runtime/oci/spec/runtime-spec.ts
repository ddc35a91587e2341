/** The part of a bundle's config.json that the agent writes (OCI runtime specification 1.0.2). */
import { UNLIMITED } from "@sagong/api/extensions";

export interface RuntimeSpec {
  readonly ociVersion: string;
  readonly hostname?: string;
  readonly root: { readonly path: string; readonly readonly: boolean };
  readonly process: ProcessSpec;
  readonly mounts: readonly MountSpec[];
  readonly linux: LinuxSpec;
}

export interface ProcessSpec {
  readonly terminal: boolean;
  readonly user: {
    readonly uid: number;
    readonly gid: number;
    readonly additionalGids?: readonly number[];
  };
  readonly cwd: string;
  readonly env: readonly string[];
  readonly args: readonly string[];
  readonly capabilities: Readonly<Record<CapabilitySet, readonly string[]>>;
  readonly noNewPrivileges: boolean;
  readonly oomScoreAdj?: number;
  readonly apparmorProfile?: string;
  readonly rlimits?: readonly RlimitSpec[];
}

export interface RlimitSpec {
  readonly type: string;
  readonly soft: number;
  readonly hard: number;
}

export type CapabilitySet = "bounding" | "effective" | "permitted" | "inheritable" | "ambient";

export interface MountSpec {
  readonly destination: string;
  readonly type: string;
  readonly source: string;
  readonly options: readonly string[];
}

export interface NamespaceSpec {
  readonly type: "pid" | "mount" | "uts" | "ipc" | "network" | "user" | "cgroup";
  /** Path of an existing namespace. Default: a new one. */
  readonly path?: string;
}

export interface DeviceSpec {
  readonly path: string;
  readonly type: "b" | "c";
  readonly major: number;
  readonly minor: number;
  readonly fileMode: number;
  readonly uid: number;
  readonly gid: number;
}

export interface DeviceRule {
  readonly allow: boolean;
  readonly access: string;
  readonly type?: "a" | "b" | "c";
  readonly major?: number;
  readonly minor?: number;
}

export interface IdMapping {
  readonly containerID: number;
  readonly hostID: number;
  readonly size: number;
}

export interface LinuxSpec {
  readonly namespaces: readonly NamespaceSpec[];
  readonly cgroupsPath?: string;
  readonly resources: { readonly devices: readonly DeviceRule[] };
  readonly devices: readonly DeviceSpec[];
  readonly sysctl: Readonly<Record<string, string>>;
  readonly maskedPaths: readonly string[];
  readonly readonlyPaths: readonly string[];
  readonly rootfsPropagation?: string;
  readonly uidMappings?: readonly IdMapping[];
  readonly gidMappings?: readonly IdMapping[];
  readonly seccomp?: object;
}

/** Returns JSON with the exact value of RLIM_INFINITY, which a JavaScript number cannot hold. */
export function specText(spec: RuntimeSpec | ProcessSpec): string {
  const unlimited = new RegExp(`(?<="(?:soft|hard)":)${UNLIMITED}`, "g");
  return JSON.stringify(spec).replaceAll(unlimited, String(BigInt(UNLIMITED) - 1n));
}
