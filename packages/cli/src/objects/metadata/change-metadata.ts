/** Shared code for `label` and `annotate`, which differ only in the map that they change. */
import { hideSecretValues, type KubeObject } from "@sagong/api";
import { mergePatch } from "@sagong/api/patch";
import { escapeLine } from "@sagong/base";
import { keyIn, formatObjectName } from "@sagong/client/objects";
import type { Command } from "@sagong/base/terminal";
import {
  checkSelection,
  type SelectionFlags,
  chooseObjects,
  type ChosenObject,
  forEachObject,
} from "../choose-objects.ts";
import { parseResultFormat } from "../output/output-format.ts";
import { printObjects } from "../output/print-objects.ts";
import * as common from "../../session/common-options.ts";
import { dryRunSuffix, parseDryRun } from "../../session/dry-run.ts";
import { CommandError, type Session } from "@sagong/client/session";
import { option, switchOption } from "../../session/kubectl-flags.ts";
import { objectCommand } from "../../session/session.ts";
import { type PairChanges, parsePairs } from "./pair-arguments.ts";

export interface MetadataCommand {
  readonly name: "annotate" | "label";
  readonly noun: "annotation" | "label";
  readonly field: "annotations" | "labels";
  readonly description: string;
  readonly examples: readonly string[];
  /** Describes the result for an object. `removesOnly` is true if no value was set. */
  readonly outcome: (change: { readonly isSame: boolean; readonly removesOnly: boolean }) => string;
}

interface MetadataFlags extends SelectionFlags {
  readonly overwrite: boolean;
  readonly list: boolean;
  readonly resourceVersion?: string;
  readonly output?: string;
  readonly dryRun: string;
  readonly fieldManager?: string;
}

export function metadataCommand(command: MetadataCommand): Command {
  const { name, noun, description, examples } = command;
  return objectCommand<MetadataFlags>({
    name,
    writes: true,
    description,
    usage: "(TYPE NAME | TYPE/NAME… | TYPE (-l LABELS | --all) | -f FILE) KEY=VALUE… KEY-… [flags]",
    examples,
    optionals: { "--dry-run": "client" },
    options: [
      common.resourceVersion,
      common.selector,
      common.fieldSelector,
      common.objectFiles,
      common.output,
      common.dryRun,
      option("--field-manager <name>", "name of the manager that owns the changed fields"),
      switchOption("--overwrite", `replace existing values of ${noun}s`),
      switchOption("--list", `list the ${noun}s of the objects`),
      common.all,
      common.allNamespaces,
      common.recursive,
    ],
    check: (words, flags) => {
      const { objects, changes } = parsePairs(words, noun);
      if (!flags.list && isEmpty(changes))
        throw new CommandError(`at least one ${noun} update is required`);
      checkSelection({ words: objects, flags, verb: name });
      parseResultFormat(flags.output);
      parseDryRun(flags.dryRun);
    },
    run: async (session, words, flags) => {
      const { objects, changes } = parsePairs(words, noun);
      const chosen = await chooseObjects(session, { words: objects, flags, verb: name });
      if (chosen.length > 1 && flags.resourceVersion !== undefined)
        throw new CommandError("--resource-version may only be used with a single resource");
      await forEachObject(chosen, async (object) => {
        if (!isEmpty(changes)) await changeMetadata(session, object, { command, changes, flags });
        if (flags.list) await printPairs(session, object, { command, isOne: chosen.length === 1 });
      });
    },
  });
}

function isEmpty({ set, removed }: PairChanges): boolean {
  return Object.keys(set).length + removed.length === 0;
}

interface MetadataChange {
  readonly command: MetadataCommand;
  readonly changes: PairChanges;
  readonly flags: MetadataFlags;
}

async function changeMetadata(
  session: Session,
  { resource, namespace, name }: ChosenObject,
  { command, changes, flags }: MetadataChange,
): Promise<void> {
  const { io, calls } = session;
  const { field, noun } = command;
  const dryRun = parseDryRun(flags.dryRun);
  const key = keyIn(namespace, { resource, name });
  const before = await calls.get(resource, key);
  const { patch, missing } = computePairChanges(
    before.metadata[field] ?? {},
    changes,
    flags.overwrite,
  );
  for (const one of missing) io.err(`${noun} "${one}" not found.\n`);
  const isSame = Object.keys(patch).length === 0;
  const metadata = { [field]: patch, resourceVersion: flags.resourceVersion };
  let after: KubeObject = before;
  if (dryRun === "client")
    after = mergePatch(before, { metadata: { [field]: patch } }) as KubeObject; // The patch only changes metadata.
  else if (!isSame || flags.resourceVersion !== undefined) {
    after = await calls.patch(resource, key, {
      type: "merge",
      patch: { metadata },
      dryRun: dryRun === "server",
      fieldManager: flags.fieldManager ?? `kubectl-${command.name}`,
    });
  }
  const format = parseResultFormat(flags.output);
  const removesOnly = Object.values(patch).every((value) => value === null);
  const outcome = command.outcome({ isSame, removesOnly });
  if (format) {
    printObjects(io, [{ resource, object: after }], {
      format,
      isSingle: true,
      revealsSecrets: true,
    });
  } else io.out(`${formatObjectName(resource, name)} ${outcome}${dryRunSuffix(dryRun)}\n`);
}

async function printPairs(
  { calls, io }: Session,
  { resource, namespace, name }: ChosenObject,
  { command, isOne }: { readonly command: MetadataCommand; readonly isOne: boolean },
): Promise<void> {
  const object = await calls.get(resource, keyIn(namespace, { resource, name }));
  const { metadata } = hideSecretValues(object);
  const lines = Object.entries(metadata[command.field] ?? {}).map(([key, value]) =>
    escapeLine(`${key}=${value}`),
  );
  if (!isOne) io.out(`Listing ${command.noun}s for ${formatObjectName(resource, name)}:\n`);
  io.out(lines.map((line) => `${isOne ? "" : " "}${line}\n`).join(""));
}

export interface ChangedPairs {
  /** The changes as a merge patch: null removes a key. */
  readonly patch: Readonly<Record<string, string | null>>;
  /** Keys that the user wants to remove, but that do not exist. */
  readonly missing: readonly string[];
}

/** Computes the changes. Throws `CommandError` if a value would be overwritten without --overwrite. */
export function computePairChanges(
  present: Readonly<Record<string, string>>,
  { set, removed }: PairChanges,
  overwrites: boolean,
): ChangedPairs {
  const taken = Object.entries(set).filter(
    ([key, value]) => present[key] !== undefined && present[key] !== value,
  );
  if (taken.length > 0 && !overwrites) {
    const found = taken.map(([key]) => `'${key}' already has a value (${present[key]})`);
    throw new CommandError(`${found.join(", ")}, and --overwrite is false`);
  }
  const added = Object.entries(set).filter(([key, value]) => present[key] !== value);
  const gone = removed.filter((key) => present[key] !== undefined);
  return {
    patch: Object.fromEntries<string | null>([
      ...added,
      ...gone.map((key) => [key, null] as const),
    ]),
    missing: removed.filter((key) => present[key] === undefined),
  };
}
