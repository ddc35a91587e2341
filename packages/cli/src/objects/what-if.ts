/**
 * `sagong what-if`: predicts where pods would run if nodes were added or removed, or if workloads
 * were scaled, or objects deleted. Changes nothing.
 */
import { type SchedulerFlags, withSchedulerSettings } from "@sagong/apps/project";
import { assertDefined } from "@sagong/base";
import { type Command, styleOf } from "@sagong/base/terminal";
import { keyIn } from "@sagong/client/objects";
import { CommandError, type Session, unexpectedArgumentsError } from "@sagong/client/session";
import {
  addNode,
  type Change,
  checkNode,
  copyCluster,
  drain,
  chainChanges,
  isComplete,
  type NewNode,
  predictChange,
  remove,
  removeNode,
  scale,
} from "@sagong/insight/fork";
import { SCHEDULER_CONFIG_OPTION } from "../session/common-options.ts";
import {
  collectCommaSeparated,
  collectUnsplit,
  option,
  switchOption,
} from "../session/kubectl-flags.ts";
import { parseTargets } from "../session/resource-arguments.ts";
import { objectCommand } from "../session/session.ts";
import { checkReportFormat, REPORT_OPTION, reportText } from "./output/report-format.ts";
import { checkOutcome } from "./what-if/exit-codes.ts";
import { outcomeText } from "./what-if/outcome-text.ts";

interface WhatIfFlags extends SchedulerFlags {
  readonly addNode: readonly string[];
  readonly drain: readonly string[];
  readonly removeNode: readonly string[];
  readonly scale: readonly string[];
  readonly delete: readonly string[];
  readonly strict: boolean;
  readonly output?: string;
}

export const whatIfCommand: Command = objectCommand<WhatIfFlags>({
  name: "what-if",
  description:
    "Show what would happen to pods, and what would break, if nodes were added or removed, workloads scaled or objects deleted. The changes are simulated on a copy in memory, and the cluster is not changed.",
  usage:
    "(--add-node SIZE | --drain NODE | --remove-node NODE | --scale TYPE/NAME=N | --delete TYPE/NAME)… [flags]",
  examples: [
    "sagong what-if --drain node-2",
    "sagong what-if --add-node 4cpu,16Gi --scale deployment/web=10",
    "sagong what-if --delete configmap/settings --strict",
    "sagong what-if --remove-node node-1 -o json",
  ],
  options: [
    SCHEDULER_CONFIG_OPTION,
    option(
      "--add-node <size>",
      "add a node of this size, such as 4cpu,16Gi or, with a label, 4cpu,16Gi,zone=a",
      collectUnsplit,
      [],
    ),
    option(
      "--scale <size>",
      "change the number of replicas, such as deployment/web=10",
      collectCommaSeparated,
      [],
    ),
    option(
      "--drain <node>",
      "cordon this node, and evict its pods as their disruption budgets allow",
      collectCommaSeparated,
      [],
    ),
    option(
      "--remove-node <node>",
      "remove this node immediately, with its pods",
      collectCommaSeparated,
      [],
    ),
    option(
      "--delete <object>",
      "delete this object, such as secret/login",
      collectCommaSeparated,
      [],
    ),
    switchOption(
      "--strict",
      "exit with code 3 if not everything would get ready, and with 4 if something would break",
    ),
    REPORT_OPTION,
  ],
  check: (words, flags) => {
    if (words.length > 0) throw unexpectedArgumentsError(words, "sagong plan -f");
    const { addNode: added, drain: drained, removeNode: removed, scale: scaled } = flags;
    added.forEach(parseNewNode);
    scaled.forEach(parseScale);
    flags.delete.forEach(checkDeletion);
    if ([added, drained, removed, scaled, flags.delete].flat().length === 0) {
      throw new CommandError("expected --add-node, --drain, --remove-node, --scale or --delete");
    }
    checkReportFormat(flags.output);
  },
  run: whatIf,
});

