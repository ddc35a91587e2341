/**
 * With the value `true`, `sagong apply` deletes a Service or a finished Job and creates it again, if
 * its manifest changes an immutable field.
 */
export const RECREATE = "sagong.dev/recreate";

/** Kinds that the annotation applies to. Their objects hold no data. */
export const RECREATED_KINDS: readonly string[] = ["v1 Service", "batch/v1 Job"];
