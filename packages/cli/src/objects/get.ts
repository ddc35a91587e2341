/** `sagong get`: prints objects as tables or in other formats, once or after every change. */
import { isApiError } from "@sagong/api";
import { evaluatePath, type JsonPath, parseRelaxedPath, valueText } from "@sagong/api/json-path";
import { escapeLine, naturalOrder, quoteIfNeeded } from "@sagong/base";
import {
  formatObjectName,
  keyIn,
  type ListCall,
  type ServerResource,
  formatKind,
  type Table,
} from "@sagong/client/objects";
import { type Command, formatTable, printHint, styleOf } from "@sagong/base/terminal";
import {
  CommandError,
  type ConnectionFlags,
  type FileFlags,
  readTargets,
  type Session,
  throwAll,
} from "@sagong/client/session";
import { type ObjectFormat, type OutputFormat, parseOutputFormat } from "./output/output-format.ts";
import { type FoundObject, printObjects } from "./output/print-objects.ts";
import { rowState, tableLines, type TableView } from "./output/print-table.ts";
import * as common from "../session/common-options.ts";
import { collectCommaSeparated, option, switchOption } from "../session/kubectl-flags.ts";
import { valuesOption } from "../option-description.ts";
import { parseTargets, type Target } from "../session/resource-arguments.ts";
import { clusterFlagsText, objectCommand } from "../session/session.ts";
import { watchTarget } from "./watch-target.ts";

export interface GetFlags extends FileFlags, Partial<ConnectionFlags> {
  readonly allNamespaces: boolean;
  readonly selector?: string;
  readonly fieldSelector?: string;
  readonly output?: string;
  readonly watch: boolean;
  readonly watchOnly: boolean;
  readonly headers: boolean;
  readonly showLabels: boolean;
  readonly labelColumns?: readonly string[];
  readonly showKind: boolean;
  readonly showManagedFields: boolean;
  readonly ignoreNotFound: boolean;
  readonly sortBy?: string;
}

/**
 * A target with its namespace. `namespace` is undefined for all namespaces, and for resources
 * without namespaces.
 */
export interface NamespacedTarget extends Target {
  readonly namespace?: string;
}

export const getCommand: Command = objectCommand<GetFlags>({
  name: "get",
  description: "Show objects.",
  usage: "(TYPE[,TYPE…] [NAME…] | TYPE/NAME… | -f FILE) [flags]",
  examples: [
    "sagong get pods",
    "sagong get deploy,rs,svc -o wide",
    "sagong get pods -A -l app=web --watch",
    "sagong get deployment web -o yaml",
    "sagong get pods --at 10m",
    "sagong get pods -o jsonpath='{range .items[*]}{.metadata.name}{\"\\n\"}{end}'",
  ],
  options: [
    option("-l, --selector <query>", "select objects by labels: a=b,c in (d,e),!f"),
    option("--field-selector <query>", "select objects by fields: status.phase=Running"),
    valuesOption("-o, --output <format>", "output format", [
      "wide",
      "json",
      "yaml",
      "name",
      "jsonpath=<template>",
      "custom-columns=<spec>",
    ]),
    option("--no-headers", "omit the table header"),
    option("-L, --label-columns <labels>", "labels to show as columns", collectCommaSeparated),
    option("--sort-by <path>", "sort by this field, such as {.metadata.name}"),
    common.objectFiles,
    common.allNamespaces,
    switchOption("-w, --watch", "show the objects, then every change"),
    switchOption("--watch-only", "show only changes, without the current objects"),
    switchOption("--show-labels", "show all labels in a column"),
    switchOption("--show-kind", "show the kind before each name"),
    switchOption("--show-managed-fields", "include managedFields in json and yaml"),
    switchOption("--ignore-not-found", "ignore objects that do not exist"),
    common.recursive,
  ],
  hasPast: true,
  check: checkArguments,
  run: (session, words, flags) => new GetCommand(session, flags).run(words),
});

