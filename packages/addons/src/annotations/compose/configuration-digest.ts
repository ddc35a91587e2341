/**
 * This annotation holds a digest of the ConfigMaps and Secrets that a workload's pods use. A new
 * digest in the pod template restarts the pods.
 */
export const CONFIGURATION_DIGEST = "sagong.dev/configuration";

/** Annotation of a workload whose pods restart when their configuration changes. */
export const RESTART_ON_CHANGE = "sagong.dev/restart-on-change";
