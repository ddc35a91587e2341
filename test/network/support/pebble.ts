/**
 * Pebble, the test server of Let's Encrypt, on loopback ports. Its DNS server leads every name to
 * 127.0.0.1. A proxy in front of it lets a test count, hold and answer requests. The proxy also
 * makes challenges behave as they do at Let's Encrypt.
 */
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import type { IncomingMessage, ServerResponse } from "node:http";
import { createServer, get, request } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePorts } from "@sagong/base/testing";
import { vi } from "vitest";
import { BoulderChallenges } from "./boulder-challenges.ts";
import type { BoulderOrders } from "./boulder-orders.ts";
import { spawnDaemon } from "../../support/spawn-daemon.ts";

export interface Pebble {
  /** The keys `server` and `ca` for configmap/acme. */
  readonly settings: { readonly server: string; readonly ca: string };
  /** The root of the issued certificates. */
  readonly root: string;
  /** The hosts of each order that the authority or `intercept` has answered, except for bad nonces. */
  readonly orders: string[];
  readonly challenges: BoulderChallenges;
  /** Adds more of Boulder's behaviour. Set it before the first order. */
  boulder?: BoulderOrders;
  /** Returns true if it takes the request, which then does not reach the authority. */
  intercept: (path: string, response: ServerResponse) => boolean;
  setAddress(host: string, address: string): Promise<void>;
  close(): Promise<void>;
}

const HOST = "127.0.0.1";

/** Challenges are checked at `httpPort`. Certificates are valid for 90 days. */
export async function startPebble(httpPort: number): Promise<Pebble> {
  const folder = mkdtempSync(join(tmpdir(), "pebble-"));
  const [port, adminPort, dnsPort, dnsAdminPort, proxyPort] = await freePorts(5);
  const [certificate, privateKey] = [join(folder, "cert.pem"), join(folder, "key.pem")];
  const command = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=pebble -addext subjectAltName=IP:${HOST}`;
  await once(
    start("openssl", [...command.split(" "), "-out", certificate, "-keyout", privateKey]),
    "exit",
  );
  const ca = readFileSync(certificate, "utf8");
  const config = {
    listenAddress: `${HOST}:${port}`,
    managementListenAddress: `${HOST}:${adminPort}`,
    certificate,
    privateKey,
    httpPort,
    certificateValidityPeriod: 90 * 86_400,
  };
  writeFileSync(join(folder, "config.json"), JSON.stringify({ pebble: config }));
  const children = [
    start("pebble", ["-strict", `-config=${folder}/config.json`, `-dnsserver=${HOST}:${dnsPort}`]),
    start("pebble-challtestsrv", [
      `-dns01=${HOST}:${dnsPort}`,
      `-management=${HOST}:${dnsAdminPort}`,
      "-defaultIPv6=",
      "-http01=",
      "-https01=",
      "-tlsalpn01=",
    ]),
  ];
  const proxy = createServer({ cert: ca, key: readFileSync(privateKey) }, (incoming, response) => {
    forward(incoming, response, { pebble, port, ca }).catch(() => response.destroy());
  }).listen(proxyPort, HOST);
  const readRoot = async (): Promise<string> => {
    const sent = get(`https://${HOST}:${adminPort}/roots/0`, { ca });
    const [response] = (await once(sent, "response")) as [IncomingMessage];
    return (await response.toArray()).join("");
  };
  const pebble: Pebble = {
    settings: { server: `https://${HOST}:${proxyPort}/dir`, ca },
    root: await vi.waitFor(readRoot, { timeout: 60_000, interval: 100 }),
    orders: [],
    challenges: new BoulderChallenges(),
    intercept: () => false,
    setAddress: async (host, address) => {
      const post = (path: string, body: object): Promise<unknown> =>
        fetch(`http://${HOST}:${dnsAdminPort}/${path}`, {
          method: "POST",
          body: JSON.stringify(body),
        });
      await post("clear-a", { host });
      await post("add-a", { host, addresses: [address] });
    },
    close: async () => {
      proxy.close().closeAllConnections();
      await Promise.all(
        children.filter((child) => child.kill()).map((child) => once(child, "exit")),
      );
      rmSync(folder, { recursive: true });
    },
  };
  return pebble;
}

/** Pebble refuses a fifth of all nonces here, and reuses half of the valid authorizations. */
function start(program: string, args: readonly string[]): ChildProcess {
  const env = { PATH: process.env["PATH"], PEBBLE_VA_NOSLEEP: "1", PEBBLE_WFE_NONCEREJECT: "20" };
  return spawnDaemon(program, args, { env });
}

async function forward(
  incoming: IncomingMessage,
  response: ServerResponse,
  {
    pebble,
    port,
    ca,
  }: { readonly pebble: Pebble; readonly port: number | undefined; readonly ca: string },
): Promise<void> {
  const { method, url: path = "", headers } = incoming;
  const body = (await incoming.toArray()).join("");
  const { hosts, replaces } = path === "/order-plz" ? parseOrder(body) : {};
  response.once("finish", () => {
    if (hosts && response.statusCode !== 400) pebble.orders.push(hosts);
  });
  if (pebble.intercept(path, response)) return;
  const own = pebble.boulder?.answer(path, replaces) ?? pebble.challenges.refuseSecondStart(path);
  if (own) {
    response.writeHead(own.status, own.headers).end(own.text);
    return;
  }
  const sent = request({ host: HOST, port, method, path, headers, ca }).end(body);
  const [answer] = (await once(sent, "response")) as [IncomingMessage];
  const original = { status: answer.statusCode ?? 502, text: (await answer.toArray()).join("") };
  const changed = pebble.boulder?.rewrite(path, replaces, original) ?? original;
  const { status, text } = pebble.challenges.rewrite(path, changed);
  delete answer.headers["content-length"];
  response.writeHead(status, answer.headers).end(text);
}

function parseOrder(body: string): { hosts: string; replaces: string | undefined } {
  const { payload } = JSON.parse(body) as { payload: string };
  const order = JSON.parse(Buffer.from(payload, "base64url").toString()) as {
    identifiers: { value: string }[];
    replaces?: string;
  };
  return { hosts: order.identifiers.map(({ value }) => value).join(","), replaces: order.replaces };
}
