/** Restores everything that clients had set in a former version of an object. Pure. */
import type { KubeObject } from "@sagong/api";
import { splitAnnotations } from "../controller-annotations.ts";

/** Keeps the current identity, the status and the controllers' annotations. */
export function restoreFields(now: KubeObject, then: KubeObject): KubeObject {
  const { labels, finalizers, ownerReferences } = then.metadata;
  const marks = { ...splitAnnotations(then).wanted, ...splitAnnotations(now).ofControllers };
  const annotations = Object.keys(marks).length > 0 ? marks : undefined;
  const { status: _status, ...content }: KubeObject & { readonly status?: unknown } = then;
  const status = "status" in now ? { status: now.status } : {};
  const metadata = { ...now.metadata, labels, annotations, finalizers, ownerReferences };
  return { ...content, ...status, metadata };
}
