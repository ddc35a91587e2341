/** Common code of daemons that are only clients of the API server. */
import { hostname } from "node:os";
import { type LogLevel, MetricsRegistry } from "@sagong/base";
import { registerBuildInfo, registerProcessMetrics } from "@sagong/base/real";
import type { Io } from "@sagong/base/terminal";
import { type ConnectedClient, connectWithKubeconfig } from "@sagong/client";
import {
  type ComponentDependencies,
  type ComponentServer,
  type ComponentServerDependencies,
  type ComponentServerOptions,
  DelegatedAccess,
  type RunningComponent,
  startComponentServer,
} from "@sagong/client/controller";
import { followCertificate } from "@sagong/client/pki";
import { KubeconfigError } from "@sagong/client/rest";
import type { Command as Program } from "commander";
import { createProgram, logLevelOption, parseArguments, parsePortNumber } from "../command-line.ts";
import { recordFlags } from "../flag-texts.ts";
import { runDaemon } from "./run-daemon.ts";

export interface ControlLoop<Flags> {
  readonly name: string;
  readonly description: string;
  /** Adds the component's own flags. */
  readonly declare: (program: Program) => Program;
  /** Returns the kubeconfig from the component's own configuration. `--kubeconfig` has priority. */
  readonly kubeconfig?: (flags: Flags) => string | undefined;
  readonly start: (
    flags: Flags,
    dependencies: ComponentDependencies & Pick<ConnectedClient, "config" | "currentCertificate">,
  ) => RunningComponent;
}

interface CommonFlags {
  readonly kubeconfig: string;
  readonly identity: string;
  readonly bindAddress: string;
  readonly securePort: number;
  readonly logLevel: LogLevel;
}

export async function controlLoopCommand<Flags extends { readonly identity: string }>(
  loop: ControlLoop<Flags>,
  args: readonly string[],
  io: Io,
): Promise<number> {
  const program = loop
    .declare(createProgram(`sagong ${loop.name}`, io))
    .description(loop.description)
    .option("--kubeconfig <file>", "kubeconfig file for the API server", "kubeconfig")
    .option(
      "--identity <name>",
      "name in the leader election; use the same name after a restart",
      hostname(),
    )
    .option("--bind-address <ip>", "address that serves health and metrics", "127.0.0.1")
    .option(
      "--secure-port <port>",
      "HTTPS port for health and metrics; 0: do not serve them",
      parsePortNumber,
      0,
    )
    .addOption(logLevelOption())
    .addHelpText(
      "after",
      `\nExamples:\n  sagong ${loop.name} --kubeconfig .sagong/pki/${loop.name}.kubeconfig`,
    );
  const flagTexts = recordFlags(program);
  const exit = parseArguments(program, args);
  if (exit !== undefined) return exit;
  const flags = program.opts<CommonFlags>();
  const isGiven = program.getOptionValueSource("kubeconfig") === "cli";
  const configured = isGiven ? undefined : loop.kubeconfig?.(program.opts<Flags>());
  return runDaemon(
    {
      name: loop.name,
      logLevel: flags.logLevel,
      start: async (surroundings) => {
        const metrics = new MetricsRegistry();
        const kubeconfig = configured ?? flags.kubeconfig;
        const connected = connectWithKubeconfig(kubeconfig, { ...surroundings, metrics });
        const { client, clientFor, config, currentCertificate } = connected;
        registerProcessMetrics(metrics, surroundings.clock);
        registerBuildInfo(metrics);
        const access = new DelegatedAccess({ client, clock: surroundings.clock });
        const shown = { component: `kube-${loop.name}`, flags: flagTexts() };
        const around = { metrics, access, clock: surroundings.clock };
        const server = await serveHealthAndMetrics({ ...flags, ...shown }, config, around).catch(
          async (error: unknown) => {
            await client.close();
            throw error;
          },
        );
        const endRenewal =
          server && currentCertificate
            ? followCertificate(server, currentCertificate, surroundings)
            : undefined;
        const component = loop.start(program.opts<Flags>(), {
          ...surroundings,
          client,
          clientFor,
          config,
          currentCertificate,
          metrics,
        });
        return {
          close: async () => {
            await component.close();
            await client.close();
            await endRenewal?.();
            await server?.close();
          },
        };
      },
    },
    io,
  );
}

type ServerFlags = CommonFlags & Pick<ComponentServerOptions, "component" | "flags">;

/** Serves health and metrics. Undefined if the port is 0. */
async function serveHealthAndMetrics(
  { kubeconfig, bindAddress: host, securePort: port, component, flags }: ServerFlags,
  { caData: ca, certData: cert, keyData: key }: ConnectedClient["config"],
  dependencies: ComponentServerDependencies,
): Promise<ComponentServer | undefined> {
  if (port === 0) return undefined;
  if (!ca || !cert || !key) {
    throw new KubeconfigError(
      `Cannot serve at --secure-port=${port}: kubeconfig ${kubeconfig} has no client certificate with key and certificate authority, which are required to serve HTTPS`,
    );
  }
  const tls = { ca, cert, key };
  return startComponentServer({ host, port, tls, component, flags }, dependencies);
}
