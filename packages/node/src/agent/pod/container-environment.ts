/**
 * Computes a container's environment from its spec: first envFrom, then env in order. `$(NAME)` is
 * replaced by the value of an earlier variable. Config maps and secrets are passed as data. Pure.
 */
import { isUtf8 } from "node:buffer";
import { allContainers, type Stored } from "@sagong/api";
import type {
  ConfigMap,
  Container,
  EnvVarSource,
  FileKeySelector,
  Pod,
  Secret,
} from "@sagong/api/gen/core-v1";
import { configError } from "../runtime/runtime.ts";
import { downwardField, type PodAddresses, resourceField } from "./downward-api.ts";
import { expandVariables } from "./expand-variables.ts";

export interface EnvironmentInput extends PodAddresses {
  readonly pod: Stored<Pod>;
  readonly container: Container;
  /**
   * The node's allocatable resources. They are the default limits for containers without their own.
   */
  readonly allocatable: Readonly<Record<string, string>>;
  /** Variables for every container of this runtime. Variables in the spec override them. */
  readonly base: Readonly<Record<string, string>>;
  /** Keyed by name in the pod's namespace. A missing entry means that the object does not exist. */
  readonly configMaps: ReadonlyMap<string, ConfigMap>;
  readonly secrets: ReadonlyMap<string, Secret>;
  /** Returns undefined if the file lacks the key. */
  readonly readFileKey: (selector: FileKeySelector) => string | undefined;
}

export interface EnvironmentVariable {
  readonly name: string;
  readonly value: string;
}

/** Throws `RuntimeError` with CreateContainerConfigError if a referenced object or key is missing. */
export function containerEnvironment(input: EnvironmentInput): EnvironmentVariable[] {
  const variables = new Map(Object.entries(input.base));
  for (const source of input.container.envFrom ?? []) {
    const data = source.configMapRef
      ? configMapData(input, source.configMapRef)
      : source.secretRef
        ? secretData(input, source.secretRef)
        : {};
    for (const [key, value] of Object.entries(data)) {
      variables.set(`${source.prefix ?? ""}${key}`, value);
    }
  }
  for (const { name, value, valueFrom } of input.container.env ?? []) {
    const text = valueFrom
      ? resolveValueFrom(input, valueFrom)
      : expandVariables(value ?? "", variables);
    if (text !== undefined) variables.set(name, text);
  }
  return [...variables].map(([name, value]) => {
    if (!value.isWellFormed())
      throw configError(
        `environment variable ${name} is not valid UTF-8, expected text; mount binary data as a volume`,
      );
    if (!value.includes("\0")) return { name, value };
    // Errors from Node.js and from runtimes would quote the value in the pod's status. The value
    // may be a secret.
    throw configError(`environment variable ${name} contains a NUL byte, expected text`);
  });
}

/**
 * Decodes the source of variables. Bytes that are not UTF-8 become lone surrogates, so that only a
 * variable that contains them is refused. Neither Node's `spawn` nor runc's JSON can pass them on.
 */
export function decodeVariables(bytes: Buffer): string {
  const text = bytes.toString("utf8");
  return isUtf8(bytes) ? text : text.replaceAll("\uFFFD", "\uDFFF");
}

/** Names of the config maps and secrets that a pod's environment refers to. */
export function environmentReferences(pod: Pod): {
  readonly configMaps: ReadonlySet<string>;
  readonly secrets: ReadonlySet<string>;
} {
  const configMaps = new Set<string>();
  const secrets = new Set<string>();
  for (const container of allContainers(pod)) {
    for (const { configMapRef, secretRef } of container.envFrom ?? []) {
      if (configMapRef?.name) configMaps.add(configMapRef.name);
      if (secretRef?.name) secrets.add(secretRef.name);
    }
    for (const { valueFrom } of container.env ?? []) {
      if (valueFrom?.configMapKeyRef?.name) configMaps.add(valueFrom.configMapKeyRef.name);
      if (valueFrom?.secretKeyRef?.name) secrets.add(valueFrom.secretKeyRef.name);
    }
  }
  return { configMaps, secrets };
}

function resolveValueFrom(input: EnvironmentInput, source: EnvVarSource): string | undefined {
  if (source.fieldRef) {
    const value = downwardField(input.pod, source.fieldRef.fieldPath, input);
    if (value === undefined) {
      throw configError(`unsupported fieldPath: ${source.fieldRef.fieldPath}`);
    }
    return value;
  }
  if (source.configMapKeyRef) {
    const { name = "", key, optional } = source.configMapKeyRef;
    const map = input.configMaps.get(name);
    return requireKeyValue(map && configMapEntries(map)[key], {
      kind: "ConfigMap",
      name,
      key,
      optional,
      input,
      present: map !== undefined,
    });
  }
  if (source.secretKeyRef) {
    const { name = "", key, optional } = source.secretKeyRef;
    const secret = input.secrets.get(name);
    return requireKeyValue(secret && decodeSecretData(secret)[key], {
      kind: "Secret",
      name,
      key,
      optional,
      input,
      present: secret !== undefined,
    });
  }
  if (source.resourceFieldRef) return resourceField(input, source.resourceFieldRef);
  if (source.fileKeyRef) {
    const { key, path, optional } = source.fileKeyRef;
    const value = input.readFileKey(source.fileKeyRef);
    if (value !== undefined || optional) return value;
    throw configError(`environment variable key "${key}" not found in file "${path}"`);
  }
  throw configError(
    "unsupported valueFrom: expected fieldRef, resourceFieldRef, configMapKeyRef, secretKeyRef or fileKeyRef",
  );
}

interface KeyReference {
  readonly kind: "ConfigMap" | "Secret";
  readonly name: string;
  readonly key: string;
  readonly optional: boolean | undefined;
  readonly input: EnvironmentInput;
  readonly present: boolean;
}

function requireKeyValue(value: string | undefined, place: KeyReference): string | undefined {
  if (value !== undefined || place.optional) return value;
  if (!place.present) throw configError(`${place.kind.toLowerCase()} "${place.name}" not found`);
  throw configError(
    `couldn't find key ${place.key} in ${place.kind} ${place.input.pod.metadata.namespace}/${place.name}`,
  );
}

function configMapData(
  input: EnvironmentInput,
  { name = "", optional }: { name?: string | undefined; optional?: boolean | undefined },
): Record<string, string> {
  const map = input.configMaps.get(name);
  if (!map && !optional) throw configError(`configmap "${name}" not found`);
  return map ? configMapEntries(map) : {};
}

function secretData(
  input: EnvironmentInput,
  { name = "", optional }: { name?: string | undefined; optional?: boolean | undefined },
): Record<string, string> {
  const secret = input.secrets.get(name);
  if (!secret && !optional) throw configError(`secret "${name}" not found`);
  return secret ? decodeSecretData(secret) : {};
}

function configMapEntries(map: ConfigMap): Record<string, string> {
  return { ...map.data };
}

function decodeSecretData(secret: Secret): Record<string, string> {
  return Object.fromEntries(
    Object.entries(secret.data ?? {}).map(([key, base64]) => [
      key,
      decodeVariables(Buffer.from(base64, "base64")),
    ]),
  );
}
