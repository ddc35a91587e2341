/** Ends a start that waits for a component which crashes again and again. */
import type { ComponentProcess } from "../layout/component-commands.ts";
import type { ClusterLayout } from "../layout/layout.ts";
import { ClusterError } from "../layout/options.ts";

/** One crash may be bad luck, such as a lock that a dying process still holds. */
const CRASHES_MAX = 3;

export class StartCrashes {
  readonly #failure = new AbortController();
  /** Aborted with a `ClusterError`. */
  readonly signal: AbortSignal = this.#failure.signal;
  /** Crashes of the components that the start waits for. */
  readonly #counts: Map<string, number>;

  constructor({ members, nodes, machine }: Pick<ClusterLayout, "machine" | "members" | "nodes">) {
    const awaited = ["apiserver", ...[...members, ...nodes].map(({ name }) => name)];
    // A machine of a control plane keeps trying, because the other machines may need its vote.
    this.#counts = new Map(machine === undefined ? awaited.map((name) => [name, 0]) : []);
  }

  readonly record = ({ name, logFile }: ComponentProcess, cause: string): void => {
    const before = this.#counts.get(name);
    if (before === undefined) return;
    this.#counts.set(name, before + 1);
    if (before + 1 < CRASHES_MAX) return;
    const message = `Cannot start the cluster: ${cause}\nThis happened ${CRASHES_MAX} times; see ${logFile}`;
    this.#failure.abort(new ClusterError(message));
  };
}
