/** Reads the socket tables of a network namespace in Linux. */
import { readFile } from "node:fs/promises";
import { parseConnections, parseSocketTable, type ListeningSocket } from "./socket-table.ts";

/**
 * Returns the listening sockets in the network namespace of the process given as `of`. Empty if the
 * system does not expose them.
 */
export async function readSockets(
  protocol: "TCP" | "UDP",
  of: number | "self" = "self",
): Promise<readonly ListeningSocket[]> {
  const texts = await readTables(protocol, of);
  return texts.flatMap((text) => parseSocketTable(text, protocol));
}

/** Both ends of this network namespace's TCP connections, as `address port`. */
export async function readConnections(): Promise<ReadonlySet<string>> {
  return new Set((await readTables("TCP", "self")).flatMap(parseConnections));
}

function readTables(protocol: "TCP" | "UDP", of: number | "self"): Promise<readonly string[]> {
  const name = protocol.toLowerCase();
  const read = (file: string): Promise<string> => readFile(file, "latin1").catch(() => ""); // Missing without IPv6.
  return Promise.all([read(`/proc/${of}/net/${name}`), read(`/proc/${of}/net/${name}6`)]);
}
