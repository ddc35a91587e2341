/** Calls `explain` for a simulated cluster that consists of a list of objects. */
import {
  apiVersionOf,
  keyOf,
  keyText,
  type KubeObject,
  PODS,
  type Resource,
  type Stored,
} from "@sagong/api";
import type { Event } from "@sagong/api/gen/core-v1";
import type { Answer } from "../answer.ts";
import { explain } from "../explain.ts";
import { Facts, type FactsContext } from "../facts.ts";
import type {
  Listener,
  NodeHeadroom,
  PastChange,
  PastEdit,
  Question,
  Reply,
} from "../questions.ts";
import { ErrorTally } from "../logs/error-tally.ts";

export interface GivenCluster {
  /** Objects with `apiVersion` and `kind`. The first one is explained. */
  readonly objects: readonly KubeObject[];
  /** Log of every container. */
  readonly log?: readonly string[];
  /** Changes by object name. */
  readonly changes?: Readonly<Record<string, readonly PastChange[]>>;
  /** Free resources of every node. */
  readonly room?: NodeHeadroom;
  /** Listeners of every pod. */
  readonly listeners?: readonly Listener[];
  /** Listeners of single pods by their names. */
  readonly listenersByPod?: Readonly<Record<string, readonly Listener[]>>;
  readonly samplesNodes?: boolean;
  readonly isForeign?: boolean;
  readonly searchesLogs?: boolean;
  readonly edits?: readonly PastEdit[];
  readonly resources?: readonly Resource[];
  readonly profiles?: FactsContext["profiles"];
  readonly inspectCertificate?: FactsContext["inspectCertificate"];
  /** Resources that the user may not read. */
  readonly forbidden?: readonly Resource[];
}

export const NOW = "2026-01-01T00:10:00Z";

/** Explains the first object. The subjects are left out, because they only repeat `about`. */
export function explainFirstObject(resource: Resource, cluster: GivenCluster): Answer {
  const [object] = cluster.objects;
  if (!object) throw new Error("expected an object to ask about");
  // Tests give only the fields that the answer needs.
  return withoutSubjects(
    judgeCluster(cluster, (facts) => explain(facts, resource, object as Stored)),
  );
}

/** Runs `judge` until it has all data. The keys of its questions are added to `replies`. */
export function judgeCluster<T>(
  cluster: GivenCluster,
  judge: (facts: Facts) => T,
  replies: Map<string, Reply> = new Map(),
): T {
  const context = { ...cluster, nowMs: Date.parse(NOW) };
  for (;;) {
    const facts = new Facts(replies, { ...context, samplesNodes: cluster.samplesNodes ?? false });
    const result = judge(facts);
    if (facts.open.size === 0) return result;
    for (const [name, question] of facts.open) replies.set(name, reply(question, cluster));
  }
}

function withoutSubjects({ subject: _subject, causes, ...answer }: Answer): Answer {
  return causes ? { ...answer, causes: causes.map(withoutSubjects) } : answer;
}

export function explainGivenPod(objects: readonly KubeObject[], log?: readonly string[]): Answer {
  const typed = objects.map((object) => ({ apiVersion: "v1", kind: "Pod", ...object }));
  return explainFirstObject(PODS, { objects: typed, ...(log ? { log } : {}) });
}

function reply(
  question: Question,
  {
    objects,
    log = [],
    listeners,
    listenersByPod,
    edits = [],
    changes = {},
    room,
    forbidden = [],
  }: GivenCluster,
): Reply {
  if (question.kind === "log") return { kind: "lines", lines: log };
  if (question.kind === "errors") {
    const tally = new ErrorTally(question.of.keepsAll);
    for (const line of log.slice(-question.of.tailLines)) tally.add(line);
    return { kind: "errors", errors: tally.errors };
  }
  if (question.kind === "listeners")
    return { kind: "listeners", listeners: listenersByPod?.[question.of.pod] ?? listeners };
  if (question.kind === "edits")
    return {
      kind: "edits",
      edits: edits.filter(({ before }) => before.kind === question.resource.kind),
    };
  if (question.kind === "room") return { kind: "room", room };
  if (question.kind === "changes") {
    return { kind: "changes", changes: changes[question.key.name] ?? [] };
  }
  if (question.kind === "events") {
    const { name } = question.about.metadata;
    const events = objects.filter((one): one is Event => one.kind === "Event");
    return {
      kind: "objects",
      items: events.filter(({ involvedObject }) => involvedObject.name === name),
    };
  }
  const { resource } = question;
  if (forbidden.includes(resource)) return { kind: "refused", why: "it is forbidden" };
  const all = objects.filter(
    ({ apiVersion, kind }) => apiVersion === apiVersionOf(resource) && kind === resource.kind,
  );
  const items = all.filter(({ metadata }) =>
    question.kind === "object"
      ? keyText(keyOf({ metadata })) === keyText(question.key)
      : question.namespace === undefined || metadata.namespace === question.namespace,
  );
  return { kind: "objects", items };
}
