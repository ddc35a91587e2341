/** `sagong dev ps`: lists the containers of an app by service. */
import { prettyJson } from "@sagong/api/codec";
import { type ServiceState, serviceState, serviceStateText } from "@sagong/api/extensions";
import type { Pod } from "@sagong/api/gen/core-v1";
import {
  chooseApps,
  findProjectProcess,
  listPods,
  type PortsAnswer,
  type PortsRequest,
  requestFromProjectProcess,
  type RunningProject,
  withRunningProject,
} from "@sagong/apps/dev";
import { ONE_OFF_LABEL, SERVICE } from "@sagong/apps/project";
import {
  EXIT_OK,
  formatReport,
  formatTable,
  type Io,
  PLAIN,
  rewriteCommandHints,
  type Style,
  type StyleName,
  styleOf,
} from "@sagong/base/terminal";
import { Option } from "commander";
import { createProgram } from "../../command-line.js";
import { type ReportFlags, reportFormatOption } from "../../report-format.js";
import { addProjectFlags, projectChoice, type ProjectFlags, parseAndRun } from "./project-flags.js";

interface Flags extends ProjectFlags {
  readonly all: boolean;
  readonly services: boolean;
  readonly format: "table" | "json";
  readonly output?: ReportFlags["output"];
}

export interface ListedContainer {
  readonly service: string;
  readonly pod: Pod;
  readonly state: ServiceState;
  readonly isOneOff: boolean;
  readonly ports: readonly string[];
}

/** Maximum wait for the ports. The process of the project may be suspended. */
const ASK_LIMIT_MS = 10_000;

export function psVerb(args: readonly string[], io: Io): Promise<number> {
  const program = createProgram("sagong dev ps", io)
    .description("List the running containers of the app, with their state and ports.")
    .argument("[services...]", "default: all")
    .option(
      "-a, --all",
      "also list containers that have ended or have not started, and those of run",
      false,
    )
    .option("--services", "print only the names of the services", false)
    .addOption(
      new Option("--format <format>", "json: one object per line")
        .choices(["table", "json"])
        .default("table"),
    )
    .addOption(reportFormatOption());
  return parseAndRun({ program: addProjectFlags(program), args, io }, async (context) => {
    const flags = program.opts<Flags>();
    const choice = projectChoice(flags);
    const found = await withRunningProject(choice, context, (project) =>
      listContainers(project, program.args, choice.dataDir),
    );
    io.out(containersText(found ?? [], flags, styleOf(io)));
    return EXIT_OK;
  });
}

export function containersText(
  containers: readonly ListedContainer[],
  { all, services, format, output }: Pick<Flags, "all" | "services" | "format" | "output">,
  style: Style = PLAIN,
): string {
  const shown = containers.filter(
    ({ state, isOneOff }) =>
      all || (!isOneOff && ["running", "restarting"].includes(dockerState(state))),
  );
  const imageOf = ({ spec }: Pod): string => spec?.containers[0]?.image ?? "";
  if (services && output !== "json")
    return formatTable([...new Set(shown.map((one) => one.service))].map((name) => [name]));
  if (format === "table" && output !== "json") {
    const rows = shown.map(({ service, pod, state, isOneOff, ports }) => [
      isOneOff ? `${service} (run)` : service,
      imageOf(pod),
      style[styleNameOf(state)](serviceStateText(state)),
      ports.join(", "),
    ]);
    return formatReport([["SERVICE", "IMAGE", "STATUS", "PORTS"], ...rows], style).replaceAll(
      / +$/gm,
      "",
    );
  }
  // The keys, and the values of `State` and `Health`, match Compose's output.
  const objects = shown.map(({ service, pod, state, ports }) => ({
    Service: service,
    Name: pod.metadata.name,
    Image: imageOf(pod),
    State: dockerState(state),
    Health: dockerState(state) === "running" && state.kind !== "running" ? state.kind : "",
    ExitCode: state.kind === "exited" ? state.exitCode : 0,
    Status: serviceStateText(state),
    Ports: ports.join(", "),
  }));
  if (output === "json") return prettyJson({ containers: objects });
  return objects.map((object) => `${JSON.stringify(object)}\n`).join("");
}

async function listContainers(
  project: RunningProject,
  names: readonly string[],
  dataDir: string,
): Promise<readonly ListedContainer[]> {
  const { session, record, apps } = project;
  const [pods, ports] = await Promise.all([
    listPods(session),
    requestPublishedPorts(project, dataDir),
  ]);
  const own = chooseApps(apps, names).flatMap(({ service, hasPod, isCurrent }) =>
    pods
      .filter((pod) => hasPod(pod) && isCurrent(pod))
      .map((pod) => ({ service, pod, isOneOff: false, ports: ports.get(service) ?? [] })),
  );
  const oneOffs = pods
    .filter(
      ({ metadata }) =>
        metadata.labels?.[ONE_OFF_LABEL] === record.label && !metadata.deletionTimestamp,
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

async function requestPublishedPorts(
  { session: { io }, record: { namespace } }: RunningProject,
  dataDir: string,
): Promise<ReadonlyMap<string, readonly string[]>> {
  const host = findProjectProcess({ dataDir, namespace });
  if (!host) {
    const text =
      "The process that publishes ports and watches files has ended. To start it: sagong dev -d";
    io.err(`${rewriteCommandHints(text, io.env)}\n`);
    return new Map();
  }
  const request: PortsRequest = { kind: "ports" };
  const signal = AbortSignal.any([io.signal, AbortSignal.timeout(ASK_LIMIT_MS)]);
  const answer = await requestFromProjectProcess(host, request, { print: io.err, signal });
  return new Map(Object.entries(answer as PortsAnswer)); // The request determines the type.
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
