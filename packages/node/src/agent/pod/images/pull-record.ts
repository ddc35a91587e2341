/**
 * Records which credentials a registry has accepted for an image on the node, by the kubelet's
 * rules (KEP-2535, pkg/kubelet/images/pullmanager). Pure.
 */

export interface SecretReference {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
}

export interface AcceptedSecret extends SecretReference {
  /** Hash of the accepted credentials. The hash function is slow, to make guessing expensive. */
  readonly hash: string;
}

/**
 * `node`: the registry required no credentials, or accepted the machine's own. All pods of the node
 * may use the image.
 */
export type PullRight = "node" | AcceptedSecret;

export interface PullRecord {
  /** Usually the digest of the image's configuration. */
  readonly imageId: string;
  readonly changedAtMs: number;
  /**
   * Keyed by repository. Access to an image in one repository gives no access to the same image in
   * another repository.
   */
  readonly rights: Readonly<Record<string, "node" | readonly AcceptedSecret[]>>;
}

/**
 * Maximum number of secrets per repository. Without a limit, the record would grow with each new
 * namespace that has known credentials.
 */
const SECRETS_MAX = 100;

/** Record of an image that nobody may use yet. */
export function emptyRecord(imageId: string, nowMs: number): PullRecord {
  return { imageId, changedAtMs: nowMs, rights: {} };
}

/** Adds a right. A secret's new credentials replace its previous credentials. */
export function withGrant(
  record: PullRecord,
  repository: string,
  { right, nowMs }: { readonly right: PullRight; readonly nowMs: number },
): PullRecord {
  const known = record.rights[repository] ?? [];
  const now =
    known === "node" || right === "node"
      ? "node"
      : [right, ...known.filter((one) => !isSameSecret(one, right))].slice(0, SECRETS_MAX);
  return { ...record, changedAtMs: nowMs, rights: { ...record.rights, [repository]: now } };
}

/**
 * Whether the secret has access. Only the secret's identity is compared, because anybody who can
 * change the secret could already use its credentials.
 */
export function isAcceptedSecret(
  known: readonly AcceptedSecret[],
  secret: SecretReference,
): boolean {
  return known.some((one) => isSameSecret(one, secret));
}

function isSameSecret(one: SecretReference, other: SecretReference): boolean {
  return one.uid === other.uid && one.namespace === other.namespace && one.name === other.name;
}
