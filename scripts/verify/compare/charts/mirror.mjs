// @ts-check
/**
 * A proxy that sends each request to both API servers, and compares the answers. Both servers get
 * the same bytes, also if a chart generates passwords. The client gets Sagong's answer.
 */
import { once } from "node:events";
import { createServer } from "node:http";
import { request } from "node:https";
import { buffer, text } from "node:stream/consumers";
import { retryUntil } from "../../../../test/support/until.ts";
import { findDifferences } from "./differences.mjs";

/**
 * @typedef {{ url: string, options: import("node:https").RequestOptions, headers?: object }} Server
 * @typedef {{ method: string, path: string, headers?: object, body?: Buffer }} Request
 */

/** Discovery and watches go to Sagong only: the servers have different releases and revisions. */
const NOT_MIRRORED = /^\/(version|openapi.*|api(\/v1)?|apis(\/[^/]+){0,2})(\?|$)|[?&]watch=/;
export const DEFINITIONS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/";
const SETTLE_LIMIT_MS = 60_000;

export class Mirror {
  requests = 0;
  /** @type {Set<string>} */
  differences = new Set();
  /** Paths of the objects that both servers have stored. @type {Set<string>} */
  written = new Set();
  /** Their resource version for each of ours. @type {Map<string, string>} */
  #versions = new Map();
  #theirs;
  #ours;
  #server = createServer((incoming, response) => {
    this.#serve(incoming, response).catch((error) => {
      this.differences.add(`${incoming.method} ${incoming.url} failed: ${error}`);
      response.destroy();
    });
  });

  /** @param {Server} theirs @param {Server} ours */
  constructor(theirs, ours) {
    this.#theirs = theirs;
    this.#ours = ours;
  }

  /** Returns the URL for clients. */
  async listen() {
    await once(this.#server.listen(0, "127.0.0.1"), "listening");
    return `http://127.0.0.1:${Object(this.#server.address()).port}`;
  }

  close() {
    this.#server.close().closeAllConnections();
  }

  /** Compares all written objects, also the deleted ones. */
  async compareStored() {
    for (const path of this.written) await this.compare({ method: "GET", path });
  }

  /** Returns Sagong's answer. @param {Request} sent */
  async compare(sent) {
    const [theirs, ours] = await Promise.all([
      ask(this.#theirs, this.#withTheirVersion(sent)),
      ask(this.#ours, sent),
    ]);
    this.#versions.set(ours.body.metadata?.resourceVersion, theirs.body.metadata?.resourceVersion);
    const { pathname, searchParams } = new URL(sent.path, this.#ours.url);
    const name = sent.method === "POST" && theirs.body.metadata?.name;
    const path = decodeURIComponent(name ? `${pathname}/${name}` : pathname);
    const found =
      theirs.code === ours.code
        ? findDifferences(theirs, ours)
        : [`.code: ${theirs.code} ${theirs.body.message}, ours ${ours.code} ${ours.body.message}`];
    for (const line of found) this.differences.add(`${sent.method} ${path} ${line}`);
    this.requests++;
    const isWrite = sent.method !== "GET" && !searchParams.has("dryRun");
    if (isWrite && theirs.code < 300 && ours.code < 300) {
      this.written.add(path);
      if (path.startsWith(DEFINITIONS)) await this.#waitForDefinition(path);
    }
    return ours;
  }

  /** @param {import("node:http").IncomingMessage} incoming @param {import("node:http").ServerResponse} response */
  async #serve(incoming, response) {
    const { method = "", url: path = "" } = incoming;
    const { host: _host, "accept-encoding": _encoding, ...headers } = incoming.headers;
    const sent = { method, path, headers, body: await buffer(incoming) };
    if (NOT_MIRRORED.test(path)) {
      const answer = await send(this.#ours, sent);
      response.on("close", () => answer.destroy());
      response.writeHead(answer.statusCode, answer.headers).flushHeaders();
      answer.pipe(response);
      return;
    }
    headers.accept = "application/json";
    const { code, body } = await this.compare(sent);
    response.writeHead(code, { "content-type": "application/json" }).end(JSON.stringify(body));
  }

  /** kubectl names a version when it moves fields to server-side apply. @param {Request} sent */
  #withTheirVersion(sent) {
    const patched = /(?<="\/metadata\/resourceVersion","value":")\d+/;
    const body = sent.body
      ?.toString("latin1")
      .replace(patched, (ours) => this.#versions.get(ours) ?? ours);
    return body ? { ...sent, body: Buffer.from(body, "latin1") } : sent;
  }

  /** Each server establishes and removes definitions at its own pace. @param {string} path */
  async #waitForDefinition(path) {
    for (const server of [this.#ours, this.#theirs]) {
      await retryUntil(`${path} is established or gone`, SETTLE_LIMIT_MS, async () => {
        const { code, body } = await ask(server, { method: "GET", path });
        if (code === 404) return;
        /** @type {{ type: string, status: string }[]} */
        const conditions = body.status.conditions ?? [];
        const established = conditions.find(({ type }) => type === "Established");
        if (established?.status !== "True" || body.metadata.deletionTimestamp)
          throw new Error(JSON.stringify(conditions));
      });
    }
  }
}

/** @param {Server} server @param {Request} sent */
async function ask(server, sent) {
  const answer = await send(server, sent);
  const content = await text(answer);
  const isJson = answer.headers["content-type"]?.startsWith("application/json");
  return {
    code: answer.statusCode,
    warnings: answer.headersDistinct.warning?.toSorted(),
    body: isJson ? JSON.parse(content) : content,
  };
}

/** @param {Server} server @param {Request} sent */
async function send(server, { method, path, headers, body }) {
  const length = { "content-length": body?.length ?? 0 };
  const options = {
    ...server.options,
    method,
    headers: { ...headers, ...length, ...server.headers },
  };
  const [answer] = await once(request(`${server.url}${path}`, options).end(body), "response");
  return answer;
}
