/** `sagong dev run`: runs a command in a new container with the settings of a service. */
import { ifFound, MESSAGE_PARTS, PODS } from "@sagong/api";
import { serviceState, serviceStateText } from "@sagong/api/extensions";
import type { Pod } from "@sagong/api/gen/core-v1";
import {
  oneOffPod,
  readServices,
  startDetached,
  type UpRequest,
  withProjectSession,
} from "@sagong/apps/dev";
import { isRunning, readProject, TIMEOUT_MS } from "@sagong/apps/project";
import { errorText } from "@sagong/base";
import { EXIT_FAILURE, type Io, printError } from "@sagong/base/terminal";
import {
  followObjects,
  type LogSource,
  podProblemText,
  podReadinessProblem,
} from "@sagong/client/objects";
import { queryText, resourcePath } from "@sagong/client/rest";
import { CommandError, type Session } from "@sagong/client/session";
import { Remarks, shellWords } from "@sagong/compose";
import { createProgram, parseDurationFlag } from "../../command-line.js";
import { containerOutput, execWithInput } from "../../objects/exec.js";
import {
  addCommandFlags,
  type CommandFlags,
  commandOf,
  hasTty,
  variablesOf,
} from "./command-flags.js";
import { addProjectFlags, projectChoice, parseAndRun } from "./project-flags.js";

/** Refusals of an attach, from our node or in Kubernetes' words. The pod's status follows later. */
const CONTAINER_GONE = new RegExp(`${MESSAGE_PARTS.notRunning}|not found|completed`, "i");

interface Flags extends CommandFlags {
  readonly rm: boolean;
  readonly deps: boolean;
  readonly build: boolean;
  readonly entrypoint?: string;
  readonly timeout: number;
}

const EXAMPLES = `
Examples:
  sagong dev run --rm api npm run migrate
  sagong dev run --rm --no-deps -e DEBUG=1 api sh`;

export function runVerb(args: readonly string[], io: Io): Promise<number> {
  const program = addCommandFlags(createProgram("sagong dev run", io))
    .description(
      "Run a command in a new container with the settings of a service, and return its exit code. The service's dependencies start first, and keep running until sagong dev down.",
    )
    .argument("<service>")
    .argument("[command...]", "default: that of the service")
    .option("--rm", "remove the container at its end", false)
    .option("--no-deps", "do not start the dependencies")
    .option("--entrypoint <command>", "replace the entrypoint of the service")
    .option("--build", "build the images even if nothing has changed", false)
    .option(
      "--timeout <duration>",
      "maximum time until the dependencies are ready",
      parseDurationFlag,
      TIMEOUT_MS,
    )
    .addHelpText("after", EXAMPLES);
  return parseAndRun({ program: addProjectFlags(program, "-p"), args, io }, async (context) => {
    const flags = program.opts<Flags>();
    const [service = ""] = program.args;
    const { deps, build, workdir, timeout: timeoutMs } = flags;
    const entrypoint =
      flags.entrypoint === undefined ? undefined : entrypointWords(flags.entrypoint);
    const choice = projectChoice(flags);
    const request: UpRequest = {
      kind: "up",
      choice,
      env: io.env,
      services: [],
      oneOff: service,
      deps,
      timeoutMs,
      isStrict: false,
    };
    const options = { dataDir: choice.dataDir, isDetached: true, request, build };
    const { place, answer } = await startDetached(
      await readServices(options, context),
      options,
      context,
    );
    const { template } = answer;
    if (!answer.isReady || !template) return EXIT_FAILURE;
    const { label } = readProject(place.dataDir, place.namespace);
    const oneOff = {
      service,
      label,
      entrypoint,
      workdir,
      command: commandOf(program),
      variables: variablesOf(flags, io),
      tty: hasTty(flags, io),
    };
    return withProjectSession(place, io, async (session) => {
      const { calls, namespace } = session;
      const { metadata } = await calls.create(PODS, oneOffPod(template, { ...oneOff, namespace }));
      const key = { namespace, name: metadata.name ?? "" };
      const signal = AbortSignal.any([session.signal, io.signal]);
      const source = {
        namespace,
        pod: key.name,
        container: template.spec?.containers[0]?.name ?? "",
      };
      let hasEnded = false;
      try {
        const exitCode = await followLogUntilExit(
          { ...session, signal, calls: calls.withSignal(signal) },
          source,
          oneOff,
        );
        hasEnded = true;
        return exitCode;
      } finally {
        if (flags.rm || !hasEnded) await ifFound(calls.delete(PODS, key, {}));
      }
    });
  });
}

