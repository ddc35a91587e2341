import { request } from "node:http";
import { createLogger, MetricsRegistry } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import {
  createHttpServer,
  createMemoryChannel,
  FileDescriptorProto,
  JsonGateway,
  type RpcServer,
} from "@sagong/rpc";
import { afterEach, describe, expect, it } from "vitest";
import { FILE_DESCRIPTORS } from "../gen/file-descriptors.ts";
import { createHttpHandler, type HttpSource } from "./http-handler.ts";
import { WebAccess, type WebAccessOptions } from "./cors-and-host-whitelist.ts";

interface MemberState {
  alarms: string[];
  leader: boolean;
  /** Whether linearizable reads never end. */
  hangs: boolean;
  diskTrouble: () => string | undefined;
  readError: Error | undefined;
}

const servers: RpcServer[] = [];
afterEach(async () => {
  for (const server of servers.splice(0)) await server.close(0);
});

function clientPort(options: WebAccessOptions) {
  const files = (): readonly FileDescriptorProto[] =>
    FILE_DESCRIPTORS.map((text) => FileDescriptorProto.decode(Buffer.from(text, "base64")));
  const channel = createMemoryChannel([], { clock: realClock() });
  const gateway = new JsonGateway({ files, channel, maxMessageBytes: 1_000 });
  return { client: { gateway, access: new WebAccess(options) } };
}

async function start(world: Partial<MemberState> = {}, options: WebAccessOptions | "metrics" = {}) {
  const { alarms = [], leader = true, readError, hangs, diskTrouble = () => undefined } = world;
  const source: HttpSource = {
    alarms: () => alarms,
    hasLeader: () => leader,
    isLearner: () => false,
    diskTrouble,
    clock: realClock(),
    electionTimeoutMs: 100,
    read: async ({ serializable }) => {
      if (hangs && !serializable) await new Promise(() => {});
      if (readError && !serializable) throw readError;
    },
    load: () => Promise.resolve({ seconds: 0, clients: [], prefixes: [] }),
    version: () => ({ etcdserver: "3.6.0", etcdcluster: "3.6.0", storage: "3.6.0" }),
  };
  const metrics = new MetricsRegistry();
  const client = options === "metrics" ? {} : clientPort(options);
  const logged: unknown[] = [];
  const logger = createLogger("warn", ({ fields }) => logged.push(fields));
  const handler = createHttpHandler({ source, metrics, logger, ...client });
  const server = createHttpServer({ handler });
  servers.push(server);
  const { port } = await server.listen({ host: "127.0.0.1", port: 0 });
  return {
    metrics,
    logged,
    ask: (path: string, method = "GET", headers = {}) =>
      sendRequest(port, { path, method, headers }),
  };
}

function sendRequest(
  port: number,
  options: { readonly path: string; readonly method: string; readonly headers: object },
) {
  return new Promise<{
    status: number;
    body: string;
    allow: string | undefined;
    origin: string | undefined;
  }>((resolve, reject) => {
    const call = request({ port, agent: false, ...options, headers: { ...options.headers } });
    call.on("response", (response) => {
      let body = "";
      response.setEncoding("utf8");
      response.on("data", (chunk: string) => (body += chunk));
      const { allow } = response.headers;
      const origin = response.headers["access-control-allow-origin"];
      response.on("end", () => resolve({ status: response.statusCode ?? 0, body, allow, origin }));
    });
    call.on("error", reject);
    call.end();
  });
}

describe("GET /health", () => {
  it("returns true with an empty reason when healthy", async () => {
    const { ask } = await start();
    expect(await ask("/health")).toMatchObject({
      status: 200,
      body: '{"health":"true","reason":""}',
    });
  });

  it("names the alarm unless it is excluded", async () => {
    const { ask, metrics } = await start({ alarms: ["NOSPACE"] });
    expect(await ask("/health")).toMatchObject({
      status: 503,
      body: '{"health":"false","reason":"ALARM NOSPACE"}\n',
    });
    expect(await ask("/health?exclude=NOSPACE")).toMatchObject({ status: 200 });
    expect(metrics.render()).toContain("etcd_server_health_failures 1");
    expect(metrics.render()).toContain("etcd_server_health_success 1");
  });

  it("requires a leader unless the check is serializable", async () => {
    const { ask } = await start({ leader: false });
    expect((await ask("/health")).body).toContain("RAFT NO LEADER");
    expect((await ask("/health?serializable=true")).status).toBe(200);
  });

  it("reports the error of a failed read", async () => {
    const { ask } = await start({ readError: new Error("etcdserver: request timed out") });
    expect((await ask("/health")).body).toContain("RANGE ERROR:etcdserver: request timed out");
  });

  it("logs a failure only once, and logs again when the reason changes", async () => {
    const world = { alarms: [] as string[], leader: false };
    const { ask, logged } = await start(world);
    const failure = { path: "/health", reason: "RAFT NO LEADER" };
    for (const path of ["/health", "/health?serializable=true", "/health"]) await ask(path);
    expect(logged).toEqual([failure]);
    world.alarms.push("NOSPACE");
    for (let i = 0; i < 3; i++) await ask("/health");
    expect(logged).toEqual([failure, { path: "/health", reason: "ALARM NOSPACE" }]);
  });

  it("answers 405 to a POST", async () => {
    const { ask } = await start();
    expect(await ask("/health", "POST")).toMatchObject({ status: 405, allow: "GET" });
  });
});

