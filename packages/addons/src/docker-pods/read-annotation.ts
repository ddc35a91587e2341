/** Reads the annotations that change how a pod's containers are created. Pure. */
import type { Container, Pod } from "@sagong/api/gen/core-v1";
import { errorText } from "@sagong/base";
import { RuntimeError } from "@sagong/node/runtime";

/**
 * Parses an annotation that applies to the pod's first container. Returns undefined if the
 * annotation is missing or the container is not the first. Throws `RuntimeError` if the value is
 * invalid.
 */
export function readContainerAnnotation<T>(
  { metadata, spec }: Pod,
  container: Container,
  key: string,
  parse: (text: string) => T,
): T | undefined {
  const text = metadata.annotations?.[key];
  if (text === undefined || spec?.containers[0]?.name !== container.name) return undefined;
  try {
    return parse(text);
  } catch (cause) {
    const message = `annotation ${key}: ${errorText(cause)}`;
    throw new RuntimeError("CreateContainerConfigError", message, {
      cause,
      details: { field: "metadata.annotations" },
    });
  }
}
