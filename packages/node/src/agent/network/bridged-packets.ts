/**
 * Packets between pods on the same node pass only through the node's bridge. Network policies and
 * service translation see these packets only if the kernel hands them to nftables (module
 * br_netfilter). Each network namespace has its own setting for this, and the setting may be off.
 */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { errorText } from "@sagong/base";
import { runTool } from "@sagong/network/nftables";

const SETTINGS = "/proc/sys/net/bridge";
const NAMES: readonly string[] = ["bridge-nf-call-iptables", "bridge-nf-call-ip6tables"];

type Run = (program: string, args: readonly string[]) => Promise<unknown>;

/**
 * A trial rule that makes the kernel load the module. It is added in a temporary network namespace.
 */
const TRIAL = "--net iptables --append FORWARD --match physdev --physdev-is-bridged".split(" ");

/** Enables bridge filtering. Rejects with the system's error if that fails. */
export async function enableBridgeFilter(
  folder: string = SETTINGS,
  run: Run = runTool,
): Promise<void> {
  if (!existsSync(folder)) await loadModule(folder, run);
  for (const path of NAMES.map((name) => join(folder, name))) {
    if (readFileSync(path, "utf8").trim() !== "1") writeFileSync(path, "1");
  }
}

/** Rejects if a pod must wait, because its neighbours on the bridge could ignore the policies of its namespace. */
export async function requireBridgeFilter(
  hasPolicies: () => Promise<boolean>,
  enable: () => Promise<void> = enableBridgeFilter,
): Promise<void> {
  const why = await enable().then(() => undefined, errorText);
  if (why === undefined || !(await hasPolicies())) return;
  throw new Error(`the network policies of the pod's namespace cannot be enforced: ${why}`);
}

/**
 * Tries to load the module without root. Resolves with whether the kernel has the module
 * afterwards.
 */
export async function loadBridgeFilterWithoutRoot(
  run: Run = runTool,
  folder: string = SETTINGS,
): Promise<boolean> {
  if (existsSync(folder)) return true;
  const inNamespace: Run = (program, args) =>
    run("unshare", ["--user", "--map-root-user", program, ...args]);
  // A failure is ignored here. The node tries again later and reports it.
  return loadModule(folder, inNamespace).then(
    () => true,
    () => false,
  );
}

/**
 * Loads br_netfilter. Only the machine's root may run modprobe. Other users add a rule that needs
 * the module, and the kernel then loads it.
 */
async function loadModule(folder: string, run: Run): Promise<void> {
  const failures: string[] = [];
  for (const [program, args] of [
    ["modprobe", ["br_netfilter"]],
    ["unshare", TRIAL],
  ] as const) {
    await run(program, args).catch((error: unknown) => failures.push(errorText(error)));
    if (existsSync(folder)) return;
  }
  const cause = failures.length === 0 ? "" : ` (${failures.join("; ")})`;
  throw new Error(`the kernel lacks br_netfilter${cause}. To fix it: sudo modprobe br_netfilter`);
}
