/**
 * Cluster data for explanations. An explanation may request any data at any time. Missing data is
 * recorded as an open question. The caller reads it and runs the explanation again. Explanations
 * therefore need no I/O, and only relevant data is read. Pure.
 */
import {
  EVENTS,
  type KubeObject,
  NODES,
  type ObjectKey,
  type Resource,
  SECRETS,
  type Stored,
} from "@sagong/api";
import type { Event, Node } from "@sagong/api/gen/core-v1";
import type { PathExpressionCompiler } from "@sagong/api/kinds";
import type { LabelSelector } from "@sagong/api/gen/meta-v1";
import { selectorText } from "@sagong/api/selectors";
import { formatCount } from "@sagong/base";
import type { Plugins } from "@sagong/scheduler/framework";
import {
  controlledBy,
  createLookup,
  inNamespace,
  selectByLabels,
  withName,
} from "./object-index.ts";
import type { LoggedError } from "./logs/error-tally.ts";
import {
  type ContainerLog,
  type Listener,
  type ListFilter,
  type LogSearch,
  type NodeHeadroom,
  type PastChange,
  type PastEdit,
  type PodLocation,
  type Question,
  questionKey,
  questionText,
  type Reply,
} from "./questions.ts";

export interface CertificateDetails {
  /** Subject alternative names. Clients accept the certificate only for these. */
  readonly hosts: readonly string[];
  readonly commonName: string | undefined;
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
  readonly hasMatchingKey: boolean;
}

export interface FactsContext {
  readonly nowMs: number;
  /**
   * Plugins of the cluster's scheduler by scheduler name. Undefined if its configuration is
   * unknown.
   */
  readonly profiles?: ReadonlyMap<string, Plugins> | undefined;
  /** Resources that the server can list. */
  readonly resources?: readonly Resource[];
  /** Whether the objects are those of a fork, in which no cron job comes due. */
  readonly isPrediction?: boolean;
  /** Whether the API server is not Sagong's. It then has no history and no undo. */
  readonly isForeign?: boolean;
  /** Whether the logs of running containers are searched without a suspicion. */
  readonly searchesLogs?: boolean;
  /** Whether `Answer.nodes` may have only some nodes of a large cluster. */
  readonly samplesNodes?: boolean;
  readonly compilePath?: PathExpressionCompiler | undefined;
  /** Reads the Base64 data of a TLS secret. Without it, certificates are not checked. */
  readonly inspectCertificate?: CertificateInspector | undefined;
}

export type CertificateInspector = (cert: string, key: string) => CertificateDetails | undefined;

/** Maximum number of pods whose nodes are asked for listeners during a survey. */
const MAX_SURVEYED_LISTENERS = 100;
/** Maximum number of logs that one explanation or survey searches. */
const MAX_SEARCHED_LOGS = 24;

export class Facts {
  readonly nowMs: number;
  readonly profiles: FactsContext["profiles"];
  /** Resources that the server can list. */
  readonly resources: readonly Resource[];
  readonly isPrediction: boolean;
  readonly isForeign: boolean;
  readonly searchesLogs: boolean;
  readonly samplesNodes: boolean;
  readonly inspectCertificate: FactsContext["inspectCertificate"];
  readonly #compilePath: FactsContext["compilePath"];
  #lacksPathCompiler = false;
  readonly #replies: ReadonlyMap<string, Reply>;
  readonly #open = new Map<string, Question>();
  #survey:
    | {
        readonly namespace: string | undefined;
        readonly askedPods: Map<string, boolean>;
        readonly unchecked: Set<string>;
      }
    | undefined;
  #unchecked = new Set<string>();
  readonly #refusedLists = new Set<string>();
  readonly #searchedLogs = new Set<string>();

