/** Reads the commands and flags of a version from its help texts. */
import { parseDurationMs } from "@sagong/base";
import type { Fact } from "./facts.ts";
import type { Version } from "./versions.ts";

/** A line of a list of commands: names and aliases, and then the description. */
const COMMAND_LINE = /^ {2}([a-z][-\w]*(?:(?: |, |\|)[a-z][-\w]*)*)(?: [<[]\S+)* {2,}\S/gm;
const FLAG_LINE = /^ {2,6}(?:(-\w), )?(--[\w-]+)(?: (<\S+>|\[\S+\]|'.*'$))?(.*(?:\n {8,}.*)*)/gm;

export async function commandFacts(version: Version): Promise<readonly Fact[]> {
  const facts: Fact[] = [];
  const visit = async (words: readonly string[], parentText: string): Promise<void> => {
    const { code, stdout: text } = await version.type([...words, "--help"]);
    // If the help text equals the parent command's help, the word is not a command.
    if (code !== 0 || text === parentText) return;
    const command = ["sagong", ...words].join(" ");
    facts.push([command, "command"], ...flagFacts(command, text));
    for (const name of subcommands(text, words.length === 0))
      await visit([...words, ...name], text);
  };
  await visit([], "");
  return facts;
}

function subcommands(text: string, isTop: boolean): readonly (readonly string[])[] {
  const list = isTop ? text : (/^Commands:\n(?: .*\n)*/m.exec(text)?.[0] ?? "");
  return [...list.matchAll(COMMAND_LINE)]
    .flatMap(([, names = ""]) => names.split(/, |\|/))
    .filter((name) => name !== "help")
    .map((name) => name.split(" "));
}

function flagFacts(command: string, help: string): readonly Fact[] {
  // The global flags are recorded for the parent command.
  const own = help.replaceAll(/^(?:Global Options|Examples):\n(?: .*\n)*/gm, "");
  return [...own.matchAll(FLAG_LINE)].flatMap(([, short, long = "", value, about = ""]) => {
    if (long === "--help") return [];
    const flag = `${command} ${long}`;
    const text = about.replaceAll(/\s+/g, " ").replaceAll('"', "");
    const choices = /\(choices: (.*?)(?:[,;] (?:default|preset): |\))/.exec(text)?.[1]?.split(", ");
    // A default of several words is a description, which may be reworded.
    const byDefault = /^'(.+)'$/.exec(value ?? "")?.[1] ?? /default: ([^\s()]+)\)/.exec(text)?.[1];
    const facts: readonly (Fact | undefined)[] = [
      [flag, value === undefined ? "switch" : "takes a value"],
      short === undefined ? undefined : [`${command} ${short}`, long],
      ...defaultFacts(flag, byDefault ?? "", value === "<duration>"),
      ...(choices ?? []).map((choice): Fact => [`${flag} ${choice}`, "choice"]),
    ];
    return facts.filter((fact) => fact !== undefined);
  });
}

/** 9b27a4f2 prints lists in brackets, and durations in milliseconds. A list may grow at its end. */
function defaultFacts(flag: string, text: string, isDuration: boolean): readonly Fact[] {
  const items = text.replace(/^\[(.*)\]$/, "$1").split(",");
  return items
    .filter((item) => item !== "" && item !== "false")
    .map((item, at) => [
      `${flag} default${at === 0 ? "" : ` ${at + 1}`}`,
      isDuration ? String(parseDurationMs(item) ?? item) : item,
    ]);
}
