/** The content of `store.json`, and the rules for the names in it. Each name is also a folder's. */
import { isIP } from "node:net";
import { hostAndPort, isRecord, tryParseJson } from "@sagong/base";
import { ClusterError } from "../layout/options.ts";
import { CLIENT_PORT, PEER_PORT } from "../layout/ports.ts";

export interface SetupRecord {
  readonly format: 1;
  /** Keeps the folders of one store off the servers of another. */
  readonly id: string;
  /** Hosts of the voting members. A member's name is its host. */
  readonly members: readonly string[];
  /** Hosts of the added members that do not vote yet. */
  readonly learners: readonly string[];
  /** Names of the clients, without the administrator. */
  readonly clients: readonly string[];
}

/** The administrator's user and role. */
export const ROOT = "root";

const HOST_LENGTH_MAX = 253;
const LABEL = /^[a-z\d](?:[a-z\d-]{0,61}[a-z\d])?$/;
const CLIENT_NAME = /^[a-z\d][\w.-]{0,62}$/;

/** Returns the one spelling that URLs and certificates use. Throws `ClusterError`. */
export function parseHost(text: string): string {
  const host = text.toLowerCase();
  const parsed = URL.parse(peerUrlOf(host))?.hostname.replaceAll(/[[\]]/g, "");
  const isName =
    parsed === host &&
    host.length <= HOST_LENGTH_MAX &&
    host.split(".").every((label) => LABEL.test(label));
  if (parsed && (isIP(host) || isName) && parsed !== "0.0.0.0" && parsed !== "::") return parsed;
  throw new ClusterError(
    `The host is ${JSON.stringify(text)}, expected a server's IP address or DNS name, without user or port`,
  );
}

/** Throws `ClusterError`. The name `ca` would collide with the file `ca.crt`. */
export function parseClientName(text: string): string {
  if (CLIENT_NAME.test(text) && text === text.toLowerCase() && text !== "ca") return text;
  throw new ClusterError(
    `The client's name is ${JSON.stringify(text)}, expected up to 63 of a-z, 0-9, ".", "-" and "_", and not "ca"`,
  );
}

/** Throws `ClusterError`. */
export function parseSetupRecord(text: string, path: string): SetupRecord {
  const value = tryParseJson(text);
  const { format, id, members, learners, clients } = isRecord(value) ? value : {};
  const isId = typeof id === "string" && /^[\da-f-]+$/.test(id);
  if (format !== 1 || !isId || !isList(members) || !isList(learners) || !isList(clients))
    throw new ClusterError(`Cannot read ${path}: it is damaged. Restore it from a copy`);
  return {
    format,
    id,
    members: members.map(parseHost),
    learners: learners.map(parseHost),
    clients: clients.map(parseClientName),
  };
}

export function hostsOf({ members, learners }: SetupRecord): readonly string[] {
  return [...members, ...learners];
}

export function clientUrlOf(host: string): string {
  return `https://${hostAndPort(host, CLIENT_PORT)}`;
}

export function peerUrlOf(host: string): string {
  return `https://${hostAndPort(host, PEER_PORT)}`;
}

function isList(value: unknown): value is readonly string[] {
  return Array.isArray(value) && value.every((one) => typeof one === "string");
}
