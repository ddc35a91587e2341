/**
 * Warnings about valid but unusual pod specs, in pods and templates (k8s.io/kubernetes
 * pkg/api/pod/warnings.go).
 */
import type { Container, PodAffinityTerm, PodSpec, Volume } from "../gen/core-v1.ts";
import type { ObjectMeta } from "../gen/meta-v1.ts";
import { labelValueErrors } from "../meta/names.ts";
import { ipWarnings } from "./address-warnings.ts";
import { APP_ARMOR_PREFIX, profileToCopy } from "./app-armor-annotations.ts";
import { nodeLabelDeprecation, nodeTermWarnings } from "./deprecated-node-labels.ts";
import { overlappingPathWarnings } from "./overlapping-paths.ts";
import { portWarnings } from "./port-warnings.ts";
import { claimWarnings, fractionWarnings, volumeWarnings } from "./volume-warnings.ts";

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
    ...(metadata?.annotations ? annotationWarnings(metadata.annotations, spec, prefix) : []),
    ...(spec.volumes ?? []).flatMap((volume, i) =>
      podVolumeWarnings(volume, `${at}.volumes[${i}]`),
    ),
    ...findDuplicates(spec.hostAliases ?? [], ({ ip }) => ip).map(
      ([i, ip]) => `${at}.hostAliases[${i}].ip: duplicate ip ${JSON.stringify(ip)}`,
    ),
    ...pullSecretWarnings(spec.imagePullSecrets ?? [], `${at}.imagePullSecrets`),
    ...fractionWarnings(spec.overhead, BYTES, `${at}.overhead`),
    ...(["initContainers", "containers"] as const).flatMap((list) =>
      (spec[list] ?? []).flatMap((one, i) => containerWarnings(one, `${at}.${list}[${i}]`)),
    ),
    ...portWarnings(spec, at),
    ...((spec.terminationGracePeriodSeconds ?? 0) < 0
      ? [
          `${at}.terminationGracePeriodSeconds: must be >= 0; negative values are invalid and will be treated as 1`,
        ]
      : []),
    ...selectorWarnings(spec, at),
    ...(spec.dnsConfig?.nameservers ?? []).flatMap((ip, i) =>
      ipWarnings(ip, `${at}.dnsConfig.nameservers[${i}]`),
    ),
    ...(spec.hostAliases ?? []).flatMap(({ ip }, i) =>
      ipWarnings(ip, `${at}.hostAliases[${i}].ip`),
    ),
  ];
}

function nodeLabelWarnings(spec: PodSpec, at: string): string[] {
  const { nodeSelector = {}, affinity, topologySpreadConstraints = [] } = spec;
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
    ...terms.flatMap(([path, term]) => {
      const place = `${at}.affinity.nodeAffinity.${path}`;
      // Validation checks the values of required terms only.
      const values = (term.matchExpressions ?? []).flatMap((expression, i) =>
        (expression.values ?? []).flatMap((value, j) =>
          labelValueErrors(value).map(
            (why) => `${place}.matchExpressions[${i}].values[${j}]: ${value} is invalid, ${why}`,
          ),
        ),
      );
      return [...nodeTermWarnings(term, place), ...values];
    }),
    ...topologySpreadConstraints.flatMap(({ topologyKey: key }, i) => {
      const why = nodeLabelDeprecation(key);
      const place = `${at}.topologySpreadConstraints[${i}].topologyKey`;
      return why === undefined ? [] : `${place}: ${key} is ${why}`;
    }),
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

const SECCOMP = 'non-functional in v1.27+; use the "seccompProfile" field instead';
const APP_ARMOR = 'deprecated since v1.30; use the "appArmorProfile" field instead';

function annotationWarnings(
  annotations: Readonly<Record<string, string>>,
  spec: PodSpec,
  prefix: string,
): string[] {
  const { securityContext, initContainers = [], containers } = spec;
  const deprecated = [...DEPRECATED_ANNOTATIONS];
  if (!securityContext?.seccompProfile)
    deprecated.push(["seccomp.security.alpha.kubernetes.io/pod", SECCOMP]);
  for (const container of [...initContainers, ...containers]) {
    const { name } = container;
    if (!container.securityContext?.seccompProfile)
      deprecated.push([`container.seccomp.security.alpha.kubernetes.io/${name}`, SECCOMP]);
    if (profileToCopy(annotations, spec, container))
      deprecated.push([`${APP_ARMOR_PREFIX}${name}`, APP_ARMOR]);
  }
  return deprecated
    .filter(([name]) => Object.hasOwn(annotations, name))
    .map(([name, why]) => `${prefix}metadata.annotations[${name}]: ${why}`);
}

function podVolumeWarnings(volume: Volume, at: string): string[] {
  const claim = volume.ephemeral?.volumeClaimTemplate?.spec;
  return [
    ...volumeWarnings(volume, at),
    ...(claim ? claimWarnings(claim, `${at}.ephemeral.volumeClaimTemplate.spec`) : []),
    ...overlappingPathWarnings(volume),
  ];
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

function containerWarnings({ resources, env = [] }: Container, at: string): string[] {
  const fractions = (["limits", "requests"] as const).flatMap((list) =>
    fractionWarnings(resources?.[list], BYTES, `${at}.resources.${list}`),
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
