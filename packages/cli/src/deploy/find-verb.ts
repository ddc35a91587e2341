/** Tells the verbs of `sagong deploy` from the names of servers. */
import { dirname } from "node:path";
import { readServerList } from "@sagong/apps/deploy";
import { defaultDataDir } from "@sagong/apps/project";
import { CommandError } from "@sagong/client/session";
import type { Option } from "commander";
import { splitVerb } from "../dev/verbs/split-verb.ts";
import { similarCommand } from "../similar-command.ts";

export const VERB_SUMMARIES: Readonly<Record<string, string>> = {
  ps: "list the services and their state",
  logs: "show the logs of services",
  exec: "run a shell or a command in the container of a service",
  run: "run a command in a new container with a service's settings",
  restart: "replace the containers of services",
  stop: "stop services until the next release",
  start: "start stopped services again",
  scale: "change the number of copies until the next release",
  why: "explain what is wrong",
  status: "show the cluster at a glance",
  tunnel: "open a tunnel for kubectl",
};

/** A script that deploys to a server with the name of a verb must keep doing so. */
export function findVerb(
  args: readonly string[],
  options: readonly Option[],
): ReturnType<typeof splitVerb> {
  const servers = rememberedServers();
  const verbs = Object.keys(VERB_SUMMARIES);
  const split = splitVerb(args, { verbs, options }, (word) => servers.includes(word));
  const isFirstServer = servers.length === 0 && /^(?:--yes|-y)$/.test(split?.args.join(" ") ?? "");
  return isFirstServer ? undefined : split;
}

/** The verb that a plain word resembles, unless a remembered server has that name. */
export function findMistypedVerb(word: string): string | undefined {
  if (!/^[a-z]{3,}$/.test(word) || rememberedServers().includes(word)) return undefined;
  return similarCommand(word, Object.keys(VERB_SUMMARIES));
}

function rememberedServers(): readonly string[] {
  try {
    const { servers } = readServerList(dirname(defaultDataDir(".")));
    return servers.map(({ destination }) => destination);
  } catch (error) {
    if (error instanceof CommandError) return []; // The verb reports a damaged list.
    throw error;
  }
}
