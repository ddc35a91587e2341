/**
 * The common entry point for writes from HTTP, the object service, and components in this process.
 * Determines what a verb means for a whole object or a subresource. Passes the author's context
 * (`WriteContext`) to admission, the strategy and the store.
 */
import {
  type KubeObject,
  methodNotAllowed,
  notServedError,
  type Pause,
  runWithPauses,
  type ServedDefinition,
} from "@sagong/api";
import { checkObjectSize } from "@sagong/api/codec";
import { type ExpectedKind, isReview, type ObjectSource, readObject } from "@sagong/api/kinds";
import type { Schema } from "@sagong/api/schema";
import type { Clock } from "@sagong/base";
import type { DeleteOptions, WriteContext } from "../admission/write-context.ts";
import { reviewToken } from "../authentication/review-token.ts";
import type { ServerTokens } from "../authentication/server-tokens.ts";
import { type ObjectPatch, patchObject } from "./patch-object.ts";
import { readAppliedConfiguration } from "./read-applied-configuration.ts";
import type { Registry } from "./registry.ts";
import { serverSideApply } from "./server-side-apply.ts";
import { subresourceAccess } from "./subresource-access.ts";
import {
  createSubresource,
  createTopLevelObject,
  patchObjectOrSubresource,
  handlePut,
} from "./write-verbs.ts";
import { dropDuplicateOwners, warn } from "./write-warnings.ts";

type Parse = (expected: ExpectedKind) => ObjectSource | Promise<ObjectSource>;

export type WriteContent =
  /** The body is parsed when its expected kind is known. */
  | { readonly verb: "create" | "update"; readonly parse: Parse }
  | { readonly verb: "patch"; readonly patch: ObjectPatch }
  /** Server-side apply, which needs the right to patch. */
  | { readonly verb: "apply"; readonly source: ObjectSource; readonly force: boolean }
  | { readonly verb: "delete"; readonly options: DeleteOptions };

export interface WriteRequest {
  readonly kind: ServedDefinition;
  /** The key in the request. For a new object this may be only its namespace. */
  readonly key: { readonly namespace?: string | undefined; readonly name?: string | undefined };
  readonly content: WriteContent;
  readonly context: WriteContext;
}

export interface WriteResult {
  /** The object, the subresource, or a Status if there is no result to return. */
  readonly object: KubeObject;
  /** Whether the object did not exist before. */
  readonly isNew: boolean;
}

export interface WriteTarget {
  readonly registry: Registry;
  readonly schema: Schema;
  readonly clock: Clock;
  /** Undefined if there is no signing key. Requests for tokens then return status 501. */
  readonly tokens?: ServerTokens | undefined;
}

/** Rejects with `ApiError`. */
export async function writeObject(
  request: WriteRequest,
  target: WriteTarget,
): Promise<WriteResult> {
  const { kind, key, content, context } = request;
  const verb = content.verb === "apply" ? "patch" : content.verb;
  const part = subresourceAccess(kind, context.subresource, verb);
  const { fieldValidation } = context;
  const options = { schema: target.schema, fieldValidation, expected: part.kind };
  const { pause } = target.registry;
  const read = async (parse: Parse): Promise<KubeObject> => {
    const source = await parse(part.kind);
    await checkBodyLimits(source.tree, "the object", pause);
    const { object, warnings } = readObject(source, options);
    warn(context, warnings);
    return dropDuplicateOwners(object, context, "request");
  };
  await pause();
  if (isReview(kind)) {
    if (content.verb !== "create") throw methodNotAllowed();
    const object = await read(content.parse);
    if ("actsOn" in kind) {
      const { resource, subresource } = kind.actsOn;
      const acted = target.registry.catalogue.find(resource);
      if (!acted) throw notServedError();
      const named = { namespace: key.namespace, name: object.metadata.name };
      const part = { ...context, subresource };
      return writeObject({ kind: acted, key: named, content, context: part }, target);
    }
    const { tokens } = target;
    const answered = await kind.review(object, {
      user: context.user,
      namespace: key.namespace,
      authorizer: target.registry.authorizer,
      userOfToken: (token, audiences) => reviewToken(tokens, token, audiences),
    });
    return { object: answered, isNew: true };
  }
  const subject = { kind, key: { ...key, name: key.name ?? "" }, context, part };
  switch (content.verb) {
    case "create": {
      const given = await read(content.parse);
      if (context.subresource === undefined) return createTopLevelObject(subject, given, target);
      return createSubresource(subject, given, target);
    }
    case "update":
      return handlePut(subject, await read(content.parse), target);
    case "patch":
      await checkBodyLimits(content.patch.patch, "the patch", pause);
      return patchObjectOrSubresource(
        subject,
        (before) => runWithPauses(patchObject(before, content.patch, options), pause),
        target,
      );
    case "apply": {
      await checkBodyLimits(content.source.tree, "the object", pause);
      const given = readAppliedConfiguration(content.source, subject.key, options);
      warn(context, given.warnings);
      await pause();
      return serverSideApply(subject, { ...given, force: content.force }, target);
    }
    case "delete": {
      const { registry } = target;
      const object = await registry.delete(kind, subject.key, content.options, context);
      const { warning } = kind.strategy.orphans ?? {};
      if (warning && content.options.propagationPolicy === undefined) warn(context, [warning]);
      return { object, isNew: false };
    }
  }
}

/** Checks the limits, which are the same for all media types and callers. */
async function checkBodyLimits(tree: unknown, subject: string, pause: Pause): Promise<void> {
  await pause();
  checkObjectSize(tree, subject);
  await pause();
}
