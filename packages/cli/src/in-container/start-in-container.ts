/** `sagong start` and `sagong stop` for a cluster in a container. */
import { browserPortOf } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { type Io, sourceCommand, stopCommandText } from "@sagong/base/terminal";
import {
  type ContainerChoice,
  ContainerCluster,
  INNER_DATA_DIR,
  requirePodNetwork,
} from "@sagong/orchestrator/in-container";
import { ClusterError, type ClusterLayout, HOST, Progress } from "@sagong/orchestrator/parts";
import type { Command as Program } from "commander";

export interface StartInContainerOptions extends ContainerChoice {
  /** The parsed command, and its arguments. */
  readonly program: Program;
  readonly args: readonly string[];
  readonly dataDir: string;
  /** Number of store members: the given value, or the default for a new cluster. */
  readonly members: number;
  readonly portOffset: number;
  readonly detach: boolean;
}

/** Flags that apply to this machine. All others are for `sagong start` in the container. */
const OUTER_FLAGS = [
  "--in",
  "--base-image",
  "--publish",
  "--data-dir",
  "--detach",
  "--port-offset",
];

export async function startInContainer(start: StartInContainerOptions, io: Io): Promise<void> {
  const { program, dataDir, detach } = start;
  const flags = program.opts<{
    network?: string;
    advertiseAddress?: string;
    members?: number;
    hostProcesses?: string;
  }>();
  requirePodNetwork(flags);
  const progress = new Progress(io, realClock());
  const cluster = ContainerCluster.open(
    dataDir,
    start.engine,
    { io, progress },
    "sagong dev --reset",
  );
  const place = `the container ${cluster.name}`;
  if (await cluster.isRunning()) {
    const runs = `The cluster in ${dataDir} already runs in ${place}`;
    if (!detach) throw new ClusterError(`${runs}; stop it first with \`sagong stop\``);
    const layout = await cluster.ready(flags);
    return io.out(
      `${runs}, with the flags of its start.\n${startSummary(layout, cluster, start, io)}`,
    );
  }
  const layout = await cluster.start({
    ...start,
    members: flags.members ?? cluster.members ?? start.members,
    startArgs: innerArguments(program, start.args),
  });
  io.out(`\nThe cluster is ready in ${place}.\n${startSummary(layout, cluster, start, io)}`);
  if (!detach) await followLogs(cluster, { io, progress });
}

/** Rejects with `ClusterError` if the engine does not answer. */
export async function stopInContainer(dataDir: string, io: Io): Promise<void> {
  const progress = new Progress(io, realClock());
  const cluster = ContainerCluster.find(dataDir, { io, progress });
  if (cluster && (await cluster.isRunning()))
    return progress.step(`Stopping the container ${cluster.name}`, () => cluster.stop());
  await cluster?.stop(); // Removes a container that has ended by itself.
  io.out(`No cluster runs in ${dataDir}.\n`);
}

/** The arguments without `OUTER_FLAGS` and their values. */
function innerArguments(
  { options }: Pick<Program, "options">,
  args: readonly string[],
): readonly string[] {
  const inner: string[] = [];
  for (let at = 0; at < args.length;) {
    const word = args[at] ?? "";
    const [flag] = word.split("=");
    const option = options.find(({ long, short }) => flag === long || flag === short);
    const next = at + (option?.required && flag === word ? 2 : 1);
    if (!OUTER_FLAGS.includes(option?.long ?? "")) inner.push(...args.slice(at, next));
    at = next;
  }
  return inner;
}

/** Shows the cluster's messages until Ctrl-C, or until the container ends. */
async function followLogs(
  cluster: ContainerCluster,
  { io, progress }: { readonly io: Io; readonly progress: Progress },
): Promise<void> {
  const { engine, name } = cluster;
  const ended = new AbortController();
  const signal = AbortSignal.any([io.signal, ended.signal]);
  const logs = engine.tryRun(["logs", "--follow", "--tail=0", name], { signal, show: io.err });
  try {
    const [code] = await Promise.all([engine.run(["wait", name], { signal }), logs]);
    if (Number(code) !== 0)
      throw new ClusterError(`the container ${name} ended with exit code ${code.trim()}`);
  } catch (error) {
    if (!io.signal.aborted) throw error;
    await progress.step("\nStopping", () => cluster.stop());
  } finally {
    ended.abort();
  }
}

function startSummary(
  { members, apiUrl, ingressPorts, kubeconfig, dataDir }: ClusterLayout,
  { engine, name }: ContainerCluster,
  { detach }: StartInContainerOptions,
  { env }: Io,
): string {
  return `
  store        ${members.map(({ clientUrl }) => clientUrl).join(",")}
  API server   ${apiUrl}
  ingress      http://${HOST}:${browserPortOf(ingressPorts.http)}, https://${HOST}:${ingressPorts.https}
  KUBECONFIG   ${kubeconfig}
  data         the volume ${name} of ${engine.name}
  logs         ${engine.name} exec ${name} ls ${INNER_DATA_DIR}/log

To use it:   ${sourceCommand(dataDir)}
To stop it:  ${detach ? stopCommandText(dataDir, env) : "Ctrl-C"}
`;
}
