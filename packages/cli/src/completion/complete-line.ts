/** Decides what may follow the typed words. */
import { CLUSTER_FOLDER, type Io } from "@sagong/base/terminal";
import type { Option } from "commander";
import { SHELLS } from "../shells.ts";
import type { Candidate } from "./definitions.ts";
import { type Place, readFlag, readPlace } from "./read-place.ts";
import type { TypedLine } from "./split-line.ts";

export interface Completion {
  /** Whole words that begin with the word at the cursor. */
  readonly candidates: readonly Candidate[];
  /** Whether the shell should offer files if there is no candidate. */
  readonly hasFiles: boolean;
}

type Offer = readonly Candidate[] | "files";

const PATH_NAME = /file|folder|path|dir|archive|module/i;

export async function completeLine({ words, current }: TypedLine, io: Io): Promise<Completion> {
  // The words after `--` belong to another program.
  if (words.includes("--")) return { candidates: [], hasFiles: true };
  const offer = await offerAt(await readPlace(words, io), current, io);
  if (offer === "files") return { candidates: [], hasFiles: true };
  const matching = offer.filter(({ value }) => value.startsWith(current));
  const candidates = [...new Map(matching.map((one) => [one.value, one])).values()];
  return { candidates, hasFiles: false };
}

async function offerAt(place: Place, current: string, io: Io): Promise<Offer> {
  const { definition, operands, pending } = place;
  if (pending) return offerValues(pending, place, io);
  if (current.startsWith("-")) {
    const { option, value } = readFlag(definition, current);
    if (!current.includes("=") || value === undefined)
      return definition.options.map(({ long, short = "", description }) => ({
        value: long ?? short,
        about: description,
      }));
    const values = option?.required ? await offerValues(option, place, io) : "files";
    const prefix = current.slice(0, current.length - value.length);
    return values === "files"
      ? values
      : values.map((one) => ({ ...one, value: prefix + one.value }));
  }
  const typed = operands.map((word) => `${word} `).join("");
  const commands = definition.commands
    .filter(({ value }) => value.startsWith(typed))
    .map(({ value, about }) => {
      const [next = "", ...more] = value.slice(typed.length).split(" ");
      return { value: next, about: more.length > 0 ? undefined : about };
    });
  const hasCommand = commands.some(({ value }) => value.startsWith(current));
  if (hasCommand && !definition.args[0]?.argChoices) return commands;
  const others = await offerOperands(place, current, io);
  return others === "files" ? others : [...commands, ...others];
}

async function offerValues(option: Option, place: Place, io: Io): Promise<Offer> {
  const { argChoices, flags, long, values }: Option & { values?: string[] } = option;
  const choices = argChoices ?? values?.map((value) => value.replace(/<\w+>$/, ""));
  if (choices) return choices.map((value) => ({ value }));
  if (PATH_NAME.test(flags.slice(flags.indexOf("<")))) return "files";
  if (/<services?\b/.test(flags)) return offerServices(place, io);
  const what = flags.endsWith("<node>") ? "--node" : long;
  if (what !== "--namespace" && what !== "--context" && what !== "--container" && what !== "--node")
    return [];
  return (await import("./cluster-words.ts")).offerFlagValues(what, place, io);
}

async function offerOperands(place: Place, current: string, io: Io): Promise<Offer> {
  const { definition, operands } = place;
  const { path, usage, args } = definition;
  if (path.at(-1) === "completion")
    return operands.length > 0 ? [] : SHELLS.map((value) => ({ value }));
  if (path[0] === "cp") return "files";
  if (/\b(?:TYPE|POD)\b|nodes \| pods/.test(usage) && !/^<command>|^\(--/.test(usage))
    return (await import("./cluster-words.ts")).offerObjects(place, current, io);
  if (path.join(" ") === "node remove")
    return (await import("./cluster-words.ts")).offerFlagValues("--node", place, io);
  const argument = args[operands.length] ?? args.find(({ variadic }) => variadic);
  if (argument?.argChoices) return argument.argChoices.map((value) => ({ value }));
  if (argument?.name().startsWith("service")) return offerServices(place, io);
  // A command of `kv` describes its arguments in its usage.
  return PATH_NAME.test(path[0] === "kv" ? usage : (argument?.name() ?? "")) ? "files" : [];
}

async function offerServices({ flags }: Place, io: Io): Promise<Offer> {
  const { loadProject } = await import("@sagong/apps/project");
  // Only Compose files are read: other kinds of projects would run helm or kubectl.
  const { workloads } = await loadProject(
    {
      isCompose: true,
      paths: flags.get("--file") ?? ["."],
      envFiles: flags.get("--env-file"),
      profiles: ["*"],
      dataDir: CLUSTER_FOLDER,
    },
    io,
  );
  return workloads.map(({ sourceName }) => ({ value: sourceName }));
}
