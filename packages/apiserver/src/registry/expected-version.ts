import type { ObjectMeta } from "@sagong/api/gen/meta-v1";

/** The version that a written object names. Kubernetes reads "" and "0" as no version. */
export function getExpectedVersion({ resourceVersion }: ObjectMeta): string | undefined {
  return resourceVersion === "" || resourceVersion === "0" ? undefined : resourceVersion;
}
