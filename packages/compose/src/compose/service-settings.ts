/** Converts the settings of a service that have a direct equivalent in containers and pods. */
import { type Fields, unexpectedValueError } from "../source/fields.ts";
import type { ContainerSettings, PodSettings } from "../workload.ts";
import { hookCommand } from "./hook-command.ts";
import { durationSeconds } from "./healthcheck.ts";
import { dnsOf } from "./service-dns.ts";
import { namespacesOf, runtimeClassOf, sysctlsOf } from "./service-kernel.ts";
import { hostNameSettings } from "./service-names.ts";
import { groupIdsOf, userIdsOf } from "./service-user.ts";
import { stopSignalOf } from "./stop-signal.ts";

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
  if (policy !== "" && !Object.hasOwn(PULL_POLICIES, policy))
    service.remarks.addWarning(
      service.at("pull_policy"),
      `${policy} is ignored: use always or missing`,
    );
  const security = securityOf(service);
  return {
    ...optionalField("imagePullPolicy", PULL_POLICIES[policy]),
    ...optionalField("command", command),
    ...optionalField("args", args),
    ...optionalField("workingDir", service.text("working_dir")),
    ...(service.flag("stdin_open") ? { stdin: true } : {}),
    ...(service.flag("tty") ? { tty: true } : {}),
    ...optionalField("lifecycle", lifecycleOf(service)),
    ...optionalField("securityContext", Object.keys(security).length > 0 ? security : undefined),
  };
}

/**
 * Converts `entrypoint` and `command`. In Compose, an empty value disables the image's default.
 * Kubernetes treats an empty list as missing, and would use the image's default.
 */
function programOf(service: Fields): Pick<ContainerSettings, "command" | "args"> {
  const isEmptied = (key: string): boolean =>
    service.tree(key) !== undefined && service.texts(key).every((word) => word === "");
  const [entrypoint, command] = [service.texts("entrypoint"), service.texts("command")];
  if (isEmptied("entrypoint")) {
    if (command.length > 0 && !isEmptied("command")) return { command };
    const why = "removes the image's entrypoint: set the program in command";
    service.remarks.addWarning(service.at("entrypoint"), why);
    return {};
  }
  if (isEmptied("command") && entrypoint.length === 0) {
    const why = "removes the image's command: set the image's program in entrypoint";
    service.remarks.addWarning(service.at("command"), why);
  }
  return {
    ...(entrypoint.length > 0 ? { command: entrypoint } : {}),
    ...(command.length > 0 && !isEmptied("command") ? { args: command } : {}),
  };
}

function lifecycleOf(service: Fields): ContainerSettings["lifecycle"] {
  const hooks = { postStart: "post_start", preStop: "pre_stop" };
  const found = Object.entries(hooks).flatMap(([name, key]) => {
    const [hook, ...others] = service.mapList(key);
    for (const other of others)
      service.remarks.addWarning(other.path, "is ignored: a container can have only one");
    if (!hook) return [];
    const command = hookCommand(hook);
    if (command.length === 0)
      throw unexpectedValueError(hook.at("command"), hook.tree("command"), "a command");
    return [[name, { exec: { command } }]];
  });
  const lifecycle = {
    ...Object.fromEntries(found),
    ...optionalField("stopSignal", stopSignalOf(service)),
  };
  return Object.keys(lifecycle).length > 0 ? lifecycle : undefined;
}

const NO_NEW_PRIVILEGES = /^no-new-privileges(?! false)/;
const SECURITY_OPTION = /^(?:no-new-privileges|seccomp unconfined|apparmor unconfined)/;

function securityOf(service: Fields): SecurityContext {
  const [add, drop] = [service.texts("cap_add"), service.texts("cap_drop")].map((names) =>
    names.map((name) => name.toUpperCase().replace(/^CAP_/, "")),
  );
  const isPrivileged = service.flag("privileged") ?? false;
  const known = service.texts("security_opt").flatMap((text) => {
    const option = text.replace(/[:=]/, " ");
    const isRefused = isPrivileged && NO_NEW_PRIVILEGES.test(option);
    if (SECURITY_OPTION.test(option) && !isRefused) return [option];
    const why = isRefused ? "a privileged container cannot have it" : "set it in securityContext";
    service.remarks.addWarning(service.at("security_opt"), `${text} is ignored: ${why}`);
    return [];
  });
  return {
    ...userIdsOf(service),
    ...(isPrivileged ? { privileged: true } : {}),
    ...(service.flag("read_only") ? { readOnlyRootFilesystem: true } : {}),
    ...(known.some((option) => NO_NEW_PRIVILEGES.test(option))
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
  const sysctls = sysctlsOf(service);
  return {
    ...hostNameSettings(service),
    ...namespacesOf(service),
    ...optionalField("runtimeClassName", runtimeClassOf(service)),
    // Kubernetes accepts a stop signal only in a pod that names its operating system.
    ...(stopSignalOf(service) === undefined ? {} : { os: { name: "linux" } }),
    ...optionalField(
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

/** An object with the field, or without it if the value is undefined. */
export function optionalField<K extends string, V>(
  key: K,
  value: V | undefined,
): { readonly [_ in K]?: V } {
  return value === undefined ? {} : ({ [key]: value } as { readonly [_ in K]?: V }); // A computed key widens to string.
}
