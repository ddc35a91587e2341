/**
 * This annotation holds a digest of the ConfigMaps and Secrets that a workload's pods use. A new
 * digest in the pod template restarts the pods.
 */
export const CONFIGURATION_DIGEST = "sagong.dev/configuration";
