/** Prints the logs of services. */
import { serviceState } from "@sagong/addons/annotations";
import { isApiError } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { errorText } from "@sagong/base";
import { EXIT_FAILURE, EXIT_OK, printError } from "@sagong/base/terminal";
import { LogFollower } from "@sagong/client/session";
import { listApps } from "../../project/project-apps.ts";
import { AppLog } from "../app-log.ts";
import { chooseApps, followPods, podNamespace, type RunningProject } from "./project-pods.ts";

export interface LogOptions {
  readonly follow: boolean;
  /** Negative: all lines. */
  readonly tail?: number;
  readonly timestamps: boolean;
  readonly logPrefix: boolean;
  readonly color: boolean;
}

/** Resolves with the exit code. */
export async function showLogs(
  project: RunningProject,
  names: readonly string[],
  { follow, tail = -1, timestamps, logPrefix, color }: LogOptions,
): Promise<number> {
  const { session, label, isDeployed } = project;
  const { io, signal } = session;
  const apps = chooseApps(project.apps, names);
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
    onError: (error, hasEnded) => {
      const text = errorText(error);
      // A replaced server has lost the logs of finished jobs. Nobody can repair that.
      if (hasEnded && isApiError(error, "BadRequest")) return io.err(`Warning: ${text}\n`);
      printError(io, `error: ${text}`);
      exitCode = EXIT_FAILURE;
    },
  });
  for await (const pods of followPods(session, podNamespace(project))) {
    const own = apps.flatMap(({ service, hasPod }) =>
      pods.filter(hasPod).map((pod) => ({ service, pod })),
    );
    for (const {
      service,
      pod: { metadata },
    } of own)
      services.set(`${metadata.namespace}/${metadata.name}`, service);
    follower.update(own.map(({ pod }) => pod));
    // A schedule or a release may start another container at any time.
    if (follow && isDeployed) continue;
    const isOver = ({ pod }: { readonly pod: Pod }): boolean =>
      !pod.metadata.deletionTimestamp &&
      ["exited", "blocked"].includes(serviceState(pod, pods).kind);
    if (!follow || (own.length > 0 && own.every(isOver))) break;
    // A service also has no pod for a moment while its container is replaced.
    if (own.length === 0 && (await listApps(session, label)).length === 0) break;
  }
  await follower.waitForEnd();
  signal.throwIfAborted();
  return exitCode;
}
