/** Finds the servers that replace lost ones, and the volumes that were lost. Changes nothing. */
import type { PersistentVolume } from "@sagong/api/gen/core-v1";
import { nodeOfVolume } from "@sagong/api/types";
import { CommandError } from "@sagong/client/session";
import { type NewServer, planServers, remainingNodes } from "./plan-servers.ts";
import { environmentFlag, type ServerList } from "./server-list.ts";
import type { Survey, SurveyContext } from "./survey-servers.ts";

/** Applies `--replace NAME DESTINATION`. Throws `CommandError`. */
export function withReplacement(survey: Survey, name: string, destination: string): Survey {
  const { cluster, list, added, resumed } = survey;
  const isNamed = (server: { readonly destination: string }): boolean =>
    server.destination === destination;
  if (resumed.some(isNamed)) return survey;
  const names = cluster?.nodes.filter((node) => node.isControlPlane).map((node) => node.name) ?? [];
  if (!names.includes(name) && list.servers.find(isNamed)?.replaces !== name)
    throw new CommandError(
      `--replace is ${name}, expected a server of the cluster: ${names.join(", ") || "none"}`,
    );
  if (!added.some(isNamed))
    throw new CommandError(
      `--replace ${name}: expected an empty server that answers, but ${destination} is in the cluster or does not answer`,
    );
  return {
    ...survey,
    added: added.map((one) => (isNamed(one) ? { ...one, replaces: name } : one)),
  };
}

/** Adds the listed servers that are empty again. Their problems are warnings, and block no release. */
export async function withReinstalled(
  survey: Survey,
  { pool, progress }: SurveyContext,
): Promise<Survey> {
  const { cluster, list } = survey;
  let { added } = survey;
  for (const { name, address, isReady } of remainingNodes(cluster?.nodes ?? [], added)) {
    const destination = list.servers.find((server) => server.name === name)?.destination;
    if (isReady || destination === undefined || address === undefined) continue;
    try {
      const facts = await pool.inspect(destination);
      // A service without data may only lack its disk.
      if (facts.machine || facts.serviceFlags !== undefined || !facts.addresses.includes(address))
        continue;
      const server: NewServer = {
        destination,
        address,
        arrivalAddress: address,
        facts,
        replaces: name,
      };
      const [obstacle] = planServers([server], cluster).obstacles;
      if (obstacle !== undefined) throw new CommandError(obstacle);
      added = [...added.filter((one) => one.destination !== destination), server];
    } catch (error) {
      if (!(error instanceof CommandError)) throw error;
      if (!survey.problems.includes(error.message)) progress.say(`Warning: ${error.message}`);
    }
  }
  return { ...survey, added };
}

/** Each command names its volumes, because a restore of all would also reset the healthy ones. */
export function describeLostVolumes(
  volumes: readonly PersistentVolume[],
  node: string,
  list: ServerList,
): readonly string[] {
  const claims = volumes
    .filter((volume) => nodeOfVolume(volume) === node && volume.status?.phase === "Bound")
    .flatMap(({ spec }) => spec?.claimRef ?? []);
  return [...new Set(claims.map(({ namespace }) => namespace))].map((namespace) => {
    const names = claims.filter((claim) => claim.namespace === namespace).map(({ name }) => name);
    return `Volumes that were lost with ${node}: ${names.join(", ")}. Their pods wait until you run: sagong backup restore ${names.join(" ")} --namespace ${namespace}${environmentFlag(list)}`;
  });
}
