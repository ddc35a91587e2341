/**
 * Answers the questions of `why` about a fork. Objects that were not copied are read from the
 * original cluster.
 */
import {
  CONFIG_MAPS,
  ENDPOINT_SLICES,
  EVENTS,
  HORIZONTAL_POD_AUTOSCALERS,
  ifFound,
  keyText,
  type KubeObject,
  NAMESPACES,
  NODES,
  PODS,
  type Resource,
  ROOT_CA_NAME,
} from "@sagong/api";
import type { HorizontalPodAutoscaler } from "@sagong/api/gen/autoscaling-v2";
import type { ConfigMap } from "@sagong/api/gen/core-v1";
import type { EndpointSlice } from "@sagong/api/gen/discovery-v1";
import type { FieldChange } from "@sagong/api/patch";
import { objectEvents } from "@sagong/client/objects";
import { type PastChange, PLANNED, type Question, type Reply } from "../why/questions.ts";
import { inNamespace } from "../why/object-index.ts";
import type { AssumedListeners } from "./assumed-listeners.ts";
import type { ClusterFork } from "./cluster-fork.ts";
import {
  type ClusterCopy,
  copiedItems,
  findCopied,
  isConfiguration,
  isSameResource,
} from "./copy-cluster.ts";
import type { NarrowCopy } from "./narrow-copy.ts";

export interface ForkSources {
  readonly copy: NarrowCopy;
  readonly fork: ClusterFork;
  readonly listeners: AssumedListeners;
  readonly readOriginal: (question: Question) => Promise<Reply>;
}

type ObjectQuestion = Extract<Question, { readonly kind: "list" | "object" }>;

/** The config map that every pod uses. Every namespace gets it, including new ones. */
const ROOT_CA: ConfigMap = { metadata: { name: ROOT_CA_NAME }, data: { "ca.crt": "" } };
/** The complaints of autoscalers in a fork, which has no metrics. */
const NO_METRICS = /unable to (?:fetch|get) .*metric/;

export async function readFork(sources: ForkSources, question: Question): Promise<Reply> {
  const { fork, listeners } = sources;
  switch (question.kind) {
    case "list":
    case "object":
      return readObjects(sources, question);
    case "events":
      return { kind: "objects", items: await objectEvents({ calls: fork.client }, question.about) };
    case "listeners": {
      const { namespace, pod: name } = question.of;
      const pod = fork.pods.get(keyText({ namespace, name }));
      if (findCopied(sources.copy.aside, PODS, { namespace, name }))
        return sources.readOriginal(question);
      return { kind: "listeners", listeners: pod && (await listeners.listenersOf(pod)) };
    }
    case "room":
      return { kind: "room", room: undefined };
    case "changes":
      return { kind: "changes", changes: await readConfigurationChanges(sources, question) };
    default:
      return { kind: "lines", lines: [] };
  }
}

/** The real history of a config map or secret, and then the planned change. Running pods miss both. */
async function readConfigurationChanges(
  { copy, fork, readOriginal }: ForkSources,
  question: Extract<Question, { readonly kind: "changes" }>,
): Promise<readonly PastChange[]> {
  const { resource, key } = question;
  if (!isConfiguration(resource)) return [];
  const reply = await readOriginal(question);
  const earlier = reply.kind === "changes" ? reply.changes : [];
  const before: ConfigMap | undefined = findCopied(copy, resource, key);
  const after: ConfigMap | undefined = await ifFound(fork.client.get(resource, key));
  if (!before || !after) return earlier;
  const fields = Object.keys({ ...before.data, ...after.data })
    .filter((name) => before.data?.[name] !== after.data?.[name])
    .map((name): FieldChange => ({ field: `data.${name}`, isHidden: true }));
  const planned = { revision: PLANNED, ms: copy.wallMs, author: "this change", fields, before };
  return fields.length === 0 ? earlier : [...earlier, { ...planned, what: "changed" }];
}

async function readObjects(sources: ForkSources, question: ObjectQuestion): Promise<Reply> {
  const { copy, fork, readOriginal } = sources;
  const { resource } = question;
  const isCopied = isInCopy(copy, question);
  if (question.kind === "list") {
    if (!isCopied && isConfiguration(resource)) return NOT_COPIED;
    if (!isCopied)
      return copy.unseen.includes(resource.resource) ? NOT_COPIED : readOriginal(question);
    const { namespace } = question;
    const { items } = await fork.client.list(resource, { namespace });
    const aside = copiedItems(copy.aside, resource);
    const others = namespace === undefined ? aside : inNamespace(aside, namespace);
    // A pod on an unknown node gets no endpoint, so an empty slice proves nothing.
    if (isSameResource(resource, ENDPOINT_SLICES) && copy.unseen.includes(NODES.resource))
      return replyWith(resource, [...items, ...others].filter(hasEndpoints));
    const isWithoutCa = isSameResource(resource, CONFIG_MAPS) && !fork.publishesRootCa;
    return isWithoutCa ? NOT_COPIED : replyWith(resource, [...items, ...others]);
  }
  if (isSameResource(resource, CONFIG_MAPS) && question.key.name === ROOT_CA_NAME)
    return { kind: "objects", items: [ROOT_CA] };
  // A user who may not list namespaces may still read one.
  if (!isCopied && isSameResource(resource, NAMESPACES)) return readOriginal(question);
  if (!isCopied && !isConfiguration(resource))
    return copy.unseen.includes(resource.resource) ? NOT_COPIED : readOriginal(question);
  const found =
    findCopied(copy.aside, resource, question.key) ??
    (await ifFound(fork.client.get(resource, question.key)));
  if (found) return replyWith(resource, [found]);
  const isAbsent = isCopied || findCopied(copy, resource, question.key);
  return isAbsent ? replyWith(resource, []) : readOriginal(question);
}

const NOT_COPIED: Reply = { kind: "refused", why: "it could not be copied" };

function isInCopy({ objects, unseen }: ClusterCopy, question: ObjectQuestion): boolean {
  const { resource } = question;
  if (isSameResource(resource, EVENTS)) return true;
  const copied = objects.find((one) => isSameResource(one.resource, resource));
  if (!copied || unseen.includes(resource.resource)) return false;
  const { namespace } = question.kind === "list" ? question : question.key;
  if (!copied.namespaces) return true;
  // A part of the workloads is worth explaining. A part of the secrets would hide existing ones.
  return namespace === undefined
    ? !isConfiguration(resource)
    : copied.namespaces.includes(namespace);
}

function hasEndpoints({ endpoints }: Partial<EndpointSlice>): boolean {
  return Boolean(endpoints?.length);
}

function replyWith(resource: Resource, items: readonly KubeObject[]): Reply {
  const isAutoscaler = isSameResource(resource, HORIZONTAL_POD_AUTOSCALERS);
  return { kind: "objects", items: isAutoscaler ? items.map(withoutMissingMetrics) : items };
}

function withoutMissingMetrics(autoscaler: HorizontalPodAutoscaler): HorizontalPodAutoscaler {
  const { status } = autoscaler;
  if (!status?.conditions) return autoscaler;
  const conditions = status.conditions.filter(({ message = "" }) => !NO_METRICS.test(message));
  return { ...autoscaler, status: { ...status, conditions } };
}
