/**
 * Decides whether a pod may use an image that is already on the node. An image that was pulled with
 * a secret is available to pods with the same credentials. For all other pods, the registry is
 * asked (KEP-2535).
 */
import { scrypt } from "node:crypto";
import { promisify } from "node:util";
import type { Clock } from "@sagong/base";
import {
  parseImageReference,
  referenceText,
  storedName,
} from "../../../images/format/image-reference.ts";
import { ImageError } from "../../../images/image-error.ts";
import type {
  ImageService,
  RegistryCredentials,
  RuntimeImage,
} from "../../runtime/image-service.ts";
import { RuntimeError } from "../../runtime/runtime.ts";
import type { SecretCredentials } from "./image-pull-secrets.ts";
import { emptyRecord, isAcceptedSecret, type PullRight, withGrant } from "./pull-record.ts";
import { PullRecords } from "./pull-records.ts";
import { type ImageVerification, mustVerify, VERIFICATION_DEFAULT } from "./verification-policy.ts";

/** The folder that holds an image service's pull records. */
export type PullsPlace = Pick<ImageService, "pullsDir">;
export type PresentImage = Pick<RuntimeImage, "id" | "tags" | "digests">;

export interface AccessRequest {
  /** Image name as written in the container's spec. */
  readonly reference: string;
  /** Called only if the decision depends on credentials, because they are read from the API server. */
  readonly credentials: () => Promise<readonly SecretCredentials[]>;
}

export interface PullResult {
  /** Id of the pulled image on this node. */
  readonly imageId: string;
  /** Credentials that the registry accepted. Undefined if it required none. */
  readonly accepted: SecretCredentials | undefined;
}

const hashSlowly = promisify<string, string, number, object, Buffer>(scrypt);
/**
 * Makes guessing expensive: each attempt takes about 50 ms and 16 MiB. The first start of a pod
 * with a pull secret costs the same.
 */
const HASH_COST = { N: 2 ** 14, r: 8, p: 1 };
const HASH_BYTES = 32;

export class ImageAccess {
  readonly #clock: Clock;
  readonly #verification: ImageVerification;

  constructor(clock: Clock, verification: ImageVerification = VERIFICATION_DEFAULT) {
    this.#clock = clock;
    this.#verification = verification;
  }

  async allows(
    { pullsDir }: PullsPlace,
    image: PresentImage,
    { reference, credentials }: AccessRequest,
  ): Promise<boolean> {
    const records = new PullRecords(pullsDir);
    const record = records.find(image.id);
    const isPulled =
      record !== undefined || records.isBeingPulled([...image.tags, ...image.digests]);
    const { repository } = parseNameAndRepository(reference);
    if (!mustVerify(this.#verification, { repository, isPulled })) return true;
    const known = record?.rights[repository] ?? [];
    if (known === "node") return true;
    if (known.length === 0) return false;
    const own = (await credentials()).flatMap(({ secret, ...one }) =>
      secret ? [{ ...one, secret }] : [],
    );
    if (own.some(({ secret }) => isAcceptedSecret(known, secret))) return true;
    for (const one of own) {
      const hash = await hashOf(one, image.id);
      if (!known.some((other) => other.hash === hash)) continue;
      this.#grant(records, { imageId: image.id, repository, right: { ...one.secret, hash } });
      return true;
    }
    return false;
  }

  /** Runs a pull and records who may use the image. */
  async runAndRecordPull<T extends PullResult>(
    { pullsDir }: PullsPlace,
    reference: string,
    pull: () => Promise<T>,
  ): Promise<T> {
    const { name, repository } = parseNameAndRepository(reference);
    const records = new PullRecords(pullsDir);
    const end = records.begin(name);
    const pulled = await pull().catch((error: unknown) => {
      end();
      throw error;
    });
    const { imageId, accepted } = pulled;
    const right = accepted?.secret
      ? { ...accepted.secret, hash: await hashOf(accepted, imageId) }
      : ("node" as const);
    this.#grant(records, { imageId, repository, right });
    end();
    return pulled;
  }

  /** Removes the records of images that no longer exist. */
  pruneRecords(
    { pullsDir }: PullsPlace,
    images: readonly PresentImage[],
    listedAtMs: number,
  ): void {
    const listed = images.map(({ id, tags, digests }) => ({ id, names: [...tags, ...digests] }));
    new PullRecords(pullsDir).pruneRecords(listed, listedAtMs);
  }

  /**
   * Reads and writes without an await in between, so that concurrent changes in this process are
   * not lost.
   */
  #grant(
    records: PullRecords,
    {
      imageId,
      repository,
      right,
    }: { readonly imageId: string; readonly repository: string; readonly right: PullRight },
  ): void {
    const nowMs = this.#clock.wallMs();
    const record = records.find(imageId) ?? emptyRecord(imageId, nowMs);
    records.save(withGrant(record, repository, { right, nowMs }));
  }
}

/**
 * Parses an image reference. `name` has the same form as in image lists, and includes the digest if
 * there is one. Throws `RuntimeError` with the kubelet's message.
 */
function parseNameAndRepository(reference: string): {
  readonly name: string;
  readonly repository: string;
} {
  try {
    const parsed = parseImageReference(reference);
    const { registry, repository } = parsed;
    return { name: storedName(parsed), repository: referenceText({ registry, repository }) };
  } catch (error) {
    if (!(error instanceof ImageError)) throw error;
    const message = `Failed to apply default image tag "${reference}": ${error.message}`;
    throw new RuntimeError("InvalidImageName", message, { cause: error });
  }
}

/** The image id is the salt, so that the records of two images do not reveal that they share a password. */
async function hashOf(
  { username, password, identityToken = "" }: RegistryCredentials,
  imageId: string,
): Promise<string> {
  const secret = JSON.stringify([username, password, identityToken]);
  return (await hashSlowly(secret, imageId, HASH_BYTES, HASH_COST)).toString("base64");
}
