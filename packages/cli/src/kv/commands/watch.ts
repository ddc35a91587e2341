/**
 * `sagong kv watch`: prints events, and optionally runs a command for each. In interactive mode
 * (`-i`), lines on standard input add watches and request progress.
 */
import { encodeUtf8, TaskGroup } from "@sagong/base";
import {
  CompactedError,
  type StoreWatch,
  type WatchSpec,
  type Event,
  EventType,
  isEtcdError,
} from "@sagong/kv/client";
import { RpcError } from "@sagong/rpc";
import type { Command as Program } from "commander";
import { normalizeArguments } from "../global-flags.ts";
import { errorMessage } from "../error-message.ts";
import { splitWords } from "../grammar/split-words.ts";
import { KV_EXIT, KvError, refuseArguments } from "../kv-error.ts";
import { createProgram, parseProgram } from "../command-parser.ts";
import { addWatchFlags, type WatchFlags, watchRequest } from "../requests/watch-request.ts";
import type { Session, WithSession } from "../session.ts";
import { byteStringText, exactText, fromByteString, trimByteString } from "../text/byte-string.ts";
import { runProgram } from "../run-program.ts";
import { quote } from "../text/quote.ts";

export function addWatchCommand(
  program: Program,
  withSession: WithSession,
  { wordsAfterDashes }: { readonly wordsAfterDashes: number | undefined },
): void {
  addWatchFlags(program.command("watch"))
    .summary("watch the events of a key or a range of keys")
    .description(
      "Print the events of a key, or of the keys from <key> up to <range_end>, until\n" +
        'interrupted. A command after "--" is run for each event, with these variables:\n' +
        "ETCD_WATCH_EVENT_TYPE, ETCD_WATCH_KEY, ETCD_WATCH_VALUE and ETCD_WATCH_REVISION.",
    )
    .usage("[flags] [key] [range_end] [-- command args…]")
    .option("-i, --interactive", 'read "watch …" and "progress" from standard input, one per line')
    .argument("[words...]")
    .addHelpText("after", EXAMPLES)
    .action((words: readonly string[], flags: WatchFlags) =>
      withSession(async (session) => {
        session.printer("watch");
        if (flags.interactive) return await watchInteractively(session);
        if (wordsAfterDashes === 0)
          refuseArguments("bad number of arguments (found separator --, but no commands)");
        const keys = words.slice(0, words.length - (wordsAfterDashes ?? 0));
        const command = words.slice(keys.length);
        const spec = watchRequest(keys.map(encodeUtf8), flags, session.io.env);
        const watch = await openWatch(session, spec, session.io.signal);
        await printWatchEvents(session, watch, { command });
        if (session.io.signal.aborted) return;
        throw new KvError(KV_EXIT.interrupted, "watch is canceled by the server");
      }),
    );
}

async function openWatch(
  session: Session,
  spec: WatchSpec,
  signal: AbortSignal,
): Promise<StoreWatch> {
  const client = await session.client();
  return client.watch({ ...spec, signal, leaderWaitMs: session.callOptions.timeoutMs });
}

/**
 * Prints events until the watch is aborted or the store ends it. If the store ends the watch, that
 * is reported.
 */
async function printWatchEvents(
  session: Session,
  watch: StoreWatch,
  { command }: { readonly command: readonly string[] },
): Promise<void> {
  const print = session.printer("watch");
  try {
    for await (const batch of watch) {
      const { events, revision } = batch;
      if (events.length === 0) session.write([`progress notify: ${revision}\n`]);
      print(batch);
      if (command.length === 0) continue;
      for (const event of events)
        await runWatchCommand(session, { words: command, event, revision });
    }
  } catch (error) {
    if (isEtcdError(error, "authFailed")) throw error;
    if (error instanceof CompactedError) {
      const reason = "etcdserver: mvcc: required revision has been compacted";
      session.io.err(`watch was canceled (${reason})\n`);
      const { compactRevision, header } = error;
      print({ header, revision: header?.revision ?? 0, events: [], compactRevision });
    } else if (error instanceof RpcError) {
      session.io.err(`watch was canceled (${errorMessage(error)})\n`);
    } else {
      throw error;
    }
  }
}

/**
 * Runs until the input ends. As in etcdctl, the end of the input is an error, and it stops the
 * watches.
 */
