/** The entries of a controller's `watches`. */
import type { KubeObject, Stored } from "@sagong/api";
import type { LabelSelector } from "@sagong/api/gen/meta-v1";
import { checkSelectorOption } from "./label-selection.ts";
import type { KnownKind, KnownKinds, OtherKind } from "./owned-kinds.ts";

/** The type of a kind's objects, as the API server returns them. */
export type ObjectOfKind<K> = Stored<
  K extends KnownKind ? KnownKinds[K] : K extends OtherKind<infer T> ? T : KubeObject
>;

/** Names one of the controller's own objects. */
export interface ObjectName {
  readonly name: string;
  /** Default: the namespace of the changed object. Ignored if the kind has no namespaces. */
  readonly namespace?: string | undefined;
}

/** Options of `watch()`. */
export interface WatchOptions<T extends KubeObject = KubeObject> {
  /** Only these objects are watched and cached, such as `app=web`. Default: all objects. */
  readonly labelSelector?: string | LabelSelector | undefined;
  /**
   * Returns further objects to reconcile when this object is created, changed or deleted. For a
   * change, it is called with the old and with the new version.
   */
  map?(object: T): ObjectName | readonly ObjectName[] | undefined;
}

/** An entry of `watches` with options. */
export interface Watch extends WatchOptions {
  readonly watched: KnownKind | OtherKind;
}

/** Describes a kind in `watches` with a selector, or with a function that says what to reconcile. */
export function watch<K extends KnownKind | OtherKind>(
  kind: K,
  options: WatchOptions<ObjectOfKind<K>>,
): Watch {
  checkSelectorOption("watch()", options);
  return { ...(options as WatchOptions), watched: kind }; // `map` only gets objects of this kind.
}

/** Returns the entries of `watches` in their long form. */
export function watchesOf({
  watches = [],
}: {
  readonly watches?: readonly (KnownKind | OtherKind | Watch)[] | undefined;
}): readonly Watch[] {
  return watches.map((one) =>
    typeof one === "object" && "watched" in one ? one : { watched: one },
  );
}
