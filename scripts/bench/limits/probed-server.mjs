// @ts-check
/** An API server with the probe, and two clients: one sends the measured request, and one waits. */
import { once } from "node:events";
import { connect } from "node:http2";
import { createConnection } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { isApiError } from "@sagong/api";
import { realClock } from "@sagong/base/real";
import { createGrpcObjectClient } from "@sagong/client/grpc";
import { BenchmarkServer } from "../api/api-server.mjs";

/** Pause between the requests of the other client. */
const OTHER_PAUSE_MS = 10;
/** Time for work that follows the answer, such as the update of the watch cache. */
const AFTER_MS = 20;
const KEPT_ANSWER_BYTES = 4_096;
/** The defaults of node:http2 refuse long selectors and many warnings. The memory is in MB. */
const LARGE_MESSAGES = {
  maxSendHeaderBlockLength: 1 << 20,
  maxHeaderListPairs: 1_000,
  maxSessionMemory: 100,
};

/**
 * @typedef {object} HttpRequest
 * @property {string} [method] default: GET
 * @property {string} path
 * @property {string} [type] content type; default: JSON
 * @property {string} [accept]
 * @property {unknown} [body] bytes, a text, or a value for JSON
 * @property {number} [lines] for a watch: the number of events to read
 *
 * @typedef {(client: ReturnType<typeof createGrpcObjectClient>) => Promise<unknown>} ObjectCall
 * @typedef {HttpRequest | ObjectCall} Request
 * @typedef {{ status: number, text: string }} Answer `text` is the beginning of the body
 * @typedef {import("./probe.mjs").Figures & Answer & { waitMs: number }} Measurement
 */

export class ProbedServer {
  #server;
  #socket;
  #session;
  #other;
  #objects;

  /** @param {BenchmarkServer} server @param {string} socket */
  constructor(server, socket) {
    this.#server = server;
    this.#socket = socket;
    this.#session = connect(server.url, { ...server.tls, ...LARGE_MESSAGES });
    this.#other = connect(server.url, server.tls);
    const options = { endpoint: server.objectUrl, tls: server.tls };
    this.#objects = createGrpcObjectClient(options, { clock: realClock() });
  }

  /** @param {{ folder: string, profile: string | undefined, checkout: string | undefined }} options */
  static async start(options) {
    const socket = `${options.folder}/probe.sock`;
    const probe = new URL(`probe.mjs?socket=${encodeURIComponent(socket)}`, import.meta.url);
    const nodeFlags = ["--expose-gc", `--import=${probe.href}`];
    return new ProbedServer(await BenchmarkServer.start({ ...options, nodeFlags }, 1), socket);
  }

  /** @param {Request} request @returns {Promise<Answer>} */
  async send(request) {
    if (typeof request !== "function") return sendRequest(this.#session, encodeBody(request));
    try {
      await request(this.#objects);
      return { status: 200, text: "" };
    } catch (error) {
      if (!isApiError(error)) throw error;
      return { status: error.code, text: error.message.slice(0, KEPT_ANSWER_BYTES) };
    }
  }

  /**
   * Sends the request, while the other client reads a namespace again and again.
   * @param {Request} request
   * @param {{ collectsGarbage: boolean }} options
   * @returns {Promise<Measurement>}
   */
  async measure(request, { collectsGarbage }) {
    const ready = typeof request === "function" ? request : encodeBody(request);
    await this.#measureReadWait(); // Earlier writes are in the cache after this.
    const probe = createConnection(this.#socket);
    probe.write(collectsGarbage ? "g" : "-");
    await once(probe, "data");
    const state = { isOver: false, waitMs: 0 };
    const reading = (async () => {
      for (await sleep(OTHER_PAUSE_MS); !state.isOver; await sleep(OTHER_PAUSE_MS))
        state.waitMs = Math.max(state.waitMs, await this.#measureReadWait());
    })();
    const answer = await this.send(ready);
    if (collectsGarbage) await sleep(AFTER_MS);
    state.isOver = true;
    await reading;
    const [figures] = await once(probe.end(), "data");
    return { ...JSON.parse(String(figures)), ...answer, waitMs: state.waitMs };
  }

  async stop() {
    this.#session.destroy();
    this.#other.destroy();
    await this.#objects.close();
    await this.#server.stop();
  }

  /** Returns the time that the other client waits for a consistent read. */
  async #measureReadWait() {
    const startMs = performance.now();
    const { status, text } = await sendRequest(this.#other, { path: "/api/v1/namespaces/default" });
    if (status !== 200) throw new Error(`The other client got ${status}: ${text}`);
    return performance.now() - startMs;
  }
}

/** @param {HttpRequest} request @returns {HttpRequest & { body?: Uint8Array | undefined }} */
function encodeBody({ body, ...request }) {
  if (body === undefined || body instanceof Uint8Array) return { ...request, body };
  return { ...request, body: Buffer.from(typeof body === "string" ? body : JSON.stringify(body)) };
}

/**
 * @param {import("node:http2").ClientHttp2Session} session
 * @param {ReturnType<typeof encodeBody>} request
 * @returns {Promise<Answer>}
 */
async function sendRequest(session, { method = "GET", path, body, lines = Infinity, ...request }) {
  const { type = "application/json", accept = "application/json" } = request;
  const content = body ? { "content-type": type, "content-length": body.length } : {};
  const headers = { ":method": method, ":path": path, accept, "user-agent": "bench", ...content };
  const stream = session.request(headers, { endStream: !body });
  if (body) stream.end(body);
  const [head] = await once(stream, "response");
  let [text, left] = ["", lines];
  for await (const chunk of stream) {
    if (text.length < KEPT_ANSWER_BYTES) text += chunk.toString("utf8", 0, KEPT_ANSWER_BYTES);
    if (lines !== Infinity) left -= chunk.toString("latin1").split("\n").length - 1;
    if (left <= 0) break;
  }
  return { status: head[":status"], text };
}
