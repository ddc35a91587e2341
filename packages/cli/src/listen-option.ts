import { parseSocketAddress, type SocketAddress } from "@sagong/api/meta";
import { InvalidArgumentError, Option } from "commander";

/** `--listen` of a server on this machine. */
export function listenOption(port: number, defaultPort: number = port): Option {
  return new Option("--listen <address>", "address to listen on; port 0: any free port")
    .argParser((text) => parseListenAddress(text, port))
    .default({ host: "127.0.0.1", port: defaultPort }, `127.0.0.1:${defaultPort}`);
}

/** Parses an IP address with an optional port. */
export function parseListenAddress(text: string, defaultPort: number): SocketAddress {
  const found = parseSocketAddress(text, defaultPort);
  if (found) return found;
  throw new InvalidArgumentError(
    `Expected an IP address, with or without a port: 127.0.0.1:${defaultPort}.`,
  );
}
