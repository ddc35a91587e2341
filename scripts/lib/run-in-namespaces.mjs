// @ts-check
import { spawn } from "node:child_process";
import { once } from "node:events";

const NAMESPACES = ["--mount", "--net", "--pid", "--fork", "--kill-child", "--mount-proc"];

/**
 * Runs Node with its own mounts, network and processes. All of them disappear when the program ends,
 * even if it is killed. The first SIGINT or SIGTERM disconnects the program, so that it can clean up.
 * The second one kills it.
 * @param {readonly string[]} args
 * @returns {Promise<number>} the exit code; 2 after a signal
 */
export async function runInNamespaces(args) {
  const child = spawn("unshare", [...NAMESPACES, process.execPath, ...args], {
    stdio: ["inherit", "inherit", "inherit", "ipc"],
  });
  let isInterrupted = false;
  for (const signal of /** @type {const} */ (["SIGINT", "SIGTERM"])) {
    process.on(signal, () => {
      if (isInterrupted) child.kill("SIGKILL");
      else if (child.connected) child.disconnect();
      isInterrupted = true;
    });
  }
  const [code] = await once(child, "exit");
  return code ?? 2;
}
