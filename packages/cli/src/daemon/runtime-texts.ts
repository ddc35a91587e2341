/**
 * Converts between a container runtime and the flags that a running cluster records in its lock
 * file.
 */
import type { RequestedRuntime } from "@sagong/node/runtime";
import type { ClusterFlags } from "@sagong/orchestrator/parts";
import { runtimeChoice, type RuntimeFlags } from "./runtime-flags.ts";

/** Has the format of `clusterFlags()`, in which lists are comma-separated. */
export function runtimeToFlags({
  kind,
  hostProcesses = "allow",
  keptLogBytes,
  registries = {},
}: RequestedRuntime): ClusterFlags {
  const mirrors = Object.entries(registries.mirrors ?? {});
  return {
    "--container-runtime": kind,
    "--host-processes": hostProcesses,
    ...(keptLogBytes === undefined ? {} : { "--kept-logs": String(keptLogBytes) }),
    "--registry-mirror": String(mirrors.flatMap(([name, urls]) => urls.map((url) => [name, url]))),
    "--insecure-registry": String(registries.insecure ?? []),
  };
}

export function runtimeFromFlags(flags: ClusterFlags): RequestedRuntime {
  const list = (flag: string): readonly string[] => flags[flag]?.split(",").filter(Boolean) ?? [];
  const words = list("--registry-mirror");
  const endpoint = flags["--container-runtime-endpoint"];
  // The value was validated when the cluster started.
  const kind = (flags["--container-runtime"] ?? "auto") as NonNullable<
    RuntimeFlags["containerRuntime"]
  >;
  return runtimeChoice({
    containerRuntime: kind,
    hostProcesses: flags["--host-processes"] === "never" ? "never" : "allow",
    ...(endpoint === undefined ? {} : { containerRuntimeEndpoint: endpoint }),
    ...(flags["--kept-logs"] === undefined ? {} : { keptLogs: Number(flags["--kept-logs"]) }),
    registryMirror: words.flatMap((url, at) =>
      at % 2 === 1 ? [[words[at - 1] ?? "", url] as const] : [],
    ),
    insecureRegistry: list("--insecure-registry"),
  });
}
