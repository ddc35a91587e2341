import { basename } from "node:path";

/**
 * Node renames its main thread, and the kernel shows that name as the process name.
 */
const THREAD_NAME = /^(?:node-)?MainThread$/;
const SAGONG = /^sagong(?:\.mjs)?$/;

/**
 * Returns a process's name for messages, based on the kernel's name and the command line. Sagong's
 * own processes include their subcommand, as in `sagong proxy`. Other arguments are omitted because
 * they may be secret.
 */
export function programName(name: string, [program = "", ...args]: readonly string[]): string {
  const own = THREAD_NAME.test(name) ? basename(program) || name : name;
  const [script = "", command] = args.filter((word) => !word.startsWith("-"));
  const isSagong = own === "node" && SAGONG.test(basename(script)) && command;
  return isSagong ? `sagong ${command}` : own;
}
