/** Summarizes the containers and volumes of a pod or a pod template. Pure. */
import type { KubeObject } from "@sagong/api";
import type {
  Container,
  ContainerStatus,
  EnvFromSource,
  EnvVar,
  PodSpec,
  PodStatus,
  Probe,
  Volume,
} from "@sagong/api/gen/core-v1";
import type { RichText, SummarySection, SummaryText } from "../protocol/summary.ts";
import { code, factsOf, link, tableOf, time } from "./summary-parts.ts";

/** `owner` is the pod, or the workload with the template. */
export function summarizePodSpec(
  owner: KubeObject,
  spec: PodSpec | undefined,
  status?: PodStatus,
): readonly SummarySection[] {
  const { containers = [], initContainers = [], volumes = [] } = spec ?? {};
  const statuses = [...(status?.containerStatuses ?? []), ...(status?.initContainerStatuses ?? [])];
  const section = (role: string, container: Container): SummarySection => ({
    kind: "facts",
    title: `${role} ${container.name}`,
    facts: factsOf({
      ...statusFacts(statuses.find(({ name }) => name === container.name)),
      ...containerFacts(container, owner),
    }),
  });
  const mountsOf = (volume: Volume): string =>
    [...initContainers, ...containers]
      .flatMap(({ volumeMounts = [] }) => volumeMounts.filter(({ name }) => name === volume.name))
      .map(({ mountPath, readOnly }) => `${mountPath}${readOnly ? " (read-only)" : ""}`)
      .filter((path, index, all) => all.indexOf(path) === index)
      .join(", ");
  return [
    ...containers.map((container) => section("Container", container)),
    ...initContainers.map((container) => section("Init container", container)),
    ...tableOf(
      "Volumes",
      ["Name", "Source", "Mounted at"],
      volumes.map((volume) => [volume.name, sourceOf(volume, owner), code(mountsOf(volume))]),
    ),
  ];
}

export function imagesOf(spec: PodSpec | undefined): readonly (RichText | undefined)[] {
  return [...new Set(spec?.containers?.map(({ image }) => image))].map(code);
}

function containerFacts(container: Container, owner: KubeObject) {
  const { image, command = [], args = [], ports = [], env = [], envFrom = [] } = container;
  const { requests = {}, limits = {} } = container.resources ?? {};
  const amountOf = (name: string): string =>
    [requests[name] && `${requests[name]} requested`, limits[name] && `limit ${limits[name]}`]
      .filter(Boolean)
      .join(", ");
  const { cpu: _cpu, memory: _memory, ...others } = { ...requests, ...limits };
  return {
    Image: code(image),
    Command: code([...command, ...args].map(quoteWord).join(" ")),
    Ports: ports.map(({ containerPort, protocol = "TCP", name, hostPort }) =>
      [`${containerPort}/${protocol}`, name, hostPort && `on the node at ${hostPort}`]
        .filter(Boolean)
        .join(" "),
    ),
    CPU: amountOf("cpu"),
    Memory: amountOf("memory"),
    "Other resources": Object.keys(others).map((name) => `${name}: ${amountOf(name)}`),
    Variables: [
      ...envFrom.map((source) => importedVariables(source, owner)),
      ...env.map((variable) => variableText(variable, owner)),
    ],
    "Startup probe": probeText(container.startupProbe),
    "Readiness probe": probeText(container.readinessProbe),
    "Liveness probe": probeText(container.livenessProbe),
  };
}

function statusFacts(status: ContainerStatus | undefined) {
  if (!status) return {};
  const { restartCount, lastState: { terminated: last } = {} } = status;
  return {
    State: containerState(status),
    Restarts: restartCount || undefined,
    "Last exit": last && { ...time(last.finishedAt), text: exitText(last) },
  };
}

function containerState({ state = {}, ready }: ContainerStatus): RichText {
  const { running, terminated, waiting } = state;
  if (running) {
    const text = ready ? "Running, started" : "Not ready, started";
    return { ...time(running.startedAt), text, state: ready ? "healthy" : "progressing" };
  }
  if (terminated) {
    const ended = terminated.exitCode === 0 ? "completed" : "failing";
    return { ...time(terminated.finishedAt), text: exitText(terminated), state: ended };
  }
  const text = waiting?.reason ?? "Waiting";
  return { text, state: /Err|BackOff|Invalid/.test(text) ? "failing" : "progressing" };
}

function exitText(end: { readonly reason?: string | undefined; readonly exitCode?: number }) {
  return `${end.reason ?? "Ended"} with code ${end.exitCode ?? 0}`;
}

function quoteWord(word: string): string {
  return /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}

function variableText({ name, value = "", valueFrom }: EnvVar, owner: KubeObject): SummaryText {
  const prefix = `${name}=`;
  if (!valueFrom) return { prefix, text: value, isCode: true };
  const { secretKeyRef, configMapKeyRef, fieldRef, resourceFieldRef } = valueFrom;
  const reference = secretKeyRef ?? configMapKeyRef;
  if (!reference) {
    return {
      prefix,
      text: `from ${fieldRef?.fieldPath ?? resourceFieldRef?.resource ?? "a file"}`,
    };
  }
  const [type, noun] = secretKeyRef ? ["secrets", "secret"] : ["configmaps", "config map"];
  const text = `${reference.key} of ${noun} ${reference.name}`;
  return { ...link(type, reference.name, owner), prefix, text };
}

function importedVariables(source: EnvFromSource, owner: KubeObject): SummaryText {
  const { secretRef, configMapRef, prefix = "" } = source;
  const [type, noun] = secretRef ? ["secrets", "secret"] : ["configmaps", "config map"];
  const name = (secretRef ?? configMapRef)?.name;
  const text = `all keys of ${noun} ${name}${prefix && `, with the prefix ${prefix}`}`;
  return { ...link(type, name, owner), text };
}

function probeText(probe: Probe | undefined): string | undefined {
  if (!probe) return undefined;
  const { httpGet, tcpSocket, grpc, exec, periodSeconds = 10 } = probe;
  const check = httpGet
    ? `GET ${httpGet.path ?? "/"} on port ${httpGet.port}`
    : exec
      ? (exec.command ?? []).map(quoteWord).join(" ")
      : `${grpc ? "gRPC" : "TCP"} on port ${(grpc ?? tcpSocket)?.port}`;
  return `${check}, every ${periodSeconds}s`;
}

function sourceOf({ name: _name, ...source }: Volume, owner: KubeObject): SummaryText {
  const { configMap, secret, persistentVolumeClaim, hostPath, emptyDir } = source;
  const named = (noun: string, type: string, name: string | undefined): RichText => ({
    ...link(type, name, owner),
    text: `${noun} ${name}`,
  });
  if (configMap) return named("config map", "configmaps", configMap.name);
  if (secret) return named("secret", "secrets", secret.secretName);
  if (persistentVolumeClaim) {
    return named("claim", "persistentvolumeclaims", persistentVolumeClaim.claimName);
  }
  if (hostPath) return `${hostPath.path} of the node`;
  if (emptyDir) return emptyDir.medium === "Memory" ? "empty folder in memory" : "empty folder";
  return Object.keys(source).join(", ");
}
