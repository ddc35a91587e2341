/** Converts the settings of a service that have a direct equivalent in containers and pods. */
import type { Fields } from "../source/fields.js";
import type { ContainerSettings, PodSettings } from "../workload.js";
import { hookCommand } from "./hook-command.js";
import { durationSeconds } from "./healthcheck.js";
import { namesSettings } from "./service-names.js";
import { groupIdsOf, userIdsOf } from "./service-user.js";

type SecurityContext = NonNullable<ContainerSettings["securityContext"]>;

const PULL_POLICIES: Readonly<Record<string, string>> = {
  always: "Always",
  never: "Never",
  missing: "IfNotPresent",
  if_not_present: "IfNotPresent",
  build: "IfNotPresent",
};

export function containerSettings(service: Fields): ContainerSettings {
  const { command, args } = programOf(service);
  const policy =
    service.text("pull_policy") ?? (service.tree("build") === undefined ? "" : "build");
  const security = securityOf(service);
  return {
    ...some("imagePullPolicy", PULL_POLICIES[policy]),
    ...some("command", command),
    ...some("args", args),
    ...some("workingDir", service.text("working_dir")),
    ...(service.flag("stdin_open") ? { stdin: true } : {}),
    ...(service.flag("tty") ? { tty: true } : {}),
    ...some("lifecycle", lifecycleOf(service)),
    ...some("securityContext", Object.keys(security).length > 0 ? security : undefined),
  };
}

/**
 * Converts `entrypoint` and `command`. In Compose, an empty value disables the image's own.
 * Kubernetes treats an empty list as missing, and would use the image's value.
 */
function programOf(service: Fields): Pick<ContainerSettings, "command" | "args"> {
  const isEmptied = (key: string): boolean =>
    service.tree(key) !== undefined && service.texts(key).every((word) => word === "");
  const [entrypoint, command] = [service.texts("entrypoint"), service.texts("command")];
  if (isEmptied("entrypoint")) {
    if (command.length > 0 && !isEmptied("command")) return { command };
    const why = "removes the image's entrypoint: set the program in command";
    service.remarks.lose(service.at("entrypoint"), why);
    return {};
  }
  if (isEmptied("command") && entrypoint.length === 0) {
    const why = "removes the image's command: set the image's program in entrypoint";
    service.remarks.lose(service.at("command"), why);
  }
  return {
    ...(entrypoint.length > 0 ? { command: entrypoint } : {}),
    ...(command.length > 0 && !isEmptied("command") ? { args: command } : {}),
  };
}

function lifecycleOf(service: Fields): ContainerSettings["lifecycle"] {
  const hooks = { postStart: "post_start", preStop: "pre_stop" };
  const found = Object.entries(hooks).flatMap(([name, key]) => {
    const [hook, ...others] = service.each(key);
    for (const other of others)
      service.remarks.lose(other.path, "is an additional one: a container can have only one");
    if (!hook) return [];
    return [[name, { exec: { command: hookCommand(hook) } }]];
  });
  return found.length > 0 ? Object.fromEntries(found) : undefined;
}

function securityOf(service: Fields): SecurityContext {
  const [add, drop] = [service.texts("cap_add"), service.texts("cap_drop")].map((names) =>
    names.map((name) => name.toUpperCase().replace(/^CAP_/, "")),
  );
  const options = service.texts("security_opt").map((option) => option.replace(/[:=]/, " "));
  const known = options.filter((option) =>
    /^(?:no-new-privileges|seccomp unconfined|apparmor unconfined)/.test(option),
  );
  if (known.length < options.length) {
    service.remarks.lose(service.at("security_opt"), "has a profile from a file on this machine");
  }
  return {
    ...userIdsOf(service),
    ...(service.flag("privileged") ? { privileged: true } : {}),
    ...(service.flag("read_only") ? { readOnlyRootFilesystem: true } : {}),
    ...(known.some((option) => /^no-new-privileges(?! false)/.test(option))
      ? { allowPrivilegeEscalation: false }
      : {}),
    ...(known.includes("seccomp unconfined") ? { seccompProfile: { type: "Unconfined" } } : {}),
    ...(known.includes("apparmor unconfined") ? { appArmorProfile: { type: "Unconfined" } } : {}),
    ...(add?.length || drop?.length
      ? { capabilities: { ...(add?.length ? { add } : {}), ...(drop?.length ? { drop } : {}) } }
      : {}),
  };
}

export function podSettings(service: Fields): PodSettings {
  const grace = service.text("stop_grace_period");
  const groups = groupIdsOf(service);
  const sysctls = Object.entries(service.pairs("sysctls")).map(([name, value]) => ({
    name,
    value: value ?? "",
  }));
  return {
    ...namesSettings(service),
    ...(service.text("pid") === "host" ? { hostPID: true } : {}),
    ...(service.text("ipc") === "host" ? { hostIPC: true } : {}),
    // The pause process then has pid 1 and reaps orphaned processes.
    ...(service.flag("init") ? { shareProcessNamespace: true } : {}),
    ...some("runtimeClassName", service.text("runtime")),
    ...some(
      "terminationGracePeriodSeconds",
      grace === undefined ? undefined : durationSeconds(grace, service.at("stop_grace_period")),
    ),
    ...dnsOf(service),
    ...(groups.length > 0 || sysctls.length > 0
      ? {
          securityContext: {
            ...(groups.length > 0 ? { supplementalGroups: groups } : {}),
            ...(sysctls.length > 0 ? { sysctls } : {}),
          },
        }
      : {}),
  };
}

function dnsOf(service: Fields): PodSettings {
  const [nameservers, searches] = [service.texts("dns"), service.texts("dns_search")];
  const options = service.texts("dns_opt").map((option) => {
    const [name = "", value] = option.split(":", 2);
    return value === undefined ? { name } : { name, value };
  });
  if (nameservers.length + searches.length + options.length === 0) return {};
  return {
    // Added to the cluster's own DNS, which resolves the other services.
    dnsConfig: {
      ...(nameservers.length > 0 ? { nameservers } : {}),
      ...(searches.length > 0 ? { searches } : {}),
      ...(options.length > 0 ? { options } : {}),
    },
  };
}

/** An object with the field, or without it if the value is undefined. */
export function some<K extends string, V>(key: K, value: V | undefined): { readonly [_ in K]?: V } {
  return value === undefined ? {} : ({ [key]: value } as { readonly [_ in K]?: V }); // A computed key widens to string.
}