  constructor(
    replies: ReadonlyMap<string, Reply>,
    {
      nowMs,
      profiles,
      resources = [],
      compilePath,
      inspectCertificate,
      isPrediction = false,
      isForeign = false,
      searchesLogs = false,
      samplesNodes = false,
    }: FactsContext,
  ) {
    this.#replies = replies;
    this.profiles = profiles;
    this.nowMs = nowMs;
    this.isPrediction = isPrediction;
    this.isForeign = isForeign;
    this.searchesLogs = searchesLogs;
    this.samplesNodes = samplesNodes;
    this.resources = resources;
    this.#compilePath = compilePath;
    this.inspectCertificate = inspectCertificate;
  }

  /** Unanswered questions by their keys. */
  get open(): ReadonlyMap<string, Question> {
    return this.#open;
  }

  /** Whether the explanation must run again with `compilePath`. */
  get lacksPathCompiler(): boolean {
    return this.#lacksPathCompiler;
  }

  /** The compiler for expressions in the paths of ingresses. Undefined if it is not loaded yet. */
  requestPathCompiler(): PathExpressionCompiler | undefined {
    this.#lacksPathCompiler = !this.#compilePath;
    return this.#compilePath;
  }

  /** Whether all objects are being explained. Rules then avoid requests for healthy objects. */
  get isSurvey(): boolean {
    return this.#survey !== undefined;
  }

  /** Runs `judge` so that each kind is listed once, instead of reading objects one by one. */
  survey<T>(namespace: string | undefined, judge: () => T): T {
    const askedPods = new Map<string, boolean>();
    this.#survey = { namespace, askedPods, unchecked: this.#unchecked };
    const result = judge();
    const more = askedPods.size - MAX_SURVEYED_LISTENERS;
    if (more > 0)
      this.noteUnchecked(
        `the open ports of ${formatCount(more, "more pod")}; choose a namespace or service`,
      );
    this.#survey = undefined;
    return result;
  }

