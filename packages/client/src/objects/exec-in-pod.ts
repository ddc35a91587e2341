/** Runs commands in containers, over Kubernetes' WebSocket channels (v5.channel.k8s.io). */
import { Readable } from "node:stream";
import { PODS } from "@sagong/api";
import type { Status } from "@sagong/api/gen/meta-v1";
import type { Clock, Timer } from "@sagong/base";
import { resourcePath } from "../rest/rest-path.ts";
import type { LogSource } from "./log-sources.ts";
import { ObjectError } from "./object-error.ts";
import type { ObjectSession } from "./object-session.ts";

export interface PodCommand {
  /** Undefined: attaches to the main process of the container. */
  readonly command: readonly string[] | undefined;
  /** Undefined: the command has no input. */
  readonly stdin?: AsyncIterable<Uint8Array> | undefined;
  readonly stdout: (bytes: Uint8Array) => void;
  readonly stderr: (bytes: Uint8Array) => void;
  /**
   * Only for a command with a terminal. Receives a function to report the terminal's size,
   * initially and after each change.
   */
  readonly terminal?: ((tell: (size: TerminalSize) => void) => void) | undefined;
}

export interface TerminalSize {
  readonly columns: number;
  readonly rows: number;
}

/** Input, output, errors, status and terminal size. */
const CHANNELS = 5;
const PING_MS = 20_000;

/** Resolves with the exit code. Rejects if the command could not run or its exit code is unknown. */
export async function execInPod(
  { calls, clock }: Pick<ObjectSession, "calls" | "clock">,
  { namespace, pod, container }: LogSource,
  { command, stdin, stdout, stderr, terminal }: PodCommand,
): Promise<number> {
  const query = new URLSearchParams({ container, stdout: "true" });
  if (stdin) query.set("stdin", "true");
  query.set(terminal ? "tty" : "stderr", "true");
  for (const word of command ?? []) query.append("command", word);
  const subresource = command ? "exec" : "attach";
  const path = resourcePath(PODS, { namespace, name: pod, subresource });
  const { channels, closed, ping } = await calls.openChannels(
    `${path}?${query.toString()}`,
    CHANNELS,
  );
  const [input, output, errors, status, sizes] = channels;
  output?.on("data", stdout);
  errors?.on("data", stderr);
  let text = "";
  status?.setEncoding("utf8").on("data", (part: string) => {
    text += part;
  });
  terminal?.(({ columns, rows }) => sizes?.write(JSON.stringify({ Width: columns, Height: rows })));
  if (stdin && input) {
    const source = Readable.from(stdin);
    source.on("error", () => input.end());
    source.pipe(input);
    void closed.then(() => source.destroy());
  }
  const stopPings = terminal && startRepeating(ping, clock);
  await closed;
  stopPings?.();
  return exitCodeOf(text);
}

/** Calls `action` repeatedly, and returns a function that stops the calls. */
function startRepeating(action: () => void, clock: Clock): () => void {
  const next = (): Timer =>
    clock.schedule(PING_MS, () => {
      action();
      timer = next();
    });
  let timer = next();
  return () => timer.cancel();
}

function exitCodeOf(text: string): number {
  if (text === "") throw new ObjectError("the connection was lost before the command's end");
  const status = JSON.parse(text) as Status; // The content of the status channel.
  if (status.status === "Success") return 0;
  const code = status.details?.causes?.find(({ reason }) => reason === "ExitCode")?.message;
  if (status.reason === "NonZeroExitCode" && code !== undefined) return Number(code);
  throw new ObjectError(status.message ?? "the command did not run");
}