async function whatIf(
  session: Session,
  _words: readonly string[],
  flags: WhatIfFlags,
): Promise<void> {
  const changes: Change[] = [
    ...flags.addNode.map((text, i) => addNode(parseNewNode(text, i + 1))),
    ...(await Promise.all(flags.scale.map((text) => readScaleChange(session, text)))),
    ...(await Promise.all(flags.delete.map((text) => readDeletion(session, text)))),
    ...flags.drain.map(drain),
    ...flags.removeNode.map(removeNode),
  ];
  const copy = await copyCluster(withSchedulerSettings(session, flags));
  for (const name of [...flags.drain, ...flags.removeNode]) await checkNode(session, copy, name);
  const outcome = await predictChange(copy, chainChanges(changes));
  const text = (): string => outcomeText(outcome, styleOf(session.io));
  session.io.out(reportText(flags.output, { ...outcome, isComplete: isComplete(outcome) }, text));
  if (flags.strict) checkOutcome(outcome, { isStrict: true });
}

/** Throws `CommandError`. */
function checkDeletion(text: string): void {
  if (/^[^/]+\/[^/]+$/.test(text)) return;
  throw new CommandError(`--delete is "${text}", expected TYPE/NAME, such as configmap/settings`);
}

async function readDeletion(session: Session, text: string): Promise<Change> {
  const [found] = parseTargets([text], session.resources, "what-if");
  const { resource, name = "" } = assertDefined(found, "TYPE/NAME is one target");
  const key = keyIn(session.namespace, { resource, name });
  await session.calls.get(resource, key);
  return remove(resource, key);
}

async function readScaleChange(session: Session, text: string): Promise<Change> {
  const { target, replicas } = parseScale(text);
  const [found] = parseTargets([target], session.resources, "what-if");
  const { resource, name = "" } = found ?? {};
  if (!resource?.subresources.includes("scale")) {
    throw new CommandError(`cannot scale ${target}: this type does not support scaling`);
  }
  const key = keyIn(session.namespace, { resource, name });
  await session.calls.get(resource, key);
  return scale(resource, key, replicas);
}

/**
 * Parses a node to add, such as `4cpu,16Gi,zone=a`.
 *
 * Throws `CommandError`. `index` is the number of the added node, from 1.
 */
function parseNewNode(text: string, index: number): NewNode {
  const allocatable: Record<string, string> = {};
  const labels: Record<string, string> = {};
  for (const part of text.split(",")) {
    const cpu = /^(\d+(?:\.\d+)?|\d+m)cpus?$/.exec(part)?.[1];
    const label = /^([^=]+)=(.*)$/.exec(part);
    if (cpu !== undefined) allocatable["cpu"] = cpu;
    else if (/^\d+(?:\.\d+)?(?:[KMGT]i?|k)?$/.test(part)) allocatable["memory"] = part;
    else if (label) labels[label[1] ?? ""] = label[2] ?? "";
    else throwInvalidNode(text);
  }
  if (allocatable["cpu"] === undefined || allocatable["memory"] === undefined)
    throwInvalidNode(text);
  return { name: `new-node-${index}`, allocatable, labels };
}

function throwInvalidNode(text: string): never {
  throw new CommandError(
    `--add-node is "${text}", expected CPUs, memory and optional labels, such as 4cpu,16Gi,zone=a`,
  );
}

interface ScaledTarget {
  /** For example `deployment/web`. */
  readonly target: string;
  readonly replicas: number;
}

/** Throws `CommandError`. */
function parseScale(text: string): ScaledTarget {
  const [, target = "", count = ""] = /^([^/=]+\/[^/=]+)=(\d+)$/.exec(text) ?? [];
  if (target !== "") return { target, replicas: Number(count) };
  throw new CommandError(
    `--scale is "${text}", expected TYPE/NAME=REPLICAS, such as deployment/web=10`,
  );
}
