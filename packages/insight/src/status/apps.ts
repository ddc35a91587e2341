/** Groups workloads and their addresses into apps. Pure. */
import type { KubeObject, Stored } from "@sagong/api";
import type { DaemonSet, Deployment } from "@sagong/api/gen/apps-v1";
import type { Service } from "@sagong/api/gen/core-v1";
import type { HTTPRoute } from "@sagong/api/gen/gateway-v1";
import type { Ingress } from "@sagong/api/gen/networking-v1";
import { findInternalAnnotation } from "@sagong/api/kinds";
import { compareText } from "@sagong/base";
import { type ObjectState, stateRank } from "../state/row-state.ts";
import type { AnswerSubject } from "../why/answer.ts";
import { ingressUrl, type LocalPorts } from "./ingress-urls.ts";
import { stateOf } from "./object-state.ts";
import type { ProjectRelease } from "./releases.ts";
import { verdictKey, type Verdicts } from "./verdicts.ts";

/** The objects of a namespace, or those of one Helm release in it. */
export interface App {
  readonly name: string;
  readonly namespace: string;
  /** The worst state of its objects. */
  readonly state: ObjectState;
  readonly pods: PodCount;
  readonly workloads: readonly (AnswerSubject & { readonly state: ObjectState })[];
  /** Each with the ingress, route or service that has it. */
  readonly addresses: readonly { readonly text: string; readonly subject: AnswerSubject }[];
  /** The newest release of `sagong deploy` that has succeeded. */
  readonly release?: Pick<ProjectRelease, "number" | "author" | "commit" | "startedAt"> | undefined;
  /** Name and version of the Helm chart. */
  readonly chart?: string | undefined;
}

export interface PodCount {
  readonly ready: number;
  readonly wanted: number;
}

export interface TypedObject {
  readonly type: string;
  readonly object: Stored;
}

/** The ports of the cluster that answer at localhost. */
export interface Localhost {
  readonly ports: LocalPorts;
  /** If true, a service has no other address that the machine reaches. */
  readonly hasNodePorts: boolean;
}

const INSTANCE = "app.kubernetes.io/instance";
const CHART = "helm.sh/chart";
const WORKLOADS: ReadonlySet<unknown> = new Set([
  "Deployment",
  "StatefulSet",
  "DaemonSet",
  "CronJob",
]);

/** Apps with problems come first. */
export function groupApps(
  objects: readonly TypedObject[],
  releases: readonly ProjectRelease[],
  verdicts: Verdicts,
  localhost: Localhost,
): readonly App[] {
  const groups = Map.groupBy(
    objects,
    ({ object }) => `${object.metadata.namespace} ${appName(object)}`,
  );
  return [...groups.values()]
    .flatMap((members) => describeApp(members, releases, verdicts, localhost) ?? [])
    .toSorted((a, b) => stateRank(a.state) - stateRank(b.state) || compareText(a.name, b.name));
}

function appName({ metadata: { labels = {}, namespace = "" } }: KubeObject): string {
  return (labels[CHART] === undefined ? undefined : labels[INSTANCE]) ?? namespace;
}

/** Undefined without a workload. */
function describeApp(
  objects: readonly TypedObject[],
  releases: readonly ProjectRelease[],
  verdicts: Verdicts,
  localhost: Localhost,
): App | undefined {
  const members = objects.map(({ type, object }) => {
    const subject = { type, namespace: object.metadata.namespace, name: object.metadata.name };
    const state = verdicts.get(type)?.get(verdictKey(subject)) ?? stateOf(object) ?? "healthy";
    return { object, subject, state };
  });
  const workloads = members.filter(({ object }) => WORKLOADS.has(object.kind));
  const first = workloads[0]?.object;
  if (!first) return undefined;
  const { namespace = "", labels } = first.metadata;
  const counts = workloads.map(({ object }) => countPods(object));
  const found = releases.find((one) => one.namespace === namespace && one.state === "succeeded");
  const isStopped = workloads.every(({ state }) => state === "suspended");
  const worst = members
    .map(({ state }) => state)
    .toSorted((a, b) => stateRank(a) - stateRank(b))[0];
  return {
    name: appName(first),
    namespace,
    state:
      worst === "failing" || worst === "progressing" ? worst : isStopped ? "suspended" : "healthy",
    pods: {
      ready: counts.reduce((sum, { ready }) => sum + ready, 0),
      wanted: counts.reduce((sum, { wanted }) => sum + wanted, 0),
    },
    workloads: workloads.map(({ subject, state }) => ({ ...subject, state })),
    addresses: members.flatMap(({ object, subject }) =>
      [...new Set(addressesOf(object, localhost))].map((text) => ({ text, subject })),
    ),
    release: found && {
      number: found.number,
      author: found.author,
      commit: found.commit,
      startedAt: found.startedAt,
    },
    chart: labels?.[CHART],
  };
}

// In the next two functions, the kind determines the type.

function countPods(object: KubeObject): PodCount {
  if (object.kind === "CronJob") return { ready: 0, wanted: 0 };
  if (object.kind === "DaemonSet") {
    const { numberReady = 0, desiredNumberScheduled = 0 } = (object as DaemonSet).status ?? {};
    return { ready: numberReady, wanted: desiredNumberScheduled };
  }
  const { spec, status } = object as Deployment;
  const wanted = spec?.replicas ?? 1;
  return { ready: Math.min(status?.readyReplicas ?? 0, wanted), wanted };
}

function addressesOf(object: KubeObject, localhost: Localhost): readonly string[] {
  if (object.kind === "HTTPRoute") return (object as HTTPRoute).spec?.hostnames ?? [];
  if (object.kind === "Ingress") {
    const ingress = object as Ingress;
    const hosts = (ingress.spec?.rules ?? []).flatMap(({ host }) => host ?? []);
    return hosts.map((host) => ingressUrl(ingress, host, localhost.ports));
  }
  if (object.kind !== "Service") return [];
  const { spec, status } = object as Service;
  const [{ ip, hostname } = {}] = status?.loadBalancer?.ingress ?? [];
  const host = hostname ?? (ip?.includes(":") ? `[${ip}]` : ip);
  // Only the user knows the address at which a node is reached.
  return (spec?.ports ?? []).flatMap(({ port, nodePort }) => {
    if (host !== undefined && !localhost.hasNodePorts) return `${host}:${port}`;
    if (!nodePort || findInternalAnnotation(object)) return [];
    return localhost.hasNodePorts ? `localhost:${nodePort}` : `node port ${nodePort}`;
  });
}
