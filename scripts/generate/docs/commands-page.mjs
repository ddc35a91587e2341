// @ts-check
/** The reference of all commands, from the output of their `--help`. */
import { syncBuiltinESMExports } from "node:module";
import os from "node:os";
import { Readable } from "node:stream";
import { COMMANDS } from "../../../packages/cli/src/commands.ts";
import { sagongHelp } from "../../../packages/cli/src/commands/help.ts";
import { GENERATED_NOTE } from "./markdown.mjs";

/** A line of a list of commands: the name, optional aliases and arguments, and the description. */
const COMMAND_LINE = /^ {2}([a-z][-\w]*(?: [a-z][-\w]*)*)\S*(?: \S+)* {2,}(\S.*)$/gm;
/** The help of a subcommand repeats the flags of its parent here. */
const GLOBAL_FLAGS = /^Global Options:\n(?: .*\n)*\n?/m;
/** The flags that choose a cluster and a user. Most commands for objects have them. */
const CLUSTER_FLAGS = /^ {2}-n, --namespace .*\n(?: .*\n)*? {2}--as-uid .*\n/m;
const HELP_FLAG = /^ {2}-h, --help .*\n/m;
const ORDINARY_USER_ID = 1000;

export async function commandsPage() {
  hideMachineDefaults();
  const index = [];
  const sections = [];
  for (const [, title, list = ""] of sagongHelp().matchAll(/^([A-Z].*):\n((?: {2}.*\n)+)/gm)) {
    if (title === "Examples") continue;
    const names = commandsIn(list);
    const links = names.map((name) => `[${name}](#sagong-${name.replaceAll(" ", "-")})`);
    index.push(`- **${title}:** ${links.join(", ")}`);
    sections.push(`## ${title}`);
    for (const name of names) sections.push(...(await sectionsOf(name.split(" "))));
  }
  const [clusterFlags = ""] = CLUSTER_FLAGS.exec(await helpOf(["get"])) ?? [];
  return [
    "# Commands",
    GENERATED_NOTE,
    "`sagong COMMAND --help` prints the same texts, here with the defaults of a user without root. Subcommands also take the\nflags of their parent.",
    index.join("\n"),
    "## Cluster flags",
    "Commands with the line `(cluster flags)` take these flags:",
    textBlock(clusterFlags),
    ...sections,
  ].join("\n\n");
}

/**
 * The sections of a command and of all its subcommands.
 * @param {readonly string[]} words
 * @returns {Promise<string[]>}
 */
async function sectionsOf(words) {
  const heading = `${words.length === 1 ? "###" : "####"} sagong ${words.join(" ")}`;
  if (words.join(" ") === "store") {
    const setup = await sectionsOf(["store", "setup"]);
    const gateway = await sectionsOf(["store", "gateway", "start"]);
    return [
      heading,
      "Run one member of the store. It has [etcd's flags](flags.md).",
      ...setup,
      ...gateway,
    ];
  }
  const help = await helpOf(words);
  const own = help
    .replace(GLOBAL_FLAGS, "")
    .replace(CLUSTER_FLAGS, "  (cluster flags)\n")
    .replace(HELP_FLAG, "")
    .replace(/^Options:\n(?:\n|$(?![^]))/m, "");
  const sections = [heading, textBlock(own)];
  const [list = ""] = /^Commands:\n(?: .*\n)*/m.exec(help) ?? [];
  for (const name of commandsIn(list)) {
    const below = [...words, ...name.split(" ")];
    // Some commands have one help for all their subcommands.
    if ((await helpOf(below)) !== help) sections.push(...(await sectionsOf(below)));
  }
  return sections;
}

/** Some defaults depend on the host name and the user. The page must be the same on every machine. */
function hideMachineDefaults() {
  os.hostname = () => "the host name";
  syncBuiltinESMExports();
  process.getuid = () => ORDINARY_USER_ID;
}

/** @param {string} list */
function commandsIn(list) {
  return [...list.matchAll(COMMAND_LINE)]
    .map(([, name = ""]) => name)
    .filter((name) => name !== "help");
}

/** @param {readonly string[]} words */
async function helpOf(words) {
  const [name = "", ...args] = words;
  const command = await COMMANDS.get(name)?.();
  let text = "";
  const print = (/** @type {string} */ part) => void (text += part);
  const exitCode = await command?.([...args, "--help"], {
    program: ["sagong"],
    out: print,
    err: print,
    env: { HOME: "~" },
    stdin: Readable.from([]),
    isTerminal: false,
    columns: undefined,
    signal: new AbortController().signal,
  });
  if (exitCode === 0) return text;
  throw new Error(`sagong ${words.join(" ")} --help: exit code ${exitCode}, expected 0\n${text}`);
}

/** @param {string} text */
function textBlock(text) {
  return `\`\`\`text\n${text.trimEnd()}\n\`\`\``;
}
