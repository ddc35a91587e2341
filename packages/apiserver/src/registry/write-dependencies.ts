/** Dependencies for creating, changing and deleting objects. */
import {
  invalid,
  type KubeObject,
  notFound,
  type ObjectKey,
  type Pause,
  runWithPauses,
  SECRETS,
} from "@sagong/api";
import type { StatusCause } from "@sagong/api/gen/meta-v1";
import type { KindDefinition } from "@sagong/api/kinds";
import { timeText } from "@sagong/api/meta";
import { FieldErrors } from "@sagong/api/validation";
import type { AdmissionReader } from "../admission/admission.ts";
import type { AdmissionChain } from "../admission/admission-chain.ts";
import type { WriteContext } from "../admission/write-context.ts";
import { objectKey } from "../storage/key-path.ts";
import type { Storage, StorageEntry, WriteNote } from "../storage/storage.ts";
import type { FieldOwnership } from "./field-ownership.ts";
import type { QuotaCharger } from "./quota-charges.ts";
import type { WriteQueues } from "./write-queues.ts";

export interface WriteDependencies extends AdmissionReader {
  readonly admission: AdmissionChain;
  readonly ownership: FieldOwnership;
  readonly pause: Pause;
  readonly storage: Storage;
  /** The storage with all objects of the kind converted to the current form. */
  readonly storageOf: (kind: KindDefinition) => Storage;
  readonly quotas: QuotaCharger;
  readonly queues: WriteQueues;
  /**
   * Returns a cached object, or undefined if it is not cached. Only for writes that name the
   * version that they are based on.
   */
  readonly getCached: (kind: KindDefinition, key: ObjectKey) => Promise<StorageEntry | undefined>;
  /** Remembers a successful write, so that the next change does not have to wait for the watch. */
  readonly cacheWrite: (kind: KindDefinition, stored: StorageEntry) => void;
  /** Records the author of a store version. */
  readonly recordAuthor: (kind: KindDefinition, version: number, context: WriteContext) => void;
  /** The author and time to store with a write to these kinds, if they must survive a crash. */
  readonly noteOf: (
    kinds: readonly KindDefinition[],
    context: WriteContext,
  ) => WriteNote | undefined;
  /** Replaces the placeholders of a Secret's past values. Without it, they are stored as they are. */
  readonly restoreSecret?:
    | ((secret: KubeObject, context: WriteContext) => Promise<KubeObject>)
    | undefined;
  /** Returns a random RFC 9562 UUID. */
  readonly newUid: () => string;
}

/** Rejects with `ApiError` NotFound. */
export async function getStoredOrThrow(
  kind: KindDefinition,
  key: ObjectKey,
  { storageOf }: Pick<WriteDependencies, "storageOf">,
): Promise<StorageEntry> {
  const stored = await storageOf(kind).get(objectKey(kind, key));
  if (!stored) throw notFound(kind, key.name);
  return stored;
}

/** Throws `ApiError` Invalid if there are any causes. */
export function throwIfInvalid(
  kind: KindDefinition,
  { metadata }: KubeObject,
  causes: readonly StatusCause[],
): void {
  if (causes.length > 0) throw invalid(kind, metadata.name ?? "", causes);
}

/** Runs the kind's slow validation rules and adds their causes. Yields to other requests in between. */
export function runSlowValidation(
  { kind, object, before }: { kind: KindDefinition; object: KubeObject; before?: KubeObject },
  causes: readonly StatusCause[],
  { pause }: Pick<WriteDependencies, "pause">,
): Promise<readonly StatusCause[]> | readonly StatusCause[] {
  if (!kind.rules.inSteps) return causes;
  const errors = new FieldErrors();
  errors.causes.push(...causes);
  return runWithPauses(kind.rules.inSteps(object, before, errors), pause).then(() => errors.causes);
}

export function nowText({ clock }: Pick<WriteDependencies, "clock">): string {
  return timeText(clock.wallMs());
}

/** Undefined, without a wait, if the object is not a Secret. */
export function restoreIfSecret(
  { kind, context }: { readonly kind: KindDefinition; readonly context: WriteContext },
  object: KubeObject,
  { restoreSecret }: Pick<WriteDependencies, "restoreSecret">,
): Promise<KubeObject> | undefined {
  return kind.storage.folder === SECRETS.resource ? restoreSecret?.(object, context) : undefined;
}