  /** Runs `judge`, and also returns what it could not check. */
  trackUnchecked<T>(judge: () => T): { readonly result: T; readonly unchecked: readonly string[] } {
    const outer = this.#unchecked;
    this.#unchecked = new Set();
    try {
      return { result: judge(), unchecked: [...this.#unchecked] };
    } finally {
      this.#unchecked = outer;
    }
  }

  /** Records something that matters but cannot be checked. Refused reads are recorded anyway. */
  noteUnchecked(phrase: string): void {
    this.#unchecked.add(phrase);
  }

  /** Whether the server has a resource. True if its resources are unknown. */
  isServed({ group, resource }: Resource): boolean {
    const { resources } = this;
    return (
      resources.length === 0 ||
      resources.some((one) => one.resource === resource && one.group === group)
    );
  }

  /** The objects of a resource. Undefined if they are unknown. */
  list<T extends KubeObject>(
    resource: Resource<T>,
    namespace?: string,
    filter: ListFilter = {},
  ): readonly Stored<T>[] | undefined {
    const whole = { kind: "list", resource, namespace } as const;
    // A fork has its objects in memory, and answers with all of them.
    const question = this.isPrediction ? whole : { ...whole, ...filter };
    const reply = this.#surveyedList(resource, namespace) ?? this.#replyTo(question);
    if (reply?.kind === "refused") this.#refusedLists.add(questionKey(whole));
    return reply?.kind === "objects" ? (reply.items as readonly Stored<T>[]) : undefined; // The reply has this type.
  }

  /** Objects to suggest. A fork lists no secrets on purpose, which leaves nothing unchecked. */
  listForHints(resource: Resource, namespace: string | undefined): readonly Stored[] {
    if (!this.isPrediction) return this.list(resource, namespace) ?? [];
    const reply = this.#ask({ kind: "list", resource, namespace });
    return reply?.kind === "objects" ? (reply.items as readonly Stored[]) : []; // They are from a server.
  }

  /** The objects that a selector matches. The server sends no others. */
  select<T extends KubeObject>(
    resource: Resource<T>,
    namespace: string | undefined,
    selector: LabelSelector | undefined,
  ): readonly Stored<T>[] | undefined {
    const found = this.list(resource, namespace, { labelSelector: selectorText(selector ?? {}) });
    return found && selectByLabels(found, selector);
  }

  /** The objects that a workload controls. Empty if they are unknown. */
  owned<T extends KubeObject>(resource: Resource<T>, owner: KubeObject): readonly Stored<T>[] {
    const { namespace, uid = "" } = owner.metadata;
    // A replication controller has a plain map, which gives no filter.
    const { spec } = owner as { readonly spec?: { readonly selector?: LabelSelector } };
    const labelSelector = selectorText(spec?.selector ?? {});
    return controlledBy(this.list(resource, namespace, { labelSelector }) ?? [], uid);
  }

  /** Whether a rule has asked in vain for these objects, or for some of them. */
  wasListRefused(resource: Resource, namespace: string | undefined): boolean {
    return this.#refusedLists.has(questionKey({ kind: "list", resource, namespace }));
  }

  /** An object, or "absent" if it does not exist. Undefined if this is unknown. */
  find<T extends KubeObject>(
    resource: Resource<T>,
    key: ObjectKey,
  ): Stored<T> | "absent" | undefined {
    const listed = this.#surveyedList(resource, key.namespace);
    const reply = listed ?? this.#replyTo({ kind: "object", resource, key });
    if (reply?.kind !== "objects") return undefined;
    const [found] = listed ? withName(reply.items, key.name) : reply.items;
    return (found as Stored<T> | undefined) ?? "absent"; // The reply contains an object of this resource.
  }

  /** An object. Undefined if it does not exist or is unknown. */
  get<T extends KubeObject>(resource: Resource<T>, key: ObjectKey): Stored<T> | undefined {
    const found = this.find(resource, key);
    return found === "absent" ? undefined : found;
  }

  /** Events about an object, oldest first. */
  events(about: KubeObject): readonly Event[] {
    const reply = this.#replyTo({ kind: "events", about });
    return reply?.kind === "objects" ? (reply.items as readonly Event[]).map(uncombine) : []; // The reply contains events.
  }

  /** The last event with a reason. A survey reads such events once for all objects. */
  lastEvent(about: KubeObject, reason: string): Event | undefined {
    const hasReason = (event: Event): boolean => event.reason === reason;
    if (!this.#survey) return this.events(about).findLast(hasReason);
    const { namespace } = this.#survey;
    const fieldSelector = `reason=${reason}`;
    const reply = this.#replyTo({ kind: "list", resource: EVENTS, namespace, fieldSelector });
    const events = reply?.kind === "objects" ? (reply.items as readonly Event[]) : []; // The reply contains events.
    const last = aboutUid(events, about.metadata.uid ?? "").findLast(hasReason);
    return last && uncombine(last);
  }

  /** Free resources of a node. Undefined if the node does not respond. */
  freeResourcesOf(node: string): NodeHeadroom | undefined {
    const reply = this.#replyTo({ kind: "room", node });
    return reply?.kind === "room" ? reply.room : undefined;
  }

  /** Changes of an object, oldest first. Empty if the server stores no history. */
  changes(resource: Resource, key: ObjectKey): readonly PastChange[] {
    if (this.isForeign && !this.isPrediction) return [];
    const reply = this.#replyTo({ kind: "changes", resource, key });
    return reply?.kind === "changes" ? reply.changes : [];
  }

  /** Changes and deletions of the last day in all namespaces. Empty if the server stores no history. */
  recentEdits(resource: Resource): readonly PastEdit[] {
    if (this.isForeign) return [];
    const reply = this.#replyTo({ kind: "edits", resource });
    return reply?.kind === "edits" ? reply.edits : [];
  }

  /** The last lines of a container's log. */
  log(of: ContainerLog): readonly string[] {
    const reply = this.#replyTo({ kind: "log", of });
    return reply?.kind === "lines" ? reply.lines : [];
  }

  /** The errors in a container's log. The latest comes last. */
  errors(of: LogSearch): readonly LoggedError[] {
    const question = { kind: "errors", of } as const;
    const key = questionKey(question);
    if (of.isWhole || this.#searchedLogs.size < MAX_SEARCHED_LOGS) this.#searchedLogs.add(key);
    if (!this.#searchedLogs.has(key)) {
      this.#noteUnreadable(`the logs of more than ${MAX_SEARCHED_LOGS} containers`);
      return [];
    }
    const reply = this.#replyTo(question);
    if (reply?.kind !== "errors") return [];
    if (reply.gap) this.#noteUnreadable(`the log of pod/${of.pod}: ${reply.gap}`);
    return reply.errors;
  }

  /** Listeners of a pod. Undefined if they are unknown. */
  listeners(of: PodLocation): readonly Listener[] | undefined {
    if (
      this.isForeign &&
      !this.isPrediction &&
      !hasSagongAgent(this.get(NODES, { name: of.node }))
    ) {
      this.#noteUnreadable("the ports on which pods listen: a kubelet does not report them");
      return undefined;
    }
    if (!this.#mayAskNode(`${of.namespace}/${of.pod}`)) return undefined;
    const reply = this.#replyTo({ kind: "listeners", of });
    return reply?.kind === "listeners" ? reply.listeners : undefined;
  }

  /** A survey asks only about the first pods. Repeated questions about one pod count once. */
  #mayAskNode(pod: string): boolean {
    const asked = this.#survey?.askedPods;
    if (asked && !asked.has(pod)) asked.set(pod, asked.size < MAX_SURVEYED_LISTENERS);
    return asked?.get(pod) ?? true;
  }

  /**
   * The objects of a namespace, taken from the list of the whole survey. Undefined if the survey
   * does not cover them, or if that list is refused: the user may still have narrower rights.
   */
  #surveyedList(
    resource: Resource,
    namespace: string | undefined,
  ): Reply | typeof PENDING | undefined {
    // Secrets are read one by one, so that those which no object names stay unread.
    if (!this.#survey || resource === SECRETS) return undefined;
    const scope = resource.namespaced ? this.#survey.namespace : undefined;
    if (scope !== undefined && scope !== namespace) return undefined;
    const reply = this.#ask({ kind: "list", resource, namespace: scope });
    if (!reply) return PENDING;
    if (reply.kind !== "objects") return undefined;
    if (scope !== undefined || namespace === undefined || !resource.namespaced) return reply;
    return { kind: "objects", items: inNamespace(reply.items, namespace) };
  }

  #replyTo(question: Question): Reply | undefined {
    const reply = this.#ask(question);
    if (reply?.kind === "refused") {
      const why = /\bforbidden\b/i.test(reply.why) ? "forbidden" : reply.why;
      const isOfCluster = this.isSurvey && this.#survey?.namespace === undefined;
      this.#noteUnreadable(`${questionText(question, isOfCluster)}: ${why}`);
    }
    return reply;
  }

  /** A survey names it too, because the answers about healthy objects are not shown. */
  #noteUnreadable(phrase: string): void {
    this.noteUnchecked(phrase);
    this.#survey?.unchecked.add(phrase);
  }

  #ask(question: Question): Reply | undefined {
    const key = questionKey(question);
    const reply = this.#replies.get(key);
    if (!reply) this.#open.set(key, question);
    return reply;
  }
}

export function hasSagongAgent(node: Node | undefined): boolean {
  return node?.status?.nodeInfo?.kubeletVersion.includes("sagong") ?? false;
}

/**
 * Prefix of the latest message if an object has many similar events. The rest of the message has
 * the usual form.
 */
const COMBINED = "(combined from similar events): ";

const PENDING = { kind: "pending" } as const;
const aboutUid = createLookup((event) => [(event as Event).involvedObject.uid ?? ""]); // Only used for events.

function uncombine(event: Event): Event {
  const { message } = event;
  return message?.startsWith(COMBINED)
    ? { ...event, message: message.slice(COMBINED.length) }
    : event;
}
