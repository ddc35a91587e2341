/** Calls a CNI plug-in with its configuration and returns the result (CNI specification 1.0, section 2). */
import { spawn } from "node:child_process";
import { findExecutable, toolFolders } from "@sagong/base/real";
import { type Clock, tryParseJson } from "@sagong/base";
import type { PluginConfig } from "./cni-config.ts";

export interface CniResult {
  readonly ips?: readonly { readonly address: string }[];
  readonly interfaces?: readonly { readonly name: string; readonly mac?: string }[];
  readonly [other: string]: unknown;
}

export interface PluginCall {
  readonly command: "ADD" | "CHECK" | "DEL";
  readonly containerId: string;
  /** Path of the network namespace. Empty if it no longer exists. */
  readonly namespace: string;
  /** Value of CNI_ARGS: `NAME=VALUE;…`. */
  readonly args: string;
  /** Folders with plug-ins. */
  readonly binDirs: readonly string[];
}

/** Name of a pod's interface, as in other Kubernetes runtimes. */
export const INTERFACE = "eth0";
/**
 * Timeout of a call. A plug-in may have to contact its own daemon. The kubelet allows two minutes
 * for a whole pod.
 */
const TIMEOUT_MS = 120_000;
const OUTPUT_BYTES_MAX = 1024 * 1024;

/**
 * Returns the result of ADD. The output of other commands is ignored unless they fail. Rejects with
 * the plug-in's error in containerd's format.
 */
export async function callPlugin(
  config: PluginConfig,
  call: PluginCall,
  clock: Clock,
): Promise<CniResult | undefined> {
  const program = findPlugin(config.type, call.binDirs);
  const { code, output, errors } = await run(program, { config, call, clock });
  if (code === 0 && call.command !== "ADD") return undefined;
  const what = `plugin type="${config.type}" failed (${call.command.toLowerCase()})`;
  const result = output.trim() === "" ? undefined : parseCniResult(output);
  if (code === 0 && (result || output.trim() === "")) return result;
  // The problem is the output itself. Showing a warning from standard error would hide it.
  if (code === 0) throw new Error(`${what}: ${output.trim()}`);
  const { msg, details } = result ?? {};
  const said = [msg, details].filter((text) => typeof text === "string" && text !== "").join("; ");
  throw new Error(`${what}: ${said || errors.trim() || output.trim() || `exit code ${code}`}`);
}

export function findPlugin(type: string, binDirs: readonly string[]): string {
  // A name with a slash could point outside the plug-in folders.
  const path = type.includes("/") ? undefined : findExecutable(type, binDirs);
  if (path !== undefined) return path;
  throw new Error(`failed to find plugin "${type}" in path [${binDirs.join(" ")}]`);
}

/** Returns undefined if the text is not a JSON object. */
function parseCniResult(text: string): CniResult | undefined {
  const value = tryParseJson(text);
  return typeof value === "object" && value !== null ? (value as CniResult) : undefined;
}

interface PluginOutput {
  readonly code: number | null;
  readonly output: string;
  readonly errors: string;
}

function run(
  program: string,
  { config, call, clock }: { config: PluginConfig; call: PluginCall; clock: Clock },
): Promise<PluginOutput> {
  return new Promise((resolve, reject) => {
    const child = spawn(program, {
      stdio: ["pipe", "pipe", "pipe"],
      env: {
        // The plug-ins for bridges and host ports call iptables.
        PATH: toolFolders().join(":"),
        CNI_COMMAND: call.command,
        CNI_CONTAINERID: call.containerId,
        CNI_NETNS: call.namespace,
        CNI_IFNAME: INTERFACE,
        CNI_ARGS: call.args,
        CNI_PATH: call.binDirs.join(":"),
      },
    });
    const timer = clock.schedule(TIMEOUT_MS, () => child.kill("SIGKILL"));
    const said = { output: "", errors: "" };
    for (const [stream, name] of [
      [child.stdout, "output"],
      [child.stderr, "errors"],
    ] as const) {
      stream.setEncoding("utf8").on("data", (text: string) => {
        said[name] = (said[name] + text).slice(0, OUTPUT_BYTES_MAX);
      });
    }
    child.once("error", (error) => {
      timer.cancel();
      reject(error);
    });
    child.once("close", (code) => {
      timer.cancel();
      resolve({ code, ...said });
    });
    // A plug-in that does not read its input reports an error with its exit code.
    child.stdin.on("error", () => undefined);
    child.stdin.end(JSON.stringify(config));
  });
}
