/** `sagong wait`: waits until objects fulfil a condition, or until the cluster is ready. */
import { isApiError } from "@sagong/api";
import { followObject, keyIn, formatObjectName } from "@sagong/client/objects";
import { clusterFolderOption } from "../command-line.ts";
import { type Command, EXIT_OK, type Io, styleOf, withActivity } from "@sagong/base/terminal";
import {
  checkSelection,
  type SelectionFlags,
  chooseObjects,
  type ChosenObject,
  forEachObject,
} from "./choose-objects.ts";
import * as common from "../session/common-options.ts";
import { CommandError, type Session, withTimeout } from "@sagong/client/session";
import { goDurationMs, option, switchOption } from "../session/kubectl-flags.ts";
import { objectCommand } from "../session/session.ts";
import { isMet, parseWaitCondition, type WaitCondition } from "./wait/wait-condition.ts";

interface WaitFlags extends SelectionFlags {
  readonly for?: string;
  readonly timeout: number;
  readonly dataDir: string;
}

const DEFAULT_TIMEOUT_MS = 30_000;
/** A negative timeout means this duration, as in kubectl. */
const WEEK_MS = 7 * 24 * 3_600_000;

export const waitCommand: Command = objectCommand<WaitFlags>({
  name: "wait",
  description: "Wait until objects have a condition or a value, are created, or are deleted.",
  usage:
    "(TYPE NAME | TYPE/NAME… | TYPE (-l LABELS | --all) | -f FILE) --for=CONDITION [flags] | --for=cluster",
  examples: [
    "sagong wait --for=condition=Available deployment/web",
    "sagong wait --for=condition=Ready pod -l app=web --timeout=2m",
    "sagong wait --for=jsonpath='{.status.phase}'=Running pod/web-1",
    "sagong wait --for=delete pod/web-1 --timeout=60s",
    "sagong wait --for=cluster --timeout=2m",
  ],
  options: [
    option(
      "--for <condition>",
      "condition to wait for: create, delete, condition=NAME[=VALUE] or jsonpath={PATH}[=VALUE]; cluster: the cluster of --data-dir is ready",
    ),
    clusterFolderOption(),
    option(
      "--timeout <duration>",
      "maximum time to wait for each object; 0: check only once; negative: one week",
      goDurationMs,
      DEFAULT_TIMEOUT_MS,
    ),
    common.selector,
    common.fieldSelector,
    common.objectFiles,
    common.all,
    common.allNamespaces,
    switchOption("-R, --recursive", "also read the subfolders of -f", true),
  ],
  runOffline: ({ for: condition, timeout, dataDir }, io) => {
    if (condition !== "cluster") return undefined;
    return waitForCluster({ dataDir, timeoutMs: timeoutMsOf(timeout) }, io);
  },
  check: (words, flags) => {
    parseWaitCondition(flags.for ?? "");
    checkSelection({ words, flags, verb: "wait" });
  },
  run: async (session, words, flags) => {
    const condition = parseWaitCondition(flags.for ?? "");
    const chosen = await chooseObjects(session, { words, flags, verb: "wait" });
    if (chosen.length === 0 && condition.kind !== "delete") {
      throw new CommandError("no matching resources found");
    }
    await forEachObject(chosen, (object) => {
      const title = `Waiting for ${formatObjectName(object.resource, object.name)}`;
      return withActivity(session.io, title, (update) => {
        update(flags.for ?? "");
        return waitFor(session, object, { condition, flags });
      });
    });
  },
});

/** Loaded on demand, because other conditions do not need the modules for cluster folders. */
async function waitForCluster(
  wanted: { readonly dataDir: string; readonly timeoutMs: number },
  io: Io,
): Promise<number> {
  const { waitForClusterReady } = await import("./wait/cluster-condition.ts");
  await waitForClusterReady(wanted, io);
  return EXIT_OK;
}

function timeoutMsOf(timeout: number): number {
  return timeout < 0 ? WEEK_MS : timeout;
}

async function waitFor(
  session: Session,
  { resource, namespace, name }: ChosenObject,
  { condition, flags }: { readonly condition: WaitCondition; readonly flags: WaitFlags },
): Promise<void> {
  const { calls, io } = session;
  const key = keyIn(namespace, { resource, name });
  const printMet = (): void =>
    io.out(`${formatObjectName(resource, name)} ${styleOf(io).good("condition met")}\n`);
  try {
    const object = await calls.get(resource, key);
    if (isMet(condition, object)) return printMet();
  } catch (error) {
    if (!isApiError(error, "NotFound")) throw error;
    // Like kubectl, prints nothing about objects that were already gone.
    if (condition.kind === "delete") return;
    if (condition.kind !== "create") throw error;
  }
  const place = `${resource.resource}/${name}`;
  if (flags.timeout === 0) throw new CommandError(`condition not met for ${place}`);
  const message = (): string => `timed out waiting for the condition on ${place}`;
  await withTimeout(session, { ms: timeoutMsOf(flags.timeout), message }, async (signal) => {
    for await (const object of followObject(session, resource, { ...key, signal })) {
      if (isMet(condition, object)) return printMet();
    }
  });
}
