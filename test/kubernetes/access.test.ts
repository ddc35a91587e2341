/**
 * Tests every table cell of docs/operate/access.md on a cluster. Fails if the page omits
 * a route, a listening port or a file in the data folder.
 */
import { spawnSync } from "node:child_process";
import { Resolver } from "node:dns/promises";
import { once } from "node:events";
import { readdirSync, readFileSync } from "node:fs";
import { connect } from "node:net";
import { NODE_ADD_ONS } from "@sagong/addons/node";
import { SERVICE_ACCOUNTS, SERVICES } from "@sagong/api";
import { ObjectService } from "@sagong/api/gen/grpc/object";
import { OWN_PATHS } from "@sagong/apiserver";
import { encodeUtf8 as bytes } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { markdownTable, type TableRow } from "@sagong/base/testing";
import { createGrpcObjectClient } from "@sagong/client/grpc";
import { openPki } from "@sagong/client/pki";
import { CALL_NAMES, CONSOLE_PATHS, startConsole } from "@sagong/console";
import { AlarmAction, AlarmType, ClusterService, createEtcdClient } from "@sagong/kv/client";
import { HTTP_ROUTES, servedMethods } from "@sagong/kv/testing";
import { AGENT_ROUTES } from "@sagong/node";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { LocalCluster } from "../support/local-cluster.ts";
import { repositoryRoot } from "../support/repository-root.ts";
import { findTool } from "../support/tools.ts";
import { retryUntil } from "../support/until.ts";
import {
  type AnyMethod,
  type Credentials,
  readListeningPorts,
  tryGrpc,
  tryHttp,
  type Verdict,
} from "./support/access-attempts.ts";

const PAGE = readFileSync(`${repositoryRoot()}/docs/operate/access.md`, "utf8");
const OFFSET = 3_000;
const OTHER_UID = 54_321;
const clock = realClock();
const cluster = new LocalCluster(OFFSET, ["--single", "--members=1"]);
const at = (scheme: string, port: number): string => `${scheme}://127.0.0.1:${port + OFFSET}`;
const actors = new Map<string, Credentials>([
  ["anonymous", {}],
  ["local user", {}],
]);
let ca = "";
let admin = { cert: "", key: "" };

type Attempt = (name: string, as: Credentials, row: TableRow) => Promise<Verdict | undefined>;

/**
 * Returns the cells of a table that are wrong. An attempt returns undefined for a cell that links
 * to another table.
 */
async function findWrongCells(heading: string, attempt: Attempt): Promise<readonly string[]> {
  // The store's plain port receives no credentials, so one attempt covers all actors.
  const tried = heading === "The store" ? [...actors].slice(0, 1) : actors;
  const wrong: string[] = [];
  for (const row of markdownTable(PAGE, heading)) {
    for (const name of row.names) {
      for (const [actor, credentials] of tried) {
        const said = row.cells[actor] ?? row.cells["all five"] ?? "";
        const found = await attempt(name, credentials, row);
        if (found === undefined ? said.startsWith("[") : found === said) continue;
        wrong.push(`${name} (${row.cells["about"] ?? ""}) as ${actor}: ${found}, expected ${said}`);
      }
    }
  }
  return wrong;
}

const namesIn = (heading: string): readonly string[] =>
  markdownTable(PAGE, heading).flatMap(({ names }) => names);

/** The routes for which the table has no request. */
function findUnlistedRoutes(heading: string, routes: readonly string[]): readonly string[] {
  const paths = namesIn(heading).map((name) => `${name.split(" ")[1]}/`);
  return routes.filter((route) => !paths.some((path) => path.startsWith(`${route}/`)));
}

function requestOf(name: string, server: string): { method: string; url: string } {
  const [method = "", path = ""] = name.split(" ");
  return { method, url: server + path };
}

/** The page names the Follow service with its methods, because etcd has a `Status`, too. */
function nameOf({ path }: AnyMethod): string {
  const [, service = "", name = ""] = path.split("/");
  return service.endsWith(".Follow") ? `Follow/${name}` : name;
}

function byName(methods: readonly AnyMethod[]): ReadonlyMap<string, AnyMethod> {
  const named = new Map(methods.map((method) => [nameOf(method), method]));
  expect(named.size, "each method has a name of its own").toBe(methods.length);
  return named;
}

