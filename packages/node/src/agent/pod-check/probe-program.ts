/**
 * The program in the containers of a pod check. It runs on the agent's own Node.js, so it needs no
 * image. Its argument is a `ProbeTask`, and its last line of output is a `ProbeAnswer`.
 */
import { readFileSync } from "node:fs";

export interface ProbeTask {
  /**
   * Each step must succeed once within this time. In server mode, the program exits after this
   * time.
   */
  readonly patienceMs: number;
  /**
   * If set, the program runs as a server on this port. It then prints an empty answer as soon as it
   * listens.
   */
  readonly listen?: number;
  readonly name?: { readonly text: string; readonly servers: readonly string[] } | undefined;
  /**
   * A TLS server to connect to. The handshake proves that the server itself answers, and not only a
   * proxy.
   */
  readonly service?: ProbeTarget | undefined;
  readonly pod?: ProbeTarget | undefined;
}

interface ProbeTarget {
  readonly host: string;
  readonly port: number;
}

/** The reason for each step that has failed. */
export type ProbeAnswer = Readonly<Partial<Record<"name" | "service" | "pod", string>>>;

const PROGRAM = new URL("../../../programs/pod-probe.cjs", import.meta.url);

/** The command contains the program's text, because the container cannot see its file. */
export function probeCommand(task: ProbeTask): readonly string[] {
  return [process.execPath, "-e", readFileSync(PROGRAM, "utf8"), JSON.stringify(task)];
}
