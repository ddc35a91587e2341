/**
 * If this annotation is "true" and a manifest changes an immutable field, `sagong apply` deletes
 * and recreates the object. This works for Services and finished Jobs.
 */
export const RECREATE = "sagong.dev/recreate";

/** Kinds that the annotation applies to. Their objects hold no data. */
export const RECREATED_KINDS: readonly string[] = ["v1 Service", "batch/v1 Job"];
