// @ts-check
/**
 * The benchmark's HTTP/2 client. Like client-go, it uses few connections. It does as little as
 * possible, because it shares the cores with the server and its own pauses count in every reported
 * time. With Sagong's own HTTP/2 engine, a request costs a tenth of the time and garbage that it
 * costs with node:http2. Requests that start in the same turn of the event loop are sent in one
 * write.
 */
import { once } from "node:events";
import { connect } from "node:tls";
import { realClock } from "@sagong/base/real";
// Imported by path, because the package does not export the engine.
import { ClientConnection } from "../../../packages/rpc/src/http2/connection/client-connection.ts";
import { DEFAULT_LIMITS } from "../../../packages/rpc/src/http2/connection/limits.ts";

const MIB = 1024 * 1024;
const LIMITS = { ...DEFAULT_LIMITS, streamWindow: 16 * MIB, connectionWindow: 64 * MIB };
/** Maximum number of bytes per read. */
const READ_BYTES = 256 * 1024;

/**
 * @typedef {object} Request
 * @property {string} [method] default: GET
 * @property {string} [body] JSON
 * @property {Record<string, string>} [headers]
 */

/**
 * @typedef {object} Answer callbacks for a response while it arrives
 * @property {(status: number) => void} [onStatus]
 * @property {(bytes: Buffer) => void} onData the memory is overwritten after the call returns
 * @property {(error?: Error) => void} onEnd
 */

export class ApiClient {
  /** @type {ApiConnection[]} */
  #connections = [];
  #next = 0;

  /**
   * @param {{ url: string, tls: import("node:tls").ConnectionOptions }} server
   * @param {number} connections
   */
  static async connect(server, connections) {
    const client = new ApiClient();
    client.#connections = await Promise.all(
      Array.from({ length: connections }, () => ApiConnection.open(server)),
    );
    return client;
  }

  /**
   * Sends a request and returns a function that cancels it.
   * @param {string} path
   * @param {Request} request
   * @param {Answer} answer
   * @returns {() => void}
   */
  begin(path, request, answer) {
    const connection = this.#connections[this.#next++ % this.#connections.length];
    if (!connection) throw new Error("not connected");
    return connection.begin(path, request, answer);
  }

  /**
   * Returns the size of the response body in bytes. Rejects if the response is not a success.
   * @param {string} path
   * @param {Request} [request]
   * @returns {Promise<number>}
   */
  async send(path, request = {}) {
    let bytes = 0;
    await this.#request(path, request, (chunk) => {
      bytes += chunk.length;
    });
    return bytes;
  }

  /** Returns the response body. @param {string} path @returns {Promise<string>} */
  async read(path) {
    /** @type {Buffer[]} */
    const parts = [];
    await this.#request(path, {}, (chunk) => parts.push(Buffer.from(chunk)));
    return Buffer.concat(parts).toString("utf8");
  }

  close() {
    for (const connection of this.#connections) connection.close();
  }

  /**
   * Resolves at the end of a successful response.
   * @param {string} path
   * @param {Request} request
   * @param {Answer["onData"]} onData
   * @returns {Promise<void>}
   */
  #request(path, request, onData) {
    return new Promise((resolve, reject) => {
      let [status, text] = [0, ""];
      this.begin(path, request, {
        onStatus: (code) => {
          status = code;
        },
        onData: (chunk) => {
          if (status < 300) onData(chunk);
          else text += chunk.toString("utf8");
        },
        onEnd: (error) => {
          if (error) reject(error);
          else if (status < 300) resolve();
          else reject(new Error(`${request.method ?? "GET"} ${path}: ${status} ${text}`));
        },
      });
    });
  }
}

class ApiConnection {
  #connection = new ClientConnection(LIMITS, { clock: realClock() });
  /** @type {Map<number, Answer>} */
  #answers = new Map();
  /**
   * Headers that all requests of a method begin with, by method.
   * @type {Map<string, { name: string, value: string }[]>}
   */
  #heads = new Map();
  #isFlushDue = false;
  #socket;
  #authority;

