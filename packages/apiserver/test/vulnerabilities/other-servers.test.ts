/**
 * Past Kubernetes vulnerabilities in requests that the API server sends to other servers on a
 * user's behalf. SECURITY.md refers to them.
 */
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import type { RequestListener } from "node:http";
import { createServer, type Server } from "node:https";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect } from "node:tls";
import { openPki } from "@sagong/client/pki";
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { at, openServer, type ServerFixture, textAt } from "../fixture.ts";
import { PODS, pod } from "../objects.ts";
import { grant } from "./grant.ts";
import { makeObject } from "./make-object.ts";

const NODE = "/api/v1/nodes/node-1";
const SECRETS = "/api/v1/namespaces/default/secrets";
const UPGRADE = { connection: "Upgrade", upgrade: "SPDY/3.1" };

let server: ServerFixture;
let folder: string;
/**
 * The server of an attacker who controls a node. It has the node agent's address and certificate.
 */
let agent: Server;
let asked: string[];
/** The agent's response to requests for a protocol upgrade. */
let refusal: string;
/** Another server, to which the agent tries to redirect requests. */
let elsewhere: Server;
/** A server with a certificate of another CA. */
let foreign: Server;
let visits: number;

beforeAll(async () => {
  server = await openServer();
  agent = createServer(server.nodeTls, ({ url = "" }, response) => {
    asked.push(url);
    response.end("the agent's own");
  });
  agent.on("upgrade", ({ url = "" }, socket) => {
    asked.push(url);
    socket.write(refusal);
  });
  const countVisit: RequestListener = (_request, response) => {
    visits++;
    response.end();
  };
  elsewhere = createServer(server.nodeTls, countVisit);
  folder = await mkdtemp(join(tmpdir(), "sagong-foreign-"));
  foreign = createServer((await openPki(folder, { clock: server.clock })).apiServer, countVisit);
  for (const one of [agent, elsewhere, foreign])
    await once(one.listen(0, "127.0.0.1"), "listening");
  await makeObject(server, "/api/v1/nodes", { metadata: { name: "node-1" } });
  const spec = { nodeName: "node-1", containers: [{ name: "main", image: "a" }] };
  await makeObject(server, PODS, { ...pod("web"), spec });
  await makeObject(server, SECRETS, { metadata: { name: "key" }, stringData: { a: "hidden" } });
  await grant(server, [
    { resources: ["pods/exec"], verbs: ["create"] },
    { resources: ["pods/log", "nodes", "nodes/proxy"], verbs: ["get"] },
    { resources: ["nodes/status"], verbs: ["patch"] },
  ]);
});
beforeEach(async () => {
  asked = [];
  visits = 0;
  await setAgentPort(portOf(agent));
});
afterAll(async () => {
  for (const one of [agent, elsewhere, foreign]) {
    one.closeAllConnections();
    one.close();
  }
  await server.close();
  await rm(folder, { recursive: true });
});

// The address of a listening TCP server is never a string or null.
const portOf = (one: Server): number => (one.address() as AddressInfo).port;

/**
 * Changes the agent's port in the node's status. Acts as a user who may change the status but may
 * not read secrets.
 */
async function setAgentPort(port: number, kubeletVersion = ""): Promise<void> {
  const addresses = [{ type: "InternalIP", address: "127.0.0.1" }];
  const daemonEndpoints = { kubeletEndpoint: { Port: port } };
  const status = { addresses, daemonEndpoints, nodeInfo: { kubeletVersion } };
  const answer = await server.send({
    method: "PATCH",
    path: `${NODE}/status`,
    as: "stranger",
    headers: { "content-type": "application/merge-patch+json" },
    body: JSON.stringify({ status }),
  });
  expect(answer.status).toBe(200);
}

it("CVE-2018-1002105: a refused upgrade leaves no privileged connection to the agent", async () => {
  refusal = "HTTP/1.1 400 Bad Request\r\ncontent-length: 2\r\n\r\nno";
  const { cert, key } = server.strangerTls;
  const socket = connect({ host: "127.0.0.1", port: server.port, ca: server.tls.ca, cert, key });
  const closed = once(socket, "close");
  const exec = `POST ${PODS}/web/exec?command=true&stdout=true`;
  // A real agent would answer the second request with all pods of its node.
  socket.write(`${exec} HTTP/1.1\r\nhost: x\r\nconnection: Upgrade\r\nupgrade: SPDY/3.1\r\n\r\n`);
  socket.write("GET /pods HTTP/1.1\r\nhost: x\r\n\r\n");
  let heard = "";
  socket.on("data", (part: Buffer) => (heard += part.toString()));
  await closed;
  expect(heard).toMatch(/^HTTP\/1\.1 400 /);
  expect(asked).toEqual(["/exec/default/web/main?output=1&command=true"]);
  expect(heard).not.toContain("the agent's own");
});

it("CVE-2020-8559: an agent cannot redirect a stream or credentials to another server", async () => {
  const location = `https://127.0.0.1:${portOf(elsewhere)}/exec`;
  refusal = `HTTP/1.1 302 Found\r\nlocation: ${location}\r\ncontent-length: 0\r\n\r\n`;
  const answer = await server.send({
    method: "POST",
    path: `${PODS}/web/exec?command=true&stdout=true`,
    as: "stranger",
    headers: UPGRADE,
  });
  expect([asked.length, answer.headers.location, visits]).toEqual([1, undefined, 0]);
});

it("CVE-2015-7528: a container name cannot reach another pod's log", async () => {
  const container = encodeURIComponent("../../kube-system/dns/main");
  const path = `${PODS}/web/log?container=${container}`;
  const answer = await server.send({ path, as: "stranger" });
  expect([answer.status, textAt(answer.json(), "message")]).toEqual([
    400,
    "container ../../kube-system/dns/main is not valid for pod web",
  ]);
  expect(asked).toEqual([]);
});

describe("CVE-2022-3294: the node proxy with a changed node address", () => {
  it.each([
    ["", "an agent"],
    ["v1.34.3", "a kubelet, which needs no certificate of the cluster"],
  ])(
    "does not reach the API server itself if the node reports the version %j (%s)",
    async (version) => {
      await setAgentPort(server.port, version);
      const answer = await server.send({ path: `${NODE}/proxy${SECRETS}`, as: "stranger" });
      expect([answer.status, at(answer.json(), "items")]).toEqual([503, undefined]);
      expect(textAt(answer.json(), "message")).toContain('expected that of node "node-1"');
    },
  );

  it("does not reach a foreign server at an address that is invalid for a kubelet", async () => {
    await setAgentPort(portOf(foreign), "v1.34.3");
    const answer = await server.send({ path: `${NODE}/proxy/pods`, as: "stranger" });
    expect([answer.status, textAt(answer.json(), "message"), visits]).toEqual([
      400,
      "address not allowed",
      0,
    ]);
  });

  it("still reaches the node's agent", async () => {
    const answer = await server.send({ path: `${NODE}/proxy/pods`, as: "stranger" });
    expect([answer.text, asked]).toEqual(["the agent's own", ["/pods"]]);
  });
});
