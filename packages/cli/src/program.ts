/** The entry point of the program `sagong`. It prepares Node.js before it loads main.ts. */
import { join, parse } from "node:path";
import { heapFlags } from "@sagong/base";
import { cacheFolder, loadCachedScript } from "./cached-script.ts";
import { moveCommandToFront } from "./commands/command-first.ts";
import { useCompileCache } from "./compile-cache.ts";
import { findShortCommand } from "./short-command.ts";

interface ScriptMain {
  main(name: string, args: readonly string[]): Promise<void>;
}

// Static pods and operators start a program named `etcd`. Node.js keeps a link's name in `argv`.
if (parse(process.argv[1] ?? "").name === "etcd") process.argv.splice(2, 0, "store");
const words = moveCommandToFront(process.argv.slice(2));
const { atStart } = heapFlags(words, process.versions.node, process.execArgv.join(" "));
if (atStart.length > 0) {
  const { setFlagsFromString } = await import("node:v8");
  for (const flag of atStart) setFlagsFromString(flag);
}
const codeDir = import.meta.dirname;
const short = import.meta.filename.endsWith(".ts") ? undefined : findShortCommand(words);
if (short === undefined) {
  // The flags come first, because V8 refuses code that was compiled with other flags.
  useCompileCache(codeDir);
  await import("./main.ts");
} else {
  const folder = cacheFolder(codeDir, process.env["HOME"], process.geteuid?.());
  const cacheFile = folder && join(folder, `${short.script}-${short.name}`);
  const script = loadCachedScript<ScriptMain>(join(codeDir, `${short.script}.cjs`), cacheFile);
  await script.exports.main(short.name, words.slice(1));
  // A failed command has not called all functions of a successful one.
  if (process.exitCode === 0) script.saveCache();
}
