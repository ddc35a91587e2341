/** `sagong dev logs`: prints the logs of services. */
import { PODS } from "@sagong/api";
import { serviceState } from "@sagong/api/extensions";
import type { Pod } from "@sagong/api/gen/core-v1";
import {
  AppLog,
  chooseApps,
  type RunningProject,
  throwNotRunning,
  withRunningProject,
} from "@sagong/apps/dev";
import { listApps } from "@sagong/apps/project";
import { errorText } from "@sagong/base";
import { EXIT_FAILURE, EXIT_OK, type Io, printError } from "@sagong/base/terminal";
import { followObjects } from "@sagong/client/objects";
import { LogFollower } from "@sagong/client/session";
import { InvalidArgumentError } from "commander";
import { createProgram } from "../../command-line.js";
import { addProjectFlags, projectChoice, type ProjectFlags, parseAndRun } from "./project-flags.js";

interface Flags extends ProjectFlags {
  readonly follow: boolean;
  /** Negative: all lines. */
  readonly tail?: number;
  readonly timestamps: boolean;
  readonly logPrefix: boolean;
  readonly color: boolean;
}

export function logsVerb(args: readonly string[], io: Io): Promise<number> {
  const program = createProgram("sagong dev logs", io)
    .description("Show the logs of the app's services.")
    .argument("[services...]", "default: all")
    .option("-f, --follow", "keep printing new lines, until all containers have ended", false)
    .option(
      "-n, --tail <lines>",
      "number of lines to show from the end of each log (default: all)",
      parseTailCount,
    )
    .option("-t, --timestamps", "show the time before each line", false)
    .option("--no-log-prefix", "do not show the service before each line")
    .option("--no-color", "do not colour the names of the services")
    .addHelpText(
      "after",
      "\nExamples:\n  sagong dev logs\n  sagong dev logs -f --tail 20 api worker",
    );
  return parseAndRun({ program: addProjectFlags(program, "-f"), args, io }, async (context) => {
    const flags = program.opts<Flags>();
    const show = (project: RunningProject) => showLogs(project, program.args, flags);
    return (await withRunningProject(projectChoice(flags), context, show)) ?? throwNotRunning(io);
  });
}

async function showLogs(
  { session, record, apps: all }: RunningProject,
  names: readonly string[],
  { follow, tail = -1, timestamps, logPrefix, color }: Flags,
): Promise<number> {
  const { io, signal } = session;
  const apps = chooseApps(all, names);
  const log = new AppLog(color ? io : { ...io, env: { NO_COLOR: "1" } });
  log.add(apps.map(({ service }) => service));
  const services = new Map<string, string>();
  let exitCode = EXIT_OK;
  const follower = new LogFollower(session, {
    signal,
    format: { timestamps: timestamps || undefined },
    query: { follow: follow || undefined, tailLines: tail < 0 ? undefined : tail },
    show: ({ namespace, pod }, line) =>
      logPrefix ? log.show(services.get(`${namespace}/${pod}`) ?? pod, line) : log.printPlain(line),
    onError: (error) => {
      printError(io, `error: ${errorText(error)}`);
      exitCode = EXIT_FAILURE;
    },
  });
  for await (const found of followObjects(session, PODS, { signal })) {
    const pods = [...found.values()] as readonly Pod[]; // The resource determines the type.
    const own = apps.flatMap(({ service, hasPod }) =>
      pods.filter(hasPod).map((pod) => ({ service, pod })),
    );
    for (const {
      service,
      pod: { metadata },
    } of own)
      services.set(`${metadata.namespace}/${metadata.name}`, service);
    follower.update(own.map(({ pod }) => pod));
    const isOver = ({ pod }: { readonly pod: Pod }): boolean =>
      !pod.metadata.deletionTimestamp &&
      ["exited", "blocked"].includes(serviceState(pod, pods).kind);
    if (!follow || (own.length > 0 && own.every(isOver))) break;
    // A service also has no pod for a moment while its container is replaced.
    if (own.length === 0 && (await listApps(session, record.label)).length === 0) break;
  }
  await follower.waitForEnd();
  signal.throwIfAborted();
  return exitCode;
}

function parseTailCount(text: string): number {
  if (text === "all") return -1;
  if (/^\d{1,15}$/.test(text)) return Number(text);
  throw new InvalidArgumentError('Expected a number of lines, or "all".');
}
