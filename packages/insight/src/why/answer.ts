/**
 * Explains the state of an object: a sentence about it, the deciding field, possible solutions, and
 * the causes.
 */
import type { KubeObject, Stored } from "@sagong/api";
import type { NodeFit } from "./placement/check-placement.ts";
import type { Manager } from "./owners/manager-of.ts";

export interface Answer {
  /**
   * The object that the answer is about, for example `pod/web-1`. If several objects have the same
   * answer, this is the first, and the rest are in `alike`.
   */
  readonly about: string;
  readonly alike?: readonly string[];
  /** Whether the object has no problem. */
  readonly isWell: boolean;
  /** Whether the problem is expected to end without help, such as a pod that is starting. */
  readonly isTransient?: boolean;
  /** Whether somebody has chosen this state, for example by suspending a cron job. */
  readonly isIntended?: boolean;
  /** Whether this remark may point to a problem, such as an address without a service. */
  readonly isDoubt?: boolean;
  /** Time of the change, if this remark only tells the latest change of ready pods. */
  readonly changedAtMs?: number;
  /** Rest of a sentence that begins with the object, for example `is waiting for a node`. */
  readonly text: string;
  /**
   * The field that causes the state. It belongs to `about`, unless the text names another object.
   */
  readonly field?: string;
  /** An object that is needed and does not exist, for example `secret/keys`. */
  readonly missing?: string;
  /** Equal for problems of different objects that have one cause. */
  readonly causeKey?: string;
  /** Exit code of the container whose end the answer reports. */
  readonly exitCode?: number;
  /** The pod that does not serve a Service's port, for example `pod/web-1`. */
  readonly backend?: string;
  /** Possible solutions: commands or conditions. */
  readonly help?: readonly string[];
  /** Original lines from logs or events. */
  readonly evidence?: readonly string[];
  /** Result for each node, if a pod has no node. */
  readonly nodes?: readonly NodeFit[];
  readonly causes?: readonly Answer[];
  /** The change that the answer is about, so that a program can offer to undo it. */
  readonly change?: ReversibleChange;
  /** Whether the answer only reports a change, although it has no `change` to undo. */
  readonly isHistory?: boolean;
  /** Whether nothing proves that this is the cause. A change may just have happened earlier. */
  readonly isGuess?: boolean;
  /**
   * Things that may matter but were not checked, such as `the networkpolicies of shop: forbidden`.
   * Only the outermost answer has this list.
   */
  readonly unchecked?: readonly string[];
  /** The object that `about` names. Undefined if the answer is about something else, such as a URL. */
  readonly subject?: AnswerSubject;
  /** The tool that applies the object, or a pod's workload. Only the outermost answer names it. */
  readonly manager?: Manager;
}

/** Words of `text` that its writers share with the rules that look for them. */
export const VERDICTS = { notStarted: "cannot start", repeating: "keeps" } as const;

export interface AnswerSubject {
  /** Type as for kubectl, for example `deployments.apps`. */
  readonly type: string;
  readonly namespace?: string | undefined;
  readonly name: string;
}

export interface ReversibleChange {
  /** Type as for kubectl, for example `deployments.apps`. */
  readonly type: string;
  readonly namespace?: string | undefined;
  readonly name: string;
  /** Revision of the store after the change. */
  readonly revision: number;
  readonly atMs: number;
  /** Undefined for Sagong's history. Otherwise `revision` is 0, and only `help` can revert it. */
  readonly source?: ChangeSource;
}

/** The trace that shows a change on a server without a history. */
export type ChangeSource = "replicaset" | "controllerrevision" | "helm" | "managedFields";

/**
 * The deepest cause of the first problem, or the answer itself if it has no cause. Guesses do not
 * count.
 */
export function firstCause(answer: Answer): Answer {
  const cause = answer.causes?.find(({ isWell, isGuess }) => !isWell && !isGuess);
  return cause ? firstCause(cause) : answer;
}

/**
 * Whether the answer only reports a change. A problem may name a change, too: "needs secret/keys,
 * which ann deleted".
 */
export function isChange({ change, field, about, isHistory }: Answer): boolean {
  if (isHistory) return true;
  return change !== undefined && field === undefined && about.endsWith(`/${change.name}`);
}

/** The advice of an answer and its causes. The deepest cause comes first, because solving it helps most. */
export function allHelp({ causes = [], help = [] }: Answer): readonly string[] {
  return [...new Set([...causes.flatMap(allHelp), ...help])];
}

/** Removes the advice of an answer and its causes. */
export function withoutHelp({ help: _help, causes, ...answer }: Answer): Answer {
  return causes ? { ...answer, causes: causes.map(withoutHelp) } : answer;
}

export function nameOf(kind: string, { metadata }: Stored): string {
  return `${kind}/${metadata.name}`;
}

/** Adds the namespace in the form of kubectl: `pod/web-1 -n shop`. */
export function withNamespace(about: string, { metadata }: KubeObject): string {
  return metadata.namespace === undefined ? about : `${about} -n ${metadata.namespace}`;
}

/** Says how often a container has restarted. Answers that differ only in this are merged. */
export function restartsText(count: number | string): string {
  return count === 1 ? "restarted once" : `restarted ${count} times`;
}

export function healthyAnswer(about: string, text: string): Answer {
  return { about, isWell: true, text };
}

export function problemAnswer(
  about: string,
  text: string,
  more: Omit<Answer, "about" | "isWell" | "text"> = {},
): Answer {
  return { about, isWell: false, text, ...more };
}

/** One problem as it is, or several as the causes of one answer. Undefined if there is none. */
export function combineProblems(about: string, problems: readonly Answer[]): Answer | undefined {
  if (problems.length < 2) return problems[0];
  return problemAnswer(about, `has ${problems.length} problems`, { causes: problems });
}

/** Adds causes or remarks to an answer. */
export function withCauses(answer: Answer, more: readonly Answer[]): Answer {
  return more.length === 0 ? answer : { ...answer, causes: [...(answer.causes ?? []), ...more] };
}

/** Formats a short list: `a, b and 3 more`. */
export function formatList(names: readonly string[], limit = 3): string {
  const shown = names.slice(0, limit);
  const more = names.length - shown.length;
  if (more > 0) return `${shown.join(", ")} and ${more} more`;
  const last = shown.at(-1) ?? "";
  return shown.length > 1 ? `${shown.slice(0, -1).join(", ")} and ${last}` : last;
}
