/** The flags for kept log lines, shared by the commands that start nodes. */
import { parseQuantity, toWholeUnits } from "@sagong/api/meta";
import { InvalidArgumentError, Option } from "commander";
import { historyOption } from "../command-line.ts";

/** A namespace gets a quarter of the total, which must hold a few runs. */
const MIN_BYTES = 2 ** 20;

export function keptLogsOption(): Option {
  return new Option(
    "--kept-logs <size>",
    "disk space on each node for the last log lines of crashed and deleted pods, such as 1Gi; 0 keeps none (default: 128Mi)",
  ).argParser((text) => {
    const bytes = parseQuantity(text) === undefined ? Number.NaN : toWholeUnits(text);
    if (bytes === 0 || (bytes >= MIN_BYTES && Number.isSafeInteger(bytes))) return bytes;
    throw new InvalidArgumentError("Expected 0, or a size of at least 1Mi, such as 500Mi or 2Gi.");
  });
}

/** `--history` of a node that runs without an API server. */
export function nodeHistoryOption(): Option {
  return historyOption(
    "how long the last log lines of crashed and deleted pods are kept; use the API server's value (default: 1d)",
  );
}
