/**
 * Warnings about valid but unusual pod specs, in pods and templates (k8s.io/kubernetes
 * pkg/api/pod/warnings.go).
 */
import type { Container, PodAffinityTerm, PodSpec, Volume } from "../gen/core-v1.js";
import type { ObjectMeta } from "../gen/meta-v1.js";
import { parseQuantity } from "../meta/quantity.js";
import { nodeLabelDeprecation } from "./deprecated-node-labels.js";
import { portWarnings } from "./port-warnings.js";

interface PodOrTemplate {
  readonly metadata?: ObjectMeta | undefined;
  readonly spec?: PodSpec | undefined;
}

/**
 * Returns the warnings for a pod or template. `prefix` is the template's path with a trailing dot,
 * or empty for a pod.
 */
export function podWarnings({ metadata, spec }: PodOrTemplate, prefix = ""): string[] {
  if (!spec) return [];
  const at = `${prefix}spec`;
  return [
    ...nodeLabelWarnings(spec, at),
    ...annotationWarnings(metadata?.annotations ?? {}, prefix),
    ...(spec.volumes ?? []).flatMap((volume, i) => volumeWarnings(volume, `${at}.volumes[${i}]`)),
    ...findDuplicates(spec.hostAliases ?? [], ({ ip }) => ip).map(
      ([i, ip]) => `${at}.hostAliases[${i}].ip: duplicate ip ${JSON.stringify(ip)}`,
    ),
    ...pullSecretWarnings(spec.imagePullSecrets ?? [], `${at}.imagePullSecrets`),
    ...(["initContainers", "containers"] as const).flatMap((list) =>
      (spec[list] ?? []).flatMap((one, i) => containerWarnings(one, `${at}.${list}[${i}]`)),
    ),
    ...portWarnings(spec, at),
    ...selectorWarnings(spec, at),
    ...(spec.workloadRef
      ? [`${at}.workloadRef: has no effect, and was removed in Kubernetes 1.36`]
      : []),
  ];
}

function nodeLabelWarnings({ nodeSelector = {}, affinity }: PodSpec, at: string): string[] {
  const { nodeAffinity = {} } = affinity ?? {};
  const required = "requiredDuringSchedulingIgnoredDuringExecution";
  const preferred = "preferredDuringSchedulingIgnoredDuringExecution";
  const terms = [
    ...(nodeAffinity[required]?.nodeSelectorTerms ?? []).map(
      (term, i) => [`${required}.nodeSelectorTerms[${i}]`, term] as const,
    ),
    ...(nodeAffinity[preferred] ?? []).map(
      ({ preference }, i) => [`${preferred}[${i}].preference`, preference] as const,
    ),
  ];
  return [
    ...Object.keys(nodeSelector).flatMap((key) => {
      const why = nodeLabelDeprecation(key);
      return why === undefined ? [] : `${at}.nodeSelector[${key}]: ${why}`;
    }),
    ...terms.flatMap(([path, { matchExpressions = [] }]) =>
      matchExpressions.flatMap(({ key }, i) => {
        const why = nodeLabelDeprecation(key);
        const place = `${at}.affinity.nodeAffinity.${path}.matchExpressions[${i}].key`;
        return why === undefined ? [] : `${place}: ${key} is ${why}`;
      }),
    ),
  ];
}

const DEPRECATED_ANNOTATIONS: readonly (readonly [name: string, why: string])[] = [
  [
    "scheduler.alpha.kubernetes.io/critical-pod",
    'non-functional in v1.16+; use the "priorityClassName" field instead',
  ],
  [
    "security.alpha.kubernetes.io/sysctls",
    'non-functional in v1.11+; use the "sysctls" field instead',
  ],
  [
    "security.alpha.kubernetes.io/unsafe-sysctls",
    'non-functional in v1.11+; use the "sysctls" field instead',
  ],
];

function annotationWarnings(
  annotations: Readonly<Record<string, string>>,
  prefix: string,
): string[] {
  return DEPRECATED_ANNOTATIONS.filter(([name]) => Object.hasOwn(annotations, name)).map(
    ([name, why]) => `${prefix}metadata.annotations[${name}]: ${why}`,
  );
}

