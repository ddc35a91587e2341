// @ts-check
/** `npm run site`: builds the documentation site with the programs that `site/` installs for itself. */
import { spawnSync } from "node:child_process";
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { exitWithUsageError, readCommandLine } from "./lib/command-line.mjs";
import { root } from "./lib/prepare.mjs";
import { collectPages } from "./site/collect-pages.mjs";

const HELP = `npm run site -- [flags]

  Writes the documentation site to site/dist. Fails if a link, an anchor or a picture is missing.

  --serve      then serve the site on 127.0.0.1 until Ctrl-C
  --base PATH  the site's path on its web server, such as /sagong/ (default /)`;

const { flags } = readCommandLine(HELP, {
  serve: { type: "boolean" },
  base: { type: "string", default: "/" },
});
if (!/^\/(?:[\w.~-]+\/)*$/.test(flags.base))
  exitWithUsageError(`--base=${flags.base}: expected a path that begins and ends with /`);

const pages = `${root}site/pages`;
rmSync(pages, { recursive: true, force: true });
for (const [path, content] of collectPages(root)) {
  mkdirSync(dirname(`${pages}/${path}`), { recursive: true });
  writeFileSync(`${pages}/${path}`, content);
}
run("npm", "install", "--no-save", "--ignore-scripts", "--no-fund", "--no-audit");
process.env["SITE_BASE"] = flags.base;
const bin = `${root}site/node_modules/.bin`;
run(`${bin}/rspress`, "build");
run(`${bin}/pagefind`, "--quiet");
if (flags.serve) run(`${bin}/rspress`, "preview", "--host", "127.0.0.1");

/** Exits if the program fails. @param {string} program @param {string[]} args */
function run(program, ...args) {
  const { status, error } = spawnSync(program, args, { cwd: `${root}site`, stdio: "inherit" });
  if (error) throw error;
  if (status !== 0) process.exit(1);
}
