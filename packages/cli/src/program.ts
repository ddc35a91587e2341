/** The entry point of the program `sagong`. It prepares Node.js before it loads main.ts. */
import { dirname, parse } from "node:path";
import { fileURLToPath } from "node:url";
import { heapFlags } from "@sagong/base";
import { moveCommandToFront } from "./commands/command-first.ts";
import { useCompileCache } from "./compile-cache.ts";

// Static pods and operators start a program named `etcd`. Node.js keeps a link's name in `argv`.
if (parse(process.argv[1] ?? "").name === "etcd") process.argv.splice(2, 0, "store");
const words = moveCommandToFront(process.argv.slice(2));
const { atStart } = heapFlags(words, process.versions.node, process.execArgv.join(" "));
if (atStart.length > 0) {
  const { setFlagsFromString } = await import("node:v8");
  for (const flag of atStart) setFlagsFromString(flag);
}
// The flags come first, because V8 refuses code that was compiled with other flags.
useCompileCache(dirname(fileURLToPath(import.meta.url)));
await import("./main.ts");
