// @ts-check
/**
 * One race: clients that write to few objects of one namespace at once, through several API servers.
 * The seed chooses the requests and their servers. The machine chooses their timing.
 */
import { seededRandom } from "@sagong/base";

/** @typedef {import("../validation/ask-server.mjs").RunningServer} Server */
/** @typedef {{ status: number, body: any, isOk: boolean }} Answer */

/** @type {Readonly<Record<string, readonly [method: string, contentType?: string]>>} */
const VERBS = {
  get: ["GET"],
  create: ["POST", "application/json"],
  update: ["PUT", "application/json"],
  delete: ["DELETE", "application/json"],
  merge: ["PATCH", "application/merge-patch+json"],
  json: ["PATCH", "application/json-patch+json"],
  strategic: ["PATCH", "application/strategic-merge-patch+json"],
  apply: ["PATCH", "application/apply-patch+yaml"],
};
const WAIT_LIMIT_MS = 30_000;
const POLL_MS = 20;

export class Race {
  /** Broken promises. @type {string[]} */
  faults = [];
  /** The kind of each error that a racing request got. @type {string[]} */
  errors = [];
  requests = 0;
  #servers;
  #random;

  /** @param {readonly Server[]} servers @param {string} namespace @param {number} seed */
  constructor(servers, namespace, seed) {
    this.#servers = servers;
    this.#random = seededRandom(seed);
    this.namespace = namespace;
  }

  /** The path of a collection. @param {string} resource */
  path(resource, apiVersion = "v1") {
    const root = apiVersion === "v1" ? "/api" : "/apis";
    return `${root}/${apiVersion}/namespaces/${this.namespace}/${resource}`;
  }

  /** A whole number from `min` to `max`. @param {number} min @param {number} max */
  between(min, max) {
    return min + (this.#random.nextUint32() % (max - min + 1));
  }

  /** @template T @param {readonly T[]} choices */
  pick(choices) {
    return /** @type {T} */ (choices[this.between(0, choices.length - 1)]);
  }

  /**
   * Runs clients at once. Each has a number, and makes its random choices before its first request.
   * @template T @param {number} count @param {(client: number) => Promise<T>} run
   */
  together(count, run) {
    return Promise.all(Array.from({ length: count }, (_, client) => run(client)));
  }

  /**
   * Sends a racing request, and records the kind of its error. The races judge successes.
   * @param {string} verb @param {string} path @param {unknown} [body]
   */
  async send(verb, path, body) {
    const answer = await ask(this.pick(this.#servers), verb, path, body);
    this.requests++;
    if (!answer.isOk) this.errors.push(`${verb}: ${kindOf(answer)}`);
    return answer;
  }

  /**
   * Sends a request that prepares or inspects the race, and must succeed. Returns the object.
   * @param {string} verb @param {string} path @param {unknown} [body]
   */
  async must(verb, path, body) {
    const answer = await ask(this.pick(this.#servers), verb, path, body);
    if (answer.isOk) return answer.body;
    throw new Error(`${verb} ${path}: ${answer.status} ${answer.body.message}`);
  }

  /** Returns the object, or undefined if it is gone. @param {string} path */
  async find(path) {
    const { items } = await this.must("get", path.slice(0, path.lastIndexOf("/")));
    return items.find((/** @type {any} */ one) => path.endsWith(`/${one.metadata.name}`));
  }

  /**
   * Repeats a request until each server gives the answer. Admission reads caches, which lag.
   * @param {number} status @param {string} verb @param {string} path @param {unknown} [body]
   */
  async waitFor(status, verb, path, body) {
    const endMs = performance.now() + WAIT_LIMIT_MS;
    for (const server of this.#servers) {
      for (;;) {
        const answer = await ask(server, verb, path, body);
        if (answer.status === status) break;
        if (performance.now() > endMs)
          throw new Error(
            `${verb} ${path}: ${answer.status} ${answer.body.message}, expected ${status}`,
          );
        await new Promise((resolve) => setTimeout(resolve, POLL_MS));
      }
    }
  }

  /** @param {boolean} isKept @param {string} fault */
  check(isKept, fault) {
    if (!isKept) this.faults.push(fault);
  }
}

/**
 * @param {Server} server @param {string} verb @param {string} path @param {unknown} body
 * @returns {Promise<Answer>}
 */
async function ask(server, verb, path, body) {
  const [method, contentType] = VERBS[verb] ?? [];
  const { status, answer } = await server.send(method, path, contentType, body);
  return { status, body: answer, isOk: status < 300 };
}

/** The code, reason and message of an error, without names and numbers. @param {Answer} answer */
function kindOf({ status, body }) {
  const message = String(body.message)
    .replace(/(?<=exceeded quota|Apply failed|StorageError).*/s, "")
    .replace(/Invalid value: .*?: /, "")
    .replaceAll(/"[^"]*"|\([\w-]*\)/g, "NAME")
    .replaceAll(/\b\d[\d.]*\b/g, "N");
  return `${status} ${body.reason ?? ""} ${message}`;
}
