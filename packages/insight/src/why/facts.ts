/**
 * Cluster data for explanations. An explanation may request any data at any time. Missing data is
 * recorded as an open question. The caller reads it and runs the explanation again. Explanations
 * therefore need no I/O, and only relevant data is read. Pure.
 */
import {
  keyText,
  type KubeObject,
  type ObjectKey,
  qualifiedResource,
  type Resource,
  type Stored,
} from "@sagong/api";
import type { Event } from "@sagong/api/gen/core-v1";
import type { PathExpressionCompiler } from "@sagong/api/kinds";
import type { FieldChange } from "@sagong/api/patch";
import type { Plugins } from "@sagong/scheduler/framework";

export type Question =
  | {
      readonly kind: "list";
      readonly resource: Resource;
      /** Namespace of the objects. Default: all namespaces. */
      readonly namespace?: string | undefined;
    }
  | { readonly kind: "object"; readonly resource: Resource; readonly key: ObjectKey }
  | { readonly kind: "events"; readonly about: KubeObject }
  | { readonly kind: "log"; readonly of: ContainerLog }
  /** Free resources of a machine, reported by its kubelet. */
  | { readonly kind: "room"; readonly node: string }
  /** Earlier versions of an object. Only Sagong's API server stores them. */
  | { readonly kind: "changes"; readonly resource: Resource; readonly key: ObjectKey }
  /** Listeners of a running pod, reported by its node. */
  | { readonly kind: "listeners"; readonly of: PodLocation };

/** Free resources of a machine, and the usage of its pods. */
export interface NodeHeadroom {
  /** Values by the kubelet's signals, for example `nodefs.available`. */
  readonly signals: Readonly<Partial<Record<string, HeadroomSignal>>>;
  readonly pods: readonly PodUsage[];
}

export interface HeadroomSignal {
  readonly available: number;
  readonly capacity: number;
  /** Eviction threshold. Undefined if the kubelet does not report it. */
  readonly threshold?: number | undefined;
}

export interface PodUsage {
  readonly namespace: string;
  readonly name: string;
  readonly diskBytes: number;
  readonly memoryBytes: number;
}

/** A change to an object. Status changes are not included. */
export interface PastChange {
  /** Revision of the store. */
  readonly revision: number;
  readonly ms: number;
  readonly author: string;
  readonly what: "created" | "changed" | "deleted";
  readonly fields: readonly FieldChange[];
}

export interface PodLocation {
  readonly node: string;
  readonly namespace: string;
  readonly pod: string;
}

/** A port on which a process of the pod listens. */
export interface Listener {
  readonly protocol: string;
  /** Address of the listener. `0.0.0.0` and `::` mean all addresses. */
  readonly address: string;
  readonly port: number;
  /** Whether the listener may also belong to another program. */
  readonly isPresumed?: boolean;
}

export type LogRun = "current" | "previous";

export interface ContainerLog {
  readonly namespace: string;
  readonly pod: string;
  readonly container: string;
  /** The runs whose logs are tried in order. The first non-empty log is used. */
  readonly runs: readonly LogRun[];
}

/** Reply to a question. `refused`: the server denies access or does not have this kind. */
export type Reply =
  | { readonly kind: "objects"; readonly items: readonly KubeObject[] }
  | { readonly kind: "lines"; readonly lines: readonly string[] }
  | { readonly kind: "changes"; readonly changes: readonly PastChange[] }
  | { readonly kind: "room"; readonly room: NodeHeadroom | undefined }
  /** Undefined if the node cannot report listeners. */
  | { readonly kind: "listeners"; readonly listeners: readonly Listener[] | undefined }
  | { readonly kind: "refused"; readonly why: string };

export interface FactsContext {
  readonly nowMs: number;
  /**
   * Plugins of the cluster's scheduler by scheduler name. Undefined if its configuration is
   * unknown.
   */
  readonly profiles?: ReadonlyMap<string, Plugins> | undefined;
  /** Resources that the server can list. */
  readonly resources?: readonly Resource[];
  readonly compilePath?: PathExpressionCompiler | undefined;
}

export class Facts {
  readonly nowMs: number;
  readonly profiles: FactsContext["profiles"];
  /** Resources that the server can list. */
  readonly resources: readonly Resource[];
  readonly #compilePath: FactsContext["compilePath"];
  #lacksPathCompiler = false;
  readonly #replies: ReadonlyMap<string, Reply>;
  readonly #open = new Map<string, Question>();

