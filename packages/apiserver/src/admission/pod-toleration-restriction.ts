/**
 * PodTolerationRestriction: adds default tolerations to the pods of a namespace, and limits the
 * allowed ones. Adds to `spec.tolerations`.
 */
import { includesToleration, mergeTolerations, qosClass } from "@sagong/api";
import { readJson } from "@sagong/api/codec";
import type { Namespace, Pod, Toleration } from "@sagong/api/gen/core-v1";
import { limitJsonDepth } from "@sagong/base";
import type { AdmissionPlugin, AdmissionReader, AdmissionRequest } from "./admission.ts";
import { admissionForbidden } from "./admission-forbidden.ts";
import { readNamespace } from "./read-namespace.ts";
import { AdmissionSettingsError } from "./settings-error.ts";

const DEFAULTS = "scheduler.alpha.kubernetes.io/defaultTolerations";
const ALLOWED = "scheduler.alpha.kubernetes.io/tolerationsWhitelist";
const MEMORY: Toleration = {
  key: "node.kubernetes.io/memory-pressure",
  operator: "Exists",
  effect: "NoSchedule",
};

interface Configuration {
  readonly default?: readonly Toleration[];
  readonly whitelist?: readonly Toleration[];
}

/** Throws `AdmissionSettingsError`. */
export function podTolerationRestriction(given: unknown): AdmissionPlugin {
  const configuration = Object(given ?? {}) as Configuration;
  for (const field of ["default", "whitelist"] as const)
    if (!Array.isArray(configuration[field] ?? []))
      throw new AdmissionSettingsError(`PodTolerationRestriction: ${field}: expected a list`);
  return {
    name: "PodTolerationRestriction",
    operations: ["create", "update"],
    resources: ["pods"],
    admit: async (request, reader) => {
      const pod = request.object as Pod; // The plug-in runs only for this resource.
      if (!pod.spec) return pod;
      const isNew = request.operation === "create";
      const own = isNew ? await parseTolerations(request, DEFAULTS, reader) : [];
      const added = own ?? configuration.default ?? [];
      const isSized = qosClass(pod) !== "BestEffort";
      const all = isSized ? [...added, MEMORY] : added;
      const tolerations = mergeTolerations(pod.spec.tolerations ?? [], all);
      return { ...pod, spec: { ...pod.spec, tolerations } };
    },
    validate: async (request, reader) => {
      const { tolerations = [] } = (request.object as Pod).spec ?? {}; // The plug-in runs only for pods.
      const own = await parseTolerations(request, ALLOWED, reader);
      const allowed = own ?? configuration.whitelist ?? [];
      const isFine = (one: Toleration): boolean =>
        allowed.some((wider) => includesToleration(wider, one));
      if (allowed.length === 0 || tolerations.every(isFine)) return;
      const whose = own ? "namespace" : "cluster";
      const why = `pod tolerations (possibly merged with namespace default tolerations) conflict with its ${whose} whitelist`;
      throw admissionForbidden(request, why);
    },
  };
}

/** Tolerations in an annotation of the namespace; undefined if it has none. */
async function parseTolerations(
  request: AdmissionRequest,
  annotation: string,
  reader: AdmissionReader,
): Promise<readonly Toleration[] | undefined> {
  const { namespace: name = "" } = request.object.metadata;
  const namespace: Namespace | undefined = await readNamespace(name, reader);
  const text = namespace?.metadata.annotations?.[annotation];
  if (text === undefined) return undefined;
  try {
    const parsed: unknown = text === "" ? [] : readJson(limitJsonDepth(text));
    if (Array.isArray(parsed)) return parsed as readonly Toleration[]; // Invalid entries match no toleration.
  } catch {
    // Reported below, like a value that is not a list.
  }
  throw admissionForbidden(
    request,
    `annotation ${annotation} of its namespace is no list of tolerations`,
  );
}
