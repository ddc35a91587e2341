/**
 * `<data-dir>/env`: shell variables with which kubectl and etcdctl reach the cluster of this
 * folder. Users load it with `. .sagong/env`. `sagong kv` reads it by itself.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ignoreCodes, shellQuoted } from "@sagong/base";
import { type ClusterLayout } from "./layout.ts";
import { CLIENT_PORT } from "./ports.ts";

const FILE = "env";
/**
 * Variable that holds the path to the scheduler's configuration. Commands read it to explain why a
 * pod is not scheduled.
 */
export const SCHEDULER_CONFIG = "SAGONG_SCHEDULER_CONFIG";

export type Environment = Readonly<Record<string, string>>;

export function writeEnvironmentFile(layout: ClusterLayout): void {
  const endpoints = layout.members.map(({ clientUrl }) => clientUrl).join(",");
  const variables: Environment = {
    ...(layout.isStoreOnly ? { SAGONG_ENDPOINTS: endpoints } : { KUBECONFIG: layout.kubeconfig }),
    ETCDCTL_ENDPOINTS: endpoints,
    ...(layout.schedulerConfig === undefined ? {} : { [SCHEDULER_CONFIG]: layout.schedulerConfig }),
  };
  writeFileSync(join(layout.dataDir, FILE), environmentText(variables));
}

/** Variables of the cluster in `dataDir`; undefined if there is no cluster or it never started. */
export function readEnvironmentFile(dataDir: string): Environment | undefined {
  return ignoreCodes(["ENOENT", "ENOTDIR"], () =>
    parseEnvironment(readFileSync(join(dataDir, FILE), "utf8")),
  );
}

/** The `--port-offset` of the last start. A start with another offset moves the members to other ports. */
export function lastPortOffset(dataDir: string): number {
  const [first = ""] = readEnvironmentFile(dataDir)?.["ETCDCTL_ENDPOINTS"]?.split(",") ?? [];
  return first === "" ? 0 : Number(new URL(first).port) - CLIENT_PORT;
}

export function environmentText(variables: Environment): string {
  const lines = Object.entries(variables).map(
    ([name, value]) => `export ${name}=${shellQuoted(value)}\n`,
  );
  return `# For kubectl and etcdctl; written by sagong start at each start.\n${lines.join("")}`;
}

/** The inverse of `environmentText`. Lines in any other format are ignored. */
function parseEnvironment(text: string): Environment {
  const matches = text.matchAll(/^export (\w+)='((?:[^']|'\\'')*)'$/gm);
  return Object.fromEntries(
    [...matches].map(([, name = "", value = ""]) => [name, value.replaceAll(`'\\''`, "'")]),
  );
}
