/** Flags with which `sagong start` and `sagong dev` run their cluster in a container. */
import { isIPv4 } from "node:net";
import { BASE_IMAGE, ENGINES } from "@sagong/orchestrator/in-container";
import { type Command as Program, InvalidArgumentError, Option } from "commander";

const PORT_MAX = 65_535;

export function addContainerFlags(program: Program): Program {
  return program
    .addOption(
      new Option(
        "--in <engine>",
        "run the cluster in one privileged container, for machines that cannot run images, such as macOS; you choose it at the first start",
      ).choices(ENGINES),
    )
    .option(
      "--base-image <image>",
      `with --in: Debian or Ubuntu with Node, from which the container's image is built (default: that of the last start, or ${BASE_IMAGE})`,
      parseImageName,
    )
    .option(
      "--publish <[ip:]port:node-port[/udp]>",
      "with --in: forward a port of this machine to a node port or host port; may be repeated (default address: 127.0.0.1)",
      (text: string, all: readonly string[] | undefined) => [
        ...(all ?? []),
        parsePublishedPort(text),
      ],
    );
}

/** The name becomes part of a Containerfile. */
function parseImageName(text: string): string {
  if (/^\w[-\w.:/@]*$/.test(text)) return text;
  throw new InvalidArgumentError(`Expected the name of an image, such as ${BASE_IMAGE}.`);
}

/**
 * Parses a published port. By default, engines would publish it on all addresses of the machine.
 */
function parsePublishedPort(text: string): string {
  const [, address = "127.0.0.1", outer, inner, protocol = "tcp"] =
    /^(?:([\d.]+):)?(\d+):(\d+)(?:\/(tcp|udp))?$/.exec(text) ?? [];
  const arePorts = [outer, inner].map(Number).every((port) => port > 0 && port <= PORT_MAX);
  if (arePorts && isIPv4(address)) return `${address}:${outer}:${inner}/${protocol}`;
  throw new InvalidArgumentError("Expected a form such as 8080:30080 or 0.0.0.0:53:30053/udp.");
}
