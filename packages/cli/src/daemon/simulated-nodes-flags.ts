/** The flags of `sagong start` for simulated nodes. */
import type { Taint } from "@sagong/api/gen/core-v1";
import type { ClusterOptions } from "@sagong/orchestrator/parts";
import { type Command, InvalidArgumentError } from "commander";
import { parseWholeNumber } from "../command-line.ts";

type Settings = ClusterOptions["simulatedNodes"];

/** Lists stay text, so that a later command can compare its flags with the running cluster's. */
export interface SimulatedNodesFlags {
  readonly simulatedNodes?: number;
  readonly simulatedCapacity?: string;
  readonly simulatedLabels?: string;
  readonly simulatedTaints?: string;
}

const PAIR = /^([^=]+)=(.*)$/;
const TAINT = /^([^=:]+)(?:=([^:]*))?:(NoSchedule|PreferNoSchedule|NoExecute)$/;

export function addSimulatedNodesFlags(program: Command): Command {
  return program
    .option(
      "--simulated-nodes <n>",
      "number of simulated nodes, whose pods become ready without running (default: the same as at the last start; 0 for a new cluster)",
      parseWholeNumber,
    )
    .option(
      "--simulated-capacity <list>",
      "resources of each simulated node, such as cpu=4,memory=16Gi (default: cpu=32,memory=256Gi,pods=110)",
      listOf(PAIR, "name=quantity"),
    )
    .option(
      "--simulated-labels <list>",
      "labels of the simulated nodes, such as pool=batch,disk=ssd",
      listOf(PAIR, "key=value"),
    )
    .option(
      "--simulated-taints <list>",
      "taints of the simulated nodes, such as pool=batch:NoSchedule",
      listOf(TAINT, "key=value:effect (NoSchedule, PreferNoSchedule or NoExecute)"),
    );
}

/** Each flag replaces its setting of the last start. Throws if no flag or start gives a number. */
export function simulatedNodesOf(flags: SimulatedNodesFlags, recorded: Settings): Settings {
  const { simulatedCapacity: capacity, simulatedLabels: labels, simulatedTaints: taints } = flags;
  const given = {
    ...(capacity === undefined ? {} : { capacity: parsePairs(capacity) }),
    ...(labels === undefined ? {} : { labels: parsePairs(labels) }),
    ...(taints === undefined ? {} : { taints: itemsOf(taints).map(parseTaint) }),
  };
  const count = flags.simulatedNodes ?? recorded?.count;
  if (count !== undefined) return { ...recorded, ...given, count };
  const [name] = Object.keys(given);
  if (name !== undefined)
    throw new Error(`--simulated-${name}: expected --simulated-nodes as well`);
  return undefined;
}

function listOf(form: RegExp, expected: string): (text: string) => string {
  return (text) => {
    if (itemsOf(text).every((item) => form.test(item))) return text;
    throw new InvalidArgumentError(`Expected ${expected}, separated by commas.`);
  };
}

function itemsOf(text: string): readonly string[] {
  return text === "" ? [] : text.split(",");
}

function parsePairs(text: string): Readonly<Record<string, string>> {
  return Object.fromEntries(
    itemsOf(text).map((item) => {
      const [, key = "", value = ""] = PAIR.exec(item) ?? [];
      return [key, value];
    }),
  );
}

function parseTaint(text: string): Taint {
  const [, key = "", value, effect = ""] = TAINT.exec(text) ?? [];
  return { key, value, effect };
}
