/** Marks the pods that `sagong dev` runs for a Compose file. */

/** Annotation of a service's pods, with a digest of their settings. */
export const SERVICE_REVISION = "sagong.dev/revision";
