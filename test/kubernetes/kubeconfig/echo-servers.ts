/** API servers that tell a client who it is, and proxies in front of them. All listen on loopback. */
import { once } from "node:events";
import { createServer as createHttpServer, type RequestListener } from "node:http";
import { createServer as createHttpsServer } from "node:https";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import { createServer as createTlsServer, TLSSocket } from "node:tls";
import { testAuthority } from "@sagong/rpc/testing";

type Port = "secure" | "plain" | "refusing" | "httpProxy" | "httpsProxy" | "socksProxy";

export interface EchoServers extends Readonly<Record<Port, number>> {
  readonly authority: ReturnType<typeof testAuthority>;
  close(): void;
}

const CONFIG_MAPS = { name: "configmaps", kind: "ConfigMap", namespaced: true, verbs: ["get"] };
const DISCOVERY: Record<string, object> = {
  "/api": { versions: ["v1"] },
  "/apis": { groups: [] },
  "/api/v1": { groupVersion: "v1", resources: [CONFIG_MAPS] },
};

/** The proxy and its user, by the port of its connection to a server. */
const routes = new Map<number | undefined, string>();

export async function startEchoServers(): Promise<EchoServers> {
  const authority = testAuthority();
  const pair = authority.issue({ names: ["api.test"], addresses: ["127.0.0.1", "0.0.0.0"] });
  const tls = { ...pair, ca: authority.ca, requestCert: true, rejectUnauthorized: false };
  const servers: Server[] = [];
  const listen = async (server: Server): Promise<number> => {
    servers.push(server);
    await once(server.listen(0, "127.0.0.1"), "listening");
    return (server.address() as AddressInfo).port;
  };
  return {
    authority,
    secure: await listen(createHttpsServer(tls, echo)),
    plain: await listen(createHttpServer(echo)),
    refusing: await listen(createHttpServer((_, response) => response.writeHead(403).end())),
    httpProxy: await listen(createServer(serveHttpProxy)),
    httpsProxy: await listen(createTlsServer(pair, serveHttpProxy)),
    socksProxy: await listen(createServer(serveSocksProxy)),
    close: () => servers.forEach((server) => server.close()),
  };
}

/** Answers with a config map that describes the request. With TLS, it refuses anonymous clients. */
const echo: RequestListener = ({ url = "", headers, socket }, response) => {
  const path = new URL(url, "http://server").pathname;
  const isSecure = socket instanceof TLSSocket;
  const certificate = isSecure ? socket.getPeerCertificate().subject?.CN : undefined;
  const identity = Object.entries(headers).filter(([name]) => /^(host|auth|impers)/.test(name));
  const proxy = routes.get(socket.remotePort);
  const data = { path, certificate, proxy, ...Object.fromEntries(identity) };
  const map = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "echo" }, data };
  const code = isSecure && !certificate && !headers.authorization ? 401 : 200;
  response.writeHead(code, { "content-type": "application/json" });
  response.end(JSON.stringify(DISCOVERY[path.slice(path.indexOf("/api"))] ?? map));
};

function serveHttpProxy(client: Socket): void {
  client.on("error", () => client.destroy());
  client.once("data", (head: Buffer) => {
    const [, method, port] = /^(\w+) \S+?:(\d+)/.exec(String(head)) ?? [];
    const [, user = ""] = /proxy-authorization: (.*)/i.exec(String(head)) ?? [];
    const server = forward(client, Number(port), user);
    if (method === "CONNECT") client.write("HTTP/1.1 200 OK\r\n\r\n");
    else server.write(head);
  });
}

function serveSocksProxy(client: Socket): void {
  client.on("error", () => client.destroy());
  const serve = (user: string) =>
    client.once("data", (request: Buffer) => {
      forward(client, request.readUInt16BE(request.length - 2), user);
      client.write(Buffer.of(5, 0, 0, 1, 0, 0, 0, 0, 0, 0));
    });
  client.once("data", (greeting: Buffer) => {
    const hasPassword = greeting.includes(2, 2);
    client.write(Buffer.of(5, hasPassword ? 2 : 0));
    if (hasPassword) client.once("data", (user) => serve(String(user)).write(Buffer.of(1, 0)));
    else serve("");
  });
}

function forward(client: Socket, port: number, user: string): Socket {
  const route = `${client.localPort} ${user}`;
  const server = connect({ host: "127.0.0.1", port, noDelay: true }, () => {
    const { localPort } = server;
    routes.set(localPort, route);
    server.on("close", () => routes.delete(localPort));
  });
  server.on("error", () => client.destroy());
  client.on("close", () => server.destroy());
  client.setNoDelay().pipe(server).pipe(client);
  return server;
}
