/** Tests the agents that start TLS on an open connection. The server has its own thread, so it can answer at once. */
import { once } from "node:events";
import { type Agent, get } from "node:https";
import { connect } from "node:net";
import { text } from "node:stream/consumers";
import { Worker } from "node:worker_threads";
import { OutgoingAgent, OutgoingSettings } from "@sagong/base/real";
import { RestConnection } from "@sagong/client/rest";
import { testAuthority } from "@sagong/rpc/testing";
import { afterAll, beforeAll, expect, it } from "vitest";
import { ServiceAgent } from "../src/webhook/service-agent.ts";

const HOST = "hook.shop.svc";
const CONNECTIONS = 30;
/** A proxy that is itself the target of every tunnel. */
const SERVER = `
const { parentPort, workerData } = require("node:worker_threads");
const secure = require("node:https").createServer(workerData, (_, answer) => answer.end("{}"));
const proxy = require("node:http").createServer().on("connect", (_, socket) => {
  socket.write("HTTP/1.1 200 OK\\r\\n\\r\\n");
  secure.emit("connection", socket);
});
secure.listen(0, "127.0.0.1", () => proxy.listen(0, "127.0.0.1", () =>
  parentPort.postMessage([secure.address().port, proxy.address().port])));
`;

const { ca, issue } = testAuthority();
let worker: Worker;
let port: number;
let proxyUrl: string;

beforeAll(async () => {
  const { cert, key } = issue({ names: [HOST] });
  worker = new Worker(SERVER, { eval: true, workerData: { cert, key } });
  const [ports] = (await once(worker, "message")) as [[number, number]];
  port = ports[0];
  proxyUrl = `http://127.0.0.1:${ports[1]}`;
});
afterAll(() => worker.terminate());

async function getThrough(agent: Agent): Promise<unknown> {
  try {
    const [response] = await once(get(`https://${HOST}/`, { agent, ca }), "response");
    return JSON.parse(await text(response));
  } finally {
    agent.destroy();
  }
}

it.each(
  Object.entries({
    "the proxy of the environment": () =>
      getThrough(new OutgoingAgent({}, new OutgoingSettings({ HTTPS_PROXY: proxyUrl }))),
    "a service": () =>
      getThrough(
        new ServiceAgent(async () => {
          const socket = connect(port, "127.0.0.1");
          await once(socket, "connect");
          return socket;
        }),
      ),
    "the proxy of a kubeconfig": () => {
      const connection = new RestConnection({
        server: `https://${HOST}`,
        objectServer: undefined,
        namespace: "default",
        caData: ca,
        skipTlsVerify: false,
        certData: undefined,
        keyData: undefined,
        token: undefined,
        proxyUrl,
      });
      const { signal } = new AbortController();
      return connection
        .json({ method: "GET", path: "/", signal })
        .finally(() => connection.close());
    },
  }),
)("every new HTTPS connection through %s is answered", async (_way, ask) => {
  for (let count = 0; count < CONNECTIONS; count++) expect(await ask()).toEqual({});
});
