/** Names the data that stays on machines that leave the cluster, or that goes with them. */
import { apiVersionOf, NODES, PERSISTENT_VOLUME_CLAIMS } from "@sagong/api";
import type { PersistentVolume } from "@sagong/api/gen/core-v1";
import type { ObjectClient } from "@sagong/client";
import { type DataLoss, DataLossReader } from "@sagong/client/objects";
import { ClusterError } from "../layout/options.ts";

/** Maximum number of names in the sentence. */
const NAMES_MAX = 10;

/** A sentence for the user. Undefined if no claim has its files on one of the machines. */
export async function describeStrandedClaims(
  machines: ReadonlySet<string>,
  client: ObjectClient,
): Promise<string | undefined> {
  const names = strandedVolumes(await findLosses(machines, client))
    .flatMap(({ spec }) => {
      const { namespace = "", name } = spec?.claimRef ?? {};
      return name === undefined ? [] : `${namespace}/${name}`;
    })
    .toSorted();
  if (names.length === 0) return undefined;
  const more = names.length - NAMES_MAX;
  const shown = names.slice(0, NAMES_MAX).join(", ") + (more > 0 ? ` and ${more} more` : "");
  return `The files of these claims stay on ${[...machines].join(", ")}, and their pods wait for them: ${shown}. Keep these files: they may be the only copy. \`sagong why pods -A\` says what helps`;
}

/** The warning before a removal. Undefined if the machine has no volume of a claim. */
export async function describeVolumesAtRisk(
  machine: string,
  client: ObjectClient,
): Promise<string | undefined> {
  const lines = strandedVolumes(await findLosses(new Set([machine]), client)).flatMap(
    ({ metadata, spec }) => {
      if (!spec?.claimRef) return [];
      const place = (spec.local ?? spec.hostPath)?.path ?? `persistentvolume/${metadata.name}`;
      return `  ${spec.claimRef.namespace}/${spec.claimRef.name} in ${place}`;
    },
  );
  if (lines.length === 0) return undefined;
  return [
    `The current data of these volumes is only on ${machine}:`,
    ...lines.toSorted(),
    "The files stay there, so their pods stop and cannot start on another machine.",
  ].join("\n");
}

/** A sentence for the machine's backups, and for each claim that goes with its pods. */
export async function describeOtherLosses(
  machine: string,
  client: ObjectClient,
): Promise<readonly string[]> {
  return (await findLosses(new Set([machine]), client)).flatMap(({ resource, object, cause }) => {
    const { namespace, name } = object.metadata;
    if (resource.kind === NODES.kind)
      return `Any backups ${cause} stay on ${machine}. Keep a copy, unless other machines share these folders.`;
    const isClaim = resource.kind === PERSISTENT_VOLUME_CLAIMS.kind;
    return isClaim ? `The claim ${namespace}/${name} is deleted ${cause}.` : [];
  });
}

function strandedVolumes(losses: readonly DataLoss[]): readonly PersistentVolume[] {
  return losses
    .filter(({ resource, isStranded }) => isStranded && resource.kind !== NODES.kind)
    .map(({ object }) => object);
}

async function findLosses(
  machines: ReadonlySet<string>,
  client: ObjectClient,
): Promise<readonly DataLoss[]> {
  const served = await client.resources();
  const resources = {
    byKind: (apiVersion: string, kind: string) =>
      served.find((one) => one.kind === kind && apiVersionOf(one) === apiVersion),
  };
  const writes = [...machines].map((name) => ({ resource: NODES, key: { name } }));
  const losses = await new DataLossReader({ calls: client, resources }).find(writes);
  if (losses) return losses;
  throw new ClusterError(
    `Cannot check the data on ${[...machines].join(", ")}: expected the right to read all claims and their owners`,
  );
}
