/**
 * Runs generated histories with kubectl and with Sagong's commands on one API server.
 *
 * A history has three copies of its object, one per lane: kubectl writes the first, Sagong the
 * second, and both take turns on the third. After each step, the exit codes and the stored objects
 * of the lanes must be equal.
 *
 * A start of kubectl costs much CPU, so the histories of a batch share their rounds. Each round has
 * one command, and each history draws whether it takes part. Every object is a file of its own.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ifFound, type KubeObject, type Resource } from "@sagong/api";
import { compactJson, readJson } from "@sagong/api/codec";
import { type Random, randomBelow, seededRandom } from "@sagong/base";
import type { Command } from "@sagong/base/terminal";
import { yamlText } from "@sagong/client/objects";
import { pick } from "../../../../test/support/pick.ts";
import { run } from "../../../../test/support/tools.ts";
import { applyCommand } from "../../src/objects/apply.ts";
import { createCommand } from "../../src/objects/create.ts";
import { deleteCommand } from "../../src/objects/delete.ts";
import { getCommand } from "../../src/objects/get.ts";
import { type CommandResult, type ObjectsCluster, openObjectsServer } from "../objects-cluster.ts";
import { drawManifest, type DrawnKind, KINDS, WIDGETS } from "./draw-manifest.ts";

/** A history of the seed `n` belongs to the batch `n / BATCH_SIZE`. */
export const BATCH_SIZE = 50;

export interface HistoriesResult {
  /** The number of steps for each command and exit code. */
  readonly steps: ReadonlyMap<string, number>;
  readonly differences: readonly string[];
}

const COMMANDS: Readonly<Record<string, Command>> = {
  apply: applyCommand,
  create: createCommand,
  delete: deleteCommand,
  get: getCommand,
};
const ROUNDS = [
  ...Array.from({ length: 5 }, () => "apply"),
  "apply --field-manager=colleague",
  "apply --server-side",
  "apply --server-side",
  "apply --server-side --force-conflicts",
  "apply --server-side --field-manager=colleague --force-conflicts",
  "create",
  "create",
  "delete --wait=false",
  "get -o=yaml",
  "get -o=json",
];
const LANES = ["lane-k", "lane-s", "lane-m"] as const;
const LANE = /lane-[ksm]/g;
const KUBECTL_LIMIT_MS = 600_000;
/** kubectl waits for seconds after a conflict, so several batches run at once. */
const PARALLEL_BATCHES = 8;

interface History {
  readonly seed: number;
  readonly random: Random;
  readonly type: DrawnKind;
  readonly log: string[];
  /** The user's file, for each lane. */
  files: readonly string[];
  /** Steps since the file was saved from the server; undefined if the user has written it. */
  savedAge?: number | undefined;
}

interface Call {
  readonly name: string;
  readonly file: string;
  readonly isKubectl: boolean;
}

export async function runHistories(
  kubectl: string,
  seeds: readonly number[],
): Promise<HistoriesResult> {
  const server = await openObjectsServer();
  try {
    await server.run(createCommand, "-f -", { stdin: JSON.stringify(WIDGETS) });
    const runner = new HistoryRunner(server, kubectl);
    const batches = Map.groupBy(seeds, (seed) => Math.floor(seed / BATCH_SIZE)).entries();
    const work = async (): Promise<void> => {
      for (const [batch, members] of batches) await runner.runBatch(batch, members);
    };
    await Promise.all(Array.from({ length: PARALLEL_BATCHES }, work));
    return runner;
  } finally {
    await server.close();
  }
}

class HistoryRunner implements HistoriesResult {
  readonly steps = new Map<string, number>();
  readonly differences: string[] = [];
  readonly #server: ObjectsCluster;
  readonly #kubectl: string;

  constructor(server: ObjectsCluster, kubectl: string) {
    this.#server = server;
    this.#kubectl = kubectl;
  }

  async runBatch(batch: number, seeds: readonly number[]): Promise<void> {
    const random = seededRandom(-batch - 1);
    const histories = new Set(seeds.map((seed) => startHistory(seed)));
    const rounds = ROUNDS.map((words) => ({ words, rank: random.nextUint32() }));
    for (const { words } of rounds.toSorted((a, b) => a.rank - b.rank)) {
      const members = [...histories].filter((history) => randomBelow(history.random, 2) > 0);
      const calls = members.flatMap((history) => drawStep(history, words));
      const results = await this.#runRound(words.split(" "), calls);
      for (const history of members) {
        const own = namesOf(history).map((name) => results.get(name) as CommandResult);
        if (!(await this.#judge(history, words, own))) histories.delete(history);
      }
    }
  }

  /** Sagong takes the files that kubectl has accepted in one call, and each other file alone. */
  async #runRound(
    words: readonly string[],
    calls: readonly Call[],
  ): Promise<Map<string, CommandResult>> {
    const results = await this.#runProgram(
      words,
      calls.filter(({ isKubectl }) => isKubectl),
    );
    const groups = Map.groupBy(
      calls.filter(({ isKubectl }) => !isKubectl),
      ({ name }) => (results.get(name.replace(LANE, LANES[0]))?.code === 0 ? "accepted" : name),
    );
    for (const group of groups.values())
      for (const [name, result] of await this.#runProgram(words, group)) results.set(name, result);
    return results;
  }

  /** An object counts as done if the program prints it. The program's exit code must agree. */
  async #runProgram(
    words: readonly string[],
    calls: readonly Call[],
  ): Promise<Map<string, CommandResult>> {
    if (!calls[0]) return new Map();
    const { dir, kubeconfig } = this.#server;
    const folder = mkdtempSync(join(dir, "round-"));
    for (const { name, file } of calls) writeFileSync(join(folder, `${name}.yaml`), file);
    const [verb, ...flags] = [...words, "-f", folder, `--kubeconfig=${kubeconfig}`];
    const { code, out, err } = calls[0].isKubectl
      ? await this.#runKubectl([verb, ...flags, `--cache-dir=${dir}/cache`])
      : await this.#server.run(COMMANDS[verb] as Command, flags);
    rmSync(folder, { recursive: true });
    const outputs = verb === "get" ? splitList(out) : out.split("\n");
    const results = calls.map(({ name }) => {
      const own = outputs.find((output) => output.includes(name));
      const lines = err.split("\n").filter((line) => line.includes(name));
      return [
        name,
        { code: own === undefined ? 1 : 0, out: own ?? "", err: lines.join(" ") },
      ] as const;
    });
    if (code !== Math.max(...results.map(([, result]) => result.code)))
      throw new Error(`${words.join(" ")} has ended with ${code}: ${out}${err}`);
    return new Map(results);
  }

