/** Reads properties of this machine for the Node object. */
import { existsSync, readFileSync, statfsSync } from "node:fs";
import { hostname, release } from "node:os";
import { architectureName, PLATFORM, tryReadText } from "@sagong/base/real";
import type { NodeAgentOptions } from "../agent-options.ts";
import type { NodeFacts } from "../node-object.ts";
import { readMachineLimits } from "../runtime/cgroups/machine-limits.ts";
import type { ContainerRuntime } from "../runtime/runtime.ts";

/** Maximum number of pods, as in the kubelet. */
const MAX_PODS = 110;

export async function readNodeFacts(
  options: NodeAgentOptions,
  { runtime, port }: { readonly runtime: ContainerRuntime; readonly port: number },
): Promise<NodeFacts> {
  const { nodeName, address, nodeIps = [address], podCidr, dataDir, agentVersion } = options;
  const { name, version } = await runtime.version();
  const { cpus, memoryBytes } = readMachineLimits();
  const disk = statfsSync(dataDir);
  const machineId = tryReadText("/etc/machine-id")?.trim() ?? hostname();
  return {
    name: nodeName,
    addresses: nodeIps,
    port,
    podCidr,
    labels: options.labels ?? {},
    maxPods: options.maxPods ?? MAX_PODS,
    cpus,
    memoryBytes,
    ephemeralStorageBytes: disk.blocks * disk.bsize,
    system: {
      machineId,
      systemUuid: tryReadText("/sys/class/dmi/id/product_uuid")?.trim() ?? machineId,
      bootId: tryReadText("/proc/sys/kernel/random/boot_id")?.trim() ?? "",
      kernelVersion: release(),
      osImage: osImage(),
      // Processes stand in for Linux containers on macOS, too. Many charts select this system.
      operatingSystem: "linux",
      architecture: architectureName(),
      runtimeVersion: `${name}://${version}`,
      agentVersion,
    },
  };
}

function osImage(): string {
  const release = existsSync("/etc/os-release") ? readFileSync("/etc/os-release", "utf8") : "";
  return /^PRETTY_NAME="?([^"\n]*)"?$/m.exec(release)?.[1] ?? PLATFORM;
}
