/**
 * `sagong ingress`: an ingress controller that forwards external HTTP requests to services. Works
 * with any Kubernetes API server.
 */
import { INGRESS_ADD_ONS } from "@sagong/addons/ingress";
import { ipFamilyOf } from "@sagong/api/meta";
import type { LogLevel } from "@sagong/base";
import type { Io } from "@sagong/base/terminal";
import { INGRESS_DEFAULTS, startIngress } from "@sagong/network/ingress";
import { InvalidArgumentError, Option } from "commander";
import { createProgram, logLevelOption, parseArguments } from "../command-line.ts";
import { runDaemon } from "../daemon/run-daemon.ts";
import { withApiClient } from "../daemon/with-api-client.ts";

interface Flags {
  readonly kubeconfig: string;
  readonly listen: readonly string[];
  readonly publicListen?: readonly string[];
  readonly httpPort: number;
  readonly httpsPort: number;
  readonly nodeName?: string;
  readonly logLevel: LogLevel;
}

const PORT_MAX = 65_535;

export async function ingressCommand(args: readonly string[], io: Io): Promise<number> {
  const { hosts, httpPort, httpsPort } = INGRESS_DEFAULTS;
  const program = createProgram("sagong ingress", io)
    .description("Forward HTTP requests to a cluster's services according to its ingresses.")
    .option("--kubeconfig <file>", "kubeconfig file for the API server", "kubeconfig")
    .addOption(
      new Option(
        "--listen <addresses>",
        "addresses to listen on, comma-separated; 0.0.0.0: all addresses",
      )
        .argParser(parseAddresses)
        .default(hosts, hosts.join(",")),
    )
    .option("--http-port <port>", "port for HTTP", parsePort, httpPort)
    .option("--https-port <port>", "port for HTTPS", parsePort, httpsPort)
    .option(
      "--public-listen <addresses>",
      "addresses at which ports 80 and 443 are opened as well, comma-separated",
      parseAddresses,
    )
    .option(
      "--node-name <name>",
      "node of this machine, if several machines run the ingress controller; the service uses only those with a ready node",
    )
    .addOption(logLevelOption())
    .addHelpText(
      "after",
      `\nExamples:\n  sagong ingress --kubeconfig .sagong/kubeconfig\n  kubectl create ingress web --rule="web.localhost/*=web:80"\n  curl http://web.localhost:${httpPort}`,
    );
  const exit = parseArguments(program, args);
  if (exit !== undefined) return exit;
  const { kubeconfig, logLevel, listen, ...rest } = program.opts<Flags>();
  return runDaemon(
    {
      name: "ingress",
      logLevel,
      start: (surroundings) => {
        const options = { ...rest, hosts: listen, publicHosts: rest.publicListen };
        return withApiClient(kubeconfig, surroundings, (dependencies) =>
          startIngress({ ...options, addOns: INGRESS_ADD_ONS }, dependencies),
        );
      },
    },
    io,
  );
}

function parseAddresses(text: string): readonly string[] {
  const found = text.split(",").map((address) => address.trim());
  if (found.every((address) => ipFamilyOf(address))) return found;
  throw new InvalidArgumentError("Expected IP addresses such as 127.0.0.1.");
}

function parsePort(text: string): number {
  const number = Number(text);
  if (/^\d+$/.test(text) && number <= PORT_MAX) return number;
  throw new InvalidArgumentError("Expected a port from 1 to 65535, or 0 for any free port.");
}
