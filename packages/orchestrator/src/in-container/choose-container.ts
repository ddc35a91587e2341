import { ClusterError } from "../layout/options.ts";
import { type EngineName, readContainerRecord } from "./container-record.ts";

export interface ContainerFlags {
  readonly in?: EngineName;
  readonly baseImage?: string | undefined;
  readonly publish?: readonly string[];
}

export interface ContainerChoice {
  readonly engine: EngineName;
  /** Default: the base image of the last start. */
  readonly baseImage?: string | undefined;
  /** Values for the engine's `--publish`. */
  readonly published: readonly string[];
}

/** The base image: Debian with Node.js. */
export const BASE_IMAGE = "docker.io/library/node:26-bookworm-slim";

/** Undefined if the cluster runs on this machine itself. Throws `ClusterError` if the flags do not fit. */
export function chooseContainer(
  { in: wanted, baseImage, publish: published = [] }: ContainerFlags,
  dataDir: string,
): ContainerChoice | undefined {
  const engine = wanted ?? readContainerRecord(dataDir)?.engine;
  if (engine !== undefined) return { engine, baseImage, published };
  if (baseImage === undefined && published.length === 0) return undefined;
  const flag = baseImage === undefined ? "--publish" : "--base-image";
  throw new ClusterError(`${flag}: expected --in docker or --in podman, too`);
}

/** Throws `ClusterError` for flags that need the network of this machine. */
export function requirePodNetwork(flags: {
  readonly network?: string | undefined;
  readonly advertiseAddress?: string | undefined;
  readonly publicPorts?: boolean | undefined;
}): void {
  if (flags.publicPorts)
    throw new ClusterError("--public-ports: a cluster in a container has no ports of this machine");
  if (flags.network === "host")
    throw new ClusterError("--network host: in a container, pods have networks of their own");
  if (flags.advertiseAddress !== undefined)
    throw new ClusterError(
      "--advertise-address: other machines cannot join a cluster in a container",
    );
}
