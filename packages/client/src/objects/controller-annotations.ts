/** Separates the annotations that controllers write from the annotations that users set. Pure. */
import type { KubeObject } from "@sagong/api";

/** Annotations that controllers write, for example the current revision or the chosen volume. */
const OF_CONTROLLERS =
  /^(?:control-plane\.alpha|deployment|pv|volume)(?:\.beta)?\.kubernetes\.io\//;

type Annotations = Readonly<Record<string, string>>;

export function splitAnnotations({ metadata }: KubeObject): {
  readonly wanted: Annotations;
  readonly ofControllers: Annotations;
} {
  const all = Object.entries(metadata.annotations ?? {});
  const which = (isOfControllers: boolean): Annotations =>
    Object.fromEntries(all.filter(([name]) => OF_CONTROLLERS.test(name) === isOfControllers));
  return { wanted: which(false), ofControllers: which(true) };
}
