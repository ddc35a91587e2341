/**
 * The program in the containers of a pod check. It runs on the agent's own Node.js, so it needs no
 * image. Its argument is a `ProbeTask`, and its last line of output is a `ProbeAnswer`.
 */
import { readFileSync } from "node:fs";

export interface ProbeTask {
  /** Time in which each step must succeed once. A server ends after this time. */
  readonly patienceMs: number;
  /** Makes the program a server at this port. Its answer is empty, and means that it listens. */
  readonly listen?: number;
  readonly name?: { readonly text: string; readonly servers: readonly string[] } | undefined;
  /** A server that speaks TLS. The handshake shows that it answers, and not just a proxy before it. */
  readonly service?: ProbeTarget | undefined;
  readonly pod?: ProbeTarget | undefined;
}

interface ProbeTarget {
  readonly host: string;
  readonly port: number;
}

/** The reason for each step that has failed. */
export type ProbeAnswer = Readonly<Partial<Record<"name" | "service" | "pod", string>>>;

// This path is valid from both `src` and `dist`.
const PROGRAM = new URL("../../../programs/pod-probe.cjs", import.meta.url);

/** The command contains the program's text, because the container cannot see its file. */
export function probeCommand(task: ProbeTask): readonly string[] {
  return [process.execPath, "-e", readFileSync(PROGRAM, "utf8"), JSON.stringify(task)];
}
