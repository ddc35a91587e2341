import type { RootlessProblem } from "@sagong/node/runtime";

export interface MachineFacts {
  readonly isLinux: boolean;
  readonly isRoot: boolean;
  /** Whether the user is root and may mount. Nodes of other users run in a user namespace. */
  readonly mayMount: boolean;
  /** Empty if the user needs no user namespace. */
  readonly obstacles: readonly RootlessProblem[];
  /** Returns the command that installs packages. */
  readonly install: (packages: string) => string;
}
