import { existsSync } from "node:fs";
import { delimiter, join, relative, sep } from "node:path";
import { quoteIfNeeded } from "@sagong/base";

type Environment = Readonly<Record<string, string | undefined>>;

/**
 * Rewrites the commands in a text so that the user can type them. npx and `npm start` find the
 * program in a folder that is not on the shell's PATH, so `sagong stop` becomes
 * `node_modules/.bin/sagong stop`. A hint never uses npx: in another folder, npx would fetch
 * whichever package has our name.
 */
export function rewriteCommandHints(text: string, env: Environment): string {
  if (env["npm_command"] !== "exec" && env["npm_lifecycle_event"] !== "start") return text;
  const program = env["PATH"]
    ?.split(delimiter)
    .filter((folder) => folder.endsWith(join("node_modules", ".bin")))
    .map((folder) => join(folder, "sagong"))
    .find((path) => existsSync(path));
  if (program === undefined) return text;
  // Backslashes would need quotes, and PowerShell runs no quoted word.
  const typed = quoteIfNeeded(relative("", program).replaceAll(sep, "/"));
  return text.replaceAll(/(?<![-\w./])sagong (?=[a-z])/g, () => `${typed} `);
}
