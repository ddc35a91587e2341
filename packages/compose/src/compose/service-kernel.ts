/** Converts the settings that concern the kernel: shared namespaces, sysctls, ulimits and the runtime. Pure. */
import {
  isNetworkSysctl,
  NETWORK_SYSCTLS,
  parseUlimits,
  ULIMITS,
} from "@sagong/addons/annotations";
import type { Sysctl } from "@sagong/api/gen/core-v1";
import { dnsSubdomainError } from "@sagong/api/meta";
import { SAFE_SYSCTLS } from "@sagong/api/types";
import { errorText } from "@sagong/base";
import type { Fields } from "../source/fields.ts";
import { ImportError } from "../source/import-error.ts";
import type { PodSettings } from "../workload.ts";
import { ulimitsOf } from "./service-build.ts";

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
    if (isNetworkSysctl(`${name}=${value ?? ""}`) && !isOfHost) return []; // See `kernelAnnotations()`.
    const why = isOfHost ? "it would change the machine" : "nodes refuse pods that set it";
    service.remarks.addWarning(sysctls.at(name), `is ignored: ${why}`);
    return [];
  });
}

/** Converts `ulimits`, and the network sysctls that Kubernetes counts as unsafe. Throws `ImportError`. */
export function kernelAnnotations(service: Fields): Readonly<Record<string, string>> {
  const annotations: Record<string, string> = {};
  const ulimits = ulimitsOf(service.fields("ulimits")).join(",");
  if (ulimits !== "") {
    try {
      parseUlimits(ulimits);
    } catch (error) {
      throw new ImportError(`${service.at("ulimits")}: ${errorText(error)}`);
    }
    annotations[ULIMITS] = ulimits;
    service.remarks.addPortabilityNote(service.at("ulimits"), "other clusters ignore them");
  }
  const sysctls = Object.entries(service.pairs("sysctls"))
    .flatMap(([name, value]) => (SAFE_SYSCTLS.has(name) ? [] : `${name}=${value ?? ""}`))
    .filter(isNetworkSysctl);
  if (sysctls.length > 0 && service.text("network_mode") !== "host") {
    annotations[NETWORK_SYSCTLS] = sysctls.join("\n");
    service.remarks.addPortabilityNote(
      service.at("sysctls"),
      "other clusters ignore the unsafe ones",
    );
  }
  return annotations;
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
