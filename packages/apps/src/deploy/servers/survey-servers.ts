/**
 * Finds a project's cluster, and the servers that are not in it yet. Changes nothing on the servers.
 *
 * A server that is down never blocks a release while the cluster answers. A second cluster is never
 * begun while a server that might have the first one does not answer.
 */
import { CommandError } from "@sagong/client/session";
import type { CommandContext } from "@sagong/orchestrator/parts";
import { explainOutage } from "./explain-outage.ts";
import type { NamedServer } from "./named-server.ts";
import type { NewServer } from "./plan-servers.ts";
import {
  caHashOf,
  listNodes,
  withAdminCalls,
  reachCluster,
  type ReachedCluster,
  type ServerContext,
} from "./reach-cluster.ts";
import { type ListedServer, type ServerList, withServer } from "./server-list.ts";
import { withSharedServers } from "./share-servers.ts";
import { SshError } from "./ssh-connection.ts";
import { waitForMachine } from "./start-machine.ts";

export interface Survey {
  readonly cluster: ReachedCluster | undefined;
  /** The known members, and servers whose installation has begun. */
  readonly list: ServerList;
  readonly added: readonly NewServer[];
  /** Servers that have joined, but whose command did not get to its end. */
  readonly resumed: readonly ListedServer[];
  /** The problems that the survey has reported as warnings. */
  readonly problems: readonly string[];
}

export type SurveyContext = ServerContext & CommandContext;

interface SortedServers {
  readonly members: readonly (ListedServer & { readonly caHash: string | undefined })[];
  readonly added: readonly NewServer[];
  /** Destination → the error of ssh. */
  readonly unreachable: ReadonlyMap<string, string>;
}

/** With `resumes`, the survey includes servers whose installation was interrupted. */
export async function surveyServers(
  known: ServerList,
  { named, resumes }: { readonly named: readonly NamedServer[]; readonly resumes: boolean },
  context: SurveyContext,
): Promise<Survey> {
  const joined = known.servers.filter(({ name }) => name !== undefined);
  const unfinished = known.servers.filter((server) => !joined.includes(server));
  const first = await reachCluster(destinationsOf(joined), known.caHash, context);
  // A node stays ready for some time after its server has failed.
  const ready = joined
    .slice(first.problems.length)
    .filter(({ name }) => first.cluster?.nodes.some((node) => node.name === name && node.isReady));
  const wanted = [...(resumes || joined.length === 0 ? unfinished : []), ...named];
  const { members, added, unreachable } = await sortServers(
    without(wanted, ready),
    unfinished,
    context,
  );
  const untried = first.cluster ? [] : destinationsOf(without(members, joined));
  const second = await reachCluster(untried, known.caHash, context);
  const cluster = first.cluster ?? second.cluster;
  const problems = [...new Set([...first.problems, ...second.problems, ...unreachable.values()])];
  if (!cluster) {
    const tried = destinationsOf([...joined, ...members]);
    if (problems.length > 0 || known.caHash !== undefined)
      throw await explainOutage(known, { tried, problems }, context.pool);
    return { cluster, list: known, added, resumed: [], problems };
  }
  const stranger = members.find(({ caHash }) => caHash !== cluster.caHash);
  if (stranger)
    throw new CommandError(
      `${stranger.destination} belongs to another cluster than ${cluster.destination}`,
    );
  // A server that was never seen may be a typing error, unless the cluster misses one.
  const [unseen] = without(named, known.servers).flatMap(
    ({ destination }) => unreachable.get(destination) ?? [],
  );
  if (unseen !== undefined && cluster.nodes.every((node) => node.isReady))
    throw new SshError(unseen);
  for (const problem of problems) context.progress.say(`Warning: ${problem}`);
  let list = known;
  for (const { destination, name } of members) list = withServer(list, { destination, name });
  // A member may have finished its start during the survey.
  const nodes =
    members.length > 0 ? await withAdminCalls(cluster, context.io, listNodes) : cluster.nodes;
  const resumed = members.filter(({ destination }) =>
    destinationsOf(unfinished).includes(destination),
  );
  return {
    cluster: { ...cluster, nodes },
    list: withSharedServers(list, nodes),
    added,
    resumed,
    problems,
  };
}

/** Connects one server after another, because ssh may ask questions. */
async function sortServers(
  servers: readonly NamedServer[],
  unfinished: readonly NamedServer[],
  { pool, progress }: SurveyContext,
): Promise<SortedServers> {
  const members: SortedServers["members"][number][] = [];
  const added: NewServer[] = [];
  const unreachable = new Map<string, string>();
  const addresses = new Map(servers.map(({ destination, address }) => [destination, address]));
  for (const [destination, address] of addresses) {
    try {
      const ssh = await pool.connect(destination);
      let facts = await pool.inspect(destination);
      const begun = unfinished.find((server) => server.destination === destination);
      if (facts.machine && (begun || !facts.machine.hasStarted)) {
        await progress.step(`Waiting for ${destination}`, () => waitForMachine(ssh));
        facts = await pool.inspect(destination);
      }
      if (facts.machine)
        members.push({
          destination,
          name: facts.machine.name,
          address: facts.machine.address,
          caHash: caHashOf(facts),
        });
      else
        added.push({
          destination,
          address,
          facts,
          arrivalAddress: ssh.arrivalAddress,
          replaces: begun?.replaces,
        });
    } catch (error) {
      if (!(error instanceof SshError)) throw error;
      unreachable.set(destination, error.message);
    }
  }
  return { members, added, unreachable };
}

function without(
  servers: readonly NamedServer[],
  others: readonly NamedServer[],
): readonly NamedServer[] {
  return servers.filter(({ destination }) => !destinationsOf(others).includes(destination));
}

function destinationsOf(servers: readonly NamedServer[]): readonly string[] {
  return servers.map(({ destination }) => destination);
}
