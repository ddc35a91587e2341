// @ts-check
/** The answers of a running API server. Several requests run concurrently on one connection. */
import { once } from "node:events";
import { connect } from "node:http2";
import { answerOf } from "./answers.mjs";
import { withResourceVersion } from "./cases.mjs";
import { pathOf } from "./objects.mjs";

/** @typedef {import("./cases.mjs").Case} Case */
/** @typedef {import("./objects.mjs").Sample} Sample */

/**
 * A Kubernetes object or a Status.
 * @typedef {{ message?: string, details?: object, metadata?: { resourceVersion?: string } }} Answer
 */

const QUERY = "?dryRun=All&fieldValidation=Ignore";
const CONCURRENT = 16;
const SETTLED_MS = 500;
/** @type {Readonly<Record<Case["way"], readonly [method: string, contentType: string]>>} */
const REQUESTS = {
  create: ["POST", "application/json"],
  update: ["PUT", "application/json"],
  status: ["PUT", "application/json"],
  merge: ["PATCH", "application/merge-patch+json"],
  json: ["PATCH", "application/json-patch+json"],
  "strategic-merge": ["PATCH", "application/strategic-merge-patch+json"],
};

export class RunningServer {
  #session;
  #headers;
  /** Resource versions of the created objects. @type {Map<Sample, string | undefined>} */
  #made = new Map();

  /**
   * @param {{ url: string, options: import("node:http2").SecureClientSessionOptions, headers?: object }} server
   */
  constructor({ url, options, headers = {} }) {
    this.#session = connect(url, options);
    this.#headers = headers;
  }

  /** @param {Sample} sample @param {readonly Case[]} cases of the sample @returns {Promise<readonly string[]>} */
  async askAll(sample, cases) {
    const first = cases.findIndex(({ way }) => way !== "create");
    const answers = await this.#sendCases(cases.slice(0, first));
    await this.#createSample(sample);
    return [...answers, ...(await this.#sendCases(cases.slice(first)))];
  }

  /**
   * Creates the sample. Resolves when the server's controllers have stopped changing it.
   * @param {Sample} sample
   */
  async #createSample(sample) {
    const path = pathOf(sample);
    const { status, answer } = await this.send("POST", path, "application/json", sample.object);
    if (status !== 201) throw new Error(`${path}: ${status} ${answer.message}`);
    let version = answer.metadata?.resourceVersion;
    for (;;) {
      await new Promise((resolve) => setTimeout(resolve, SETTLED_MS));
      const latest = await this.#versionOf(sample);
      if (latest === version) break;
      version = latest;
    }
    this.#made.set(sample, version);
  }

  /** @param {Sample} sample */
  async #versionOf(sample) {
    const path = `${pathOf(sample)}/${sample.object.metadata.name}`;
    const { answer } = await this.send("GET", path);
    return answer.metadata?.resourceVersion;
  }

  /** @param {readonly Case[]} cases */
  async #sendCases(cases) {
    /** @type {string[]} */
    const answers = [];
    let next = 0;
    const work = async () => {
      for (let i = next++; i < cases.length; i = next++) {
        const one = cases[i];
        if (one) answers[i] = await this.#sendCaseWithRetry(one);
      }
    };
    await Promise.all(Array.from({ length: CONCURRENT }, work));
    return answers;
  }

  /**
   * Sends a request. Sends it once more if a controller has changed the object in the meantime.
   * @param {Case} one
   */
  async #sendCaseWithRetry(one) {
    const answer = await this.#sendCaseOnce(one);
    if (answer !== "409" || one.way === "create") return answer;
    this.#made.set(one.sample, await this.#versionOf(one.sample));
    return this.#sendCaseOnce(one);
  }

  /** @param {Case} one */
  async #sendCaseOnce({ sample, way, body }) {
    const [method, contentType] = REQUESTS[way];
    const name = way === "create" ? "" : `/${sample.object.metadata.name}`;
    const path = `${pathOf(sample)}${name}${way === "status" ? "/status" : ""}${QUERY}`;
    const isNew = way === "create" || method === "PATCH";
    const sent = isNew ? body : withResourceVersion(body, this.#made.get(sample));
    const { status, answer } = await this.send(method, path, contentType, sent);
    return answerOf(status, answer);
  }

  /**
   * @param {string} method @param {string} path @param {string} [contentType] @param {unknown} [body]
   * @returns {Promise<{ status: number, answer: Answer, warnings: string[] }>}
   */
  async send(method, path, contentType, body) {
    const stream = this.#session.request(
      {
        ...this.#headers,
        ":method": method,
        ":path": path,
        accept: "application/json",
        ...(contentType === undefined ? {} : { "content-type": contentType }),
      },
      { endStream: false },
    ); // By default, a DELETE could have no body.
    stream.end(body === undefined ? undefined : JSON.stringify(body));
    const [headers, , raw] = await once(stream, "response");
    const parts = [];
    for await (const part of stream) parts.push(part);
    const text = Buffer.concat(parts).toString() || "{}";
    /** @type {string[]} */
    const warnings = raw.filter((_, i) => i % 2 === 1 && raw[i - 1] === "warning");
    const isJson = headers["content-type"]?.startsWith("application/json");
    const answer = isJson ? JSON.parse(text) : { message: text };
    return { status: headers[":status"], answer, warnings };
  }

  close() {
    this.#session.destroy();
  }
}