  constructor(
    replies: ReadonlyMap<string, Reply>,
    { nowMs, profiles, resources = [], compilePath }: FactsContext,
  ) {
    this.#replies = replies;
    this.profiles = profiles;
    this.nowMs = nowMs;
    this.resources = resources;
    this.#compilePath = compilePath;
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

  /** The objects of a resource. Undefined if they are unknown. */
  list<T extends KubeObject>(
    resource: Resource<T>,
    namespace?: string,
  ): readonly Stored<T>[] | undefined {
    const reply = this.#replyTo({ kind: "list", resource, namespace });
    return reply?.kind === "objects" ? (reply.items as readonly Stored<T>[]) : undefined; // The reply has this type.
  }

  /** An object, or "absent" if it does not exist. Undefined if this is unknown. */
  find<T extends KubeObject>(
    resource: Resource<T>,
    key: ObjectKey,
  ): Stored<T> | "absent" | undefined {
    const reply = this.#replyTo({ kind: "object", resource, key });
    if (reply?.kind !== "objects") return undefined;
    return (reply.items[0] as Stored<T> | undefined) ?? "absent"; // The reply contains an object of this resource.
  }

  /** An object. Undefined if it does not exist or is unknown. */
  get<T extends KubeObject>(resource: Resource<T>, key: ObjectKey): Stored<T> | undefined {
    const found = this.find(resource, key);
    return found === "absent" ? undefined : found;
  }

  /** Events about an object, oldest first. */
  events(about: KubeObject): readonly Event[] {
    const reply = this.#replyTo({ kind: "events", about });
    const events = reply?.kind === "objects" ? (reply.items as readonly Event[]) : []; // The reply contains events.
    return events.map((event) =>
      event.message?.startsWith(COMBINED)
        ? { ...event, message: event.message.slice(COMBINED.length) }
        : event,
    );
  }

  /** Free resources of a node. Undefined if the node does not respond. */
  freeResourcesOf(node: string): NodeHeadroom | undefined {
    const reply = this.#replyTo({ kind: "room", node });
    return reply?.kind === "room" ? reply.room : undefined;
  }

  /** Changes of an object, oldest first. Empty if the server stores no history. */
  changes(resource: Resource, key: ObjectKey): readonly PastChange[] {
    const reply = this.#replyTo({ kind: "changes", resource, key });
    return reply?.kind === "changes" ? reply.changes : [];
  }

  /** The last lines of a container's log. */
  log(of: ContainerLog): readonly string[] {
    const reply = this.#replyTo({ kind: "log", of });
    return reply?.kind === "lines" ? reply.lines : [];
  }

  /** Listeners of a pod. Undefined if they are unknown. */
  listeners(of: PodLocation): readonly Listener[] | undefined {
    const reply = this.#replyTo({ kind: "listeners", of });
    return reply?.kind === "listeners" ? reply.listeners : undefined;
  }

  #replyTo(question: Question): Reply | undefined {
    const key = questionKey(question);
    const reply = this.#replies.get(key);
    if (!reply) this.#open.set(key, question);
    return reply;
  }
}

/**
 * Prefix of the latest message if an object has many similar events. The rest of the message has
 * the usual form.
 */
const COMBINED = "(combined from similar events): ";

/** Readable key of a question. Equal questions have the same key. */
export function questionKey(question: Question): string {
  switch (question.kind) {
    case "list":
      return `${qualifiedResource(question.resource)} in ${question.namespace ?? "all namespaces"}`;
    case "object":
      return `${qualifiedResource(question.resource)} ${keyText(question.key)}`;
    case "room":
      return `room of node ${question.node}`;
    case "changes":
      return `history of ${qualifiedResource(question.resource)} ${keyText(question.key)}`;
    case "events": {
      const { kind = "", metadata } = question.about;
      return `events of ${kind} ${metadata.namespace ?? ""}/${metadata.name ?? ""} ${metadata.uid ?? ""}`;
    }
    case "log": {
      const { namespace, pod, container, runs } = question.of;
      return `log of ${namespace}/${pod}/${container}: ${runs.join(", ")}`;
    }
    case "listeners":
      return `ports of ${question.of.namespace}/${question.of.pod}`;
  }
}
