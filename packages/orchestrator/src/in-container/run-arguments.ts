/**
 * The container of a cluster, as arguments that Docker and Podman both accept. Pure.
 *
 * The cluster inside always has the default ports, at the container's loopback address. Engines
 * forward to its outer address, so each published port has a relay (port-relay.ts).
 */
import { browserPortOf } from "@sagong/base";
import { type ClusterLayout, clusterLayout, HOST } from "../layout/layout.ts";
import { podNetwork } from "../layout/network.ts";

/**
 * Mount path of the data volume. Images are stored there too, because overlayfs does not work on
 * the container's own file system.
 */
export const DATA_VOLUME = "/var/lib/sagong";
export const INNER_DATA_DIR: string = `${DATA_VOLUME}/cluster`;
export const PROGRAM_FOLDER = "/usr/local/lib/sagong-node";
/** Label of images, containers and volumes. */
export const LABEL = "dev.sagong.role";
/** Variable with the key that opens the private ports. Each container has a new key. */
export const RELAY_KEY = "SAGONG_RELAY_KEY";

/** Above the node ports, and above the ports that Linux gives to outgoing connections. */
const FIRST_RELAY_PORT = 61_000;
const PROXY_VARIABLES = ["HTTP_PROXY", "HTTPS_PROXY", "NO_PROXY"].flatMap((name) => [
  name,
  name.toLowerCase(),
]);
/** Folders of the container that a shared folder must not replace. */
const SYSTEM_FOLDER =
  /^\/(?:|run|tmp|var(?:\/lib(?:\/sagong(?:\/.*)?)?|\/run)?|(?:bin|dev|etc|lib|lib64|proc|sbin|sys)(?:\/.*)?|usr(?:\/local)?(?:\/(?:s?bin|lib|share))?)$/;

export interface ClusterPort {
  readonly port: number;
  /** Port of its relay in the container. */
  readonly relayPort: number;
  /** Whether the port needs no credentials. If so, clients come through host-relay.ts. */
  readonly isPrivate: boolean;
}

export interface ContainerPlan {
  readonly name: string;
  readonly image: string;
  /** The cluster as clients on this machine see it. */
  readonly layout: ClusterLayout;
  readonly published: readonly string[];
  readonly workingDir: string;
  /** Folders of this machine, from `sharedFolders()`. */
  readonly folders: readonly string[];
  /** Whether the engine's machine has /lib/modules. The node loads br_netfilter from there. */
  readonly hasModules: boolean;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Flags for `sagong start`. */
  readonly startArgs: readonly string[];
}

export function runArguments(plan: ContainerPlan): readonly string[] {
  const { name, layout, folders, workingDir } = plan;
  const ports = clusterPorts(layout).map(
    // The engine chooses a free port if none is given.
    ({ port, relayPort, isPrivate }) => `${HOST}:${isPrivate ? "" : port}:${relayPort}`,
  );
  const variables = [
    `SAGONG_VOLUMES=${containerPath(layout.dataDir)}/volumes`,
    "XDG_DATA_HOME=/var/lib", // Images are then on the volume with a rootless engine, too.
    RELAY_KEY, // Without a value, because other users can read the arguments.
    ...PROXY_VARIABLES.filter((variable) => plan.env[variable] !== undefined),
  ];
  const volumes = [
    `${name}:${DATA_VOLUME}`,
    ...(plan.hasModules ? ["/lib/modules:/lib/modules:ro"] : []),
    ...folders.map((folder) => `${folder}:${containerPath(folder)}`),
  ];
  return [
    "run",
    "--detach",
    "--privileged",
    "--pull=never",
    "--pids-limit=-1",
    `--name=${name}`,
    `--label=${LABEL}=cluster`,
    ...volumes.map((volume) => `--volume=${volume}`),
    ...[...ports, ...plan.published].map((port) => `--publish=${port}`),
    ...variables.map((variable) => `--env=${variable}`),
    ...(canShare(workingDir) ? [`--workdir=${containerPath(workingDir)}`] : []),
    plan.image,
    String(layout.members.length),
    ...plan.startArgs,
  ];
}

/** Ports and paths of the cluster, inside the container or outside. */
export function containerLayout(options: {
  readonly dataDir: string;
  readonly members: number;
  readonly portOffset: number;
}): ClusterLayout {
  return clusterLayout({ ...options, nodes: 1, network: podNetwork(0) });
}

/** The ports that clients on the user's machine reach. */
export function clusterPorts(layout: ClusterLayout): readonly ClusterPort[] {
  const { apiPort, ingressPorts, members } = layout;
  const browserPort = browserPortOf(ingressPorts.http);
  return [
    ...[apiPort, ingressPorts.http, ingressPorts.https].map((port) => ({ port, isPrivate: false })),
    ...members.map(({ clientPort }) => ({ port: clientPort, isPrivate: true })),
    // This port is last, because it exists only inside the container if the user has set an offset.
    ...(browserPort === ingressPorts.http ? [] : [{ port: browserPort, isPrivate: false }]),
  ].map((port, index) => ({ ...port, relayPort: FIRST_RELAY_PORT + index }));
}

/** The folders to mount. Omits folders that lie inside another mounted folder. */
export function sharedFolders(wanted: readonly string[]): readonly string[] {
  const all = [...new Set(wanted)].filter(canShare);
  return all.filter(
    (folder) => !all.some((one) => containerPath(folder).startsWith(`${containerPath(one)}/`)),
  );
}

/** Colons separate the parts of `--volume`. */
export function canShare(folder: string): boolean {
  const path = containerPath(folder);
  return path.startsWith("/") && !path.includes(":") && !SYSTEM_FOLDER.test(path);
}

/** Folders keep their paths. `C:\shop` of Windows becomes `/mnt/c/shop`, as in WSL. */
export function containerPath(path: string): string {
  const [, drive, rest = ""] = /^([a-z]):(\\.*)$/i.exec(path) ?? [];
  if (drive === undefined) return path;
  return `/mnt/${drive.toLowerCase()}${rest.replaceAll("\\", "/").replace(/\/$/, "")}`;
}