  async #runKubectl(args: readonly string[]): Promise<CommandResult> {
    const options = { timeoutMs: KUBECTL_LIMIT_MS, env: { GOGC: "400", GOMAXPROCS: "1" } };
    const { code, stdout, stderr } = await run(this.#kubectl, args, options);
    return { code, out: stdout, err: stderr };
  }

  /** Records the step. Returns whether all lanes agree. */
  async #judge(
    history: History,
    words: string,
    results: readonly CommandResult[],
  ): Promise<boolean> {
    this.#count(`${words}: exit code ${results[0]?.code}`);
    const isSaved = words.startsWith("get") && results.every(({ code }) => code === 0);
    if (isSaved) Object.assign(history, { files: results.map(({ out }) => out), savedAge: 0 });
    const objects = await Promise.all(namesOf(history).map((name) => this.#read(history, name)));
    const states = results.map(({ code }, lane) => `${code} ${comparableText(objects[lane])}`);
    if (new Set(states).size === 1) return true;
    // A bug of kubectl, which docs/reference/kubectl-differences.md lists, ends the history.
    const managers = objects[0]?.metadata.managedFields?.map(({ manager }) => manager);
    if (!objects[1] && managers?.join() === "kubectl-last-applied") {
      this.#count("kubectl has created a deleted object again");
      return false;
    }
    const lanes = results.map(({ err }, lane) => `${LANES[lane]}: ${states[lane]}\n    ${err}`);
    this.differences.push([`seed ${history.seed}`, ...history.log, ...lanes].join("\n  "));
    return false;
  }

  #count(step: string): void {
    this.steps.set(step, (this.steps.get(step) ?? 0) + 1);
  }

  #read({ type }: History, name: string): Promise<KubeObject | undefined> {
    const [version = "", group = ""] = type.apiVersion.split("/").toReversed();
    const namespaced = type.kind !== "ClusterRole";
    const resource: Resource = { ...type, group, version, namespaced };
    return ifFound(
      this.#server.client.get(resource, { name, namespace: namespaced ? "default" : undefined }),
    );
  }
}

function startHistory(seed: number): History {
  const random = seededRandom(seed);
  return { seed, random, type: pick(random, KINDS), log: [], files: [] };
}

function namesOf({ seed }: History): readonly string[] {
  return LANES.map((lane) => `seed-${seed}-${lane}`);
}

/** The user edits the file or keeps it, and chooses the program of the mixed lane. */
function drawStep(history: History, words: string): readonly Call[] {
  const { random, type, log } = history;
  const names = namesOf(history);
  if (history.files.length === 0 || randomBelow(random, 100) < editPercent(history, words)) {
    const json = compactJson(drawManifest(random, type, "lane-x"));
    const text = pick(random, [json, yamlText(readJson(json))]);
    history.files = names.map((name) => text.replace("lane-x", name));
    history.savedAge = undefined;
    log.push(`edit ${json}`);
  }
  if (history.savedAge !== undefined) history.savedAge++;
  const areKubectl = [true, false, pick(random, [true, false])];
  log.push(`${words} (mixed lane: ${areKubectl[2] ? "kubectl" : "sagong"})`);
  return names.map((name, lane) => ({
    name,
    file: history.files[lane] ?? "",
    isKubectl: areKubectl[lane] === true,
  }));
}

function editPercent({ savedAge }: History, words: string): number {
  if (savedAge === undefined) return 60;
  // Outdated output is rare in a client-side apply, where each conflict costs kubectl four seconds.
  return savedAge > 0 && /^apply(?! --server-side)/.test(words) ? 97 : 20;
}

/** Splits the output of `kubectl get` into the texts of its objects. */
function splitList(text: string): readonly string[] {
  const indent = text.startsWith("{") ? /^ {8}\{$.*?^ {8}\}/gms : /^- .*?\n(?=\S)/gms;
  if (!/^(?:kind: | {4}"kind": ")List/m.test(text)) return [text];
  return (text.match(indent) ?? []).map((item) => item.replaceAll(/^[- ] /gm, ""));
}

/** Hides what the server draws or counts, also within the last-applied annotation. The order of finalizers means nothing. */
function comparableText(object: KubeObject | undefined): string {
  if (!object) return "no object";
  // The server sorts the entries by their time.
  const managedFields = object.metadata.managedFields?.toSorted((a, b) =>
    `${a.manager} ${a.operation}`.localeCompare(`${b.manager} ${b.operation}`),
  );
  return compactJson({ ...object, metadata: { ...object.metadata, managedFields } })
    .replaceAll(LANE, "lane")
    .replaceAll(/(?<=finalizers\\?":\[)[^\]]+/g, (list) => list.split(",").toSorted().join())
    .replaceAll(/("(?:uid|resourceVersion|time|\w+Timestamp)\\?":\\?")[^"\\]+/g, "$1…");
}
