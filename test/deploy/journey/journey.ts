/** The machines of the journey, and what a user does with them. */
import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { retryUntil } from "../../support/until.ts";
import type { Site } from "../support/site.ts";
import type { TestServer } from "../support/test-server.ts";

export interface Journey {
  /** `vault` keeps the backups. */
  readonly site: Site<"a" | "b" | "c" | "vault">;
  /** The command that runs Sagong on the laptop. */
  readonly program: readonly string[];
  /** For files that are no part of the project. */
  readonly folder: string;
  /** The numbers of all orders that the shop has confirmed to visitors. */
  readonly orders: string[];
  /** Each line that a command has printed, and each command line of the process list. */
  readonly shown: Set<string>;
  /** The servers that should answer now. */
  servers: readonly TestServer[];
  /** File with the root of the site's certificate. */
  readonly rootFile: string;
  /** Flags that lead `sagong deploy` to the authority. */
  readonly acmeFlags: readonly string[];
  /** Gets each command and its output. */
  readonly trace: (line: string) => void;
  /** The highest version that the API's source has had. */
  version: number;
}

/** Resolves with the measured figures. Rejects if the product breaks a promise. */
export type Step = (journey: Journey) => Promise<string>;

export interface CommandResult {
  readonly code: number | null;
  readonly output: string;
  readonly ms: number;
}

export interface ApiAnswer {
  readonly version: number;
  readonly rows: readonly string[];
}

export const DOMAIN = "shop.example.com";
const COMMAND_MS = 600_000;
const HEALTHY_MS = 240_000;
const HEALTHY_POLL_MS = 2_000;

/** Runs `sagong` in the project's folder. `onLine` sees the output while the command runs. */
export async function sagong(
  { site, trace, shown, program: own }: Journey,
  words: readonly string[],
  onLine?: (line: string, child: ChildProcess) => void,
): Promise<CommandResult> {
  const startMs = performance.now();
  const [program, ...args] = [...site.laptop.prefix, "env", `--chdir=${site.project}`];
  const env = { ...process.env, ...site.env };
  const child = spawn(program, [...args, ...own, ...words], { env, timeout: COMMAND_MS });
  child.stdin.end();
  trace(`$ sagong ${words.join(" ")}`);
  let output = "";
  for (const input of [child.stdout, child.stderr])
    createInterface({ input }).on("line", (line) => {
      output += `${line}\n`;
      trace(`${seconds(performance.now() - startMs).padStart(7)}  ${line}`);
      shown.add(line);
      onLine?.(line, child);
    });
  await once(child, "close");
  return { code: child.exitCode, output, ms: performance.now() - startMs };
}

export async function sagongOrThrow(...given: Parameters<typeof sagong>): Promise<CommandResult> {
  const result = await sagong(...given);
  if (result.code === 0) return result;
  throw new Error(`sagong ${given[1].join(" ")}: exit code ${result.code}:\n${result.output}`);
}

/** Runs a command that needs the project's kubeconfig, such as `get` or `why`. */
export function inspect(journey: Journey, words: readonly string[]): Promise<CommandResult> {
  return sagong(journey, [...words, "--kubeconfig=.sagong-deploy/kubeconfig"]);
}

export async function findDatabaseServer(journey: Journey): Promise<TestServer> {
  const columns = "--output=custom-columns=NAME:.metadata.name,NODE:.spec.nodeName";
  const { output } = await inspect(journey, ["get", "pods", columns]);
  const [, node] = /^db-\S+ +(\S+)/m.exec(output) ?? [];
  return journey.servers.find(({ name }) => name === node) ?? assert.fail(output);
}

/** Visits the domain at one server with curl, which checks the certificate. */
export function curl(
  journey: Journey,
  { publicAddress }: TestServer,
  words: string,
): Promise<string> {
  const resolve = [80, 443].map((port) => `--resolve ${DOMAIN}:${port}:${publicAddress}`).join(" ");
  return journey.site.laptop.runOrThrow(
    `curl -sS --fail-with-body --noproxy '*' -m 5 --cacert ${journey.rootFile} ${resolve} ${words}`,
  );
}

export async function askApi(
  journey: Journey,
  server: TestServer,
  request: `${"GET" | "POST"} /${string}`,
): Promise<ApiAnswer> {
  const text = await curl(journey, server, `-X ${request.replace(" ", ` https://${DOMAIN}`)}`);
  return JSON.parse(text) as ApiAnswer; // The shop's API writes this form.
}

/** The versions with which the servers answer, without repetitions. */
export async function liveVersions(journey: Journey): Promise<readonly number[]> {
  const asked = journey.servers.map((server) => askApi(journey, server, "GET /api/newest"));
  return [...new Set((await Promise.all(asked)).map(({ version }) => version))];
}

/** Resolves when each machine has started, each service has all copies, and each server answers. */
export async function waitUntilHealthy(journey: Journey): Promise<void> {
  const check = async (): Promise<void> => {
    for (const server of journey.servers)
      await server.runOrThrow(
        `grep "\\"pid\\":$(systemctl show -p MainPID --value sagong),.*isReady.:true" /var/lib/sagong/.sagong/lock`,
      );
    await liveVersions(journey);
    const { code, output } = await inspect(journey, ["get", "nodes,deployments,statefulsets"]);
    assert.ok(code === 0 && !/NotReady| (\d+)\/(?!\1 )/.test(output), output);
  };
  await retryUntil("the site is healthy", HEALTHY_MS, check, HEALTHY_POLL_MS);
}

/** Resolves with the ids of the app's running containers, without those of pods that are stopping. */
export async function listContainers(journey: Journey): Promise<readonly string[]> {
  const columns =
    "custom-columns=A:.status.containerStatuses[0].containerID,B:.status.phase,C:.metadata.deletionTimestamp";
  const { output } = await inspect(journey, ["get", "pods", "-o", columns]);
  return output.match(/^\S+(?= +Running +<none>)/gm) ?? assert.fail(output);
}

/** Changes one line of the API's source. Returns the new version. */
export function changeOneLine(journey: Journey): number {
  const line = `export const VERSION = ${++journey.version};\n`;
  writeFileSync(`${journey.site.project}/api/version.mjs`, line);
  return journey.version;
}

/** Appends text to a file of the project. Returns the function that takes it back. */
export function appendToFile({ site }: Journey, path: string, text: string): () => void {
  const file = `${site.project}/${path}`;
  const before = readFileSync(file, "utf8");
  writeFileSync(file, before + text);
  return () => writeFileSync(file, before);
}

export function seconds(ms: number): string {
  return `${(ms / 1_000).toFixed(1)} s`;
}
