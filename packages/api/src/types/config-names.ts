/** Finds the configuration that pods use. Pure. */
import type { PodSpec, PodTemplateSpec } from "../gen/core-v1.ts";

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
