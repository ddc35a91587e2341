/** Explains why nobody answers at a service. Pure. */
import { PODS, type Stored } from "@sagong/api";
import { ON_DEMAND } from "@sagong/api/extensions";
import type { Pod, Service, ServicePort } from "@sagong/api/gen/core-v1";
import { selectorText } from "@sagong/api/selectors";
import { isReady } from "@sagong/api/types";
import { formatCount } from "@sagong/base";
import {
  type Answer,
  formatList,
  healthyAnswer,
  nameOf,
  problemAnswer,
  withNamespace,
} from "../answer.ts";
import { explainFinalizers } from "../explain-deletion.ts";
import type { Facts } from "../facts.ts";
import { transientAfterChange } from "../unobserved-change.ts";
import { declaredPorts, explainTargetPorts } from "./explain-target-ports.ts";
import { explainWideSelector } from "./explain-wide-selector.ts";
import { isActivePod, selectedWorkloads, slicesOf } from "./service-pods.ts";

export type PodsExplainer = (facts: Facts, pods: readonly Stored<Pod>[]) => readonly Answer[];

export interface EndpointOptions {
  readonly explainPods: PodsExplainer;
  /** The ports that are used. Default: all. */
  readonly ports?: readonly ServicePort[];
  /** Whether somebody needs an answer now. A workload that is scaled to zero is then a problem. */
  readonly isRequest?: boolean;
}

/** The time after which a ready pod must be among the endpoints. */
const PUBLISHED_MS = 60_000;

/** One ready pod is enough to answer. */
export function explainNoEndpoints(
  facts: Facts,
  service: Stored<Service>,
  { explainPods, ports = service.spec?.ports ?? [], isRequest = false }: EndpointOptions,
): Answer {
  const about = nameOf("service", service);
  const { spec, metadata } = service;
  const held = explainFinalizers(facts, { about, object: service });
  if (held) return held;
  if (spec?.type === "ExternalName")
    return healthyAnswer(about, `is an alias of ${spec.externalName ?? ""}`);
  if (Object.keys(spec?.selector ?? {}).length === 0) return explainManualEndpoints(facts, service);
  const matched = facts.select(PODS, metadata.namespace, { matchLabels: spec?.selector ?? {} });
  if (!matched) return healthyAnswer(about, "exists, but its pods cannot be read");
  const staying = matched.filter(isActivePod);
  const ready = staying.filter(isReady);
  const idle =
    staying.length === 0
      ? explainIdleWorkload(facts, service, { isRequest, hasPods: matched.length > 0 })
      : undefined;
  if (idle) return idle;
  if (matched.length === 0)
    return explainSelector(
      about,
      Object.entries(spec?.selector ?? {}),
      facts.list(PODS, metadata.namespace, { onlyLabels: true }) ?? [],
    );
  if (ready.length === 0) {
    return problemAnswer(about, `has ${formatCount(matched.length, "pod")}, but none is ready`, {
      field: "spec.selector",
      causes: explainPods(facts, matched),
    });
  }
  return (
    explainPort(service, ports, ready) ??
    explainWideSelector(facts, { service, ports }, ready) ??
    explainTargetPorts(facts, { service, ports }, ready) ??
    explainStaleEndpoints(facts, service, ready) ??
    healthyAnswer(about, `has ${ready.length} of ${formatCount(staying.length, "pod")} ready`)
  );
}

/** Explains a selector that is correct, but whose workload has no pods. */
function explainIdleWorkload(
  facts: Facts,
  service: Stored<Service>,
  { isRequest, hasPods }: { readonly isRequest: boolean; readonly hasPods: boolean },
): Answer | undefined {
  const { metadata, spec } = service;
  const about = nameOf("service", service);
  const workloads = selectedWorkloads(facts, metadata.namespace, {
    matchLabels: spec?.selector ?? {},
  });
  const workload = workloads.find(({ replicas }) => replicas > 0) ?? workloads[0];
  if (!workload || (hasPods && workload.replicas > 0)) return undefined;
  const target = withNamespace(workload.about, service);
  if (workload.replicas > 0) {
    const cause = problemAnswer(workload.about, "has created no pods", {
      help: [`sagong why ${target}`],
      ...transientAfterChange(facts, workload.object),
    });
    return problemAnswer(about, "has no pods", { field: "spec.selector", causes: [cause] });
  }
  if (metadata.annotations?.[ON_DEMAND] !== undefined)
    return healthyAnswer(about, `has no pods now: the next connection starts ${workload.about}`);
  if (!isRequest)
    return healthyAnswer(about, `has no pods, because ${workload.about} is scaled to zero`);
  const help = [`kubectl scale ${target} --replicas=1`];
  const cause = problemAnswer(workload.about, "is scaled to zero", {
    field: "spec.replicas",
    help,
  });
  return problemAnswer(about, "has no pods", { causes: [cause] });
}

