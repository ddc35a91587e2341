/** Questions of an explanation to a cluster, and the replies. Pure. */
import {
  keyText,
  type KubeObject,
  type ObjectKey,
  qualifiedResource,
  type Resource,
  type Stored,
} from "@sagong/api";
import type { FieldChange } from "@sagong/api/patch";
import type { ChangeSource } from "./answer.ts";
import type { LoggedError } from "./logs/error-tally.ts";

/** Selectors only save work: a reply may also contain other objects. */
export interface ListFilter {
  readonly fieldSelector?: string;
  readonly labelSelector?: string;
  /** Whether names and labels are enough. */
  readonly onlyLabels?: boolean;
}

export type Question =
  /** A list of secrets has only their metadata. */
  | (ListFilter & {
      readonly kind: "list";
      readonly resource: Resource;
      /** Namespace of the objects. Default: all namespaces. */
      readonly namespace?: string | undefined;
    })
  | { readonly kind: "object"; readonly resource: Resource; readonly key: ObjectKey }
  | { readonly kind: "events"; readonly about: KubeObject }
  | { readonly kind: "log"; readonly of: ContainerLog }
  | { readonly kind: "errors"; readonly of: LogSearch }
  /** Free resources of a machine, reported by its kubelet. */
  | { readonly kind: "room"; readonly node: string }
  /** Earlier versions of an object. Only Sagong's API server stores them. */
  | { readonly kind: "changes"; readonly resource: Resource; readonly key: ObjectKey }
  /** Recent changes and deletions of all objects of a resource. Only Sagong's API server stores them. */
  | { readonly kind: "edits"; readonly resource: Resource }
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
  /** Undefined for Sagong's history. */
  readonly source?: ChangeSource;
  /** Revision of the store, or 0 with a `source`. */
  readonly revision: number;
  /** The number of a new template, as in `kubectl rollout history`. */
  readonly rollout?: number;
  readonly ms: number;
  readonly author: string;
  readonly what: "created" | "changed" | "deleted";
  readonly fields: readonly FieldChange[];
  /** The object before the change. It has the values of a secret, so no answer may show it. */
  readonly before?: KubeObject | undefined;
}

/** The revision of a change that is only predicted. */
export const PLANNED = 0;

/** A change or deletion that a person or a program has made. */
export interface PastEdit extends Pick<PastChange, "author" | "ms" | "revision"> {
  readonly before: Stored;
  /** Undefined if the object was deleted. */
  readonly after: Stored | undefined;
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
  /** The runs in order of preference. The first non-empty log is used. */
  readonly runs: readonly LogRun[];
}

/** A search for errors in the log of a container's current run. */
export interface LogSearch extends Omit<ContainerLog, "runs"> {
  readonly tailLines: number;
  readonly limitBytes: number;
  /** Whether the lines before the tail count as unchecked. */
  readonly isWhole?: boolean;
  /** Whether all kinds of lines are collected, and not only errors. */
  readonly keepsAll?: boolean;
}

/** Reply to a question. `refused`: the server denies access or does not have this kind. */
export type Reply =
  | { readonly kind: "objects"; readonly items: readonly KubeObject[] }
  /** `gap` says why the log was not read completely. */
  | {
      readonly kind: "errors";
      readonly errors: readonly LoggedError[];
      readonly gap?: string | undefined;
    }
  | { readonly kind: "lines"; readonly lines: readonly string[] }
  | { readonly kind: "changes"; readonly changes: readonly PastChange[] }
  | { readonly kind: "edits"; readonly edits: readonly PastEdit[] }
  | { readonly kind: "room"; readonly room: NodeHeadroom | undefined }
  /** Undefined if the node cannot report listeners. */
  | { readonly kind: "listeners"; readonly listeners: readonly Listener[] | undefined }
  | { readonly kind: "refused"; readonly why: string };

/** A survey of the cluster would otherwise repeat the text for each namespace. */
export function questionText(question: Question, isOfCluster: boolean): string {
  if (question.kind === "events") return "events";
  if (question.kind === "log") return "logs";
  if (question.kind === "listeners") return "the ports on which pods listen";
  if (question.kind === "changes") return `the history of ${question.resource.resource}`;
  if (question.kind !== "list" && question.kind !== "object") return `the ${questionKey(question)}`;
  const { namespace } = question.kind === "list" ? question : question.key;
  return `the ${question.resource.resource}${namespace === undefined || isOfCluster ? "" : ` of ${namespace}`}`;
}

/** Readable key of a question. Equal questions have the same key. */
export function questionKey(question: Question): string {
  switch (question.kind) {
    case "list": {
      const { resource, namespace = "all namespaces", fieldSelector, labelSelector } = question;
      const filter = [fieldSelector, labelSelector, question.onlyLabels && "only labels"]
        .filter(Boolean)
        .join(" and ");
      return `${qualifiedResource(resource)} in ${namespace}${filter && ` with ${filter}`}`;
    }
    case "object":
      return `${qualifiedResource(question.resource)} ${keyText(question.key)}`;
    case "room":
      return `room of node ${question.node}`;
    case "changes":
      return `history of ${qualifiedResource(question.resource)} ${keyText(question.key)}`;
    case "edits":
      return `recent changes of ${qualifiedResource(question.resource)}`;
    case "events": {
      const { kind = "", metadata } = question.about;
      return `events of ${kind} ${metadata.namespace ?? ""}/${metadata.name ?? ""} ${metadata.uid ?? ""}`;
    }
    case "log": {
      const { namespace, pod, container, runs } = question.of;
      return `log of ${namespace}/${pod}/${container}: ${runs.join(", ")}`;
    }
    case "errors": {
      const { namespace, pod, container, tailLines, keepsAll } = question.of;
      return `${keepsAll ? "kinds of the " : ""}last ${tailLines} log lines of ${namespace}/${pod}/${container}`;
    }
    case "listeners":
      return `ports of ${question.of.namespace}/${question.of.pod}`;
  }
}
