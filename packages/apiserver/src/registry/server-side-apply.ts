/** Server-side apply of a whole object, which is created if it does not exist, or of a subresource. */
import { apiVersionOf, conflict, type KubeObject, methodNotAllowed } from "@sagong/api";
import { timeText } from "@sagong/api/meta";
import { type DecodedApplyConfiguration, patchTypeError } from "./read-applied-configuration.ts";
import type { WriteTarget, WriteResult } from "./write-object.ts";
import {
  authorizeCreate,
  updateThroughAccessor,
  checkNameAndNamespace,
  createTopLevelObject,
  updateOrCreate,
  type WriteSubject,
} from "./write-verbs.ts";

export async function serverSideApply(
  subject: WriteSubject,
  { config, sent, force }: DecodedApplyConfiguration & { readonly force: boolean },
  target: WriteTarget,
): Promise<WriteResult> {
  const { registry, clock } = target;
  const { kind, key, context } = subject;
  const { access } = subject.part;
  if (access.type !== "part") throw methodNotAllowed();
  const isWhole = context.subresource === undefined;
  if (isWhole) checkNameAndNamespace(subject, config);
  const nowText = timeText(clock.wallMs());
  const { resourceVersion, uid } = config.metadata;
  // For a subresource, write the configuration into an empty object of the parent kind.
  const wholeConfig = isWhole ? config : access.write(NOTHING, config, { nowText });
  const errors = registry.ownership.findDuplicateItems(kind, context.subresource, wholeConfig);
  if (errors.length > 0) {
    const { part } = subject;
    throw patchTypeError(
      key,
      { apiVersion: apiVersionOf(part.kind), kind: part.kind.kind },
      errors,
    );
  }
  const applied = (live: KubeObject): Promise<KubeObject> =>
    registry.ownership.apply({
      kind,
      context,
      live,
      config: wholeConfig,
      sent: isWhole ? sent : undefined,
      force,
      nowText,
    });

  const update = (): Promise<WriteResult> => {
    const next = async (live: KubeObject): Promise<KubeObject> => {
      const object = await applied(live);
      const { managedFields } = object.metadata;
      const written = isWhole ? object : access.write(live, access.read(object), { nowText });
      return { ...written, metadata: { ...written.metadata, managedFields, resourceVersion } };
    };
    return updateThroughAccessor(subject, next, target);
  };
  if (!isWhole) return update();
  const create = async (): Promise<WriteResult> => {
    if (uid !== undefined) {
      const why = `uid mismatch: the provided object specified uid ${uid}, and no existing object was found`;
      throw conflict(kind, key.name, why);
    }
    await authorizeCreate(subject, target);
    const { metadata, ...object } = await applied(NOTHING);
    const named = { ...object, metadata: { ...metadata, ...key } };
    return createTopLevelObject(subject, named, target);
  };
  return updateOrCreate(subject, update, create, target);
}

const NOTHING: KubeObject = { metadata: {} };
