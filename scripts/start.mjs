// @ts-check
/** `npm start` and `npm run chaos`: installs, builds, and runs `sagong` with these arguments. */
import { spawn } from "node:child_process";
import { install, root } from "./lib/prepare.mjs";

install({ tools: false });
const { bundleProgram } = await import("./build/bundled-program.mjs");
await bundleProgram();
const child = spawn(
  process.execPath,
  [`${root}packages/cli/bin/sagong.mjs`, ...process.argv.slice(2)],
  { stdio: "inherit" },
);
// Ctrl-C in a terminal reaches the child directly. A signal that was sent only to this process does
// not, so it is forwarded. Receiving a signal twice is harmless. On Windows, signals come only from
// the terminal, and forwarding one would kill the child.
for (const signal of /** @type {const} */ (["SIGINT", "SIGTERM", "SIGHUP"])) {
  process.on(signal, () => process.platform === "win32" || child.kill(signal));
}
// npm runs this script in a shell that does not forward signals. Therefore the cluster stops when
// that shell ends.
const parent = process.ppid;
setInterval(() => {
  if (process.env["npm_command"] !== undefined && process.ppid !== parent) child.kill("SIGTERM");
}, 500).unref();
child.once("exit", (code, signal) => process.exit(signal ? 1 : (code ?? 1)));
