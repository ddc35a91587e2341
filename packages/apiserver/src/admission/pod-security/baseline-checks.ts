/** Checks of the level `baseline`, which forbids known privilege escalations. Sorted by id, like in Kubernetes. */
import { allContainers } from "@sagong/api";
import type { Container, LifecycleHandler, Probe } from "@sagong/api/gen/core-v1";
import {
  type Check,
  containersText,
  securityContextsOf,
  pluralize,
  matchingContainerNames,
  type PodOrTemplate,
  quoteAll,
  offendingPartsText,
  sortUnique,
} from "./violation.ts";

const APP_ARMOR_PREFIX = "container.apparmor.security.beta.kubernetes.io/";
const isFreeAppArmor = (type: string | undefined): boolean =>
  type !== undefined && type !== "RuntimeDefault" && type !== "Localhost";

export const appArmorProfile: Check = (pod) => {
  const setters = offendingPartsText(pod, ({ appArmorProfile: profile }) =>
    isFreeAppArmor(profile?.type),
  );
  const types = securityContextsOf(pod).flatMap(
    ({ appArmorProfile: profile }) => profile?.type ?? [],
  );
  const annotations = Object.entries(pod.metadata?.annotations ?? {})
    .filter(
      ([key, value]) =>
        key.startsWith(APP_ARMOR_PREFIX) && !/^(?:$|runtime\/default$|localhost\/)/.test(value),
    )
    .map(([key, value]) => `${key}=${JSON.stringify(value)}`);
  const who = [
    setters,
    annotations.length > 0 ? pluralize("annotation", "annotations", annotations) : "",
  ];
  const said = who.filter((one) => one !== "").join(" and ");
  if (said === "") return undefined;
  const values = [...sortUnique(types.filter(isFreeAppArmor)), ...sortUnique(annotations)];
  return {
    reason: pluralize("forbidden AppArmor profile", "forbidden AppArmor profiles", values),
    detail: `${said} must not set AppArmor profile type to ${quoteAll(values)}`,
  };
};

/** Docker's default capabilities except NET_RAW. */
const CAPABILITIES: readonly string[] = [
  "AUDIT_WRITE",
  "CHOWN",
  "DAC_OVERRIDE",
  "FOWNER",
  "FSETID",
  "KILL",
  "MKNOD",
  "NET_BIND_SERVICE",
  "SETFCAP",
  "SETGID",
  "SETPCAP",
  "SETUID",
  "SYS_CHROOT",
];

export const checkCapabilities: Check = (pod) => {
  const beyond = (added: readonly string[] = []): string[] =>
    added.filter((one) => !CAPABILITIES.includes(one));
  const names = matchingContainerNames(
    pod,
    ({ capabilities: given }) => beyond(given?.add).length > 0,
  );
  if (names.length === 0) return undefined;
  const found = allContainers(pod).flatMap(({ securityContext }) =>
    beyond(securityContext?.capabilities?.add),
  );
  const detail = `${containersText(names)} must not include ${quoteAll(sortUnique(found))} in securityContext.capabilities.add`;
  return { reason: "non-default capabilities", detail };
};

export const hostNamespaces: Check = ({ spec }) => {
  const shared = (["hostNetwork", "hostPID", "hostIPC"] as const).filter((name) => spec[name]);
  if (shared.length === 0) return undefined;
  return { reason: "host namespaces", detail: shared.map((name) => `${name}=true`).join(", ") };
};

export const hostPathVolumes: Check = ({ spec: { volumes = [] } }) => {
  const names = volumes.filter(({ hostPath }) => hostPath).map(({ name }) => name);
  if (names.length === 0) return undefined;
  const detail = `${pluralize("volume", "volumes", names)} ${quoteAll(names)}`;
  return { reason: "hostPath volumes", detail };
};

export const hostPorts: Check = (pod) => {
  const portsOf = ({ ports = [] }: Container): string[] =>
    ports.flatMap(({ hostPort }) => (hostPort ? String(hostPort) : []));
  const names = matchingContainerNames(pod, (_, container) => portsOf(container).length > 0);
  if (names.length === 0) return undefined;
  const ports = sortUnique(allContainers(pod).flatMap(portsOf));
  const detail = `${containersText(names)} ${pluralize("uses", "use", names)} ${pluralize("hostPort", "hostPorts", ports)} ${ports.join(", ")}`;
  return { reason: "hostPort", detail };
};

export const hostProbes: Check = (pod) => {
  const hostsOf = ({ lifecycle, ...container }: Container): string[] => {
    const askers: (LifecycleHandler | Probe | undefined)[] = [
      container.livenessProbe,
      container.readinessProbe,
      container.startupProbe,
      lifecycle?.postStart,
      lifecycle?.preStop,
    ];
    return askers.flatMap((asker) =>
      [asker?.httpGet?.host, asker?.tcpSocket?.host].flatMap((host) => host || []),
    );
  };
  const names = sortUnique(
    matchingContainerNames(pod, (_, container) => hostsOf(container).length > 0),
  );
  if (names.length === 0) return undefined;
  const hosts = sortUnique(allContainers(pod).flatMap(hostsOf));
  const what = pluralize("probe or lifecycle host", "probe or lifecycle hosts", hosts);
  const detail = `${containersText(names)} ${pluralize("uses", "use", names)} ${what} ${quoteAll(hosts)}`;
  return { reason: "probe or lifecycle host", detail };
};

