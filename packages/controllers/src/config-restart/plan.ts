/** Finds the configuration that pods use, and decides whether a change must restart them. Pure. */
import type { PodSpec, PodTemplateSpec } from "@sagong/api/gen/core-v1";
import { CONFIGURATION_DIGEST } from "@sagong/api/types";

/** Annotation of a workload whose pods restart when their configuration changes. */
export const RESTART_ON_CHANGE = "sagong.dev/restart-on-change";

export interface ConfigNames {
  readonly configMaps: readonly string[];
  readonly secrets: readonly string[];
}

/** ConfigMaps and Secrets in variables and volumes, sorted. */
export function configNames({ spec }: PodTemplateSpec): ConfigNames {
  const { volumes = [], containers = [], initContainers = [] }: Partial<PodSpec> = spec ?? {};
  const configMaps = new Set<string | undefined>();
  const secrets = new Set<string | undefined>();
  for (const { env = [], envFrom = [] } of [...initContainers, ...containers]) {
    for (const { valueFrom } of env) {
      configMaps.add(valueFrom?.configMapKeyRef?.name);
      secrets.add(valueFrom?.secretKeyRef?.name);
    }
    for (const { configMapRef, secretRef } of envFrom) {
      configMaps.add(configMapRef?.name);
      secrets.add(secretRef?.name);
    }
  }
  for (const { configMap, secret, projected } of volumes) {
    configMaps.add(configMap?.name);
    secrets.add(secret?.secretName);
    for (const source of projected?.sources ?? []) {
      configMaps.add(source.configMap?.name);
      secrets.add(source.secret?.name);
    }
  }
  const named = (names: Set<string | undefined>): readonly string[] =>
    [...names].filter((name) => name !== undefined).toSorted();
  return { configMaps: named(configMaps), secrets: named(secrets) };
}

export interface Digests {
  readonly current: string;
  /** The digest of the same configuration in earlier releases. An upgrade restarts no pods. */
  readonly withoutUids: string;
}

/**
 * The merge patch for a workload whose configuration has the given digest; undefined if its pods
 * have it. The first digest is only recorded, because the pods are new.
 */
export function restartPatch(
  known: string | undefined,
  { current, withoutUids }: Digests,
): object | undefined {
  if (known === current) return undefined;
  const annotations = { [CONFIGURATION_DIGEST]: current };
  if (known === undefined || known === withoutUids) return { metadata: { annotations } };
  return { metadata: { annotations }, spec: { template: { metadata: { annotations } } } };
}