function entrypointWords(text: string): readonly string[] {
  const remarks = new Remarks();
  const words = shellWords(text, "--entrypoint", remarks);
  const [remark] = remarks.all;
  if (remark) throw new CommandError(`${remark.path} ${remark.text}`);
  return words;
}

/**
 * Resolves with the container's exit code. The output comes from its log, because a program may
 * print or even end before anybody can attach to it.
 */
async function followLogUntilExit(
  session: Session,
  source: LogSource,
  { service, tty }: { readonly service: string; readonly tty: boolean },
): Promise<number> {
  const { io, calls, signal } = session;
  const { namespace, pod: name, container } = source;
  const exitCodeOf = (pod: Pod, pods: readonly Pod[]): number | undefined => {
    const state = serviceState(pod, pods);
    return state.kind === "exited" ? state.exitCode : undefined;
  };
  const started = await waitForPod(session, { name, service }, (pod, pods) =>
    isRunning(pod) || exitCodeOf(pod, pods) !== undefined ? pod : undefined,
  );
  const { reason, message } = started.status?.containerStatuses?.[0]?.state?.terminated ?? {};
  if (reason === "StartError") printError(io, `error: ${service} cannot start: ${message}`);
  const ending = new AbortController();
  const attached = { ...session, calls: calls.withSignal(ending.signal) };
  const silent = { stdout: () => {}, stderr: () => {} };
  const input = isRunning(started)
    ? execWithInput(attached, source, { ...silent, command: undefined, stdin: true, tty })
    : undefined;
  const inputEnd = input?.catch((error: unknown) => {
    // The program may end before its input is connected.
    const isOver = ending.signal.aborted || signal.aborted || CONTAINER_GONE.test(errorText(error));
    if (!isOver) printError(io, `error: the input of ${service} is lost: ${errorText(error)}`);
  });
  try {
    const { stdout, stderr } = containerOutput(io, tty);
    const path = resourcePath(PODS, { namespace, name, subresource: "log" });
    const copy = async (stream: string, print: (bytes: Uint8Array) => void): Promise<void> => {
      const body = await calls.stream(`${path}${queryText({ container, stream, follow: true })}`);
      for await (const bytes of body) print(bytes);
    };
    await Promise.all([copy("Stdout", stdout), copy("Stderr", stderr)]);
    return await waitForPod(session, { name, service }, exitCodeOf);
  } finally {
    ending.abort();
    await inputEnd;
  }
}

/** Resolves with the first defined result of `read`. Rejects if the pod cannot reach that state. */
async function waitForPod<T>(
  session: Session,
  { name, service }: { readonly name: string; readonly service: string },
  read: (pod: Pod, pods: readonly Pod[]) => T | undefined,
): Promise<T> {
  const { namespace, signal } = session;
  for await (const found of followObjects(session, PODS, { namespace, signal })) {
    const pods = [...found.values()] as readonly Pod[]; // The resource determines the type.
    const pod = pods.find(({ metadata }) => metadata.name === name);
    if (!pod) break;
    const result = read(pod, pods);
    if (result !== undefined) return result;
    const state = serviceState(pod, pods);
    if (state.kind === "blocked")
      throw new CommandError(`${service} is ${serviceStateText(state)}`);
    const trouble = state.kind === "starting" ? podReadinessProblem(pod) : undefined;
    const { message } = pod.status?.containerStatuses?.[0]?.state?.waiting ?? {};
    if (trouble)
      throw new CommandError(`${service} cannot start: ${message ?? podProblemText(trouble)}`);
  }
  throw new CommandError(`the container of ${service} was removed before its end`);
}
