import type { RequestedRuntime, RootlessProblem } from "@sagong/node/runtime";

export interface MachineFacts {
  readonly isLinux: boolean;
  readonly isRoot: boolean;
  /** Whether the user is root and may mount. Nodes of other users run in a user namespace. */
  readonly mayMount: boolean;
  /** Without this program, no namespace can be tried. */
  readonly hasUnshare: boolean;
  /** Empty if the user needs no user namespace. */
  readonly obstacles: readonly RootlessProblem[];
  /** Returns the command that installs packages. */
  readonly install: (packages: string) => string;
}

interface ProcessFacts {
  readonly pid: number;
  readonly isReady: boolean;
  readonly isStopping: boolean;
  readonly flags?: Readonly<Record<string, string>> | undefined;
}

export interface DoctorTarget {
  readonly dataDir: string;
  /** Undefined if neither a flag nor the folder names it. */
  readonly network: "host" | "pods" | undefined;
  /** Whether the cluster has this machine's network without the user's choice. It then runs no images. */
  readonly refusesImages?: boolean | undefined;
  readonly runtime: RequestedRuntime;
  readonly portOffset: number;
  readonly members: number;
  readonly nodes: number;
  /** Whether the folder contains a cluster. */
  readonly exists: boolean;
  /** This machine's name, if the control plane spans several machines. */
  readonly machine?: string | undefined;
  /** Set if the cluster runs in a container: the command that runs the doctor there. */
  readonly inContainer?: string | undefined;
  /** Set if the last start in a container did not get ready: the arguments of `sagong` that try again. */
  readonly failedContainerStart?: string | undefined;
  /** The process that uses the folder. */
  readonly process?: ProcessFacts | undefined;
  /** Set if the folder's files cannot be read. */
  readonly unreadable?: { readonly error: string; readonly isForbidden: boolean };
}
