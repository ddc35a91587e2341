/** Warns about new finalizers without a domain, because other programs could use the same name. */
import type { KubeObject } from "@sagong/api";
import { qualifiedNameErrors } from "@sagong/api/meta";
import { isStandardFinalizer } from "@sagong/api/validation";

export function finalizerWarnings(
  { metadata: now }: KubeObject,
  before: KubeObject | undefined,
): readonly string[] {
  const known = before?.metadata.finalizers ?? [];
  const added = (now.finalizers ?? []).filter((one) => !known.includes(one));
  return added.toSorted().flatMap((name) => {
    const at = `metadata.finalizers: ${JSON.stringify(name)}:`;
    const errors = qualifiedNameErrors(name).map((why) => `${at} ${why}`);
    if (name.includes("/") || isStandardFinalizer(name)) return errors;
    const path = name.includes(".") ? " including a path (/)" : "";
    const why = `prefer a domain-qualified finalizer name${path} to avoid accidental conflicts with other finalizer writers`;
    return [...errors, `${at} ${why}`];
  });
}
