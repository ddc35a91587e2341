/**
 * Visits the shop until standard input ends, and prints one `Visit` per line. No request is retried.
 * Arguments: the domain, the file with the trusted root, and the servers' addresses.
 */
import { once } from "node:events";
import { readFileSync } from "node:fs";
import type { IncomingMessage } from "node:http";
import { Agent, request } from "node:https";
import { createSecureContext } from "node:tls";
import type { Visit } from "./visitors.ts";

/** Each server gets a request at this interval, whether or not it has answered the last one. */
const INTERVAL_MS = 100;
const TIMEOUT_MS = 5_000;
/**
 * Less than the ingress's 75 s. Without a timeout, Node ignores the limit that the server announces,
 * and may send a request while the server closes the connection.
 */
const IDLE_MS = 60_000;

const [domain = "", rootFile = "", ...addresses] = process.argv.slice(2);
const secureContext = createSecureContext({ ca: readFileSync(rootFile) });
const kept = new Agent({ secureContext, keepAlive: true, timeout: IDLE_MS });
const KINDS = [
  { method: "GET", path: "/", agent: new Agent({ secureContext }) },
  { method: "GET", path: "/api/newest", agent: kept },
  { method: "POST", path: "/api/orders", agent: kept },
] as const;

let count = 0;
const timer = setInterval(() => {
  const kind = KINDS[count++ % KINDS.length] ?? KINDS[0];
  for (const address of addresses)
    void visit(address, kind).then((one) => console.log(JSON.stringify(one)));
}, INTERVAL_MS);
process.stdin.resume().on("end", () => clearInterval(timer));

async function visit(address: string, kind: (typeof KINDS)[number]): Promise<Visit> {
  const atMs = Date.now();
  const common = { atMs, address, request: `${kind.method} ${kind.path}` };
  try {
    const signal = AbortSignal.timeout(TIMEOUT_MS);
    const sent = request({ ...kind, host: address, headers: { host: domain }, signal }).end();
    // An error after the headers also ends the body, where it is caught.
    const [response] = (await once(sent.on("error", String), "response")) as [IncomingMessage];
    const body = (await response.toArray()).join("");
    if (response.statusCode !== 200) throw new Error(`${response.statusCode} ${body}`);
    const order = kind.method === "POST" ? String(JSON.parse(body).rows[0]) : undefined;
    return { ...common, ms: Date.now() - atMs, order };
  } catch (error) {
    const failure = String(error).replaceAll(/\s+/g, " ").slice(0, 120);
    return { ...common, ms: Date.now() - atMs, failure };
  }
}
