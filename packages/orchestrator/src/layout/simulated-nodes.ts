/** Checks the settings of simulated nodes. The API server checks their labels, taints and quantities. */
import { toWholeUnits } from "@sagong/api/meta";
import { isRecord, type OptionNames, unknownOptionMessage } from "@sagong/base";
import type { SimulatedNodeSettings } from "@sagong/controllers/simulated-nodes";

/** Each simulated node has about 1,000 addresses of one /8. */
const NODES_MAX = 10_000;
const PODS_MAX = 1_000;

const NAMES: OptionNames<SimulatedNodeSettings> = {
  count: true,
  capacity: true,
  labels: true,
  taints: true,
};

/** The error names the flag, its value and what was expected. Undefined if the settings are valid. */
export function simulatedNodesError(settings: unknown): string | undefined {
  const refuse = (field: string, value: unknown, expected: string): string =>
    `--simulated-nodes${field} ${JSON.stringify(value)}: expected ${expected}`;
  if (!isRecord(settings)) return refuse("", settings, "a number, or an object with a count");
  const unknown = unknownOptionMessage<object>(settings, NAMES);
  if (unknown !== undefined) return `--simulated-nodes: ${unknown}`;
  const { count, capacity = {}, labels = {}, taints = [] } = settings;
  if (typeof count !== "number" || !Number.isInteger(count) || count < 0 || count > NODES_MAX)
    return refuse("", count, `a whole number from 0 to ${NODES_MAX}`);
  if (!isTextMap(capacity)) return refuse(" with capacity", capacity, "an object of strings");
  if (toWholeUnits(capacity["pods"]) > PODS_MAX)
    return refuse(" with pods", capacity["pods"], `at most ${PODS_MAX} per node`);
  if (!isTextMap(labels)) return refuse(" with labels", labels, "an object of strings");
  if (!Array.isArray(taints) || !taints.every(isRecord))
    return refuse(" with taints", taints, "a list of objects with key, value and effect");
  return undefined;
}

export function isSimulatedNodeSettings(value: unknown): value is SimulatedNodeSettings {
  return simulatedNodesError(value) === undefined;
}

function isTextMap(value: unknown): value is Readonly<Record<string, string>> {
  return isRecord(value) && Object.values(value).every((one) => typeof one === "string");
}
