/**
 * Implements the verbs for whole objects and subresources.
 * `write-object.ts` has already determined the subresource.
 */
import {
  ApiError,
  badRequest,
  type Given,
  invalid,
  isApiError,
  type KubeObject,
  methodNotAllowed,
  type ObjectKey,
} from "@sagong/api";
import { requireAccess } from "@sagong/api/access";
import type { TokenRequest } from "@sagong/api/gen/authentication-v1";
import type { Status } from "@sagong/api/gen/meta-v1";
import type { DecodedObject, KindDefinition, SubresourceAccessor } from "@sagong/api/kinds";
import { timeText } from "@sagong/api/meta";
import type { WriteContext } from "../admission/write-context.ts";
import { objectKey } from "../storage/key-path.ts";
import { evictPod } from "./evict-pod.ts";
import { getExpectedVersion } from "./expected-version.ts";
import type { SubresourceAccess } from "./subresource-access.ts";
import type { WriteTarget, WriteResult } from "./write-object.ts";
import { warn, warnAboutKind } from "./write-warnings.ts";

export interface WriteSubject {
  readonly kind: KindDefinition;
  readonly key: ObjectKey;
  readonly context: WriteContext;
  readonly part: SubresourceAccess;
}

export async function createTopLevelObject(
  subject: WriteSubject,
  object: KubeObject,
  { registry }: WriteTarget,
): Promise<WriteResult> {
  const { kind, context } = subject;
  const created = await registry.create(kind, withRequestNamespace(subject, object), context);
  await warnAboutKind(subject, registry);
  return { object: created, isNew: true };
}

/** POST to a subresource. Its body describes the operation. */
export async function createSubresource(
  subject: WriteSubject,
  given: KubeObject,
  target: WriteTarget,
): Promise<WriteResult> {
  const { key, part } = subject;
  const { name = key.name } = given.metadata;
  if (name !== key.name)
    throw badRequest(`name in URL does not match name in ${part.kind.kind} object`);
  const object = await target.registry.admitSubresourceBody("create", subject, given);
  if (part.access.type === "token") {
    const issued = await issueToken(subject, object, target);
    return { object: issued, isNew: true };
  }
  if (part.access.type === "eviction") await evictPod(subject, object, target);
  else {
    if (part.access.type === "part") part.access.check?.(object);
    await change(subject, () => object, target);
  }
  return { object: SUCCESS, isNew: true };
}

async function issueToken(
  { key, context }: WriteSubject,
  request: KubeObject,
  { tokens }: WriteTarget,
): Promise<KubeObject> {
  if (!tokens) throw new ApiError("NotImplemented", "this server has no key to sign tokens with");
  const wanted = request as Given<TokenRequest>; // The schema has validated it as this kind.
  const issued = await tokens.issue(key, wanted);
  const asked = wanted.spec?.expirationSeconds ?? 0;
  const granted = issued.spec.expirationSeconds ?? asked;
  if (granted < asked)
    warn(context, [`requested expiration of ${asked} seconds shortened to ${granted} seconds`]);
  return issued;
}

/** Handles PUT. For some kinds, PUT also creates a missing object. */
export async function handlePut(
  subject: WriteSubject,
  object: KubeObject,
  target: WriteTarget,
): Promise<WriteResult> {
  const { kind, key, part, context } = subject;
  const isWhole = part.kind.kind === kind.kind;
  if (isWhole) checkName(object, key.name);
  else checkNameAndNamespace(subject, object);
  const given = isWhole ? withRequestNamespace(subject, object) : object;
  const update = (): Promise<WriteResult> => {
    const replacement = (): KubeObject => {
      requireResourceVersion(kind, given);
      return given;
    };
    return change(subject, replacement, target);
  };
  // A request with a UID refers to an existing object.
  const mayCreate =
    kind.strategy.createsOnUpdate && context.subresource === undefined && !given.metadata.uid;
  if (!mayCreate) return update();
  const metadata = { ...given.metadata, resourceVersion: undefined };
  const create = async (): Promise<WriteResult> => {
    await authorizeCreate(subject, target);
    return createTopLevelObject(subject, { ...given, metadata }, target);
  };
  return updateOrCreate(subject, update, create, target);
}

/**
 * Checks the create permission, because the update permission does not allow creating an object.
 * Rejects with `ApiError` Forbidden.
 */
export async function authorizeCreate(
  { kind, key, context }: WriteSubject,
  { registry }: WriteTarget,
): Promise<void> {
  const { group, version, resource } = kind;
  const attributes = { verb: "create", group, version, resource, ...key };
  await requireAccess(registry.authorizer, context.user, attributes);
}

