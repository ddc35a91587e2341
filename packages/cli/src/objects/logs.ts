/** `sagong logs`: prints the logs of containers, optionally following them. */
import { isApiError, PODS, qualifiedResource } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { errorText } from "@sagong/base";
import {
  defaultContainer,
  findLogSources,
  followObjects,
  keyIn,
  type LogSelection,
  type LogSource,
  podSelector,
  splitLines,
} from "@sagong/client/objects";
import { queryText, resourcePath } from "@sagong/client/rest";
import { type Command, EXEMPT, printError } from "@sagong/base/terminal";
import { openDeletedPodSession } from "./logs/deleted-pod-session.ts";
import { CommandError, LogFollower, type Session } from "@sagong/client/session";
import * as common from "../session/common-options.ts";
import {
  goDurationMs,
  parseSignedInteger,
  option,
  switchOption,
} from "../session/kubectl-flags.ts";
import { parsePodTarget } from "../session/resource-arguments.ts";
import { objectCommand } from "../session/session.ts";

interface LogFlags {
  readonly follow: boolean;
  readonly previous: boolean;
  readonly container?: string;
  readonly allContainers: boolean;
  readonly allPods: boolean;
  readonly selector?: string;
  readonly tail?: number;
  readonly since: number;
  readonly sinceTime?: string;
  readonly timestamps: boolean;
  readonly prefix: boolean;
  readonly limitBytes: number;
  readonly maxLogRequests?: number;
  readonly ignoreErrors: boolean;
  readonly at?: string;
}

/** Default number of lines per container if a selector chooses the pods. */
const SELECTOR_TAIL = 10;
/** Phases of pods that never run again. */
const ENDED = ["Succeeded", "Failed"];

export const logsCommand: Command = objectCommand<LogFlags>({
  name: "logs",
  description: "Show the logs of a pod's containers, or the last lines of a deleted pod.",
  usage: "[-f] [-p] (POD | TYPE/NAME | -l LABELS) [-c CONTAINER] [flags]",
  examples: [
    "sagong logs web-1",
    "sagong logs -f deployment/web --tail=20",
    "sagong logs web-1 -c init --previous",
    "sagong logs -l app=web --all-containers --prefix --since=10m",
    "sagong logs deployment/web --at 2h",
  ],
  options: [
    common.container,
    option("-l, --selector <query>", "select pods by labels, such as app=web"),
    option("--tail <lines>", "number of lines to show from the end; -1: all", parseSignedInteger),
    option(
      "--since <duration>",
      "show only lines that are not older than this, such as 5s, 2m or 3h; 0: all",
      goDurationMs,
      0,
    ),
    option("--since-time <time>", "show only lines since this time, in RFC 3339 format"),
    option(
      "--limit-bytes <n>",
      "maximum number of bytes to show; 0: no limit",
      parseSignedInteger,
      0,
    ),
    option(
      "--max-log-requests <n>",
      "refuse to follow more logs than this (default: no limit)",
      parseSignedInteger,
    ),
    switchOption(
      "-f, --follow",
      "keep printing new lines; with -l or TYPE/NAME also those of pods that start later",
    ),
    switchOption("-p, --previous", "show the log of the container's previous run"),
    switchOption("--all-containers", "show the logs of all containers of the pod"),
    switchOption("--all-pods", "show the logs of all pods of TYPE/NAME"),
    switchOption("--timestamps", "show the time before each line"),
    switchOption("--prefix", "show the pod and container before each line"),
    switchOption("--ignore-errors", "continue if a log cannot be read"),
  ],
  hasPast: true,
  check: checkArguments,
  run: logs,
});

function checkArguments(words: readonly string[], flags: LogFlags): void {
  if (words.length === 0 && flags.selector === undefined) {
    throw new CommandError("expected 'logs [-f] [-p] (POD | TYPE/NAME) [-c CONTAINER]'");
  }
  if (words.length > 0 && flags.selector !== undefined) {
    throw new CommandError("only a selector (-l) or a POD name is allowed");
  }
  if (flags.since !== 0 && flags.sinceTime !== undefined) {
    throw new CommandError("at most one of `sinceTime` or `sinceSeconds` may be specified");
  }
  if (flags.follow && flags.at !== undefined) {
    throw new CommandError("--at and --follow cannot be combined: the past does not change");
  }
  if (flags.since < 0) throw new CommandError("--since must be greater than 0");
  if (flags.sinceTime !== undefined && Number.isNaN(Date.parse(flags.sinceTime))) {
    throw new CommandError(
      `--since-time is "${flags.sinceTime}", expected an RFC 3339 time such as 2026-01-31T12:00:00Z`,
    );
  }
  if (flags.tail !== undefined && flags.tail < -1) {
    throw new CommandError("--tail must be greater than or equal to -1");
  }
  if (flags.limitBytes < 0) throw new CommandError("--limit-bytes must be greater than 0");
  if (flags.allContainers && flags.container !== undefined) {
    throw new CommandError(
      "--all-containers=true should not be specified with container name " + flags.container,
    );
  }
}

