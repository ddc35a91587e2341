/**
 * The annotation with the digest of the ConfigMaps and Secrets that a workload's pods have. A new
 * digest in the pod template restarts them.
 */
export const CONFIGURATION_DIGEST = "sagong.dev/configuration";