function explainStaleEndpoints(
  facts: Facts,
  service: Stored<Service>,
  ready: readonly Pod[],
): Answer | undefined {
  const readyTime = ready[0]?.status?.conditions?.find(
    ({ type }) => type === "Ready",
  )?.lastTransitionTime;
  const sinceMs = Math.max(
    Date.parse(readyTime ?? ""),
    Date.parse(service.metadata.creationTimestamp ?? ""),
  );
  if (!(facts.nowMs - sinceMs > PUBLISHED_MS)) return undefined;
  const slices = slicesOf(facts, service.metadata) ?? [];
  if (slices.length === 0 || slices.some(({ endpoints }) => (endpoints ?? []).length > 0))
    return undefined;
  return problemAnswer(
    nameOf("service", service),
    "has ready pods, but its endpoint slices list none of them",
    {
      help: ["check that the controller manager is running (in Sagong: sagong controller-manager)"],
    },
  );
}

function explainManualEndpoints(facts: Facts, service: Stored<Service>): Answer {
  const about = nameOf("service", service);
  const slices = slicesOf(facts, service.metadata);
  if (!slices) return healthyAnswer(about, "has no selector, and its addresses cannot be read");
  const count = slices.reduce((sum, { endpoints }) => sum + (endpoints?.length ?? 0), 0);
  if (count > 0) return healthyAnswer(about, `has ${count} manually configured addresses`);
  return problemAnswer(about, "has neither a selector nor manually configured addresses", {
    field: "spec.selector",
    help: ["add a selector, or an EndpointSlice with the label kubernetes.io/service-name"],
  });
}

type SelectorPairs = readonly (readonly [key: string, value: string])[];

/**
 * Explains a selector that matches no pod. Names the label that no pod has, and suggests similar
 * values that exist.
 */
function explainSelector(about: string, selector: SelectorPairs, pods: readonly Pod[]): Answer {
  const text = selectorText({ matchLabels: Object.fromEntries(selector) });
  const [missing] = selector.filter(
    ([key, value]) => !pods.some(({ metadata }) => metadata.labels?.[key] === value),
  );
  const field = missing ? `spec.selector.${missing[0]}` : "spec.selector";
  const none = `selects ${text}, but no pod has ${selector.length > 1 && !missing ? "all of that" : "that"}`;
  if (!missing) return problemAnswer(about, none, { field });
  const [key, value] = missing;
  const values = new Set(pods.flatMap(({ metadata }) => metadata.labels?.[key] ?? []));
  const near = [...values].toSorted(
    (a, b) => commonPrefixLength(b, value) - commonPrefixLength(a, value),
  );
  return problemAnswer(about, none, {
    field,
    help:
      near.length === 0
        ? [`start pods with ${text}`]
        : [`there are pods with ${key}=${formatList(near)}`],
  });
}

function commonPrefixLength(a: string, b: string): number {
  let length = 0;
  while (length < a.length && a[length] === b[length]) length++;
  return length;
}

/** Explains a named target port that no container has. */
function explainPort(
  service: Stored<Service>,
  used: readonly ServicePort[],
  pods: readonly Pod[],
): Answer | undefined {
  const { spec } = service;
  const names = new Set(pods.flatMap((pod) => declaredPorts(pod).map(({ name }) => name)));
  const index = (spec?.ports ?? []).findIndex(
    (one) =>
      used.includes(one) &&
      typeof one.targetPort === "string" &&
      !/^\d+$/.test(one.targetPort) &&
      !names.has(one.targetPort),
  );
  const port = spec?.ports?.[index];
  if (!port) return undefined;
  const known = [...names].filter((name) => name !== undefined);
  return problemAnswer(
    nameOf("service", service),
    `sends port ${port.port} to the port ${port.targetPort ?? ""}, which no container of its pods defines`,
    {
      field: `spec.ports[${index}].targetPort`,
      help: [
        known.length === 0
          ? "use a number as targetPort, or a name in the containers' ports"
          : `use an existing name: ${formatList(known)}`,
      ],
    },
  );
}
