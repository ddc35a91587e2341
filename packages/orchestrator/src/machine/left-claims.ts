/** Names the claims whose files stay on machines that leave the cluster. */
import { PERSISTENT_VOLUMES } from "@sagong/api";
import type { PersistentVolume } from "@sagong/api/gen/core-v1";
import { nodeNamesOfVolume } from "@sagong/api/types";
import type { ObjectClient } from "@sagong/client";

/** Maximum number of names in the sentence. */
const NAMES_MAX = 10;

/** A sentence for the user. Undefined if no claim has its files on one of the machines. */
export async function describeStrandedClaims(
  machines: ReadonlySet<string>,
  client: ObjectClient,
): Promise<string | undefined> {
  const names = (await listVolumesOn(machines, client))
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
  const lines = (await listVolumesOn(new Set([machine]), client)).flatMap(({ metadata, spec }) => {
    if (!spec?.claimRef) return [];
    const place = (spec.local ?? spec.hostPath)?.path ?? `persistentvolume/${metadata.name}`;
    return `  ${spec.claimRef.namespace}/${spec.claimRef.name} in ${place}`;
  });
  if (lines.length === 0) return undefined;
  return [
    `The current data of these volumes is only on ${machine}:`,
    ...lines.toSorted(),
    "The files stay there, so their pods stop and cannot start on another machine.",
    "To move a volume that has backups, stop the clients that write to it. Then run `sagong backup now` and `sagong backup restore-volumes VOLUME --server OTHER`.",
  ].join("\n");
}

async function listVolumesOn(
  machines: ReadonlySet<string>,
  client: ObjectClient,
): Promise<readonly PersistentVolume[]> {
  const { items } = await client.list(PERSISTENT_VOLUMES);
  return items.filter((volume) => {
    const nodes = nodeNamesOfVolume(volume);
    return nodes.length > 0 && nodes.every((node) => machines.has(node));
  });
}
