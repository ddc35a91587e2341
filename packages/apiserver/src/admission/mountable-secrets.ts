/**
 * Limits the secrets that a service account's pods may use. If the account enables the limit, pods
 * may use only the account's listed secrets, for any purpose (k8s.io/kubernetes
 * plugin/pkg/admission/serviceaccount). Pure.
 */
import type { Container, Pod, ServiceAccount, Volume } from "@sagong/api/gen/core-v1";

/** Annotation of service accounts that enables the limit. */
const ENFORCED = "kubernetes.io/enforce-mountable-secrets";
/** Strings that Go's ParseBool accepts as true. */
const TRUE: ReadonlySet<string> = new Set(["1", "t", "T", "TRUE", "true", "True"]);

export function enforcesMountableSecrets({ metadata }: ServiceAccount): boolean {
  return TRUE.has(metadata.annotations?.[ENFORCED] ?? "");
}

/** The reason why a new pod may not use one of its secrets; undefined if all are allowed. */
export function secretError({ spec }: Pod, account: ServiceAccount): string | undefined {
  const { volumes = [], initContainers = [], containers = [], imagePullSecrets = [] } = spec ?? {};
  const used = [
    ...volumes.flatMap(secretsOfVolume),
    ...initContainers.flatMap((one) => secretsOfContainer(`init container ${one.name}`, one)),
    ...containers.flatMap((one) => secretsOfContainer(`container ${one.name}`, one)),
  ];
  const error = unlistedSecretError(used, account);
  if (error !== undefined) return error;
  const known = new Set(account.imagePullSecrets?.map(({ name }) => name));
  const at = imagePullSecrets.findIndex(({ name }) => !known.has(name));
  if (at < 0) return undefined;
  return `imagePullSecrets[${at}].name="${imagePullSecrets[at]?.name}" is not allowed because service account ${account.metadata.name} does not reference that imagePullSecret`;
}

/** Like `secretError`, but for ephemeral containers that are added to a running pod. */
export function ephemeralSecretError({ spec }: Pod, account: ServiceAccount): string | undefined {
  const used = (spec?.ephemeralContainers ?? []).flatMap((one) =>
    secretsOfContainer(`ephemeral container ${one.name}`, one),
  );
  return unlistedSecretError(used, account);
}

interface UsedSecret {
  readonly name: string;
  /** Describes how the secret is used. This text precedes the secret's name in the error. */
  readonly where: string;
}

function unlistedSecretError(
  used: readonly UsedSecret[],
  { metadata, secrets = [] }: ServiceAccount,
): string | undefined {
  const known = new Set(secrets.map(({ name }) => name));
  const other = used.find(({ name }) => !known.has(name));
  return (
    other &&
    `${other.where}="${other.name}" is not allowed because service account ${metadata.name} does not reference that secret`
  );
}

function secretsOfVolume({ secret, projected }: Volume): readonly UsedSecret[] {
  const where = "volume with secret.secretName";
  return [
    ...(secret ? [{ name: secret.secretName ?? "", where }] : []),
    ...(projected?.sources ?? []).flatMap((source) =>
      source.secret
        ? [{ name: source.secret.name ?? "", where: "volume with projected secret.name" }]
        : [],
    ),
  ];
}

function secretsOfContainer(
  what: string,
  { env = [], envFrom = [] }: Pick<Container, "env" | "envFrom">,
): readonly UsedSecret[] {
  const referencing = "referencing secret.secretName";
  return [
    ...env.flatMap(({ name, valueFrom }) =>
      valueFrom?.secretKeyRef
        ? [
            {
              name: valueFrom.secretKeyRef.name ?? "",
              where: `${what} with envVar ${name} ${referencing}`,
            },
          ]
        : [],
    ),
    ...envFrom.flatMap(({ secretRef }) =>
      secretRef
        ? [{ name: secretRef.name ?? "", where: `${what} with envFrom ${referencing}` }]
        : [],
    ),
  ];
}