export const checkPrivileged: Check = (pod) => {
  const names = matchingContainerNames(pod, (security) => security.privileged === true);
  if (names.length === 0) return undefined;
  const detail = `${containersText(names)} must not set securityContext.privileged=true`;
  return { reason: "privileged", detail };
};

export const procMount: Check = (pod) => {
  const isOther = (type = "Default"): boolean => type !== "Default";
  const names = matchingContainerNames(pod, (security) => isOther(security.procMount));
  if (names.length === 0) return undefined;
  const types = allContainers(pod).flatMap(
    ({ securityContext }) => securityContext?.procMount ?? [],
  );
  const found = quoteAll(sortUnique(types.filter(isOther)));
  return {
    reason: "procMount",
    detail: `${containersText(names)} must not set securityContext.procMount to ${found}`,
  };
};

/** Skips the check for pods in a user namespace, where root has no rights on the host. */
export const unlessInUserNamespace =
  (check: Check): Check =>
  (pod) =>
    pod.spec.hostUsers === false ? undefined : check(pod);

const SELINUX_TYPES = ["", "container_t", "container_init_t", "container_kvm_t"];

export const seLinuxOptions =
  (...more: readonly string[]): Check =>
  (pod) => {
    const allowed = [...SELINUX_TYPES, ...more];
    const setters = offendingPartsText(pod, ({ seLinuxOptions: { type = "", user, role } = {} }) =>
      Boolean(!allowed.includes(type) || user || role),
    );
    if (setters === "") return undefined;
    const options = securityContextsOf(pod).flatMap(({ seLinuxOptions: own }) => own ?? []);
    const types = sortUnique(
      options.flatMap(({ type = "" }) => (allowed.includes(type) ? [] : type)),
    );
    const errors = [
      ...(types.length > 0 ? [`${pluralize("type", "types", types)} ${quoteAll(types)}`] : []),
      ...(options.some(({ user }) => user) ? ["user may not be set"] : []),
      ...(options.some(({ role }) => role) ? ["role may not be set"] : []),
    ];
    const detail = `${setters} set forbidden securityContext.seLinuxOptions: ${errors.join("; ")}`;
    return { reason: "seLinuxOptions", detail };
  };

const SECCOMP = "seccomp.security.alpha.kubernetes.io/pod";
const SECCOMP_OF_CONTAINER = "container.seccomp.security.alpha.kubernetes.io/";

/** Checks the seccomp annotations, which predate the seccomp fields of version 1.19. */
export const seccompAnnotations: Check = (pod) => {
  const { annotations = {} } = pod.metadata ?? {};
  const keys = [
    SECCOMP,
    ...matchingContainerNames(pod, () => true).map((name) => SECCOMP_OF_CONTAINER + name),
  ];
  const found = keys.flatMap((key) => {
    const value = annotations[key];
    const isFine =
      value === undefined || /^(?:(?:runtime|docker)\/default$|localhost\/)/.test(value);
    return isFine ? [] : `${key}=${JSON.stringify(value)}`;
  });
  if (found.length === 0) return undefined;
  const what = pluralize("annotation", "annotations", sortUnique(found));
  return { reason: "seccompProfile", detail: `forbidden ${what} ${sortUnique(found).join(", ")}` };
};

const isFreeSeccomp = (type: string | undefined): boolean =>
  type !== undefined && type !== "RuntimeDefault" && type !== "Localhost";

export const seccompProfile: Check = (pod: PodOrTemplate) => {
  const setters = offendingPartsText(pod, ({ seccompProfile: profile }) =>
    isFreeSeccomp(profile?.type),
  );
  if (setters === "") return undefined;
  const types = securityContextsOf(pod).flatMap(
    ({ seccompProfile: profile }) => profile?.type ?? [],
  );
  const found = quoteAll(sortUnique(types.filter(isFreeSeccomp)));
  return {
    reason: "seccompProfile",
    detail: `${setters} must not set securityContext.seccompProfile.type to ${found}`,
  };
};

const SYSCTLS = [
  "kernel.shm_rmid_forced",
  "net.ipv4.ip_local_port_range",
  "net.ipv4.tcp_syncookies",
  "net.ipv4.ping_group_range",
  "net.ipv4.ip_unprivileged_port_start",
];

export const createSysctlCheck =
  (...more: readonly string[]): Check =>
  ({ spec }) => {
    const allowed = [...SYSCTLS, ...more];
    const names = (spec.securityContext?.sysctls ?? []).map(({ name }) => name);
    const found = names.filter((name) => !allowed.includes(name));
    if (found.length === 0) return undefined;
    return { reason: "forbidden sysctls", detail: found.join(", ") };
  };

/** Sagong's own check, of the annotations that an add-on has declared. */
export const privilegedAnnotations: Check = ({ metadata, privileges }) => {
  const isGranted = Object.entries(privileges?.patterns ?? {}).some(([key, pattern]) => {
    const value = metadata?.annotations?.[key];
    return value !== undefined && pattern.test(value);
  });
  return isGranted ? privileges : undefined;
};

export const windowsHostProcess: Check = (pod) => {
  const setters = offendingPartsText(
    pod,
    ({ windowsOptions }) => windowsOptions?.hostProcess === true,
  );
  if (setters === "") return undefined;
  const detail = `${setters} must not set securityContext.windowsOptions.hostProcess=true`;
  return { reason: "hostProcess", detail };
};
