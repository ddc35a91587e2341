import { EMULATED_VERSIONS, parseEmulatedMinor } from "@sagong/api";
import { Option } from "commander";
import { readFlagValue } from "../command-line.ts";

/** The parsed value always has the form `1.34`. */
export function emulatedVersionOption(): Option {
  return new Option(
    "--emulated-version <version>",
    `serve the APIs of this Kubernetes release: ${EMULATED_VERSIONS} (default: the newest)`,
  ).argParser((text) => `1.${readFlagValue(() => parseEmulatedMinor(text))}`);
}
