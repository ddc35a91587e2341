/** Names the claims whose files stay on machines that leave the cluster. */
import { PERSISTENT_VOLUMES } from "@sagong/api";
import { nodeOfVolume } from "@sagong/api/types";
import type { ObjectClient } from "@sagong/client";

/** Maximum number of names in the sentence. */
const NAMES_MAX = 10;

/** A sentence for the user. Undefined if no claim has its files on one of the machines. */
export async function describeStrandedClaims(
  machines: ReadonlySet<string>,
  client: ObjectClient,
): Promise<string | undefined> {
  const { items } = await client.list(PERSISTENT_VOLUMES);
  const names = items
    .filter((volume) => machines.has(nodeOfVolume(volume) ?? ""))
    .flatMap(({ spec }) => {
      const { namespace = "", name } = spec?.claimRef ?? {};
      return name === undefined ? [] : `${namespace}/${name}`;
    })
    .toSorted();
  if (names.length === 0) return undefined;
  const more = names.length - NAMES_MAX;
  const shown = names.slice(0, NAMES_MAX).join(", ") + (more > 0 ? ` and ${more} more` : "");
  return `The files of these claims stay on ${[...machines].join(", ")}, and their pods wait for them: ${shown}. \`sagong why pods -A\` says what helps`;
}
