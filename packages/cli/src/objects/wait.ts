/** `sagong wait`: waits until objects fulfil a condition, or until the cluster is ready. */
import { isApiError } from "@sagong/api";
import { deadline, followObject, keyIn, shownName } from "@sagong/client/objects";
import { clusterFolderOption } from "../cluster-folder.js";
import { EXIT_OK, type Io } from "../terminal.js";
import {
  checkChoice,
  type ChoiceFlags,
  chooseObjects,
  type ChosenObject,
  forEachObject,
} from "./choose-objects.js";
import { CommandError } from "./session/errors.js";
import { addSwitch, collect, goDurationMs } from "./session/kubectl-flags.js";
import { runObjectCommand, type Session } from "./session/session.js";
import { isMet, parseWaitCondition, type WaitCondition } from "./wait/wait-condition.js";

interface WaitFlags extends ChoiceFlags {
  readonly for?: string;
  readonly timeout: number;
  readonly dataDir: string;
}

const DEFAULT_TIMEOUT_MS = 30_000;
/** Duration of a negative timeout, as in kubectl. */
const WEEK_MS = 7 * 24 * 3_600_000;

export function waitCommand(args: readonly string[], io: Io): Promise<number> {
  return runObjectCommand<WaitFlags>(
    {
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
      declare: (program) => {
        program
          .option(
            "--for <condition>",
            "condition to wait for: create, delete, condition=NAME[=VALUE] or jsonpath={PATH}[=VALUE]; cluster: the cluster of --data-dir is ready",
          )
          .addOption(clusterFolderOption())
          .option(
            "--timeout <duration>",
            "maximum time to wait for each object; 0: check only once; negative: one week",
            goDurationMs,
            DEFAULT_TIMEOUT_MS,
          )
          .option("-l, --selector <query>", "select objects by labels, such as app=web")
          .option("--field-selector <query>", "select objects by fields, such as metadata.name=web")
          .option(
            "-f, --filename <file>",
            "read the objects from these files or folders; -: standard input",
            collect,
          );
        addSwitch(program, "--all", "select all objects of the type");
        addSwitch(program, "-A, --all-namespaces", "include all namespaces");
        return addSwitch(program, "-R, --recursive", "also read the subfolders of -f", true);
      },
      runOffline: ({ for: condition, timeout, dataDir }, io) => {
        if (condition !== "cluster") return undefined;
        return waitForCluster({ dataDir, timeoutMs: timeoutMsOf(timeout) }, io);
      },
      check: (words, flags) => {
        parseWaitCondition(flags.for ?? "");
        checkChoice({ words, flags, verb: "wait" });
      },
      run: async (session, words, flags) => {
        const condition = parseWaitCondition(flags.for ?? "");
        const chosen = await chooseObjects(session, { words, flags, verb: "wait" });
        if (chosen.length === 0 && condition.kind !== "delete") {
          throw new CommandError("no matching resources found");
        }
        await forEachObject(chosen, (object) => waitFor(session, object, { condition, flags }));
      },
    },
    args,
    io,
  );
}

/** Loaded on demand, because other conditions do not need the modules for cluster folders. */
async function waitForCluster(
  wanted: { readonly dataDir: string; readonly timeoutMs: number },
  io: Io,
): Promise<number> {
  const { clusterCondition } = await import("./wait/cluster-condition.js");
  await clusterCondition(wanted, io);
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
  const { calls, clock, io, signal } = session;
  const key = keyIn(namespace, { resource, name });
  const met = (): void => io.out(`${shownName(resource, name)} condition met\n`);
  try {
    const object = await calls.get(resource, key);
    if (isMet(condition, object)) return met();
  } catch (error) {
    if (!isApiError(error, "NotFound")) throw error;
    // Like kubectl, prints nothing about objects that were already gone.
    if (condition.kind === "delete") return;
    if (condition.kind !== "create") throw error;
  }
  const place = `${resource.resource}/${name}`;
  if (flags.timeout === 0) throw new CommandError(`condition not met for ${place}`);
  const limit = deadline(clock, { ms: timeoutMsOf(flags.timeout), signal });
  try {
    for await (const object of followObject(session, resource, { ...key, signal: limit.signal })) {
      if (isMet(condition, object)) return met();
    }
  } catch (error) {
    if (!limit.hasPassed()) throw error;
    throw new CommandError(`timed out waiting for the condition on ${place}`);
  } finally {
    limit.cancel();
  }
}