const namespaceOf = ({ cells }: TableRow): string =>
  cells["about"]?.includes("`red`") ? "red" : "blue";

describe.skipIf(findTool("kubectl") === undefined)("docs/operate/access.md", () => {
  beforeAll(async () => {
    await cluster.start();
    const pki = await openPki(`${cluster.dataDir}/pki`, { clock });
    const pairOf = (commonName: string, organization = "teams") =>
      pki.clientCertificate(`test-${commonName}`, { commonName, organization });
    const items = ["blue", "red"].flatMap((namespace) => [
      { apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } },
      { apiVersion: "v1", kind: "ConfigMap", metadata: { namespace, name: "web" } },
      { apiVersion: "v1", kind: "Secret", metadata: { namespace, name: "web" } },
    ]);
    const bindings = ["view", "edit"].map((name) => ({
      apiVersion: "rbac.authorization.k8s.io/v1",
      kind: "RoleBinding",
      metadata: { namespace: "blue", name },
      roleRef: { kind: "ClusterRole", name },
      subjects: [{ kind: "User", name }],
    }));
    const input = JSON.stringify({
      apiVersion: "v1",
      kind: "List",
      items: [...items, ...bindings],
    });
    const created = await cluster.kubectl(["create", "--validate=false", "-f", "-"], { input });
    if (created.code !== 0) throw new Error(created.stderr);
    await retryUntil("the pod's account has a token", 60_000, async () => {
      const { stdout, stderr } = await cluster.kubectl([
        "-n",
        "blue",
        "create",
        "token",
        "default",
      ]);
      if (stdout === "") throw new Error(stderr);
      actors.set("pod", { token: stdout.trim() });
    });
    actors.set("view", await pairOf("view")).set("edit", await pairOf("edit"));
    [ca, admin] = [pki.ca, await pairOf("admin", "system:masters")];
    await retryUntil("the roles are aggregated", 60_000, async () => {
      const secrets = requestOf("GET /api/v1/namespaces/blue/secrets", at("https", 6442));
      if ((await tryHttp(secrets, actors.get("edit") ?? {})) !== "yes") throw new Error("refused");
    });
  });
  afterAll(() => cluster.stop());

  const tlsOf = ({ cert, key }: Credentials, trusted = ca) => ({
    ca: trusted,
    ...(cert && key ? { cert, key } : {}),
  });

  it("lists every port on which the cluster listens", async () => {
    const options = { endpoint: at("https", 6444), tls: { ca, ...admin } };
    const client = createGrpcObjectClient(options, { clock });
    onTestFinished(() => client.close());
    const ofServices = (await client.list(SERVICES)).items.flatMap(({ spec }) =>
      (spec?.ports ?? []).flatMap(({ port, nodePort }) => [port, nodePort]),
    );
    const listed = namesIn("Ports").flatMap((port) => [Number(port), Number(port) + OFFSET]);
    const ports = readListeningPorts(cluster.pid);
    expect(ports).toContain(2379 + OFFSET);
    expect(ports.filter((port) => ![...listed, ...ofServices].includes(port))).toEqual([]);
  });

  it("describes access to the ports correctly", async () => {
    const metrics = (scheme: string) => (port: number, as: Credentials) =>
      tryHttp(requestOf("GET /metrics", at(scheme, port)), as);
    const ingress = (scheme: string) => async (port: number, as: Credentials) =>
      (await tryHttp(requestOf("GET /", at(scheme, port)), as)).replace("status 404", "yes");
    const probes: Readonly<Record<string, (port: number, as: Credentials) => Promise<Verdict>>> = {
      2380: (port, as) => {
        const tls = tlsOf(as, readFileSync(`${cluster.dataDir}/pki/etcd/ca.crt`, "utf8"));
        return tryGrpc({ endpoint: at("https", port), tls }, ClusterService.methods.memberList, {});
      },
      9153: metrics("http"),
      10_249: metrics("http"),
      10_257: metrics("https"),
      10_259: metrics("https"),
      10_080: ingress("http"),
      10_443: ingress("https"),
      10_053: async (port) => {
        const resolver = new Resolver();
        resolver.setServers([`127.0.0.1:${port + OFFSET}`]);
        return (await resolver.resolve4("kubernetes.default.svc.cluster.local")).length > 0
          ? "yes"
          : "no";
      },
      64_127: async (port) => {
        const [address = ""] = await cluster.resolveService("kubernetes.default");
        const socket = connect(port, `127.0.2.${address.split(".")[1]}`).resume();
        await once(socket, "close");
        return socket.bytesRead > 0 ? "yes" : "no";
      },
    };
    expect(
      await findWrongCells("Ports", async (port, as) => probes[port]?.(Number(port), as)),
    ).toEqual([]);
  });

  it("describes access to the API server correctly, and lists all its custom routes", async () => {
    expect(findUnlistedRoutes("The API server", Object.values(OWN_PATHS))).toEqual([]);
    const wrong = await findWrongCells("The API server", (name, as, row) => {
      const path = `/api/v1/namespaces/${namespaceOf(row)}/configmaps`;
      const requests = [{ method: "POST", path, body: { metadata: { generateName: "new-" } } }];
      // 501: a cluster on one machine gives its keys to nobody.
      return tryHttp(
        { ...requestOf(name, at("https", 6442)), body: { requests } },
        as,
        [401, 403, 501],
      );
    });
    expect(wrong).toEqual([]);
  });

  it("describes access to the object service correctly, and lists all its methods", async () => {
    const methods = byName(Object.values(ObjectService.methods));
    expect(new Set(namesIn("The object service"))).toEqual(new Set(methods.keys()));
    const wrong = await findWrongCells("The object service", async (name, as, row) => {
      const key = { namespace: namespaceOf(row), name: "tried" };
      const object = bytes(JSON.stringify({ metadata: key }));
      const resource = SERVICE_ACCOUNTS;
      const deletion = ObjectService.methods.delete.request.create({ resource, key });
      const fields = {
        resource,
        key,
        object,
        namespace: key.namespace,
        body: object,
        patch: bytes("{}"),
        kind: 2,
        subresource: name === "CreateSubresource" ? "token" : "",
        writes: [{ write: { kind: "delete", value: deletion } }],
      };
      const method = methods.get(name);
      return method && tryGrpc({ endpoint: at("https", 6444), tls: tlsOf(as) }, method, fields);
    });
    expect(wrong).toEqual([]);
  });

  it("describes access to the store correctly, and lists all its methods", async () => {
    const methods = byName(servedMethods());
    expect(new Set(namesIn("The store"))).toEqual(new Set(methods.keys()));
    const endpoint = at("http", 2379);
    const store = createEtcdClient({ endpoints: [endpoint] }, { clock });
    onTestFinished(() => store.close());
    const { id: lease } = await store.leaseGrant({ ttl: 600 });
    const wrong = await findWrongCells("The store", async (name, _as, { cells }) => {
      const isGuarded = cells["about"]?.includes("/registry/");
      const key = bytes(isGuarded ? "/registry/a" : "a");
      const watch = { key, rangeEnd: bytes(""), startRevision: 0, filters: [], watchId: 0 };
      const fields = {
        key,
        name: key,
        lease,
        ttl: 60,
        id: isGuarded ? -1n : 0n,
        ...(isGuarded && name === "Alarm"
          ? { action: AlarmAction.ACTIVATE, alarm: AlarmType.NOSPACE }
          : {}),
        compare: [{ key, rangeEnd: bytes(""), result: 0, target: 0 }],
        requestUnion: { kind: "createRequest", value: watch },
      };
      const method = methods.get(name);
      return method && tryGrpc({ endpoint }, method, fields);
    });
    expect(wrong).toEqual([]);
    expect(findUnlistedRoutes("The store over HTTP", HTTP_ROUTES)).toEqual([]);
    const overHttp = await findWrongCells("The store over HTTP", (name, as) =>
      // 404: profiles are not enabled.
      tryHttp(requestOf(name, endpoint), as, name.includes("pprof") ? [404] : [403]),
    );
    expect(overHttp).toEqual([]);
  });

  it("lets another user read only health and metrics of the store", async ({ skip }) => {
    if (process.getuid?.() !== 0 || !findTool("etcdctl")) skip("skipped: needs root and etcdctl");
    const store = at("http", 2379);
    const asOther = (program: string, ...args: readonly string[]): string => {
      const as = { uid: OTHER_UID, gid: OTHER_UID, encoding: "utf8" } as const;
      const { stdout, stderr } = spawnSync(program, args, as);
      return stdout + stderr;
    };
    const send = (text: string): string =>
      asOther(
        "bash",
        "-c",
        `exec 3<>/dev/tcp/127.0.0.1/${2379 + OFFSET}; printf '${text}' >&3; cat <&3`,
      );
    expect(await cluster.etcdctl(["put", "marker", "private"])).toMatchObject({ code: 0 });
    const range = `POST /v3/kv/range HTTP/1.1\r\nhost: localhost\r\ncontent-length: 18\r\n\r\n{"key":"bWFya2Vy"}`;
    expect(send(range)).toMatch(/^HTTP\/1.1 403 [^]*only from the user/);
    const both = send(`GET /metrics HTTP/1.1\r\nhost: localhost\r\n\r\n${range}`);
    expect(both).toContain("etcd_server_has_leader 1");
    expect(both.match(/^HTTP\/1.1 /gm)).toHaveLength(1);
    const inTwoPackets = String.raw`GET /health HTTP/1.0\r\n' >&3; sleep 0.1; printf '\r\n`;
    expect(send(inTwoPackets)).toContain('"health":"true"');
    // The kernel shows root as the owner of a socket that its user has closed.
    const remove = range.replace("/range", "/deleterange");
    asOther("bash", "-c", `printf '${remove}' >/dev/tcp/127.0.0.1/${2379 + OFFSET}`);
    const etcdctl = findTool("etcdctl") ?? "";
    expect(
      asOther(etcdctl, `--endpoints=${store}`, "--command-timeout=1s", "get", "marker"),
    ).not.toContain("private");
    expect((await cluster.etcdctl(["get", "marker"])).stdout).toContain("private");
  });

  it("describes access to the node agent correctly, and lists all its routes", async () => {
    expect(
      findUnlistedRoutes("The node agent", [
        ...AGENT_ROUTES,
        ...Object.keys(NODE_ADD_ONS.services ?? {}),
      ]),
    ).toEqual([]);
    const agent = at("https", 10_250);
    expect(
      await findWrongCells("The node agent", (name, as) => tryHttp(requestOf(name, agent), as)),
    ).toEqual([]);
  });

  it("describes access to the web console correctly, and lists all its routes", async () => {
    expect(
      findUnlistedRoutes("The web console", [
        ...CALL_NAMES.map((name) => `/call/${name}`),
        ...Object.values(CONSOLE_PATHS),
      ]),
    ).toEqual([]);
    const page = await startConsole({ clock, server: "", store: { missing: "none" }, port: 0 });
    onTestFinished(() => page.close());
    const { origin } = new URL(page.newAddress());
    expect(
      await findWrongCells("The web console", (name, as) => tryHttp(requestOf(name, origin), as)),
    ).toEqual([]);
  });

  it("lists every file of the data folder", () => {
    expect(readdirSync(cluster.dataDir).toSorted()).toEqual(namesIn("Files").toSorted());
  });

  it("describes access to the files correctly", ({ skip }) => {
    if (process.getuid?.() !== 0) skip("skipped: needs root");
    const may = (test: string, name: string): Verdict => {
      const as = { uid: OTHER_UID, gid: OTHER_UID };
      return spawnSync("test", [test, `${cluster.dataDir}/${name}`], as).status === 0
        ? "yes"
        : "no";
    };
    for (const { names, cells } of markdownTable(PAGE, "Files")) {
      for (const name of names) {
        expect([name, may("-r", name), may("-w", name)]).toEqual([
          name,
          cells["local user reads"],
          "no",
        ]);
      }
    }
    expect([may("-r", "."), may("-w", ".")]).toEqual(["no", "no"]);
  });

  it("describes access from websites correctly", async () => {
    for (const port of [2379, 9153, 10_249]) {
      const headers = { origin: "https://example.com" };
      expect((await fetch(`${at("http", port)}/metrics`, { headers })).status).toBe(403);
    }
  });
});