function checkArguments(words: readonly string[], flags: GetFlags): void {
  if (words.length === 0 && !flags.filename) {
    throw new CommandError(
      "Required resource not specified: expected a type such as pods, or TYPE/NAME",
    );
  }
  if (words.length > 0 && flags.filename) {
    throw new CommandError("types and names cannot be combined with -f");
  }
  if (flags.at !== undefined && (flags.watch || flags.watchOnly)) {
    throw new CommandError("--at and --watch cannot be combined: the past does not change");
  }
  if (parseOutputFormat(flags.output).kind === "columns" && flags.labelColumns?.length) {
    throw new CommandError(`--label-columns option cannot be used with ${flags.output} printer`);
  }
  if (flags.sortBy !== undefined) parseRelaxedPath(flags.sortBy);
}

/** The result of one request. */
interface GetResult {
  readonly target: NamespacedTarget;
  readonly tables: readonly Table[];
}

class GetCommand {
  readonly #session: Session;
  readonly #flags: GetFlags;
  readonly #format: OutputFormat;
  readonly #sortBy: JsonPath | undefined;

  constructor(session: Session, flags: GetFlags) {
    this.#session = session;
    this.#flags = flags;
    this.#format = parseOutputFormat(flags.output);
    this.#sortBy = flags.sortBy === undefined ? undefined : parseRelaxedPath(flags.sortBy);
  }