async function logs(session: Session, words: readonly string[], flags: LogFlags): Promise<void> {
  const of = flags.selector ?? parsePodTarget(words, session.resources, "logs");
  try {
    await printLogs(session, of, flags);
  } catch (error) {
    const pod = podNameOf(of);
    const isGone =
      pod !== undefined && isApiError(error, "NotFound") && error.details?.name === pod;
    const kept = isGone ? await openDeletedPodSession(session, pod) : undefined;
    if (!kept) throw error;
    await printLogs(kept, of, flags);
  }
}

function podNameOf(of: LogSelection["of"]): string | undefined {
  return typeof of !== "string" && qualifiedResource(of.resource) === "pods" ? of.name : undefined;
}

async function printLogs(session: Session, of: LogSelection["of"], flags: LogFlags): Promise<void> {
  const { container, allContainers, allPods, follow, maxLogRequests } = flags;
  const isGroup = follow && !flags.previous && podNameOf(of) === undefined;
  const sources = await findLogSources(session, {
    of,
    container,
    allContainers,
    allPods: allPods || isGroup,
    note: (text) => session.io.err(`${text}\n`),
  });
  if (follow && maxLogRequests !== undefined && sources.length > maxLogRequests) {
    throw new CommandError(
      `you are attempting to follow ${sources.length} log streams, but maximum allowed concurrency is ${maxLogRequests}, use --max-log-requests to increase the limit`,
    );
  }
  if (isGroup) return followSelectedPods(session, of, flags);
  for (const source of sources) await printLog(session, source, flags);
}

/** Follows the logs of selected pods and their replacements, until all of them have terminated. */
async function followSelectedPods(
  session: Session,
  of: LogSelection["of"],
  flags: LogFlags,
): Promise<void> {
  const { calls, io, namespace } = session;
  const stop = new AbortController();
  const signal = AbortSignal.any([session.signal, stop.signal]);
  const { container, allContainers } = flags;
  const follower = new LogFollower(session, {
    signal,
    format: formatOf(flags),
    query: logStartOptions(flags),
    isWanted: (pod, name) => allContainers || name === (container ?? defaultContainer(pod)),
    show: (source, line) => io.out(`${prefixOf(source, flags)}${line}\n`, EXEMPT.log),
    onError: (error) => {
      if (flags.ignoreErrors) printError(io, `error: ${errorText(error)}`);
      else stop.abort(error);
    },
  });
  const labelSelector =
    typeof of === "string" ? of : podSelector(await calls.get(of.resource, keyIn(namespace, of)));
  for await (const found of followObjects(session, PODS, { namespace, labelSelector, signal })) {
    const pods = [...found.values()] as readonly Pod[]; // The resource determines the type.
    follower.update(pods);
    if (pods.length > 0 && pods.every(({ status }) => ENDED.includes(status?.phase ?? ""))) break;
  }
  await follower.waitForEnd();
  signal.throwIfAborted();
}

async function printLog(session: Session, source: LogSource, flags: LogFlags): Promise<void> {
  const { io } = session;
  const { namespace, pod } = source;
  const path = `${resourcePath(PODS, { namespace, name: pod, subresource: "log" })}${logQuery(session, source, flags)}`;
  const prefix = prefixOf(source, flags);
  try {
    const body = await session.calls.stream(path, session.signal);
    for await (const line of splitLines(body)) io.out(`${prefix}${line}\n`, EXEMPT.log);
  } catch (error) {
    if (session.signal.aborted || !flags.ignoreErrors) throw error;
    printError(io, `error: ${errorText(error)}`);
  }
}

function prefixOf({ pod, container }: LogSource, { prefix, allPods }: LogFlags): string {
  return prefix || allPods ? `[pod/${pod}/${container}] ` : "";
}

function logQuery({ calls, clock }: Session, { container }: LogSource, flags: LogFlags): string {
  const { follow, previous } = flags;
  // The clock of a past session shows whole seconds. The lines of that second belong to it.
  const untilTime = new Date(clock.wallMs() + 999).toISOString();
  return queryText({
    container,
    follow: follow || undefined,
    previous: previous || undefined,
    untilTime: calls.pastRevision === undefined ? undefined : untilTime,
    ...formatOf(flags),
    ...logStartOptions(flags),
  });
}

function formatOf({ timestamps, limitBytes }: LogFlags) {
  return {
    timestamps: timestamps || undefined,
    limitBytes: limitBytes > 0 ? limitBytes : undefined,
  };
}

/** Selects how much of the existing log to show. */
function logStartOptions({ since, sinceTime, selector, ...flags }: LogFlags) {
  const tail = flags.tail ?? (selector === undefined ? -1 : SELECTOR_TAIL);
  return {
    sinceSeconds: since > 0 ? Math.ceil(since / 1_000) : undefined,
    sinceTime,
    tailLines: tail < 0 ? undefined : tail,
  };
}
