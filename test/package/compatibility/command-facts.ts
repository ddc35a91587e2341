/** Reads the commands and flags of a version from its help texts, as docs/reference/commands.md has them. */
import { parseDurationMs } from "@sagong/base";
import { run } from "../../support/tools.ts";
import type { Fact, Facts } from "./facts.ts";

const SECTION = /^#{3,4} (sagong .*)\n\n```text\n([^]*?)^```$/gm;
const CLUSTER_FLAGS = /^## Cluster flags\n[^]*?^```text\n([^]*?)^```$/m;
/** A line of a list of commands: names and aliases, and then the description. */
const COMMAND_LINE = /^ {2}([a-z][-\w]*(?:(?: |, |\|)[a-z][-\w]*)*)(?: [<[]\S+)* {2,}\S/gm;
const FLAG_LINE = /^ {2,6}(?:(-\w), )?(--[\w-]+)(?: (<\S+>|\[\S+\]|'.*'$))?(.*(?:\n {8,}.*)*)/gm;

/** The page lacks the flags of the store, and the folders that root gets by default. */
const ASKED_COMMANDS = ["store", "image ls", "registry"];

/** `program` is the file `bin/sagong.mjs` of the page's version. */
export async function commandFacts(page: string, program: string): Promise<Facts> {
  const [, clusterFlags = ""] = CLUSTER_FLAGS.exec(page) ?? [];
  const helps = new Map<string, string>();
  for (const [, command = "", help = ""] of page.matchAll(SECTION))
    helps.set(command, help.replace("  (cluster flags)\n", clusterFlags));
  for (const command of ASKED_COMMANDS) {
    const { stdout } = await run(process.execPath, [program, ...command.split(" "), "--help"]);
    helps.set(`sagong ${command}`, stdout);
  }
  return new Map(
    [...helps].flatMap(([command, help]): Fact[] => [
      [command, "command"],
      ...subcommands(help).map((name): Fact => [`${command} ${name}`, "command"]),
      ...flagFacts(command, help),
    ]),
  );
}

function subcommands(help: string): readonly string[] {
  const [list = ""] = /^Commands:\n(?: .*\n)*/m.exec(help) ?? [];
  return [...list.matchAll(COMMAND_LINE)]
    .flatMap(([, names = ""]) => names.split(/, |\|/))
    .filter((name) => name !== "help");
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

/** A list may grow at its end. */
function defaultFacts(flag: string, text: string, isDuration: boolean): readonly Fact[] {
  return text
    .split(",")
    .filter((item) => item !== "" && item !== "false")
    .map((item, at) => [
      `${flag} default${at === 0 ? "" : ` ${at + 1}`}`,
      isDuration ? String(parseDurationMs(item) ?? item) : item,
    ]);
}