  /** @param {import("node:tls").TLSSocket} socket @param {string} authority */
  constructor(socket, authority) {
    this.#socket = socket;
    this.#authority = authority;
    socket.on("error", (error) => this.#fail(error));
    socket.on("close", () => this.#fail(new Error(`${authority} closed the connection`)));
  }

  /** @param {Parameters<typeof ApiClient["connect"]>[0]} server @returns {Promise<ApiConnection>} */
  static async open({ url, tls }) {
    const { hostname, port, host } = new URL(url);
    /** @type {ApiConnection | undefined} */
    let connection;
    const onread = {
      buffer: Buffer.allocUnsafe(READ_BYTES),
      callback: (/** @type {number} */ bytes, /** @type {Uint8Array} */ buffer) => {
        if (connection) connection.#receive(buffer.subarray(0, bytes));
        return true;
      },
    };
    const options = { ...tls, host: hostname, port: Number(port), ALPNProtocols: ["h2"], onread };
    const socket = connect(options);
    connection = new ApiConnection(socket, host);
    await once(socket, "secureConnect");
    socket.setNoDelay(true);
    connection.#flush();
    return connection;
  }

  /** @type {ApiClient["begin"]} */
  begin(path, { method = "GET", body, headers = {} }, answer) {
    const type = body === undefined ? {} : { "content-type": "application/json" };
    const fields = Object.entries({ ":path": path, ...type, ...headers });
    const own = fields.map(([name, value]) => ({ name, value }));
    const endStream = body === undefined;
    const id = this.#connection.request(this.#headOf(method), { endStream, ownFields: own });
    this.#answers.set(id, answer);
    if (body !== undefined) this.#connection.sendAndEnd(id, Buffer.from(body));
    this.#flushSoon();
    return () => {
      if (!this.#answers.delete(id)) return;
      this.#connection.reset(id, 8); // CANCEL
      this.#flushSoon();
    };
  }

  close() {
    this.#answers.clear();
    this.#socket.destroy();
  }

  /** @param {string} method */
  #headOf(method) {
    const known = this.#heads.get(method);
    if (known) return known;
    const head = [
      { name: ":method", value: method },
      { name: ":scheme", value: "https" },
      { name: ":authority", value: this.#authority },
    ];
    this.#heads.set(method, head);
    return head;
  }

  /** @param {Uint8Array} bytes */
  #receive(bytes) {
    this.#connection.receive(bytes);
    for (const event of this.#connection.takeEvents()) {
      if (event.kind === "closed") this.#fail(new Error(event.message || "closed"));
      if (!("streamId" in event)) continue;
      const answer = this.#answers.get(event.streamId);
      if (event.kind === "response")
        answer?.onStatus?.(Number(event.fields.find(({ name }) => name === ":status")?.value));
      if (event.kind === "data") {
        const { data } = event;
        answer?.onData(Buffer.from(data.buffer, data.byteOffset, data.length));
        this.#connection.consume(event.streamId, data.length);
      }
      const isOver = event.kind === "trailers" || event.kind === "reset";
      if (isOver || ("endStream" in event && event.endStream)) {
        this.#answers.delete(event.streamId);
        answer?.onEnd(event.kind === "reset" ? new Error(`reset: ${event.errorCode}`) : undefined);
      }
    }
    if (this.#connection.hasOutput) this.#flushSoon();
  }

  /**
   * Writes after the promises of this turn have run, so that follow-up requests are sent in the
   * same write.
   */
  #flushSoon() {
    if (this.#isFlushDue) return;
    this.#isFlushDue = true;
    setImmediate(() => this.#flush());
  }

  #flush() {
    this.#isFlushDue = false;
    while (this.#connection.hasOutput && this.#socket.writable)
      this.#socket.write(Buffer.concat(this.#connection.takeOutput()));
  }

  /** @param {Error} error */
  #fail(error) {
    const answers = [...this.#answers.values()];
    this.#answers.clear();
    for (const answer of answers) answer.onEnd(error);
  }
}
