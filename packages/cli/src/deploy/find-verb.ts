/** Tells the verbs of `sagong deploy` from the names of servers. */
import { dirname } from "node:path";
import { readServerList } from "@sagong/apps/deploy";
import { defaultDataDir } from "@sagong/apps/project";
import { CommandError } from "@sagong/client/session";
import type { Option } from "commander";
import { splitVerb } from "../dev/verbs/split-verb.js";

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
  const split = splitVerb(args, { verbs: Object.keys(VERB_SUMMARIES), options }, isServer);
  const yesAt = split?.args.findIndex((word) => word === "--yes" || word === "-y") ?? -1;
  if (!split || yesAt < 0) return split;
  // After a service and a program, the flag belongs to that program.
  const before = split.args.slice(0, yesAt).filter((word) => !word.startsWith("-"));
  return ["exec", "run"].includes(split.verb) && before.length > 1 ? split : undefined;
}

function isServer(word: string): boolean {
  try {
    const { servers } = readServerList(dirname(defaultDataDir(".")));
    return servers.some(({ destination }) => destination === word);
  } catch (error) {
    if (error instanceof CommandError) return false; // The verb reports a damaged list.
    throw error;
  }
}
