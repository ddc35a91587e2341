// @ts-check
/** `npm run simulate`: simulates the store under virtual time, with faults. Flags: `--help`. */
import { install } from "../lib/prepare.mjs";

install();
// Imported after the installation, which links the packages.
const { runSimulate } = await import("@sagong/robustness");
const { realClock } = await import("@sagong/base/real");

const stopping = new AbortController();
process.once("SIGINT", () => stopping.abort()); // A second signal ends the process immediately.

process.exitCode = await runSimulate(process.argv.slice(2), {
  out: (text) => process.stdout.write(text),
  err: (text) => process.stderr.write(text),
  columns: process.stderr.isTTY ? process.stderr.columns : undefined,
  clock: realClock(),
  signal: stopping.signal,
});
