/** Makes this process the host of a project, in the foreground or in the background. */
import { errorText } from "@sagong/base";
import { aborted, EXIT_OK } from "@sagong/base/terminal";
import type { Session } from "@sagong/client/session";
import type { CommandContext } from "@sagong/orchestrator/parts";
import type { ServiceBuilds } from "../project/build/service-builds.ts";
import { readProject } from "../project/project-records.ts";
import type { DevCluster } from "./dev-cluster.ts";
import {
  type HostOptions,
  type PortsRequest,
  ProjectHost,
  type UpRequest,
} from "./project-host.ts";
import { type ProjectLocation, serveProject } from "./projects/project-process.ts";
import { withProjectSession } from "./projects/project-session.ts";
import { prepareClusterOpener, isLastProjectInCluster } from "./projects/shared-cluster.ts";
import { removeApp, stopProject } from "./remove-app.ts";
import { runTest } from "./run-test.ts";

export interface ForegroundOptions {
  readonly request: UpRequest;
  /** Services whose logs are shown. Default: all. */
  readonly shown?: readonly string[] | undefined;
  /** Command to run once when the app is ready. */
  readonly test?: string | undefined;
}

/**
 * Runs the background process for `-d`, which serves requests until it is stopped. The containers
 * keep running after that.
 */
export async function serveInBackground(
  place: ProjectLocation,
  context: CommandContext,
): Promise<void> {
  const { io } = context;
  const open = await prepareClusterOpener(
    { ...place, isDetached: true },
    { workloads: [] },
    context,
  );
  const options = { ...context, cluster: await open(), mode: "background", shown: [] } as const;
  await withProjectHost(place, options, (host) => Promise.race([host.ended, aborted(io.signal)]));
}

/** Runs the app until Ctrl-C or until its test ends, and then ends it. */
export async function runInForeground(
  {
    cluster,
    place,
    early,
  }: {
    readonly cluster: DevCluster;
    readonly place: ProjectLocation;
    readonly early: ServiceBuilds;
  },
  { request, test, shown = [] }: ForegroundOptions,
  context: CommandContext,
): Promise<number> {
  const { io, progress } = context;
  const mode = test === undefined ? "foreground" : "test";
  // A test leaves no containers of its own, but must not remove those of an earlier command.
  const keepsContainers =
    test === undefined || readProject(place.dataDir, place.namespace).runs !== undefined;
  const run = async (host: ProjectHost): Promise<number> => {
    if (test !== undefined)
      return runTest(test, { place, answer: await host.up(request, io.signal) }, context);
    await host.start(request);
    await host.ended;
    return EXIT_OK;
  };
  return withProjectHost(
    place,
    { ...context, cluster, mode, shown, early },
    async (host, session) => {
      try {
        return await Promise.race([run(host), host.ended.then(() => EXIT_OK)]);
      } finally {
        await host.close();
        if (io.signal.aborted) io.err("\n"); // The terminal has printed ^C.
        const { isCompose, runs } = readProject(place.dataDir, place.namespace);
        // If the cluster keeps running, removed containers must end first.
        const end =
          keepsContainers && isCompose && runs
            ? stopProject(session, place)
            : removeApp(session, place, { waits: !isLastProjectInCluster(place) });
        await end.catch((error: unknown) =>
          progress.say(`Cannot stop the app: ${errorText(error)}`),
        );
      }
    },
  );
}

function withProjectHost<T>(
  place: ProjectLocation,
  options: Omit<HostOptions, "session" | "dataDir" | "record">,
  work: (host: ProjectHost, session: Session) => Promise<T>,
): Promise<T> {
  const { dataDir, namespace } = place;
  return withProjectSession(place, options.io, async (session) => {
    const record = readProject(dataDir, namespace);
    const host = new ProjectHost({ ...options, session, dataDir, record });
    host.ended.catch(() => {}); // `work` reports an early end. Later, the session's end causes it.
    let endServing: (() => void) | undefined;
    try {
      endServing = await serveProject(place, {
        isBackground: options.mode === "background",
        handle: (request, caller) => host.handle(request as UpRequest | PortsRequest, caller), // Only this user's commands have the token.
      });
      return await work(host, session);
    } finally {
      await host.close();
      endServing?.();
    }
  });
}
