/** Finds the servers that leave and those that stay, and reaches the cluster. Changes nothing. */
import { CommandError, throwAll } from "@sagong/client/session";
import { chooseServers, type TargetChoice } from "../servers/open-target.ts";
import { findRemovalObstacles, type Removal, type RemovalServer } from "./plan-removal.ts";
import type { InspectedServer } from "../servers/plan-servers.ts";
import { caHashOf, reachCluster, type ReachedCluster } from "../servers/reach-cluster.ts";
import type { ServerList } from "../servers/server-list.ts";
import type { ServerPool } from "../servers/server-pool.ts";
import { SshError } from "../servers/ssh-connection.ts";
import { type SurveyContext, surveyServers } from "../servers/survey-servers.ts";

export interface RemovalChoice extends TargetChoice {
  /** Node names or destinations. */
  readonly remove: readonly string[];
  readonly timeoutMs: number;
}

export interface OpenRemoval extends Removal {
  /** Reached through a server that stays. */
  readonly cluster: ReachedCluster;
  readonly list: ServerList;
}

/** `forgotten` are servers that the cluster has just given up. */
export async function openRemoval(
  choice: RemovalChoice,
  context: SurveyContext,
  forgotten: readonly string[] = [],
): Promise<OpenRemoval> {
  const { known, named } = chooseServers(choice);
  if (known.servers.length + named.length === 0)
    throw new CommandError("--remove: expected a project with servers. Name one: --via root@HOST");
  const { cluster, list } = await surveyServers(known, { named, resumes: false }, context);
  if (!cluster) throw new CommandError("--remove: the servers have no cluster");
  const nodes = cluster.nodes.filter(({ isControlPlane }) => isControlPlane);
  const names = new Set(
    [...nodes, ...list.servers].flatMap(({ name }) => name ?? []).concat(forgotten),
  );
  const chosen = choice.remove.map((word) => nameOf(word, list));
  const unknown = chosen.find((name) => !names.has(name));
  if (unknown !== undefined)
    throw new CommandError(
      `--remove is ${JSON.stringify(unknown)}, expected a server of the cluster: ${[...names].join(", ")}`,
    );
  const leaving: RemovalServer[] = [];
  const staying: RemovalServer[] = [];
  for (const name of names) {
    const node = nodes.find((one) => one.name === name);
    if (!node && !chosen.includes(name)) continue;
    const reached = await findServer(name, { ...list, caHash: cluster.caHash }, context.pool);
    (chosen.includes(name) ? leaving : staying).push({ name, node, reached });
  }
  throwAll(findRemovalObstacles({ leaving, staying }).map((text) => new CommandError(text)));
  const destinations = staying.flatMap(({ reached }) => reached?.destination ?? []);
  const { cluster: kept, problems } = destinations.includes(cluster.destination)
    ? { cluster, problems: [] }
    : await reachCluster(destinations, cluster.caHash, context);
  if (!kept)
    throw new CommandError(
      ["no server that stays answers. Name one: --via root@HOST", ...problems].join("\n"),
    );
  return { leaving, staying, cluster: kept, list };
}

export function nameOf(word: string, { servers }: ServerList): string {
  return servers.find(({ destination }) => destination === word)?.name ?? word;
}

/** An alias may lead to another machine by now, so the server must prove who it is. */
async function findServer(
  name: string,
  { servers, caHash }: ServerList,
  pool: ServerPool,
): Promise<InspectedServer | undefined> {
  const destination = servers.find((server) => server.name === name)?.destination;
  if (destination === undefined) return undefined;
  try {
    const facts = await pool.inspect(destination);
    const isSame = facts.machine?.name === name && caHashOf(facts) === caHash;
    return isSame ? { destination, facts } : undefined;
  } catch (error) {
    if (error instanceof SshError) return undefined; // The plan shows the server as lost.
    throw error;
  }
}
