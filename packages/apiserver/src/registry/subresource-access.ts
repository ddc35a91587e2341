/**
 * Finds the subresource that a request is for, and the possible operations on it. All reads and
 * writes look up subresources here.
 */
import {
  type KubeObject,
  methodNotAllowed,
  notServedError,
  type ServedDefinition,
} from "@sagong/api";
import type { ExpectedKind, SubresourceAccessor, Subresource, Verb } from "@sagong/api/kinds";

export interface SubresourceAccess {
  /** Kind of the request's body. */
  readonly kind: ExpectedKind;
  readonly access: Subresource["access"];
}

/** Access to the whole object, for requests without a subresource. */
const WHOLE: SubresourceAccessor<KubeObject> = {
  type: "part",
  read: (object) => object,
  write: (_before, given) => given,
  rules: "update",
};

/** Throws `ApiError` if the subresource does not exist or does not support the verb. */
export function subresourceAccess(
  kind: ServedDefinition,
  subresource: string | undefined,
  verb: Verb,
): SubresourceAccess {
  if (subresource === undefined) {
    if (!kind.verbs.includes(verb)) throw methodNotAllowed();
    return { kind, access: WHOLE };
  }
  const found = kind.subresources.find(({ name }) => name === subresource);
  if (!found) throw notServedError();
  if (!found.verbs.includes(verb)) throw methodNotAllowed();
  return { kind: found, access: found.access };
}
