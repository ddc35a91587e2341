/** `sagong store gateway start`: etcd's gateway, with etcd's flags. */
import type { LogLevel } from "@sagong/base";
import type { Io } from "@sagong/base/terminal";
import { type GatewayAddress, TcpGateway } from "@sagong/kv";
import { Argument, InvalidArgumentError, Option } from "commander";
import {
  createProgram,
  parseDurationFlag,
  logLevelOption,
  parseArguments,
} from "../command-line.ts";
import { runDaemon } from "../daemon/run-daemon.ts";

interface Flags {
  readonly listenAddr: GatewayAddress;
  readonly endpoints: readonly GatewayAddress[];
  readonly retryDelay: number;
  readonly logLevel: LogLevel;
}

const LISTEN = { host: "127.0.0.1", port: 23_790 };
const MEMBER = { host: "127.0.0.1", port: 2379 };
const RETRY_MS = 60_000;

export async function storeGatewayCommand(args: readonly string[], io: Io): Promise<number> {
  const program = createProgram("sagong store gateway", io)
    .description("Forward connections from one address to the members of a cluster in turn.")
    .addArgument(new Argument("<command>", "start the gateway").choices(["start"]))
    .addOption(
      new Option("--listen-addr <address>", "address to listen on")
        .argParser(parseGatewayAddress)
        .default(LISTEN, "127.0.0.1:23790"),
    )
    .addOption(
      new Option("--endpoints <addresses>", "addresses of the cluster's members, comma-separated")
        .argParser((text) => text.split(",").map(parseGatewayAddress))
        .default([MEMBER], "127.0.0.1:2379"),
    )
    .addOption(
      new Option("--retry-delay <duration>", "time to wait before a failed endpoint is used again")
        .argParser(parseDurationFlag)
        .default(RETRY_MS, "1m"),
    )
    .addOption(logLevelOption())
    .addHelpText(
      "after",
      "\nExample:\n  sagong store gateway start --endpoints=10.0.0.1:2379,10.0.0.2:2379,10.0.0.3:2379",
    );
  const exit = parseArguments(program, args);
  if (exit !== undefined) return exit;
  const { listenAddr: listen, endpoints, retryDelay: retryMs, logLevel } = program.opts<Flags>();
  return runDaemon(
    {
      name: "store gateway",
      logLevel,
      start: (surroundings) => TcpGateway.listen({ listen, endpoints, retryMs }, surroundings),
    },
    io,
  );
}

/** Parses `host:port` or a URL. */
function parseGatewayAddress(text: string): GatewayAddress {
  const [, host = "", port = ""] =
    /^(?:https?:\/\/)?(\[[^\]]+\]|[^:/]+):(\d{1,5})\/?$/.exec(text.trim()) ?? [];
  if (host !== "" && Number(port) <= 65_535) {
    return { host: host.replace(/^\[|\]$/g, ""), port: Number(port) };
  }
  throw new InvalidArgumentError(`Expected host:port, found "${text}".`);
}
