/** The entry point of the program `sagong`. It prepares Node.js before it loads main.ts. */
import { dirname } from "node:path";
import { fileURLToPath } from "node:url";
import { useCompileCache } from "./compile-cache.js";

useCompileCache(dirname(fileURLToPath(import.meta.url)));
await import("./main.js");