/** Updates or creates the object. Retries if other clients delete or create it in between. */
export async function updateOrCreate(
  { kind, key, context }: WriteSubject,
  update: () => Promise<WriteResult>,
  create: () => Promise<WriteResult>,
  { registry }: WriteTarget,
): Promise<WriteResult> {
  // Admission may give the same reasons for other objects. A retry would not help then.
  const isAboutObject = (error: unknown, reason: "AlreadyExists" | "NotFound"): boolean =>
    isApiError(error, reason) &&
    error.details?.kind === kind.resource &&
    error.details.name === key.name;
  const attempt = async (): Promise<WriteResult | undefined> => {
    try {
      return await update();
    } catch (error) {
      if (!isAboutObject(error, "NotFound")) throw error;
    }
    try {
      return await create();
    } catch (error) {
      if (!isAboutObject(error, "AlreadyExists")) throw error;
      return undefined;
    }
  };
  return (
    (await attempt()) ??
    registry.queues.run(`the creation of ${objectKey(kind, key)}`, context.lifetime, attempt)
  );
}

export function patchObjectOrSubresource(
  subject: WriteSubject,
  apply: (part: KubeObject) => Promise<DecodedObject>,
  target: WriteTarget,
): Promise<WriteResult> {
  const replacement = async (before: KubeObject): Promise<KubeObject> => {
    const patched = await apply(before);
    warn(subject.context, patched.warnings);
    checkNameAndNamespace(subject, patched.object);
    return patched.object;
  };
  return change(subject, replacement, target);
}

/** Changes a part of the object. `replacement` returns the new part. */
function change(
  subject: WriteSubject,
  replacement: (part: KubeObject) => KubeObject | Promise<KubeObject>,
  target: WriteTarget,
): Promise<WriteResult> {
  const nowText = timeText(target.clock.wallMs());
  const next = async (
    before: KubeObject,
    access: SubresourceAccessor<KubeObject>,
  ): Promise<KubeObject> =>
    access.write(before, await replacement(access.read(before)), { nowText });
  return updateThroughAccessor(subject, next, target);
}

/** Updates the object. `next` returns the new object. `access` reads and writes the requested part. */
export async function updateThroughAccessor(
  { kind, key, context, part: { access } }: WriteSubject,
  next: (
    before: KubeObject,
    access: SubresourceAccessor<KubeObject>,
  ) => KubeObject | Promise<KubeObject>,
  { registry }: WriteTarget,
): Promise<WriteResult> {
  if (access.type !== "part") throw methodNotAllowed();
  const object = await registry.change({
    kind,
    key,
    context,
    rules: access.rules,
    change: (before) => next(before, access),
  });
  return { object: access.read(object), isNew: false };
}

/**
 * Throws `ApiError` Invalid if the kind requires a resourceVersion for updates and the object has
 * none.
 */
function requireResourceVersion(kind: KindDefinition, { metadata }: KubeObject): void {
  if (kind.strategy.updatesUnconditionally || getExpectedVersion(metadata)) return;
  const cause = {
    reason: "FieldValueInvalid",
    field: "metadata.resourceVersion",
    message: "Invalid value: 0: must be specified for an update",
  };
  throw invalid({ group: kind.group, kind: kind.resource }, metadata.name ?? "", [cause]);
}

function checkName({ metadata: { name = "" } }: KubeObject, urlName: string): void {
  if (name === urlName) return;
  throw badRequest(
    `the name of the object (${name}) does not match the name on the URL (${urlName})`,
  );
}

/** Throws `ApiError` if the object's name or namespace differs from the URL's. */
export function checkNameAndNamespace(subject: WriteSubject, object: KubeObject): void {
  const { name = subject.key.name } = object.metadata;
  checkName({ metadata: { name } }, subject.key.name);
  withRequestNamespace(subject, object);
}

/** Sets the object's namespace to the request's namespace. */
function withRequestNamespace({ kind, key }: WriteSubject, object: KubeObject): KubeObject {
  const { namespace = "" } = object.metadata;
  if (kind.namespaced && namespace !== "" && namespace !== key.namespace) {
    throw badRequest(
      "the namespace of the provided object does not match the namespace sent on the request",
    );
  }
  return { ...object, metadata: { ...object.metadata, namespace: key.namespace } };
}

/** The response of API servers if there is no object to return. */
const SUCCESS: Status & KubeObject = {
  kind: "Status",
  apiVersion: "v1",
  metadata: {},
  status: "Success",
  code: 201,
};
