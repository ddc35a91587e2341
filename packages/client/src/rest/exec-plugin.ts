/**
 * Runs the program of a kubeconfig's `exec`, like client-go's `plugin/pkg/client/auth/exec`. Its
 * credential stays in memory until it expires or the server refuses it. Concurrent requests wait
 * for one run. No error contains the program's output.
 */
import { spawn } from "node:child_process";
import { delimiter, isAbsolute } from "node:path";
import { createSecureContext } from "node:tls";
import { parseKubernetesYaml } from "@sagong/api/codec";
import { type Clock, errorText, untilAborted } from "@sagong/base";
import { findExecutable, readStream, realClock } from "@sagong/base/real";
import { isTerminalFree, type StatusLine, waitForExit, withTerminal } from "@sagong/base/terminal";
import { SignInError } from "./connection-error.ts";
import { decodeFields } from "./decode-fields.ts";
import type { ExecConfig } from "./exec-config.ts";

export interface ExecCredential {
  readonly token: string | undefined;
  readonly cert: string | undefined;
  readonly key: string | undefined;
  readonly expiresMs: number;
}

export interface ExecPluginOptions {
  readonly clock?: Clock;
  /** The line to hide while the program runs. */
  readonly statusLine?: StatusLine | undefined;
  /** Whether the program gets neither standard input nor standard error. */
  readonly isQuiet?: boolean;
}

const OUTPUT_BYTES_MAX = 1024 * 1024;
/** Long enough for a person to sign in with a browser. */
const RUN_MS_MAX = 15 * 60_000;

/** Connections from one loaded kubeconfig share its credential. */
const credentials = new WeakMap<ExecConfig, ExecCredential>();

export class ExecPlugin {
  readonly #config: ExecConfig;
  readonly #signal: AbortSignal;
  readonly #options: ExecPluginOptions;
  readonly #clock: Clock;
  #running: Promise<ExecCredential> | undefined;

  /** Aborting `signal` ends a running program. */
  constructor(config: ExecConfig, signal: AbortSignal, options: ExecPluginOptions) {
    this.#config = config;
    this.#signal = signal;
    this.#options = options;
    this.#clock = options.clock ?? realClock();
  }

  /** Rejects with `SignInError`. */
  getCredential(): Promise<ExecCredential> {
    const cached = credentials.get(this.#config);
    if (cached && this.#clock.wallMs() < cached.expiresMs) return Promise.resolve(cached);
    return (this.#running ??= this.#renew().finally(() => (this.#running = undefined)));
  }

  /** A late refusal of an older credential keeps the current one. */
  forget(refused: ExecCredential | undefined): void {
    if (credentials.get(this.#config) === refused) credentials.delete(this.#config);
  }

  async #renew(): Promise<ExecCredential> {
    const { command, apiVersion } = this.#config;
    try {
      const output = await withTerminal(this.#options, () => this.#run());
      const credential = parseCredential(output, apiVersion);
      credentials.set(this.#config, credential);
      return credential;
    } catch (error) {
      throw new SignInError(`Cannot sign in with ${command}: ${errorText(error)}`);
    }
  }

  async #run(): Promise<string> {
    this.#signal.throwIfAborted();
    const { apiVersion, args, env, cluster, interactiveMode } = this.#config;
    const { isQuiet = false } = this.#options;
    const interactive = interactiveMode !== "Never" && !isQuiet && isTerminalFree();
    if (interactiveMode === "Always" && !interactive)
      throw new Error("interactiveMode is Always, but standard input is not a free terminal");
    const request = { kind: "ExecCredential", apiVersion, spec: { cluster, interactive } };
    const child = spawn(findProgram(this.#config), args, {
      env: { ...env, KUBERNETES_EXEC_INFO: JSON.stringify(request) },
      stdio: [interactive ? "inherit" : "ignore", "pipe", isQuiet ? "ignore" : "inherit"],
    });
    const timeout = new AbortController();
    const timer = this.#clock.schedule(RUN_MS_MAX, () =>
      timeout.abort(new Error(`it has not ended within ${RUN_MS_MAX / 60_000} minutes`)),
    );
    try {
      const tooLarge = (): Error => new Error(`its output is over ${OUTPUT_BYTES_MAX} bytes`);
      const [output, code] = await untilAborted(
        Promise.all([readStream(child.stdout, OUTPUT_BYTES_MAX, tooLarge), waitForExit(child)]),
        AbortSignal.any([this.#signal, timeout.signal]),
      );
      if (code !== 0) throw new Error(`it failed with exit code ${code}`);
      return output.toString("utf8");
    } finally {
      timer.cancel();
      child.kill();
      // A program that ignores the signal, or its children, must not keep this process alive.
      child.stdout.destroy();
      child.unref();
    }
  }
}

/** Like Go, this never takes a program from a relative folder of PATH. */
function findProgram({ command, searchPath, installHint }: ExecConfig): string {
  const folders = isAbsolute(command) ? [""] : searchPath.split(delimiter).filter(isAbsolute);
  const program = findExecutable(command, folders);
  if (program !== undefined) return program;
  throw new Error(`executable not found${installHint ? `\n${installHint.trimEnd()}` : ""}`);
}

const OUTPUT = {
  apiVersion: "text",
  kind: "text",
  status: {
    token: "text",
    clientCertificateData: "text",
    clientKeyData: "text",
    expirationTimestamp: "text",
  },
} as const;

function parseCredential(text: string, expected: string): ExecCredential {
  let value: unknown;
  try {
    value = parseKubernetesYaml(text);
  } catch {
    throw new Error("its output is neither JSON nor YAML"); // The parser's error may quote a token.
  }
  const output = decodeFields(value, OUTPUT, "output");
  const { apiVersion = "", kind = "ExecCredential", status = {} } = output;
  if (apiVersion !== expected || kind !== "ExecCredential")
    throw new Error(
      `it returned ${kind} of "${apiVersion}", expected ExecCredential of ${expected}`,
    );
  const { token, clientCertificateData: cert, clientKeyData: key, expirationTimestamp } = status;
  if (Boolean(cert) !== Boolean(key) || !(token ?? cert))
    throw new Error("output.status: expected a token, or a certificate with its key");
  if (cert) createSecureContext({ cert, key }); // An invalid pair throws, and is not cached.
  const expiresMs = expirationTimestamp ? Date.parse(expirationTimestamp) : Infinity;
  if (Number.isNaN(expiresMs))
    throw new Error(`expirationTimestamp is "${expirationTimestamp}", expected a time by RFC 3339`);
  return { token, cert, key, expiresMs };
}