  async run(words: readonly string[]): Promise<void> {
    const targets = this.#flags.filename
      ? await readTargets(this.#session, this.#flags)
      : this.#withNamespaces(parseTargets(words, this.#session.resources, "get"));
    if (this.#flags.watch || this.#flags.watchOnly) return this.#watch(targets);
    const errors: unknown[] = [];
    if (this.#format.kind === "table") await this.#printTables(targets, errors);
    else await this.#printObjects(targets, this.#format, errors);
    throwAll(errors);
  }

  #withNamespaces(targets: readonly Target[]): readonly NamespacedTarget[] {
    const { allNamespaces, selector, fieldSelector } = this.#flags;
    const isNamed = targets.some(({ name }) => name !== undefined);
    if (isNamed && allNamespaces) {
      throw new CommandError("a resource cannot be retrieved by name across all namespaces");
    }
    if (isNamed && (selector || fieldSelector)) {
      throw new CommandError("name cannot be provided when a selector is specified");
    }
    return targets.map((target) =>
      target.resource.namespaced && !allNamespaces
        ? { ...target, namespace: this.#session.namespace }
        : target,
    );
  }

  #listCallOf({ namespace }: NamespacedTarget): ListCall {
    const { selector: labelSelector, fieldSelector } = this.#flags;
    return { namespace, labelSelector, fieldSelector };
  }

  async #printTables(targets: readonly NamespacedTarget[], errors: unknown[]): Promise<void> {
    const found: GetResult[] = [];
    for (const target of targets) {
      await this.#runCollectingError(errors, async () => {
        const tables: Table[] = [];
        const { name } = target;
        const includeObject = this.#sortBy ? ("Object" as const) : undefined;
        const call = { ...this.#listCallOf(target), name, includeObject };
        for await (const table of this.#session.calls.tables(target.resource, call)) {
          tables.push(table);
        }
        found.push({ target, tables });
      });
    }
    const withKind = this.#flags.showKind || countKinds(found) > 1;
    const texts = groupByResource(found).map((group) => this.#tableText(group, withKind));
    const text = texts.filter((one) => one !== "").join("\n");
    this.#session.io.out(text);
    if (text === "" && errors.length === 0 && !this.#flags.ignoreNotFound)
      this.#reportEmpty(targets);
    else if (this.#session.io.isTerminal && this.#flags.at === undefined) this.#suggestWhy(found);
  }

  /** Names the command that explains the first failing object. */
  #suggestWhy(found: readonly GetResult[]): void {
    for (const { target, tables } of found) {
      const columns = tables[0]?.columnDefinitions ?? [];
      const failing = tables
        .flatMap(({ rows }) => rows)
        .find(({ cells }) => rowState(columns, cells) === "failing")?.object?.metadata;
      if (failing?.name === undefined || target.resource.kind === "Event") continue;
      const { allNamespaces, namespace } = this.#flags;
      const place = { ...this.#flags, namespace: allNamespaces ? failing.namespace : namespace };
      const object = quoteIfNeeded(formatObjectName(target.resource, failing.name));
      const why = escapeLine(`sagong why ${object}${clusterFlagsText(place)}`);
      return printHint(this.#session.io, `to see what is wrong, run \`${why}\``);
    }
  }

  #tableText(group: readonly GetResult[], withKind: boolean): string {
    const [first] = group;
    const columns = first?.tables[0]?.columnDefinitions ?? [];
    const rows = group.flatMap(({ tables }) => tables.flatMap((table) => table.rows));
    if (!first || rows.length === 0 || this.#format.kind !== "table") return "";
    const view = { ...this.#tableViewOf(first.target, withKind), wide: this.#format.wide };
    return formatTable(tableLines(columns, this.#sort(rows), view));
  }

  #tableViewOf({ resource }: Target, withKind: boolean): Omit<TableView, "wide"> {
    const { headers, allNamespaces, labelColumns = [], showLabels } = this.#flags;
    const kind = withKind ? formatKind(resource) : undefined;
    const withNamespace = allNamespaces && resource.namespaced;
    return {
      headers,
      withNamespace,
      kind,
      labelColumns,
      showLabels,
      style: styleOf(this.#session.io),
    };
  }

  #sort<T extends { readonly object?: unknown }>(values: readonly T[]): readonly T[] {
    const path = this.#sortBy;
    if (!path) return values;
    const keyed = values.map((value) => ({ value, key: evaluatePath(path, value.object)[0] }));
    return keyed.toSorted((a, b) => compareSortValues(a.key, b.key)).map(({ value }) => value);
  }

  #reportEmpty(targets: readonly NamespacedTarget[]): void {
    const { io, namespace } = this.#session;
    const isOne =
      !this.#flags.allNamespaces && targets.every(({ resource }) => resource.namespaced);
    io.err(isOne ? `No resources found in ${namespace} namespace.\n` : "No resources found\n");
  }

  async #printObjects(
    targets: readonly NamespacedTarget[],
    format: ObjectFormat,
    errors: unknown[],
  ): Promise<void> {
    const { calls, io } = this.#session;
    const found: FoundObject[] = [];
    for (const target of targets) {
      await this.#runCollectingError(errors, async () => {
        const { resource, namespace, name } = target;
        const objects =
          name === undefined
            ? (await calls.list(resource, this.#listCallOf(target))).items
            : [await calls.get(resource, keyIn(namespace, { resource, name }))];
        for (const object of objects) found.push({ resource, object });
      });
    }
    const isSingle = targets.length === 1 && targets[0]?.name !== undefined;
    if (isSingle && found.length === 0) return;
    const { showManagedFields, headers } = this.#flags;
    const sorted = this.#sort(found);
    printObjects(io, sorted, {
      format,
      isSingle,
      showManagedFields,
      noHeaders: !headers,
      revealsSecrets: true,
    });
  }

  /** Collects the error of a refused request, so that the other results are still shown. */
  async #runCollectingError(errors: unknown[], body: () => Promise<void>): Promise<void> {
    try {
      await body();
    } catch (error) {
      if (this.#flags.ignoreNotFound && isApiError(error, "NotFound")) return;
      if (!isApiError(error)) throw error;
      errors.push(error);
    }
  }

  async #watch(targets: readonly NamespacedTarget[]): Promise<void> {
    const [target, ...others] = targets;
    if (!target || others.length > 0) {
      throw new CommandError("you may only specify a single resource type to watch");
    }
    const flags = this.#flags;
    await watchTarget(this.#session, target, {
      selection: this.#listCallOf(target),
      format: this.#format,
      includeInitial: !flags.watchOnly,
      showManagedFields: flags.showManagedFields,
      view: this.#tableViewOf(target, flags.showKind),
    });
  }
}

/** Groups consecutive results of the same resource into one table. */
function groupByResource(found: readonly GetResult[]): readonly (readonly GetResult[])[] {
  const result: GetResult[][] = [];
  for (const one of found) {
    const last = result.at(-1);
    if (last?.[0]?.target.resource === one.target.resource) last.push(one);
    else result.push([one]);
  }
  return result;
}

function countKinds(found: readonly GetResult[]): number {
  return new Set<ServerResource>(found.map(({ target }) => target.resource)).size;
}

/** Sort order: missing values first, numbers by size, other values by their text. */
function compareSortValues(a: unknown, b: unknown): number {
  if (a === undefined || b === undefined) return a === b ? 0 : a === undefined ? -1 : 1;
  if (typeof a === "number" && typeof b === "number") return a - b;
  return naturalOrder(valueText(a), valueText(b));
}
