/** Draws HTTP/1 requests whose parts do not fit together. Some paths name the pod `talker`. */
import type { Random } from "@sagong/base";
import { pick } from "../../support/pick.ts";

const POD = "/api/v1/namespaces/default/pods/talker";
const AGENT_PATHS = [
  "/exec/default/talker/talker?command=cat&input=1&output=1",
  "/portForward/default/talker",
  "/containerLogs/default/talker/talker?follow=true",
  "/backups",
  "/logs/",
  "/exec/%/a",
];
const PATHS = [
  ["/", "/healthz", "/metrics"],
  ["//", "/%", "*", "http://["],
  ["/v3/watch", "/v3/kv/range", "/v3/lease/keepalive", "/raft"],
  ["/api/v1/pods?watch=1", "/api/v1/namespaces/default/configmaps", `${POD}/log?follow=1`],
  [`${POD}/exec?command=cat&stdin=1&stdout=1`, `${POD}/attach?stdout=1`, `${POD}/portforward`],
  AGENT_PATHS,
  AGENT_PATHS.map((path) => `/api/v1/nodes/node-1/proxy${path}`),
];
const METHODS = ["GET", "GET", "GET", "POST", "POST", "HEAD", "CONNECT", "OPTIONS"];
const KEY = "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n";
const UPGRADES = [`websocket\r\n${KEY}`, "SPDY/3.1\r\n", "h2c\r\n"].map(
  (rest) => `Connection: Upgrade\r\nUpgrade: ${rest}`,
);
const BODIES = [
  { header: "", text: "" },
  { header: "", text: "" },
  { header: "Content-Length: 2\r\n", text: "{}" },
  { header: "Content-Length: 9\r\n", text: "{}" },
  { header: "Transfer-Encoding: chunked\r\n", text: "2\r\n{}\r\n0\r\n\r\n" },
  { header: "Transfer-Encoding: chunked\r\n", text: "zz\r\n" },
];

/** Returns the head, the body and the bytes after it, one character for each byte. */
export function drawOddRequest(random: Random): string[] {
  const draw = <T>(choices: readonly T[]): T => pick(random, choices);
  const line = `${draw(METHODS)} ${draw(draw(PATHS))} HTTP/${draw(["1.1", "1.1", "1.0"])}`;
  const body = draw(BODIES);
  const headers = [draw(["", "", ...UPGRADES]), draw(["", "", "Expect: 100-continue\r\n"])];
  const head = `${line}\r\nHost: localhost\r\n${headers.join("")}${body.header}\r\n`;
  return [head, body.text, draw(["", "", "", "\x81\x05junk\xff\xff"])];
}
