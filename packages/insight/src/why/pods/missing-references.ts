/** Finds missing objects that a pod needs: config maps, secrets, their keys, and claims. Pure. */
import {
  CONFIG_MAPS,
  PERSISTENT_VOLUME_CLAIMS,
  type Resource,
  SECRETS,
  type Stored,
} from "@sagong/api";
import type {
  ConfigMap,
  Container,
  PersistentVolumeClaim as Claim,
  Pod,
  Secret,
  Volume,
} from "@sagong/api/gen/core-v1";
import { quoteIfNeeded, similarNames } from "@sagong/base";
import { type Answer, nameOf, problemAnswer } from "../answer.js";
import type { Facts } from "../facts.js";
import { agoText } from "../moment-text.js";

const RESOURCES = {
  configmap: CONFIG_MAPS,
  secret: SECRETS,
  persistentvolumeclaim: PERSISTENT_VOLUME_CLAIMS,
} as const;

interface Reference {
  readonly kind: "configmap" | "secret" | "persistentvolumeclaim";
  readonly name: string | undefined;
  readonly keys?: readonly string[];
  readonly field: string;
  readonly optional?: boolean | undefined;
}

export function explainMissingReferences(facts: Facts, pod: Stored<Pod>): readonly Answer[] {
  const namespace = pod.metadata.namespace ?? "";
  const seen = new Set<string>();
  return referencesOf(pod).flatMap((reference): readonly Answer[] => {
    const { kind, name, keys = [], field, optional } = reference;
    if (name === undefined || optional) return [];
    const key = { namespace, name };
    const resource: Resource<Claim | ConfigMap | Secret> = RESOURCES[kind];
    const found = facts.find(resource, key);
    if (found === undefined) return [];
    const about = nameOf("pod", pod);
    if (found === "absent") {
      if (seen.has(`${kind}/${name}`)) return [];
      seen.add(`${kind}/${name}`);
      const end = facts.changes(resource, key).at(-1);
      if (end?.what === "deleted") {
        const text = `needs ${kind}/${name}, which ${end.author} deleted ${agoText(facts.nowMs - end.ms)}`;
        return [
          problemAnswer(about, text, {
            field,
            help: [`sagong undo ${kind}/${quoteIfNeeded(name)} -n ${namespace}`],
          }),
        ];
      }
      const text = `needs ${kind}/${name}, which does not exist in ${namespace}`;
      const all = (facts.list(resource, namespace) ?? []).map((one) => one.metadata.name);
      const meant = similarNames(name, all).map((one) => `use ${kind}/${one}, which exists`);
      return [
        problemAnswer(about, text, {
          field,
          help: meant.length > 0 ? meant : [createObjectHelp(reference, namespace)],
        }),
      ];
    }
    const has = {
      ...("data" in found ? found.data : {}),
      ...("binaryData" in found ? found.binaryData : {}),
    };
    return keys
      .filter((one) => !(one in has))
      .map((one) => {
        const known = Object.keys(has);
        const text = `needs the key ${one} of ${kind}/${name}, which has ${known.length === 0 ? "none" : `only ${known.join(", ")}`}`;
        const help = [`add ${one} to ${kind}/${name}, or name a key that it has`];
        return problemAnswer(about, text, { field, help });
      });
  });
}

function createObjectHelp({ kind, name = "", keys = [] }: Reference, namespace: string): string {
  if (kind === "persistentvolumeclaim")
    return `create persistentvolumeclaim/${name} in ${namespace}`;
  const literals =
    keys.map((key) => ` --from-literal=${quoteIfNeeded(key)}=…`).join("") || " --from-file=…";
  const type = kind === "secret" ? "secret generic" : "configmap";
  return `kubectl create ${type} ${quoteIfNeeded(name)} -n ${namespace}${literals}`;
}

/** All objects from which the pod gets settings and volumes. */
export function referencesOf({ spec }: Pod): readonly Reference[] {
  const of = (list: string) => (container: Container, i: number) =>
    containerReferences(container, `spec.${list}[${i}]`);
  return [
    ...(spec?.initContainers ?? []).flatMap(of("initContainers")),
    ...(spec?.containers ?? []).flatMap(of("containers")),
    ...(spec?.volumes ?? []).flatMap(volumeReferences),
  ];
}

function containerReferences(
  { env = [], envFrom = [] }: Container,
  place: string,
): readonly Reference[] {
  const keyed = env.flatMap(({ valueFrom }, i) => {
    const field = `${place}.env[${i}].valueFrom`;
    const { configMapKeyRef: map, secretKeyRef: secret } = valueFrom ?? {};
    return [
      ...(map ? [{ kind: "configmap", keys: [map.key], ...map, field } as const] : []),
      ...(secret ? [{ kind: "secret", keys: [secret.key], ...secret, field } as const] : []),
    ];
  });
  const whole = envFrom.flatMap(({ configMapRef: map, secretRef: secret }, i) => {
    const field = `${place}.envFrom[${i}]`;
    return [
      ...(map ? [{ kind: "configmap", name: undefined, ...map, field } as const] : []),
      ...(secret ? [{ kind: "secret", name: undefined, ...secret, field } as const] : []),
    ];
  });
  return [...keyed.map((one) => ({ ...one, name: one.name })), ...whole];
}

function volumeReferences(volume: Volume, index: number): readonly Reference[] {
  const field = `spec.volumes[${index}]`;
  const { configMap, secret, persistentVolumeClaim: claim, projected } = volume;
  const keysOf = (items?: readonly { readonly key: string }[]): readonly string[] =>
    (items ?? []).map(({ key }) => key);
  const projections = (projected?.sources ?? []).flatMap((source): readonly Reference[] => [
    ...(source.configMap
      ? [
          {
            kind: "configmap",
            name: source.configMap.name,
            keys: keysOf(source.configMap.items),
            optional: source.configMap.optional,
            field,
          } as const,
        ]
      : []),
    ...(source.secret
      ? [
          {
            kind: "secret",
            name: source.secret.name,
            keys: keysOf(source.secret.items),
            optional: source.secret.optional,
            field,
          } as const,
        ]
      : []),
  ]);
  return [
    ...(configMap
      ? [
          {
            kind: "configmap",
            name: configMap.name,
            keys: keysOf(configMap.items),
            optional: configMap.optional,
            field,
          } as const,
        ]
      : []),
    ...(secret
      ? [
          {
            kind: "secret",
            name: secret.secretName,
            keys: keysOf(secret.items),
            optional: secret.optional,
            field,
          } as const,
        ]
      : []),
    ...(claim ? [{ kind: "persistentvolumeclaim", name: claim.claimName, field } as const] : []),
    ...projections,
  ];
}
