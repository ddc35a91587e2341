/**
 * Installs, replaces, upgrades and joins servers:
 *
 *   plan ▶ question ▶ install all ▶ remove lost servers ▶ upgrade ▶ start one after another.
 *
 * The list is saved before the first change and after each start. The next command reads everything
 * else from the servers, and so continues after an interruption.
 */
import { PERSISTENT_VOLUMES } from "@sagong/api";
import type { PersistentVolume } from "@sagong/api/gen/core-v1";
import { escapeLine } from "@sagong/base";
import { askYesOrNo, canAsk, type Io } from "@sagong/base/terminal";
import { CommandError, CommandErrors, errorLine, throwAll } from "@sagong/client/session";
import { installServers } from "./install-servers.ts";
import { describeLostVolumes } from "./lost-servers.ts";
import { planSetUp, type SetUpPlan } from "./plan-set-up.ts";
import { listNodes, reachCluster, type ReachedCluster, withAdminCalls } from "./reach-cluster.ts";
import { type ArchiveChoice, chooseArchives } from "./server-archive.ts";
import { type ServerList, withServer, writeServerList } from "./server-list.ts";
import { removeNodeScript } from "./server-scripts.ts";
import { initMachine, joinMachine, type StartedServer } from "./start-machine.ts";
import type { Survey, SurveyContext } from "./survey-servers.ts";
import { inspectMembers, upgradeServers } from "./upgrade-servers.ts";

export interface SetUpChoice extends ArchiveChoice {
  /** Absolute path of the project's folder. */
  readonly folder: string;
  /** Whether to change servers without a question. */
  readonly yes: boolean;
  /** Whether to install this version on the servers of the cluster, too. */
  readonly upgradeServers?: boolean | undefined;
  /** Whether to close the servers of the cluster, and to encrypt the traffic between them. */
  readonly secure?: boolean | undefined;
  /** Node name of a dead server, whose place the one named server takes. */
  readonly replace?: string | undefined;
  /** An environment uses the servers of the project, unless servers were named for it. */
  readonly environment?: string | undefined;
}

/** With `isOptional`, a plan that is impossible or declined is only a warning. */
export async function setUpServers(
  survey: Survey,
  choice: SetUpChoice & { readonly isOptional: boolean },
  context: SurveyContext,
): Promise<Survey> {
  const { pool, progress } = context;
  const agreed = await agreeOnPlan(survey, choice, context).catch((error: unknown) => {
    const isRefusal = error instanceof CommandError || error instanceof CommandErrors;
    if (!choice.isOptional || !isRefusal) throw error;
    progress.say(errorLine(error, "Warning: "));
  });
  if (!agreed) return survey;
  const { request, plan, losses } = agreed;
  const { servers, upgraded } = plan;
  let { cluster, list } = survey;
  for (const { destination, address, replaces } of servers)
    list = withServer(list, { destination, address, replaces });
  await writeServerList(choice.folder, list);
  const all = [...upgraded, ...servers];
  await progress.step(`Installing on ${all.map((one) => one.destination).join(", ")}`, () =>
    installServers(all, request.archives, pool).finally(() => request.archives.close()),
  );
  for (const name of servers.flatMap(({ replaces }) => replaces ?? [])) {
    if (cluster) await removeLostServer(name, cluster, context);
    list = { ...list, servers: list.servers.filter((server) => server.name !== name) };
  }
  if (cluster && upgraded.length > 0) {
    await upgradeServers(upgraded, { ...request, cluster }, context);
    cluster = { ...cluster, facts: await pool.inspect(cluster.destination) };
  }
  const started = await startMachines(plan, { folder: choice.folder, cluster, list }, context);
  for (const loss of losses) progress.say(loss);
  return { ...survey, ...started, added: [] };
}

/** Shows the plan. Rejects with `CommandError` unless the user agrees. */
export async function confirmChanges(
  lines: readonly string[],
  yes: boolean,
  io: Io,
): Promise<void> {
  io.out(`${["Servers:", ...lines].map(escapeLine).join("\n")}\n`);
  if (!yes && !canAsk(io))
    throw new CommandError("no server was changed: expected --yes, or a terminal for the question");
  if (!yes && !(await askYesOrNo("Change these servers?", io)))
    throw new CommandError("no server was changed");
}

/** Resolves with undefined if there is nothing to do. */
async function agreeOnPlan(survey: Survey, choice: SetUpChoice, context: SurveyContext) {
  const { io } = context;
  const members =
    choice.upgradeServers || choice.secure ? await inspectMembers(survey, context) : [];
  const request = { ...survey, ...choice, members, archives: chooseArchives(choice) };
  const plan = planSetUp(request);
  if (plan.servers.length === 0 && plan.upgraded.length === 0) {
    io.out("The servers already have the firewall and encryption.\n");
    return undefined;
  }
  throwAll(plan.obstacles.map((text) => new CommandError(text)));
  const losses = await listLosses(survey, context);
  await confirmChanges([...plan.lines, ...losses], choice.yes, io);
  return { request, plan, losses };
}

async function listLosses(
  { cluster, added, list }: Survey,
  { io }: SurveyContext,
): Promise<readonly string[]> {
  const lost = added.flatMap(({ replaces }) => replaces ?? []);
  if (!cluster || lost.length === 0) return [];
  const { items } = await withAdminCalls(cluster, io, (calls) =>
    calls.list(PERSISTENT_VOLUMES, {}),
  );
  const volumes = items as readonly PersistentVolume[]; // The resource determines the type.
  return lost.flatMap((name) => describeLostVolumes(volumes, name, list));
}

async function removeLostServer(
  name: string,
  cluster: ReachedCluster,
  { io, progress }: SurveyContext,
): Promise<void> {
  const node = (await withAdminCalls(cluster, io, listNodes)).find((one) => one.name === name);
  if (!node) return; // An interrupted command has removed it.
  if (node.isReady) throw new CommandError(`${name} is ready again, so it was not replaced`);
  await progress.step(`Removing ${name}`, () =>
    cluster.ssh.runScript(`remove ${name}`, removeNodeScript(name), { changes: true }),
  );
}

async function startMachines(
  { servers, flags }: SetUpPlan,
  state: {
    readonly folder: string;
    readonly cluster: ReachedCluster | undefined;
    readonly list: ServerList;
  },
  context: SurveyContext,
): Promise<Pick<Survey, "cluster" | "list">> {
  let { cluster, list } = state;
  for (const server of servers.map((one) => ({ ...one, flags }))) {
    const { destination, name } = server;
    const known = cluster;
    if (known)
      await context.progress.step(`Joining ${destination}`, () =>
        joinMachine(server, known, context),
      );
    cluster =
      known ??
      (await context.progress.step(`Starting ${destination}`, () => beginCluster(server, context)));
    list = { ...withServer(list, { destination, name }), caHash: cluster.caHash };
    await writeServerList(state.folder, list);
  }
  if (cluster)
    cluster = { ...cluster, nodes: await withAdminCalls(cluster, context.io, listNodes) };
  return { cluster, list };
}

async function beginCluster(
  server: StartedServer,
  context: SurveyContext,
): Promise<ReachedCluster> {
  await initMachine(await context.pool.connect(server.destination), server);
  const { cluster, problems } = await reachCluster([server.destination], undefined, context);
  if (!cluster) throw new CommandError(problems.join("\n"));
  return cluster;
}
