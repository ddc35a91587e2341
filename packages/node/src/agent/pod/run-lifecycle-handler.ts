/** Runs a container's postStart or preStop handler: exec, httpGet or sleep. */
import type { Container, HTTPGetAction, LifecycleHandler } from "@sagong/api/gen/core-v1";
import { type Clock, delay, errorText, hasCode, untilAborted } from "@sagong/base";
import type { ContainerRuntime } from "../runtime/runtime.ts";
import { httpGet, type HttpGetOptions } from "./http-get.ts";

export interface LifecycleHandlerContext {
  readonly runtime: ContainerRuntime;
  readonly clock: Clock;
  readonly container: Container;
  readonly containerId: string;
  readonly podIp: string;
  readonly timeoutMs: number;
  /** Aborts a sleep or an HTTP request. A command runs on until its container ends. */
  readonly signal: AbortSignal;
}

/** Resolves with undefined on success, or with a description of the failure. */
export async function runLifecycleHandler(
  handler: LifecycleHandler,
  context: LifecycleHandlerContext,
): Promise<string | undefined> {
  const { timeoutMs } = context;
  try {
    if (handler.exec) {
      const command = handler.exec.command ?? [];
      const run = context.runtime.execSync(context.containerId, command, timeoutMs);
      const result = await untilAborted(run, context.signal);
      if (result.timedOut) {
        return `command "${command.join(" ")}" did not end within ${timeoutMs / 1000}s`;
      }
      if (result.exitCode === 0) return undefined;
      const said = (result.stdout + result.stderr).trim();
      const text = `command "${command.join(" ")}" exited with ${result.exitCode}`;
      return said === "" ? text : `${text}: ${said}`;
    }
    if (handler.sleep) {
      const sleepMs = Math.min(Number(handler.sleep.seconds) * 1000, timeoutMs);
      await delay(context.clock, sleepMs, context.signal);
      return undefined;
    }
    if (handler.httpGet) {
      await runHttpHook(handler.httpGet, context);
      return undefined;
    }
    return "unsupported lifecycle handler: expected exec, httpGet or sleep";
  } catch (error) {
    return errorText(error);
  }
}

/**
 * Sends the request and accepts any status. If the server does not speak TLS, the request is
 * repeated without TLS, as in the kubelet.
 */
async function runHttpHook(
  action: HTTPGetAction,
  context: Omit<HttpGetOptions, "userAgent">,
): Promise<void> {
  const options = { ...context, userAgent: "kube-lifecycle" } as const;
  try {
    await httpGet(action, options);
  } catch (error) {
    const isPlain = error instanceof Error && hasCode(error.cause, ...PLAIN_CODES);
    if (action.scheme !== "HTTPS" || !isPlain) throw error;
    const httpHeaders = action.httpHeaders?.filter(({ name }) => !/^authorization$/i.test(name));
    await httpGet({ ...action, httpHeaders, scheme: "HTTP" }, options);
  }
}

/** Error codes of OpenSSL for a response that is not TLS. */
const PLAIN_CODES: readonly string[] = [
  "ERR_SSL_WRONG_VERSION_NUMBER",
  "ERR_SSL_PACKET_LENGTH_TOO_LONG",
  "EPROTO",
];
