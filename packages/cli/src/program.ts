/**
 * The entry point of the package `sagong`. It runs main.ts. Without a cache, compiling the same
 * JavaScript in each process takes a quarter of a cluster's start, and half of the work of many
 * other commands. Therefore each command keeps its compiled code for the next time
 * (docs/decisions/0024).
 */
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { getHeapStatistics, setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { CodeCache } from "./code-cache/code-cache.js";
import { ScriptLoader } from "./code-cache/script-loader.js";
import { moveCommandToFront } from "./commands/command-first.js";
import { COMMANDS } from "./commands.js";

/**
 * This command loads the user's modules. They import `sagong/operator` and must get the same module
 * instances as the command.
 */
const WITH_MODULES_OF_USERS = "operator";

const LOOK_INTERVAL_MS = 2_000;
/** CPU time per interval at which the process counts as busy: a tenth of a core. */
const BUSY_MICROS = 200_000;
/** Maximum heap size for a collection. V8 stops the process for about 1 ms per MiB in use. */
const COLLECTED_BYTES_MAX = 64 * 1024 * 1024;

/** V8's flags for a collection that also moves objects together and removes bytecode and machine code. */
const THOROUGH = ["compact-on-every-full-gc", "stress-flush-code", "flush-baseline-code"] as const;

const [command = "", ...args] = moveCommandToFront(process.argv.slice(2));
if (COMMANDS.has(command) && command !== WITH_MODULES_OF_USERS) {
  const folder = dirname(fileURLToPath(import.meta.url));
  const name = args.includes("--single") ? `${command}-single` : command;
  // The cache file is next to the modules, so that the package's owner can remove it even if root
  // created it.
  const build = JSON.stringify([process.versions, process.config]);
  const cache = new CodeCache(join(folder, `${name}.code-cache`), build);
  process.once("exit", () => cache.close());
  onceIdle(() => {
    cache.close();
    collectGarbage();
  });
  await new ScriptLoader(cache).run(join(folder, "main.js"));
} else {
  await import("./main.js");
}

/** Calls `action` when the process first becomes idle, which is shortly after its start. */
function onceIdle(action: () => void): void {
  let before = process.cpuUsage();
  const timer = setInterval(() => {
    const { user, system } = process.cpuUsage(before);
    before = process.cpuUsage();
    if (user + system > BUSY_MICROS) return;
    clearInterval(timer);
    action();
  }, LOOK_INTERVAL_MS);
  timer.unref();
}

/**
 * Frees the memory that only the start needed: 6 to 10 MiB for a whole cluster in one process. V8
 * alone would collect it only after hours, and would rarely compact the heap to free whole pages.
 * Functions lose their compiled code, but most are never called again.
 */
function collectGarbage(): void {
  if (getHeapStatistics().used_heap_size > COLLECTED_BYTES_MAX) return;
  setFlagsFromString("--expose-gc");
  const collect: () => void = runInNewContext("gc"); // Only new contexts have the function.
  for (const flag of THOROUGH) setFlagsFromString(`--${flag}`);
  collect();
  for (const flag of THOROUGH) setFlagsFromString(`--no-${flag}`);
  setFlagsFromString("--no-expose-gc");
}
