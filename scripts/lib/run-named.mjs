// @ts-check
/** Runs one of several scripts by its name, for `npm run bench` and `npm run verify`. */
import { fileURLToPath } from "node:url";

/**
 * Runs `scripts/GROUP/NAME.mjs` in this process, with the arguments after the name. Lists the names
 * if none is given. Exits with code 2 if the name is unknown.
 * @param {string} group
 * @param {Readonly<Record<string, string>>} summaries One line for each name.
 */
export async function runNamedScript(group, summaries) {
  const [name = "--help", ...args] = process.argv.slice(2);
  const names = Object.keys(summaries);
  if (name === "--help" || name === "-h") {
    const width = Math.max(...names.map((one) => one.length));
    const lines = names.map((one) => `  ${one.padEnd(width)}  ${summaries[one]}`);
    console.log(`npm run ${group} -- NAME [flags]\n\n${lines.join("\n")}`);
    console.log(`\nTo see the flags, run npm run ${group} -- NAME --help`);
    return;
  }
  if (!names.includes(name)) {
    console.error(`${group}: unknown name "${name}", expected one of ${names.join(", ")}`);
    process.exit(2);
  }
  const script = new URL(`../${group}/${name}.mjs`, import.meta.url);
  process.argv = [process.execPath, fileURLToPath(script), ...args];
  await import(script.href);
}
