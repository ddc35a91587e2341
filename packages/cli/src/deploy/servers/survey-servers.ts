/**
 * Finds a project's cluster, and the servers that are not in it yet. Changes nothing on the servers.
 *
 * A server that is down never blocks a release while the cluster answers. A second cluster is never
 * begun while a server that might have the first one does not answer.
 */
import type { CommandContext } from "../../command-context.js";
import { CommandError } from "../../objects/session/errors.js";
import type { NamedServer } from "./named-server.js";
import type { NewServer } from "./plan-servers.js";
import {
  caHashOf,
  reachCluster,
  type ReachedCluster,
  type ServerContext,
} from "./reach-cluster.js";
import { type ListedServer, SERVER_LIST, type ServerList, withServer } from "./server-list.js";
import { SshError } from "./ssh-connection.js";
import { waitForMachine } from "./start-machine.js";

export interface Survey {
  readonly cluster: ReachedCluster | undefined;
  /** The known members, and servers whose installation has begun. */
  readonly list: ServerList;
  readonly added: readonly NewServer[];
}

export type SurveyContext = ServerContext & CommandContext;

export async function surveyServers(
  known: ServerList,
  { named, resumes }: { readonly named: readonly NamedServer[]; readonly resumes: boolean },
  context: SurveyContext,
): Promise<Survey> {
  const joined = known.servers.filter(({ name }) => name !== undefined);
  const first = await reachCluster(destinationsOf(joined), known.caHash, context);
  const nodes = first.cluster?.nodes ?? [];
  const isReady = ({ destination }: NamedServer): boolean =>
    joined.some(
      (one) =>
        one.destination === destination &&
        nodes.some((node) => node.name === one.name && node.isReady),
    );
  const unfinished = known.servers.filter(
    ({ name }) => name === undefined && (resumes || joined.length === 0),
  );
  const wanted = [
    ...new Map([...unfinished, ...named].map((one) => [one.destination, one])).values(),
  ];
  const { members, added, unreachable } = await sortServers(
    wanted.filter((one) => !isReady(one)),
    context,
  );
  const untried = members.filter((one) => !destinationsOf(joined).includes(one.destination));
  const second = first.cluster
    ? { problems: [] }
    : await reachCluster(destinationsOf(untried), known.caHash, context);
  const cluster = first.cluster ?? ("cluster" in second ? second.cluster : undefined);
  const problems = [...new Set([...first.problems, ...second.problems, ...unreachable.values()])];
  if (!cluster) {
    if (problems.length > 0 || known.caHash !== undefined) throw noAnswerError(problems, known);
    return { cluster, list: known, added };
  }
  const stranger = members.find(({ caHash }) => caHash !== cluster.caHash);
  if (stranger)
    throw new CommandError(
      `${stranger.destination} belongs to another cluster than ${cluster.destination}`,
    );
  // A server that was never seen may be a typing error, unless the cluster misses one.
  const unknown = named.find(
    ({ destination }) =>
      unreachable.has(destination) && !destinationsOf(known.servers).includes(destination),
  );
  if (unknown && cluster.nodes.every((node) => node.isReady))
    throw new SshError(unreachable.get(unknown.destination) ?? "");
  for (const problem of problems) context.progress.say(`Warning: ${problem}`);
  const list = members.reduce(
    (all: ServerList, { destination, name }) => withServer(all, { destination, name }),
    known,
  );
  return { cluster, list, added };
}

/** Connects one server after another, because ssh may ask questions. */
async function sortServers(servers: readonly ListedServer[], { pool, progress }: SurveyContext) {
  const members: (ListedServer & { readonly caHash: string | undefined })[] = [];
  const added: NewServer[] = [];
  const unreachable = new Map<string, string>();
  for (const { destination, address } of servers) {
    try {
      const ssh = await pool.connect(destination);
      let facts = await pool.inspect(destination);
      if (facts.machine?.hasStarted === false) {
        await progress.step(`Waiting for the first start of ${destination}`, () =>
          waitForMachine(ssh),
        );
        facts = await pool.inspect(destination);
      }
      if (facts.machine)
        members.push({ destination, name: facts.machine.name, caHash: caHashOf(facts) });
      else added.push({ destination, address, facts, arrivalAddress: ssh.arrivalAddress });
    } catch (error) {
      if (!(error instanceof SshError)) throw error;
      unreachable.set(destination, error.message);
    }
  }
  return { members, added, unreachable };
}

function noAnswerError(problems: readonly string[], { caHash }: ServerList): CommandError {
  if (caHash === undefined) return new CommandError(problems.join("\n"));
  const advice = `If all servers are lost for good, delete ${SERVER_LIST}, and name new ones.`;
  return new CommandError(["no server of the cluster answers:", ...problems, advice].join("\n"));
}

function destinationsOf(servers: readonly NamedServer[]): readonly string[] {
  return servers.map(({ destination }) => destination);
}
