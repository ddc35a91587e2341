/** The view of strangers: the ports of the servers, and the packets between them. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { LAPTOP_ADDRESS, SUBNET } from "../support/cloud-network.ts";
import type { TestServer } from "../support/test-server.ts";
import type { Journey, Step } from "./journey.ts";
import { withVisitors } from "./visitors.ts";

const WIREGUARD_PORT = 51_871;
const CAPTURED_PACKETS = 3_000;
const TOOL_MS = 120_000;
/** Parts of the app's queries, requests and DNS questions. */
const CLEAR_TEXTS = ["orders", "postgres", "HTTP/1", "\x04shop\x03svc"];

export const closedServers: Step = async (journey) => {
  for (const server of journey.servers) {
    assert.deepEqual(await scanTcp(journey, server), [22, 80, 443], server.name);
    assert.deepEqual(await scanUdp(journey, server), [WIREGUARD_PORT], server.name);
  }
  assert.deepEqual(await captureClearTexts(journey), []);
  return `only TCP 22, 80, 443 and UDP ${WIREGUARD_PORT} are open; none of ${CAPTURED_PACKETS} packets between servers shows the app`;
};

export async function scanTcp({ site }: Journey, server: TestServer): Promise<readonly number[]> {
  const scan = `nmap -n -Pn -sS -p- --min-rate=20000 ${server.publicAddress}`;
  const listening = portsIn(await server.runOrThrow("ss -Hltn"), /:(\d+) /g);
  // The fast scan may lose packets. So each port with a listener gets a slow scan, too.
  const slow = `nmap -n -Pn -sT -p ${listening.join()} ${server.publicAddress}`;
  const found = await site.laptop.runOrThrow(`${slow} && ${scan}`, { timeoutMs: 2 * TOOL_MS });
  return portsIn(found, /^(\d+)\/tcp +open/gm);
}

/** A silent port looks like a filtered one. So the server records which datagrams pass its filters. */
async function scanUdp({ site }: Journey, server: TestServer): Promise<readonly number[]> {
  const sockets = await server.runOrThrow("ss -Hlun not src 127.0.0.0/8");
  const ports = portsIn(sockets, /:(\d+) /g);
  await server.runOrThrow(`nft 'add table ip scan; add set ip scan ports { type inet_service; flags dynamic; }
    add chain ip scan last { type filter hook input priority 1000; }
    add rule ip scan last ip saddr ${LAPTOP_ADDRESS} udp sport != 53 add @ports { udp dport }'`);
  await site.laptop.runOrThrow(`nmap -n -Pn -sU -p ${ports.join()} ${server.publicAddress}`);
  const passed = await server.runOrThrow("nft list set ip scan ports && nft delete table ip scan");
  // A forwarded DNS question has a port for a moment.
  const lasting = portsIn(await server.runOrThrow("ss -Hlun"), /:(\d+) /g);
  return portsIn(passed.split("elements")[1] ?? "", /(\d+)/g).filter((one) =>
    lasting.includes(one),
  );
}

/** Resolves with the app's texts that the switch sees between servers, while visitors come. */
export async function captureClearTexts(journey: Journey): Promise<readonly string[]> {
  const file = `${journey.folder}/capture`;
  const filter = `src net ${SUBNET}.0/25 and dst net ${SUBNET}.0/25 or not net ${SUBNET}.0/24`;
  const capture = `tcpdump -n -i br0 -c ${CAPTURED_PACKETS} -w - '${filter}' >${file}`;
  await withVisitors(journey, () =>
    journey.site.router.runOrThrow(capture, { timeoutMs: TOOL_MS }),
  );
  const bytes = readFileSync(file);
  return CLEAR_TEXTS.filter((text) => bytes.includes(text));
}

function portsIn(text: string, pattern: RegExp): readonly number[] {
  return [...new Set([...text.matchAll(pattern)].map(([, port]) => Number(port)))];
}