describe("GET /livez and /readyz", () => {
  it("answer ok, with a line per check when verbose", async () => {
    const { ask } = await start();
    expect((await ask("/livez")).body).toBe("ok\n");
    expect((await ask("/readyz?verbose")).body).toBe(
      "[+]data_corruption ok\n[+]serializable_read ok\n[+]linearizable_read ok\n" +
        "[+]non_learner ok\nok\n",
    );
  });

  it("always name the failed check, and omit excluded checks", async () => {
    const { ask } = await start({ readError: new Error("no quorum") });
    expect(await ask("/readyz")).toMatchObject({ status: 503 });
    expect((await ask("/readyz")).body).toContain("[-]linearizable_read failed: no quorum\n");
    expect((await ask("/readyz?exclude=linearizable_read")).status).toBe(200);
    expect((await ask("/livez")).status).toBe(200);
  });

  it("serve each check at its own path, and return 404 for an unknown check", async () => {
    const { ask } = await start({ alarms: ["CORRUPT"] });
    expect((await ask("/readyz/data_corruption")).body).toContain("alarm activated: CORRUPT");
    expect((await ask("/readyz/non_learner?verbose")).body).toBe("[+]non_learner ok\nok\n");
    expect((await ask("/readyz/nonsense")).status).toBe(404);
  });
});

describe("other paths", () => {
  it("serve the version and metrics, and route to the gateway", async () => {
    const { ask } = await start();
    expect(JSON.parse((await ask("/version")).body)).toEqual({
      etcdserver: "3.6.0",
      etcdcluster: "3.6.0",
      storage: "3.6.0",
    });
    expect((await ask("/metrics")).status).toBe(200);
    expect(await ask("/v3/kv/range", "GET")).toMatchObject({ status: 501 });
    expect(await ask("/v3/nothing", "POST")).toMatchObject({ status: 404 });
    expect((await ask("/nothing")).body).toBe("404 page not found\n");
    expect((await ask("//")).status).toBe(400);
  });

  it("are not served on a metrics listener", async () => {
    const { ask } = await start({}, "metrics");
    expect((await ask("/version")).status).toBe(404);
    expect((await ask("/health")).status).toBe(200);
  });
});

describe("browsers", () => {
  const CHROME = { "user-agent": "Mozilla/5.0 (X11) AppleWebKit/537.36 Chrome/156.0.0.0" };
  const [host, origin] = ["page.example:2379", "http://page.example"];

  it.each([
    { origin },
    { origin: "null" },
    { host, origin: `http://${host}` },
    { host, ...CHROME },
  ])("are refused by default, with the flags that allow them: %j", async (headers) => {
    const { ask } = await start();
    const body = expect.stringContaining("--cors");
    for (const method of ["OPTIONS", "POST", "GET"]) {
      expect(await ask("/v3/kv/range", method, headers)).toMatchObject({ status: 403, body });
    }
    const open = await start({}, { cors: ["*"], hostWhitelist: ["*"] });
    expect(await open.ask("/health", "GET", headers)).toMatchObject({ status: 200, origin: "*" });
  });

  it("cannot read metrics under a website's name with another user agent", async () => {
    const { ask } = await start();
    const headers = { host, "user-agent": "curl/8", "accept-language": "en" };
    expect((await ask("/metrics", "GET", headers)).status).toBe(403);
  });

  it.each([
    { host },
    { host: "10.0.0.1:2379", ...CHROME },
    { host: "10.0.0.1:2379", origin: "http://10.0.0.1:2379" },
    { origin: "http://localhost:3000" },
  ])("do not hinder other programs and local pages: %j", async (headers) => {
    const { ask } = await start();
    const answer = await ask("/health", "GET", headers);
    expect(answer).toMatchObject({ status: 200, origin: headers.origin });
  });

  it("are limited to the listed hosts and origins", async () => {
    const hostWhitelist = ["localhost", "::1"];
    const { ask } = await start({}, { hostWhitelist, cors: ["http://page.example"] });
    expect(await ask("/health", "GET", { host: "evil.example:2379" })).toMatchObject({
      status: 421,
      body: expect.stringContaining('"evil.example"') as string,
    });
    const from = (page: string) => ask("/health", "GET", { host: "[::1]:2379", origin: page });
    expect((await from(origin)).origin).toBe(origin);
    for (const other of ["http://other.example", "http://localhost:3000"]) {
      expect(await from(other)).toMatchObject({ status: 403, origin: undefined });
    }
  });
});

describe("a member whose linearizable reads hang", () => {
  it.each(["/readyz", "/health"])("fails %s when its disk stalls during the read", async (path) => {
    const troubles = [undefined, "the disk has stalled"];
    const { ask } = await start({ hangs: true, diskTrouble: () => troubles.shift() });
    const body = expect.stringContaining("the disk has stalled");
    expect(await ask(path)).toMatchObject({ status: 503, body });
    expect((await ask("/livez")).status).toBe(200);
  });

  it("fails /readyz when it has no leader", async () => {
    const { ask } = await start({ hangs: true, leader: false });
    const body = expect.stringContaining("[-]linearizable_read failed: etcdserver: no leader");
    expect(await ask("/readyz")).toMatchObject({ status: 503, body });
  });
});
