/**
 * PodNodeSelector: restricts the pods of a namespace to certain nodes, according to an annotation
 * or the configuration. May add to `spec.nodeSelector`.
 */
import type { Pod } from "@sagong/api/gen/core-v1";
import type { AdmissionPlugin } from "./admission.ts";
import { readNamespace } from "./read-namespace.ts";
import { admissionForbidden } from "./admission-forbidden.ts";
import { AdmissionSettingsError } from "./settings-error.ts";

const ANNOTATION = "scheduler.alpha.kubernetes.io/node-selector";
const FOR_ALL = "clusterDefaultNodeSelector";

type Selector = Readonly<Record<string, string>>;

/** Throws `AdmissionSettingsError`. */
export function podNodeSelector(configuration: unknown): AdmissionPlugin {
  const { podNodeSelectorPluginConfig: given = {} } = Object(configuration ?? {}) as {
    readonly podNodeSelectorPluginConfig?: Readonly<Record<string, unknown>>;
  };
  const selectors = new Map(
    Object.entries(given).map(([name, text]) => {
      const selector = typeof text === "string" ? selectorOf(text) : undefined;
      if (selector) return [name, selector];
      const at = `PodNodeSelector: podNodeSelectorPluginConfig.${name}`;
      throw new AdmissionSettingsError(`${at}: expected key=value,…`);
    }),
  );
  return {
    name: "PodNodeSelector",
    operations: ["create"],
    resources: ["pods"],
    admit: async (request, reader) => {
      const pod = request.object as Pod; // The plug-in runs only for this resource.
      const { namespace: name = "" } = pod.metadata;
      const said = (await readNamespace(name, reader))?.metadata.annotations?.[ANNOTATION];
      const demanded = said === undefined ? selectors.get(FOR_ALL) : selectorOf(said);
      if (said !== undefined && !demanded)
        throw admissionForbidden(
          request,
          `annotation ${ANNOTATION} of its namespace is no list of key=value`,
        );
      const own: Selector = pod.spec?.nodeSelector ?? {};
      const entries = Object.entries(demanded ?? {});
      if (entries.some(([key, value]) => own[key] !== undefined && own[key] !== value)) {
        const why = "pod node label selector conflicts with its namespace node label selector";
        throw admissionForbidden(request, why);
      }
      const nodeSelector = { ...demanded, ...own };
      const allowed = selectors.get(name);
      if (allowed && Object.entries(nodeSelector).some(([key, value]) => allowed[key] !== value)) {
        const why = "pod node label selector labels conflict with its namespace whitelist";
        throw admissionForbidden(request, why);
      }
      return { ...pod, spec: { containers: [], ...pod.spec, nodeSelector } };
    },
  };
}

/** Parses a selector; undefined if it is invalid. */
function selectorOf(text: string): Selector | undefined {
  const parts = text.split(",").filter((part) => part.trim() !== "");
  const pairs = parts.map((part) => part.split("=").map((word) => word.trim()));
  if (pairs.some(({ length }) => length !== 2)) return undefined;
  return Object.fromEntries(pairs.map(([key = "", value = ""]) => [key, value]));
}
