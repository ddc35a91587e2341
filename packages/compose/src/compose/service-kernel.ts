/** Converts the settings that concern the kernel: shared namespaces, sysctls and the runtime. Pure. */
import type { Sysctl } from "@sagong/api/gen/core-v1";
import { dnsSubdomainError } from "@sagong/api/meta";
import { SAFE_SYSCTLS } from "@sagong/api/types";
import type { Fields } from "../source/fields.js";
import type { PodSettings } from "../workload.js";

export function namespacesOf(service: Fields): PodSettings {
  const { remarks } = service;
  const [pid = "", ipc = ""] = [service.text("pid"), service.text("ipc")];
  for (const [key, mode] of Object.entries({ pid, ipc })) {
    if (/^(?:|host|private|shareable)$/.test(mode)) continue;
    remarks.addWarning(service.at(key), `${mode} is ignored: each pod has its own namespace`);
  }
  // The pod's first process then reaps orphans. With `pid: host`, the machine's first process reaps
  // them.
  const hasInit = service.flag("init") === true && pid !== "host";
  return {
    ...(pid === "host" ? { hostPID: true } : {}),
    ...(ipc === "host" ? { hostIPC: true } : {}),
    ...(hasInit ? { shareProcessNamespace: true } : {}),
  };
}

/** Leaves out the sysctls for which a node would refuse the pod. */
export function sysctlsOf(service: Fields): readonly Sysctl[] {
  const sysctls = service.fields("sysctls");
  return Object.entries(service.pairs("sysctls")).flatMap(([name, value]) => {
    const isOfHost = service.text(name.startsWith("net.") ? "network_mode" : "ipc") === "host";
    if (SAFE_SYSCTLS.has(name) && !isOfHost) return [{ name, value: value ?? "" }];
    const why = isOfHost ? "it would change the machine" : "nodes refuse pods that set it";
    service.remarks.addWarning(sysctls.at(name), `is ignored: ${why}`);
    return [];
  });
}

export function runtimeClassOf(service: Fields): string | undefined {
  const name = service.text("runtime") ?? "";
  if (/^(?:|runc|crun|io\.containerd\.runc\.v2)$/.test(name)) return undefined;
  const isValid = dnsSubdomainError(name) === undefined;
  service.remarks.addWarning(
    service.at("runtime"),
    isValid
      ? `pods start only if the cluster has a RuntimeClass named ${name}`
      : `is ignored: ${name} is not a valid name for a RuntimeClass`,
  );
  return isValid ? name : undefined;
}
