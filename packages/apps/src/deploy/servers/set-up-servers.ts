/**
 * Installs, joins and upgrades servers: plan ▶ question ▶ install all ▶ upgrade ▶ start one after another.
 *
 * The list is saved before the first change and after each start. The next command reads everything
 * else from the servers, and so continues after an interruption.
 */
import { askYesOrNo, canAsk } from "@sagong/base/terminal";
import { CommandError, throwAll } from "@sagong/client/session";
import { installServer } from "./install-server.js";
import {
  compareVersions,
  formatPlannedServer,
  type PlannedServer,
  planServers,
} from "./plan-servers.js";
import { listNodes, reachCluster, type ReachedCluster, withAdminCalls } from "./reach-cluster.js";
import {
  ARCHIVE_ADVICE,
  type ArchiveChoice,
  chooseArchives,
  type ServerArchives,
} from "./server-archive.js";
import type { ServerFacts } from "./server-facts.js";
import { type ServerList, withServer, writeServerList } from "./server-list.js";
import { UPGRADE } from "./server-scripts.js";
import { initMachine, joinMachine } from "./start-machine.js";
import type { Survey, SurveyContext } from "./survey-servers.js";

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

interface InspectedServer {
  readonly destination: string;
  readonly facts: ServerFacts;
}

export async function setUpServers(
  survey: Survey,
  choice: SetUpChoice,
  context: SurveyContext,
): Promise<Survey> {
  const { pool, progress } = context;
  const upgraded = choice.upgradeServers ? await inspectMembers(survey, context) : [];
  const archives = chooseArchives(choice);
  try {
    const servers = await agreeOnPlan({ survey, upgraded, archives, yes: choice.yes }, context);
    const list = servers.reduce(
      (all, { destination, address }) => withServer(all, { destination, address }),
      survey.list,
    );
    await writeServerList(choice.folder, list);
    const all = [...upgraded, ...servers];
    await progress.step(
      `Installing on ${all.map((one) => one.destination).join(", ")}`,
      async () => {
        const results = await Promise.allSettled(
          all.map(async ({ destination, facts }) =>
            installServer(await pool.connect(destination), facts, archives),
          ),
        );
        throwAll([
          ...new Set(
            results.flatMap((one): unknown[] => (one.status === "rejected" ? [one.reason] : [])),
          ),
        ]);
      },
    );
    let { cluster } = survey;
    if (cluster && upgraded.length > 0) cluster = await restartComponents(cluster, context);
    return await startMachines(servers, { folder: choice.folder, cluster, list }, context);
  } finally {
    archives.close();
  }
}

async function inspectMembers(
  { cluster, list }: Survey,
  { pool }: SurveyContext,
): Promise<readonly InspectedServer[]> {
  const members: InspectedServer[] = [];
  for (const { name } of cluster?.nodes.filter((node) => node.isControlPlane) ?? []) {
    const destination = list.servers.find((server) => server.name === name)?.destination;
    if (destination === undefined)
      throw new CommandError(
        `--upgrade-servers: expected all servers; name the server ${name}, too`,
      );
    members.push({ destination, facts: await pool.inspect(destination) });
  }
  return members;
}

interface Offer {
  readonly survey: Survey;
  readonly upgraded: readonly InspectedServer[];
  readonly archives: ServerArchives;
  readonly yes: boolean;
}

async function agreeOnPlan(offer: Offer, { io }: SurveyContext): Promise<readonly PlannedServer[]> {
  const { survey, upgraded, archives } = offer;
  const { servers, remarks, obstacles } = planServers(survey.added, survey.cluster);
  throwAll(
    (obstacles.length > 0 ? obstacles : findArchiveObstacles(offer)).map(
      (text) => new CommandError(text),
    ),
  );
  const lines = [
    "Servers:",
    ...upgraded.map(
      ({ destination, facts }) =>
        `  ${destination}: upgrade Sagong from ${facts.version} to ${archives.version}`,
    ),
    ...servers.map(formatPlannedServer),
    ...(servers.length > 0 ? remarks : []),
  ];
  io.out(`${lines.join("\n")}\n`);
  if (offer.yes) return servers;
  if (!canAsk(io))
    throw new CommandError("no server was changed: expected --yes, or a terminal for the question");
  if (!(await askYesOrNo("Change these servers?", io)))
    throw new CommandError("no server was changed");
  return servers;
}

function findArchiveObstacles({ survey, upgraded, archives }: Offer): readonly string[] {
  const { version, archs } = archives;
  const foreign = [...upgraded, ...survey.added]
    .filter(({ facts }) => !archs.includes(facts.arch))
    .map(
      ({ destination, facts }) =>
        `${destination}: its processor is ${facts.arch}, and the archive is for ${archs.join(", ")}. ${ARCHIVE_ADVICE}`,
    );
  const members = upgraded.length > 0 || !survey.cluster ? upgraded : [survey.cluster];
  const mixed = members.flatMap(({ destination, facts: { version: own = version } }) => {
    const order = compareVersions(own, version);
    if (order > 0)
      return [
        `${destination} has Sagong ${own}, which is newer than ${version}; install ${own} here`,
      ];
    if (order === 0 || upgraded.length > 0) return [];
    return [
      `${destination} has Sagong ${own}, and a new server would get ${version}; add --upgrade-servers`,
    ];
  });
  return [...foreign, ...mixed];
}

async function restartComponents(
  cluster: ReachedCluster,
  { pool, progress }: SurveyContext,
): Promise<ReachedCluster> {
  await progress.step("Restarting the components of one server after another", () =>
    cluster.ssh.runScript("upgrade", UPGRADE, { changes: true }),
  );
  return { ...cluster, facts: await pool.inspect(cluster.destination) };
}

async function startMachines(
  servers: readonly PlannedServer[],
  state: {
    readonly folder: string;
    readonly cluster: ReachedCluster | undefined;
    readonly list: ServerList;
  },
  context: SurveyContext,
): Promise<Survey> {
  let { cluster, list } = state;
  for (const server of servers) {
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
  return { cluster, list, added: [] };
}

async function beginCluster(
  server: PlannedServer,
  context: SurveyContext,
): Promise<ReachedCluster> {
  await initMachine(await context.pool.connect(server.destination), server);
  const { cluster, problems } = await reachCluster([server.destination], undefined, context);
  if (!cluster) throw new CommandError(problems.join("\n"));
  return cluster;
}
