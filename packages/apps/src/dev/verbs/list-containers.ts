/** The rows and the output of the verb `ps`. */
import { type ServiceState, serviceState, serviceStateText } from "@sagong/addons/annotations";
import { prettyJson } from "@sagong/api/codec";
import type { Pod } from "@sagong/api/gen/core-v1";
import {
  formatReport,
  formatTable,
  PLAIN,
  type Style,
  type StyleName,
} from "@sagong/base/terminal";
import { ONE_OFF_LABEL, SERVICE } from "../../project/project-apps.ts";
import { plainImageName } from "../own-image-name.ts";
import {
  chooseApps,
  currentPods,
  listPods,
  podNamespace,
  type RunningProject,
} from "./project-pods.ts";

export interface ListedContainer {
  readonly service: string;
  /** Undefined for a service without a container. */
  readonly pod?: Pod | undefined;
  readonly state: ServiceState;
  /** Replaces the text of `state`. A row with a status is always shown. */
  readonly status?: string;
  readonly isOneOff: boolean;
  readonly ports: readonly string[];
}

export interface ListOptions {
  readonly all: boolean;
  readonly services: boolean;
  readonly format: "table" | "json";
  readonly output?: string | undefined;
  /** Whether the table shows the server in place of the image. */
  readonly isDeployed?: boolean;
}

/** `ports` has the published ports of each service. */
export async function listContainers(
  project: RunningProject,
  names: readonly string[],
  ports: ReadonlyMap<string, readonly string[]>,
): Promise<readonly ListedContainer[]> {
  const { session, label, apps } = project;
  const pods = await listPods(session, podNamespace(project));
  const own = chooseApps(apps, names).flatMap((app) => {
    const { service } = app;
    return currentPods(app, pods).map((pod) => ({
      service,
      pod,
      isOneOff: false,
      ports: ports.get(service) ?? [],
    }));
  });
  const oneOffs = pods
    .filter(
      ({ metadata }) => metadata.labels?.[ONE_OFF_LABEL] === label && !metadata.deletionTimestamp,
    )
    .map((pod) => ({
      service: pod.metadata.annotations?.[SERVICE] ?? "",
      pod,
      isOneOff: true,
      ports: [],
    }))
    .filter(({ service }) => names.length === 0 || names.includes(service));
  return [...own, ...oneOffs].map((one) => ({ ...one, state: serviceState(one.pod, pods) }));
}

export function containersText(
  containers: readonly ListedContainer[],
  { all, services, format, output, isDeployed }: ListOptions,
  style: Style = PLAIN,
): string {
  const shown = containers.filter(
    ({ state, status, isOneOff }) =>
      all ||
      status !== undefined ||
      (!isOneOff && ["running", "restarting"].includes(dockerState(state))),
  );
  const imageOf = (pod?: Pod): string => plainImageName(pod?.spec?.containers[0]?.image ?? "");
  const serverOf = (pod?: Pod): string => pod?.spec?.nodeName ?? "";
  if (services && output !== "json")
    return formatTable([...new Set(shown.map((one) => one.service))].map((name) => [name]));
  if (format === "table" && output !== "json") {
    const rows = shown.map(({ service, pod, state, status, isOneOff, ports }) => [
      isOneOff ? `${service} (run)` : service,
      isDeployed ? serverOf(pod) : imageOf(pod),
      style[styleNameOf(state)](status ?? serviceStateText(state)),
      ports.join(", "),
    ]);
    const head = ["SERVICE", isDeployed ? "SERVER" : "IMAGE", "STATUS", "PORTS"];
    return formatReport([head, ...rows], style).replaceAll(/ +$/gm, "");
  }
  // The keys, and the values of `State` and `Health`, match Compose's output.
  const objects = shown.map(({ service, pod, state, status, ports }) => ({
    Service: service,
    Name: pod?.metadata.name ?? "",
    ...(isDeployed ? { Server: serverOf(pod) } : {}),
    Image: imageOf(pod),
    State: dockerState(state),
    Health: dockerState(state) === "running" && state.kind !== "running" ? state.kind : "",
    ExitCode: state.kind === "exited" ? state.exitCode : 0,
    Status: status ?? serviceStateText(state),
    Ports: ports.join(", "),
  }));
  if (output === "json") return prettyJson({ containers: objects });
  return objects.map((object) => `${JSON.stringify(object)}\n`).join("");
}

function styleNameOf(state: ServiceState): StyleName {
  if (state.kind === "exited") return state.exitCode === 0 ? "dim" : "bad";
  if (state.kind === "running" || state.kind === "healthy") return "good";
  return state.kind === "starting" || state.kind === "waiting" ? "warn" : "bad";
}

function dockerState(state: ServiceState): "created" | "running" | "restarting" | "exited" {
  if (state.kind === "exited" || state.kind === "restarting") return state.kind;
  if (state.kind === "waiting" || state.kind === "blocked") return "created";
  return state.kind === "starting" && !state.isRunning ? "created" : "running";
}
