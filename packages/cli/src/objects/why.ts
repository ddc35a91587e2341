/**
 * `sagong why`: explains why objects are waiting, failing or not being deleted. Names the rule that
 * is responsible, and suggests a fix.
 */
import { prettyJson } from "@sagong/api/codec";
import { renderTemplate } from "@sagong/api/json-path";
import { UnknownTypeError, yamlText } from "@sagong/client/objects";
import { Inquiry } from "@sagong/insight/inquiry";
import { isTransient } from "@sagong/insight/state";
import { groupIncidents } from "@sagong/insight/incidents";
import { type Answer, mergeSimilarAnswers } from "@sagong/insight/why";
import * as common from "../session/common-options.ts";
import { ApiError, ignoreApiError, isApiError } from "@sagong/api";
import { type Command, EXIT_PROBLEM, styleOf } from "@sagong/base/terminal";
import { similarCommand } from "../similar-command.ts";
import {
  checkSelection,
  type SelectionFlags,
  chooseObjects,
  forEachObject,
  type ChosenObject,
} from "./choose-objects.ts";
import { type OutputFormat, parseOutputFormat } from "./output/output-format.ts";
import { printFormatted } from "./output/print-objects.ts";
import {
  CommandError,
  type ConnectionFlags,
  ExitCodeError,
  type Session,
} from "@sagong/client/session";
import { option, switchOption } from "../session/kubectl-flags.ts";
import { type SchedulerFlags, withSchedulerSettings } from "@sagong/apps/project";
import { SCHEDULER_CONFIG_OPTION } from "../session/common-options.ts";
import { type ObjectCommand, objectCommand } from "../session/session.ts";
import {
  explanationText,
  type ExplanationView,
  incidentText,
  withOwnNamespace,
} from "@sagong/insight/text";
import { gapsText, healthySummary } from "./why/summary-text.ts";
import { readOverview } from "./why/overview.ts";
import { hasScheme, looksLikeHost, parseUrlArgument } from "./why/url-argument.ts";
import { findApp, resolveWorkloadName } from "./why/workload-words.ts";

interface WhyFlags extends SelectionFlags, SchedulerFlags {
  readonly nodes: boolean;
  readonly exitCode: boolean;
  readonly output?: string;
}

export const WHY: ObjectCommand<WhyFlags> = {
  name: "why",
  description:
    "Explain why an object is pending, not ready, restarting or not deleted: the deciding rule, its causes, and what helps. With a URL: each step of a request's way. Without an object: everything that is wrong in the cluster.",
  usage: "[TYPE [NAME…] | TYPE/NAME… | TYPE -l LABELS | -f FILE | URL] [flags]",
  examples: [
    "sagong why",
    "sagong why deployment/web",
    "sagong why https://shop.example.com/api",
    "sagong why pod/web-1 --nodes",
    "sagong why pods -A",
    "sagong why deployment/web --at 2h",
    "sagong why namespace/old -o json",
  ],
  options: [
    option(
      "-o, --output <format>",
      "output format: wide (same as --nodes), json, yaml or jsonpath=<template>",
    ),
    common.selector,
    common.objectFiles,
    SCHEDULER_CONFIG_OPTION,
    switchOption("--nodes", "show for each node why a pending pod cannot run there"),
    switchOption("--exit-code", "exit with code 3 if an object has a problem"),
    common.allNamespaces,
    common.recursive,
  ],
  hasPast: true,
  check: (words, flags) => {
    if (words.length > 0 || flags.filename) checkSelection({ words, flags, verb: "why" });
    formatOf(flags);
  },
  run: why,
};

export const whyCommand: Command = objectCommand(WHY);

function formatOf({ output }: WhyFlags): OutputFormat {
  const format = parseOutputFormat(output);
  if (format.kind !== "name" && format.kind !== "columns") return format;
  throw new CommandError(`output format "${output}" is none of wide, json, yaml, jsonpath`);
}

async function why(
  session: Session,
  words: readonly string[],
  flags: WhyFlags & Pick<ConnectionFlags, "namespace">,
): Promise<void> {
  const { io } = session;
  const format = formatOf(flags);
  const nodes = flags.nodes || (format.kind === "table" && format.wide);
  const view =
    format.kind === "table"
      ? { nodes, gapsFirst: true, env: io.env, style: styleOf(io) }
      : undefined;
  const { answers, gaps, notes } =
    words.length === 0 && !flags.filename
      ? await explainEverything(session, flags, view)
      : await explainNamed(session, { words, flags }, view);
  if (view) io.out(healthySummary(answers, gaps, view));
  else printFormatted(io, format, formatValue(answers.length === 1 ? answers[0] : answers, format));
  for (const note of notes) io.err(`${note}\n`);
  if (flags.exitCode && answers.some(({ isWell }) => !isWell)) {
    throw new ExitCodeError(EXIT_PROBLEM, "");
  }
}

interface Findings {
  readonly answers: readonly Answer[];
  /** The things that were not checked. */
  readonly gaps: readonly string[];
  /** Lines for the standard error. */
  readonly notes: readonly string[];
}