const DEPRECATED_VOLUMES: readonly (readonly [source: keyof Volume, why: string])[] = [
  ["photonPersistentDisk", "deprecated in v1.11, non-functional in v1.16+"],
  ["gitRepo", "deprecated in v1.11, and disabled by default in v1.33+"],
  ["scaleIO", "deprecated in v1.16, non-functional in v1.22+"],
  ["flocker", "deprecated in v1.22, non-functional in v1.25+"],
  ["storageos", "deprecated in v1.22, non-functional in v1.25+"],
  ["quobyte", "deprecated in v1.22, non-functional in v1.25+"],
  ["glusterfs", "deprecated in v1.25, non-functional in v1.26+"],
  ["cephfs", "deprecated in v1.28, non-functional in v1.31+"],
  ["rbd", "deprecated in v1.28, non-functional in v1.31+"],
];

/**
 * Returns the warnings for a pod's volume or a persistent volume's spec. Both use the same field
 * names.
 */
export function volumeWarnings(volume: Partial<Volume>, at: string): string[] {
  return DEPRECATED_VOLUMES.filter(([source]) => volume[source] !== undefined).map(
    ([source, why]) => `${at}.${source}: ${why}`,
  );
}

function pullSecretWarnings(
  secrets: readonly { readonly name?: string | undefined }[],
  at: string,
): string[] {
  const names = findDuplicates(secrets, ({ name = "" }) => name);
  return [
    ...names.map(([i, name]) => `${at}[${i}].name: duplicate name ${JSON.stringify(name)}`),
    ...secrets.flatMap(({ name }, i) => (name ? [] : `${at}[${i}].name: invalid empty name ""`)),
  ];
}

const BYTES = ["memory", "ephemeral-storage"];
const NANO_PER_UNIT = 1_000_000_000n;

function containerWarnings({ resources, env = [] }: Container, at: string): string[] {
  const fractions = (["limits", "requests"] as const).flatMap((list) =>
    BYTES.flatMap((name) => {
      const text = resources?.[list]?.[name];
      if (text === undefined || (parseQuantity(text) ?? 0n) % NANO_PER_UNIT === 0n) return [];
      const value = JSON.stringify(text);
      return `${at}.resources.${list}[${name}]: fractional byte value ${value} is invalid, must be an integer`;
    }),
  );
  const hidden = findDuplicates(env, ({ name }) => name).filter(([i, name]) => {
    const { value = "", valueFrom } = env[i] ?? {};
    // `X="$(X):more"` extends the earlier value. Any other value hides it.
    const reference = `$(${name})`;
    return valueFrom !== undefined || value === reference || !value.includes(reference);
  });
  return [
    ...fractions,
    ...hidden.map(
      ([i, name]) =>
        `${at}.env[${i}]: hides previous definition of ${JSON.stringify(name)}, which may be dropped when using apply`,
    ),
  ];
}

/** A missing selector selects nothing, which is never intended. */
function selectorWarnings(
  { affinity, topologySpreadConstraints = [] }: PodSpec,
  at: string,
): string[] {
  const why = "a null labelSelector results in matching no pod";
  const spread = topologySpreadConstraints.flatMap(({ labelSelector }, i) =>
    labelSelector ? [] : `${at}.topologySpreadConstraints[${i}].labelSelector: ${why}`,
  );
  const terms = (["podAffinity", "podAntiAffinity"] as const).flatMap((kind) => {
    const required = affinity?.[kind]?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
    const preferred = affinity?.[kind]?.preferredDuringSchedulingIgnoredDuringExecution ?? [];
    const path = `${at}.affinity.${kind}`;
    const unselected = (term: PodAffinityTerm, place: string): string[] =>
      term.labelSelector ? [] : [`${path}.${place}.labelSelector: ${why}`];
    return [
      ...required.flatMap((term, i) =>
        unselected(term, `requiredDuringSchedulingIgnoredDuringExecution[${i}]`),
      ),
      ...preferred.flatMap(({ podAffinityTerm }, i) => {
        const place = `preferredDuringSchedulingIgnoredDuringExecution[${i}].podAffinityTerm`;
        return unselected(podAffinityTerm, place);
      }),
    ];
  });
  return [...spread, ...terms];
}

/** Items with the same key as an earlier item, with their indexes. */
function findDuplicates<T>(
  items: readonly T[],
  keyOf: (item: T) => string,
): (readonly [index: number, key: string])[] {
  const seen = new Set<string>();
  return items.flatMap((item, i) => {
    const key = keyOf(item);
    if (seen.has(key)) return [[i, key] as const];
    seen.add(key);
    return [];
  });
}
