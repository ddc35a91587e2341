/** Turns ACME on, and writes the flags `--acme-server`, `--acme-email` and `--acme-ca` to the cluster. */
import { ACME_SETTINGS, parseAcmeSettings } from "@sagong/addons/annotations";
import { CONFIG_MAPS, isApiError } from "@sagong/api";
import type { ConfigMap } from "@sagong/api/gen/core-v1";
import type { ApiCalls } from "@sagong/client/objects";
import { ClusterError } from "@sagong/orchestrator/parts";

/** Undefined keeps a setting. An empty text restores its default. */
export interface AcmeChoice {
  readonly server?: string | undefined;
  readonly email?: string | undefined;
  /** PEM text, not the name of a file. */
  readonly ca?: string | undefined;
}

/** Throws `ClusterError` if a value is invalid. */
export function checkAcmeChoice(choice: AcmeChoice): void {
  const settings = parseAcmeSettings(givenValues(choice));
  if (typeof settings === "string") throw new ClusterError(`--acme-${settings}`);
}

/** Call it before the ingresses are applied. Keeps the settings that are not given. */
export async function applyAcmeSettings(
  calls: Pick<ApiCalls, "create" | "patch">,
  choice: AcmeChoice,
): Promise<void> {
  checkAcmeChoice(choice);
  const data = givenValues(choice);
  try {
    await calls.create(CONFIG_MAPS, settingsObject(data));
  } catch (error) {
    if (!isApiError(error, "AlreadyExists")) throw error;
    if (Object.keys(data).length === 0) return;
    await calls.patch(CONFIG_MAPS, ACME_SETTINGS, { type: "merge", patch: { data } });
  }
}

export function settingsObject(data: Readonly<Record<string, string>>): ConfigMap {
  return { apiVersion: "v1", kind: "ConfigMap", metadata: ACME_SETTINGS, data };
}

function givenValues({ server, email, ca }: AcmeChoice): Record<string, string> {
  return Object.fromEntries(
    Object.entries({ server, email, ca }).flatMap(([key, value]) =>
      value === undefined ? [] : [[key, value]],
    ),
  );
}

export interface AcmeFlags {
  readonly acmeServer?: string;
  readonly acmeEmail?: string;
  readonly acmeCa?: string;
}

export function acmeChoiceOf(flags: AcmeFlags): AcmeChoice {
  return { server: flags.acmeServer, email: flags.acmeEmail, ca: flags.acmeCa };
}
