/**
 * The folder `.sagong-deploy` of a project: the list of its servers, and a kubeconfig. The servers
 * have all state, so naming one of them again replaces a lost folder. An environment with servers of
 * its own has both files in a subfolder.
 */
import { chmodSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { errorText, hasCode, isRecord } from "@sagong/base";
import { replaceFileDurably } from "@sagong/base/real";
import { SERVERS_FOLDER } from "@sagong/base/terminal";
import { readTextFile } from "@sagong/base/text-file";
import { CommandError } from "@sagong/client/session";
import { type NamedServer, parseNamedServer } from "./named-server.ts";

export interface ListedServer extends NamedServer {
  /** Name of its node. Undefined until it has joined. */
  readonly name?: string | undefined;
}

export interface ServerList {
  /** The environment that owns these servers. Undefined for those of the project. */
  readonly environment?: string | undefined;
  /** Identifies the cluster by the key of its authority. Undefined until the first server runs. */
  readonly caHash?: string | undefined;
  /** The server that answered last comes first. */
  readonly servers: readonly ListedServer[];
}

/** An environment's folder lies beside the project's kubeconfig. */
const ENVIRONMENT_NAME = /^(?!kubeconfig$)[a-z\d][a-z\d-]*$/;

/** The path below the project's folder. */
export function serverListPath({ environment = "" }: Pick<ServerList, "environment">): string {
  return join(SERVERS_FOLDER, environment, "servers.json");
}

/** The flag that a suggested command needs to reach these servers. It begins with a space. */
export function environmentFlag({ environment }: ServerList): string {
  return environment === undefined ? "" : ` --environment ${environment}`;
}

/** Returns an empty list if the project or the environment has none. Throws `CommandError`. */
export function readServerList(project: string, environment?: string): ServerList {
  if (environment !== undefined && !ENVIRONMENT_NAME.test(environment))
    throw new CommandError(
      `--environment is ${JSON.stringify(environment)}, expected lower-case letters, digits and dashes, and not "kubeconfig"`,
    );
  const path = join(project, serverListPath({ environment }));
  try {
    return { environment, ...parseServerList(JSON.parse(readTextFile(path))) };
  } catch (error) {
    if (hasCode(error, "ENOENT")) return { environment, servers: [] };
    throw new CommandError(
      `cannot read ${path}: ${errorText(error)}; correct it, or delete it and name the servers again`,
    );
  }
}

export async function writeServerList(project: string, list: ServerList): Promise<void> {
  const { caHash, servers, environment } = list;
  const text = `${JSON.stringify({ format: 1, caHash, servers }, undefined, 2)}\n`;
  const path = join(project, serverListPath(list));
  if (existsSync(path) && readFileSync(path, "utf8") === text) return;
  makeDeployFolder(project, environment);
  await replaceFileDurably(path, (file) => file.writeFile(text));
}

/** Returns the folder's path. Only its owner can read it, and git ignores it. */
export function makeDeployFolder(project: string, environment: string = ""): string {
  const folder = join(project, SERVERS_FOLDER);
  mkdirSync(join(folder, environment), { recursive: true, mode: 0o700 });
  chmodSync(folder, 0o700);
  writeFileSync(join(folder, ".gitignore"), "*\n");
  return join(folder, environment);
}

/** Adds or updates a server. Another destination of the same node leaves the list. */
export function withServer(list: ServerList, server: ListedServer): ServerList {
  const isSame = ({ destination, name }: ListedServer): boolean =>
    destination === server.destination || (name !== undefined && name === server.name);
  const index = list.servers.findIndex(isSame);
  const others = list.servers.filter((one) => !isSame(one));
  const at = index < 0 ? others.length : index;
  return { ...list, servers: [...others.slice(0, at), server, ...others.slice(at)] };
}

function parseServerList(value: unknown): ServerList {
  const { format, caHash, servers } = isRecord(value) ? value : {};
  if (format !== 1 || !Array.isArray(servers))
    throw new Error("expected format 1 and a list of servers");
  return {
    caHash: textOf(caHash),
    servers: servers.map((entry: unknown) => {
      const { destination, address, name, replaces } = isRecord(entry) ? entry : {};
      const words = [
        textOf(destination) ?? "",
        ...(address === undefined ? [] : [textOf(address)]),
      ];
      return {
        ...parseNamedServer(words.join("=")),
        name: textOf(name),
        replaces: textOf(replaces),
      };
    }),
  };
}

function textOf(value: unknown): string | undefined {
  return typeof value === "string" ? value : undefined;
}