/** With a `view`, prints each cause once, followed by what suffers from it. */
async function explainEverything(
  session: Session,
  flags: WhyFlags & Pick<ConnectionFlags, "namespace">,
  view: ExplanationView | undefined,
): Promise<Findings> {
  const { answers, unchecked } = await readOverview(withSchedulerSettings(session, flags), flags);
  if (view) {
    const blocks = [
      ...groupIncidents(answers).map((incident) => incidentText(incident, view)),
      ...answers
        .filter((one) => !one.isWell && isTransient(one))
        .map((one) => explanationText(withOwnNamespace(one), view)),
    ];
    const [only, second] = answers;
    session.io.out(gapsText(unchecked));
    session.io.out(only?.isWell && !second ? explanationText(only, view) : blocks.join("\n"));
  }
  return {
    answers,
    gaps: unchecked,
    notes: view ? [] : unchecked.map((one) => `Not checked: ${one}`),
  };
}

/** With a `view`, prints the answers, also if one of the objects cannot be read. */
async function explainNamed(
  session: Session,
  {
    words,
    flags,
  }: {
    readonly words: readonly string[];
    readonly flags: WhyFlags & Pick<ConnectionFlags, "namespace">;
  },
  view: ExplanationView | undefined,
): Promise<Findings> {
  const [word = ""] = words;
  if (words.some(hasScheme)) return explainUrl(session, words, view);
  const chosen = await namedObjects(session, words, flags).catch((error: unknown) => {
    if (error instanceof UnknownTypeError && words.length === 1) return error;
    throw error;
  });
  if (chosen instanceof UnknownTypeError) {
    const apiGroups = session.resources.listableResources().map(({ group }) => group);
    if (looksLikeHost(word, apiGroups)) return explainUrl(session, words, view);
    const app = /^[a-z\d-]+$/.test(word) && (await findApp(word, session, flags.namespace));
    if (!app) throw chosen;
    return explainEverything(session, { ...flags, ...app }, view);
  }
  const inquiry = new Inquiry(withSchedulerSettings(session, flags), {
    searchesLogs: chosen.length === 1,
    samplesNodes: chosen.length === 1 && view?.nodes === false,
  });
  const answers: Answer[] = [];
  const unseen = new Set<string>();
  const gaps = new Set<string>();
  try {
    await forEachObject(chosen, async (object) => {
      const { resource, namespace = "", name } = object;
      const key = resource.namespaced ? { namespace, name } : { name };
      const found = await inquiry.whyEvenIfDeleted(resource, key).catch(async (error: unknown) => {
        throw await withNotFoundHint(error, object, session);
      });
      for (const one of found.unseen) unseen.add(one);
      answers.push(found.answer);
      // The answer about one of several healthy objects is not printed.
      if (chosen.length > 1 && found.answer.isWell)
        for (const one of found.answer.unchecked ?? []) gaps.add(one);
    });
  } finally {
    // If there are several objects, only those with problems are of interest.
    const shown = answers.filter(({ isWell }) => chosen.length === 1 || !isWell);
    // Similar pods in different namespaces have different causes.
    const groups = [...Map.groupBy(shown, ({ subject }) => subject?.namespace).values()]
      .flatMap((found) => mergeSimilarAnswers(found))
      .map((one) => (flags.allNamespaces ? withOwnNamespace(one) : one));
    if (view)
      session.io.out(
        gapsText([...gaps]) + groups.map((one) => explanationText(one, view)).join("\n"),
      );
  }
  return { answers, gaps: [...gaps], notes: [...unseen].map((one) => `Cannot read ${one}`) };
}

async function explainUrl(
  session: Session,
  [word = "", ...others]: readonly string[],
  view: ExplanationView | undefined,
): Promise<Findings> {
  if (others.length > 0) throw new CommandError("a URL cannot be combined with other arguments");
  const answer = await new Inquiry(session).whyUrl(parseUrlArgument(word, session.namespace));
  if (view) session.io.out(explanationText(answer, view));
  return { answers: [answer], gaps: [], notes: [] };
}

async function namedObjects(
  session: Session,
  words: readonly string[],
  flags: WhyFlags,
): Promise<readonly ChosenObject[]> {
  const choice = { words, flags, verb: "why", bareTypeIsAll: true };
  try {
    return await chooseObjects(session, choice);
  } catch (error) {
    const word = await resolveWorkloadName(error, words, session);
    return chooseObjects(session, { ...choice, words: [word] });
  }
}

function formatValue(value: unknown, format: OutputFormat): string {
  if (format.kind === "yaml") return yamlText(value);
  return format.kind === "jsonpath" ? renderTemplate(format.template, value) : prettyJson(value);
}

/**
 * Returns the error, and adds a hint if the object does not exist. The name may be misspelt, or the
 * object may be in another namespace.
 */
async function withNotFoundHint(
  error: unknown,
  object: ChosenObject,
  session: Pick<Session, "calls">,
): Promise<unknown> {
  if (!isApiError(error, "NotFound")) return error;
  const hint = await ignoreApiError(hintFor(object, session)); // The user may not list such objects.
  return hint === undefined ? error : new ApiError("NotFound", `${error.message}; ${hint}`);
}

async function hintFor(
  { resource, namespace, name }: ChosenObject,
  { calls }: Pick<Session, "calls">,
): Promise<string | undefined> {
  const found = (await calls.list(resource, { onlyMetadata: true })).items.map(
    ({ metadata }) => metadata,
  );
  const elsewhere = found.find((one) => one.name === name);
  if (elsewhere?.namespace !== undefined)
    return `it exists in another namespace: -n ${elsewhere.namespace}`;
  const near = found.filter((one) => one.namespace === namespace);
  const similar = similarCommand(name, [...new Set(near.map((one) => one.name ?? ""))]);
  return similar === undefined ? undefined : `did you mean ${similar}?`;
}
