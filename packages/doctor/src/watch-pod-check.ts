/**
 * Runs a node's pod check in the background after a start, and reports a failure with its causes. It
 * prints nothing if pods work. The doctor's modules are loaded only after a failure.
 */
import { once } from "node:events";
import { podCheckFailure, type PodCheckResult } from "@sagong/api/extensions";
import { type Clock, delay, errorText } from "@sagong/base";
import type { Io } from "@sagong/base/terminal";
import { firstNodeName, readTarget, type DoctorTargetOptions } from "./target.ts";

export interface PodCheckOptions extends DoctorTargetOptions {
  /** Default: the first node of the data folder. */
  readonly node?: string;
  /** Whether to ignore an earlier result of the node. Default: false. */
  readonly isFresh?: boolean;
  /** Returns the node's last result. Default: asks the API server of the data folder. */
  readonly ask?: () => Promise<PodCheckResult>;
}

export interface PodCheckContext {
  readonly io: Pick<Io, "env" | "program" | "signal">;
  readonly clock: Clock;
  readonly say: (text: string) => void;
}

export interface PodCheckWatch {
  /** Resolves when the first result has been reported. */
  readonly reported: Promise<void>;
  /** Resolves when the watch ends: pods work, the check cannot run, or the watch is closed. */
  readonly ended: Promise<void>;
  close(): Promise<void>;
}

/** The polling interval for a failed check's result. The node repeats the check by itself. */
const POLL_MS = 1_000;
/** Number of requests that may fail in a row, for example because a component restarts. */
const ERRORS_MAX = 10;
/** Delay of a second check. Most apps have started by then. */
const FRESH_CHECK_MS = 5_000;

export function watchPodCheck(options: PodCheckOptions, context: PodCheckContext): PodCheckWatch {
  const closing = new AbortController();
  const signal = AbortSignal.any([closing.signal, context.io.signal]);
  const { promise: first, resolve: onReport } = Promise.withResolvers<void>();
  const ended = reportPodCheck(
    options,
    { ...context, io: { ...context.io, signal } },
    onReport,
  ).catch((error: unknown) => {
    if (!signal.aborted) context.say(`Cannot check whether pods work: ${errorText(error)}`);
  });
  const close = (): Promise<void> => {
    closing.abort(new Error("closed"));
    return ended;
  };
  return { reported: Promise.race([first, ended]), ended, close };
}

/**
 * Uses the node's last result, so that a start need not wait. A fresh check follows a little later,
 * because the firewall may have changed since that result.
 */
export function watchCachedThenFresh(
  options: PodCheckOptions,
  context: PodCheckContext,
): PodCheckWatch {
  const first = watchPodCheck({ ...options, isFresh: false }, context);
  const closing = new AbortController();
  const signal = AbortSignal.any([closing.signal, context.io.signal]);
  const second = Promise.all([first.ended, delay(context.clock, FRESH_CHECK_MS, signal)]).then(
    () =>
      signal.aborted
        ? undefined
        : watchPodCheck(
            { ...options, isFresh: true },
            { ...context, io: { ...context.io, signal } },
          ).ended,
    () => {}, // Closed before the second check.
  );
  const close = async (): Promise<void> => {
    closing.abort(new Error("closed"));
    await Promise.all([first.close(), second]);
  };
  return { ...first, close };
}

async function reportPodCheck(
  options: PodCheckOptions,
  context: PodCheckContext,
  onReport: () => void,
): Promise<void> {
  const { io, clock, say } = context;
  const target = readTarget(options);
  const { node = firstNodeName(target) } = options;
  const result = await readPodCheckResult({ ...options, node }, context);
  if (podCheckFailure(result) === undefined) return;
  const [{ DoctorChecks }, { findingsText }] = await Promise.all([
    import("./examine.ts"),
    import("@sagong/insight/doctor"),
  ]);
  const check = { node, isOwn: true, result };
  const findings = await new DoctorChecks(target, context).diagnoseFailedPods(check);
  io.signal.throwIfAborted();
  say(
    `The cluster runs, but its pod check has failed:\n${findingsText(findings, io.env).trimEnd()}`,
  );
  onReport();
  do await delay(clock, POLL_MS, io.signal);
  while (
    podCheckFailure(await readPodCheckResult({ ...options, node, isFresh: false }, context)) !==
    undefined
  );
  io.signal.throwIfAborted();
  say("Pods work now.");
}

async function readPodCheckResult(
  { dataDir, node, isFresh = false, ask }: PodCheckOptions & { readonly node: string },
  { io: { signal }, clock }: PodCheckContext,
): Promise<PodCheckResult> {
  if (ask) {
    // The node cancels its check only when it shuts down, which is after this watch has ended.
    const result = await Promise.race([
      ask(),
      signal.aborted ? undefined : once(signal, "abort").then(() => undefined),
    ]);
    if (result) return result;
    throw signal.reason;
  }
  const { requestPodCheck } = await import("./cluster-api.ts");
  for (let errors = 1; ; errors++) {
    try {
      return await requestPodCheck(dataDir, { node, isFresh }, { clock, signal });
    } catch (error) {
      if (errors === ERRORS_MAX) throw error;
      await delay(clock, POLL_MS, signal);
    }
  }
}
