import { basename } from "node:path";

/** Node 24 and later rename their main thread, whose name the kernel shows for the process. */
const THREAD_NAME = /^(?:node-)?MainThread$/;
const SAGONG = /^sagong(?:\.mjs)?$/;

/**
 * The name of a process for messages, from the kernel's name and the command line. Sagong's own
 * processes are named with their command, as in `sagong proxy`. Other arguments may be secret.
 */
export function programName(name: string, [program = "", ...args]: readonly string[]): string {
  const own = THREAD_NAME.test(name) ? basename(program) || name : name;
  const [script = "", command] = args.filter((word) => !word.startsWith("-"));
  const isSagong = own === "node" && SAGONG.test(basename(script)) && command;
  return isSagong ? `sagong ${command}` : own;
}
