/** Runs a probe once: exec, httpGet, tcpSocket or grpc. Failures have the kubelet's texts. */
import { connect } from "node:net";
import type { Container, ExecAction, HTTPGetAction, Probe } from "@sagong/api/gen/core-v1";
import { type Clock, errorText } from "@sagong/base";
import { dialError } from "../../runtime/dial-error.ts";
import type { ContainerRuntime } from "../../runtime/runtime.ts";
import { expandVariables } from "../expand-variables.ts";
import { httpGet, type HttpGetOptions } from "../http-get.ts";
import { portNumber } from "../port-number.ts";
import { checkGrpcHealth } from "./grpc-health.ts";

export type Outcome =
  | { readonly ok: true; readonly warning?: string }
  | { readonly ok: false; readonly message: string };

export interface ProbeTarget {
  readonly container: Container;
  readonly containerId: string;
  readonly podIp: string;
}

/** Address of a probe. Without a host, the pod's own address is used. */
export interface ProbeAddress {
  readonly host: string | undefined;
  readonly port: number;
}

export interface RunProbeOptions {
  readonly runtime: ContainerRuntime;
  readonly clock: Clock;
  readonly timeoutMs: number;
}

/** Returns undefined for an exec probe. Throws if the container has no port with the given name. */
export function probeTargetOf(
  { httpGet, tcpSocket, grpc }: Probe,
  container: Container,
): ProbeAddress | undefined {
  const action = httpGet ?? tcpSocket;
  if (action) return { host: action.host || undefined, port: portNumber(action.port, container) };
  return grpc && { host: undefined, port: grpc.port };
}

/** Never rejects: every error is a result. */
export async function runProbe(
  probe: Probe,
  target: ProbeTarget,
  { runtime, clock, timeoutMs }: RunProbeOptions,
): Promise<Outcome> {
  try {
    if (probe.exec) {
      const command = probeCommand(probe.exec, target.container);
      return await runCheckCommand(command, target.containerId, { runtime, timeoutMs });
    }
    const place = probeTargetOf(probe, target.container);
    if (!place)
      return failedOutcome("missing probe handler: expected exec, httpGet, tcpSocket or grpc");
    const { host = target.podIp, port } = place;
    if (probe.httpGet) {
      const { container, podIp } = target;
      const options = { container, podIp, userAgent: "kube-probe", clock, timeoutMs } as const;
      return await runHttpProbe(probe.httpGet, options);
    }
    if (probe.tcpSocket) return await tcpConnect(host, port, timeoutMs);
    const message = await checkGrpcHealth({ host, port, timeoutMs, service: probe.grpc?.service });
    return message === undefined ? { ok: true } : failedOutcome(message);
  } catch (error) {
    return failedOutcome(errorText(error));
  }
}

/** Runs a command in the container. Never rejects: every error is a result. */
export async function runCheckCommand(
  command: readonly string[],
  containerId: string,
  { runtime, timeoutMs }: Omit<RunProbeOptions, "clock">,
): Promise<Outcome> {
  try {
    const run = runtime.execSync(containerId, command, timeoutMs);
    const { timedOut, exitCode, stdout, stderr } = await run;
    if (timedOut) {
      const limit = `${timeoutMs / 1000}s`;
      return failedOutcome(`command timed out: "${command.join(" ")}" timed out after ${limit}`);
    }
    return exitCode === 0 ? { ok: true } : failedOutcome(stdout + stderr);
  } catch (error) {
    return failedOutcome(errorText(error));
  }
}

/**
 * Expands variables in a probe's command. Only `env` entries with a `value` are known; those with
 * `valueFrom` are empty (the kubelet's ExpandContainerCommandOnlyStatic).
 */
export function probeCommand(
  { command = [] }: ExecAction,
  { env = [] }: Container,
): readonly string[] {
  const variables = new Map(env.map(({ name, value = "" }) => [name, value]));
  return command.map((word) => expandVariables(word, variables));
}

function failedOutcome(message: string): Outcome {
  return { ok: false, message };
}

/** Judges the response. A redirect to another host is a success, because the kubelet does not follow it. */
async function runHttpProbe(action: HTTPGetAction, options: HttpGetOptions): Promise<Outcome> {
  const { status, body } = await httpGet(action, options);
  if (status < 200 || status >= 400)
    return failedOutcome(`HTTP probe failed with statuscode: ${status}`);
  if (status < 300) return { ok: true };
  return { ok: true, warning: `Probe terminated redirects, Response body: ${body}` };
}

/** Never rejects: every error is a result. */
export function tcpConnect(host: string, port: number, timeoutMs: number): Promise<Outcome> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, timeout: timeoutMs });
    const finish = (outcome: Outcome): void => {
      socket.destroy();
      resolve(outcome);
    };
    socket.once("connect", () => finish({ ok: true }));
    socket.once("timeout", () => finish(failedOutcome(`dial tcp ${host}:${port}: i/o timeout`)));
    socket.once("error", (error) => finish(failedOutcome(dialError(error, `${host}:${port}`))));
  });
}
