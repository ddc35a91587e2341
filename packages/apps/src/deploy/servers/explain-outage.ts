/** Explains why no server's API answers, and prints the way out. Changes nothing. */
import { quoteIfNeeded } from "@sagong/base";
import { CommandError } from "@sagong/client/session";
import { findBlockedPorts } from "./blocked-ports.ts";
import type { InspectedServer } from "./plan-servers.ts";
import { caHashOf } from "./reach-cluster.ts";
import { environmentFlag, type ServerList, serverListPath } from "./server-list.ts";
import type { ServerPool } from "./server-pool.ts";
import { SshError } from "./ssh-connection.ts";

export class OutageError extends CommandError {
  /** The servers that answer through ssh, and have the cluster's data. */
  readonly survivors: readonly InspectedServer[];

  constructor(message: string, survivors: readonly InspectedServer[]) {
    super(message);
    this.survivors = survivors;
  }
}

export async function explainOutage(
  known: ServerList,
  { tried, problems }: { readonly tried: readonly string[]; readonly problems: readonly string[] },
  pool: ServerPool,
): Promise<CommandError> {
  const survivors = await findSurvivors(tried, known.caHash, pool);
  const [first] = survivors;
  if (!first && known.caHash === undefined) return new CommandError(problems.join("\n"));
  const peers = (first?.facts.members ?? []).map((member) => ({
    ...member,
    destination: survivors.find(({ facts }) => facts.machine?.name === member.name)?.destination,
  }));
  const blocked = first ? await findBlockedPorts(first, { peers, isThorough: true }, pool) : [];
  const advice = blocked.length > 0 ? blocked : adviseOnOutage(survivors, known);
  const lines = ["no server of the cluster answers:", ...problems, ...advice];
  return new OutageError(lines.join("\n"), survivors);
}

/** Whether too few servers answer for the store to elect a leader. Pure. */
export function hasLostMajority(survivors: readonly InspectedServer[]): boolean {
  const count = survivors[0]?.facts.members.length ?? 0;
  return survivors.length > 0 && survivors.length <= count / 2;
}

/** Pure. */
export function adviseOnOutage(
  survivors: readonly InspectedServer[],
  known: ServerList,
): readonly string[] {
  const [first] = survivors;
  if (!first)
    return [
      "If another server of the cluster runs, name it: add --via root@HOST",
      `If all servers are lost for good, delete ${serverListPath(known)}, and name new ones.`,
    ];
  if (!hasLostMajority(survivors)) return [];
  const { destination, facts } = first;
  const names = facts.members.map(({ name }) => name).toSorted();
  const lost = names.filter((name) => !survivors.some((one) => one.facts.machine?.name === name));
  const flags = names
    .filter((name) => name !== facts.machine?.name)
    .map((name) => ` --remove ${quoteIfNeeded(name)}`);
  const isKnown = known.servers.some((server) => server.destination === destination);
  const via = isKnown ? "" : ` --via ${quoteIfNeeded(destination)}`;
  return [
    `The cluster needs most of its ${names.length} servers, so start ${lost.join(", ")}. After a loss for good, continue with ${facts.machine?.name} alone: sagong deploy${flags.join("")}${via}${environmentFlag(known)}`,
  ];
}

async function findSurvivors(
  destinations: readonly string[],
  expected: string | undefined,
  pool: ServerPool,
): Promise<readonly InspectedServer[]> {
  const found = new Map<string, InspectedServer>();
  let caHash = expected;
  for (const destination of new Set(destinations)) {
    try {
      const facts = await pool.inspect(destination);
      caHash ??= caHashOf(facts);
      if (facts.machine && caHashOf(facts) === caHash)
        found.set(facts.machine.name, { destination, facts });
    } catch (error) {
      if (!(error instanceof SshError)) throw error; // The caller's problems have this error.
    }
  }
  return [...found.values()];
}