async function watchInteractively(session: Session): Promise<void> {
  const stop = new AbortController();
  let failure: unknown;
  const watches: StoreWatch[] = [];
  const tasks = new TaskGroup((error) => {
    failure ??= error;
    stop.abort();
  });
  const ended = AbortSignal.any([stop.signal, session.io.signal]);
  try {
    while (!ended.aborted) {
      const line = await readLineUntilAborted(session, ended);
      if (ended.aborted) break;
      if (line === undefined) {
        throw new KvError(KV_EXIT.invalidInput, "Error reading watch request line: EOF");
      }
      const request = parseLine(session, line);
      if (request === "progress") {
        for (const watch of watches) watch.requestProgress();
      } else if (request) {
        const watch = await openWatch(session, request.spec, ended);
        watches.push(watch);
        tasks.run(line, () => printWatchEvents(session, watch, request));
      }
    }
  } finally {
    stop.abort();
    await tasks.settled();
  }
  if (failure !== undefined) throw failure;
}

/** The next line; undefined at the end of the input or if `ended` is aborted first. */
async function readLineUntilAborted(
  session: Session,
  ended: AbortSignal,
): Promise<string | undefined> {
  return await new Promise((resolve, reject) => {
    const onEnd = (): void => resolve(undefined);
    ended.addEventListener("abort", onEnd, { once: true });
    session.input
      .readLine()
      .then(resolve, (error: unknown) => (ended.aborted ? resolve(undefined) : reject(error)))
      .finally(() => ended.removeEventListener("abort", onEnd));
  });
}

type LineRequest =
  | "progress"
  | { readonly spec: WatchSpec; readonly command: readonly string[] }
  | undefined;

/**
 * Parses one line of input. For an unknown line, prints an error and returns undefined. Invalid
 * flags end the command.
 */
function parseLine(session: Session, line: string): LineRequest {
  const words = splitWords(line);
  const { err, env } = session.io;
  const [name = "", ...rest] = words;
  if (name === "progress") return "progress";
  if (name !== "watch") {
    const shown = byteStringText(trimByteString(line));
    err(
      name === ""
        ? "Invalid command:  (watch and progress supported)\n"
        : `Invalid command ${shown} (only support watch)\n`,
    );
    return undefined;
  }
  if (rest.length === 0 && (env["ETCDCTL_WATCH_KEY"] ?? "") === "") {
    err("Invalid command watch (command type or key is not provided)\n");
    return undefined;
  }
  const dashes = rest.indexOf("--");
  const own = dashes < 0 ? rest : rest.slice(0, dashes);
  const command =
    dashes < 0
      ? []
      : rest
          .slice(dashes + 1)
          .map((word) => exactText(fromByteString(word), "the command of a watch"));
  let spec: WatchSpec | undefined;
  const program = addWatchFlags(createProgram("watch", { ...session.io }).argument("[words...]"));
  program.action((keys: readonly string[], flags: WatchFlags) => {
    spec = watchRequest(keys.map(fromByteString), flags, env);
  });
  try {
    parseProgram(program, normalizeArguments(program, own, {}));
  } catch (error) {
    if (!(error instanceof KvError)) throw error;
    refuseArguments(error.message);
  }
  return spec ? { spec, command } : undefined;
}

const EXAMPLES = `
Examples:
  sagong kv watch greeting
  sagong kv watch greet --prefix --rev 1 --prev-kv
  sagong kv watch greeting -- sh -c 'echo "$ETCD_WATCH_KEY is $ETCD_WATCH_VALUE"'
  printf 'watch a\\nwatch b --prefix\\n' | cat - /dev/tty | sagong kv watch -i`;

interface WatchCommandRun {
  /** The command and its arguments. */
  readonly words: readonly string[];
  readonly event: Event;
  /** Store revision when the event was sent. */
  readonly revision: number;
}

/**
 * Runs the command of `watch … -- command args` once per event, one event at a time. The event is
 * passed in environment variables.
 *
 * Throws `KvError`, after printing the reason, if the command cannot be started or fails.
 */
async function runWatchCommand(
  session: Session,
  { words, event, revision }: WatchCommandRun,
): Promise<void> {
  const type = event.type === EventType.DELETE ? "DELETE" : "PUT";
  const failure = await runProgram(session, words, {
    ETCD_WATCH_REVISION: String(revision),
    ETCD_WATCH_EVENT_TYPE: `"${type}"`,
    ETCD_WATCH_KEY: quote(event.kv?.key ?? new Uint8Array(0)),
    ETCD_WATCH_VALUE: quote(event.kv?.value ?? new Uint8Array(0)),
  });
  if (failure === undefined || session.io.signal.aborted) return;
  const quoted = words.map((word) => quote(encodeUtf8(word))).join(" ");
  session.io.err(`command [${quoted}] error (${failure.text})\n`);
  throw new KvError(KV_EXIT.failure, failure.text, { isPrinted: false });
}
