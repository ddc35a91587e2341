/**
 * A Kubernetes API server as a plain HTTPS client sees it: paths, bodies and headers, without a client library that
 * could hide a difference.
 */
import { once } from "node:events";
import { readFileSync } from "node:fs";
import type { IncomingMessage } from "node:http";
import { Agent, request } from "node:https";
import type { KubeObject, ObjectList } from "@sagong/api";
import type { Status } from "@sagong/api/gen/meta-v1";
import { loadKubeconfig } from "@sagong/client/rest";
import { retryUntil } from "../../support/until.ts";
import { ObjectWatch } from "./object-watch.ts";

/** Timeout for every condition that a test waits for, long enough for a busy machine. */
export const WAIT_MS = 60_000;

export type Method = "DELETE" | "GET" | "HEAD" | "OPTIONS" | "PATCH" | "POST" | "PUT";

export interface ApiRequest {
  readonly method?: Method;
  /** An object is sent as JSON. A string is sent unchanged. */
  readonly body?: object | string;
  readonly headers?: Readonly<Record<string, string>>;
}

export interface Answer {
  readonly code: number;
  /** The texts of the answer's `Warning` headers. */
  readonly warnings: readonly string[];
  readonly text: string;
}

/** Any object, with the fields that tests read when they declare no specific type. */
export type AnyObject = KubeObject & {
  readonly spec?: Readonly<Record<string, unknown>>;
  readonly status?: Readonly<Record<string, unknown>>;
};

/** An answer other than success. */
export class ApiStatusError extends Error {
  readonly code: number;
  readonly reason: string | undefined;

  constructor(question: string, answer: Answer) {
    const status = isJson(answer.text) ? (JSON.parse(answer.text) as Status) : undefined;
    super(`${question}: ${answer.code} ${status?.message ?? answer.text}`);
    this.code = answer.code;
    this.reason = status?.reason;
  }
}

export class Api {
  readonly #server: URL;
  readonly #agent: Agent;
  readonly #watches = new Set<ObjectWatch>();
  #count = 0;

  constructor(kubeconfig: string) {
    const config = loadKubeconfig({
      path: kubeconfig,
      readFile: (path) => readFileSync(path, "utf8"),
    });
    this.#server = new URL(config.server);
    this.#agent = new Agent({
      keepAlive: true,
      ca: config.caData,
      cert: config.certData,
      key: config.keyData,
    });
  }

  /** Returns the whole response, whatever its status code. */
  async ask(path: string, question: ApiRequest = {}): Promise<Answer> {
    const response = await this.#send(path, question);
    const chunks: Buffer[] = [];
    for await (const chunk of response) chunks.push(chunk);
    const warnings = [response.headers["warning"] ?? []].flat().join(", ");
    return {
      code: response.statusCode ?? 0,
      warnings: [...warnings.matchAll(/299 - "((?:[^"\\]|\\.)*)"/g)].map(([, text = ""]) =>
        text.replaceAll(/\\(.)/g, "$1"),
      ),
      text: Buffer.concat(chunks).toString("utf8"),
    };
  }

  async get<T = AnyObject>(path: string): Promise<T> {
    return this.#requestObject(path, {});
  }

  async items<T = AnyObject>(path: string): Promise<readonly T[]> {
    const { items } = await this.get<ObjectList<KubeObject>>(path);
    return items as readonly T[];
  }

  async create<T = AnyObject>(path: string, body: object): Promise<T> {
    return this.#requestObject(path, { method: "POST", body });
  }

  async replace<T = AnyObject>(path: string, body: object): Promise<T> {
    return this.#requestObject(path, { method: "PUT", body });
  }

  /**
   * Sends a merge patch, unless `type` names another patch type, such as `strategic-merge-patch`.
   */
  async patch<T = AnyObject>(path: string, body: object, type = "merge-patch"): Promise<T> {
    const headers = { "content-type": `application/${type}+json` };
    return this.#requestObject(path, { method: "PATCH", body, headers });
  }

  /** Sends a server-side apply, which takes over fields from their current managers. */
  async apply<T = AnyObject>(path: string, body: object): Promise<T> {
    const headers = { "content-type": "application/apply-patch+yaml" };
    const question = { method: "PATCH", body, headers } as const;
    return this.#requestObject(`${path}?fieldManager=test&force=true`, question);
  }

  async remove<T = AnyObject>(path: string, body?: object): Promise<T> {
    return this.#requestObject(path, { method: "DELETE", ...(body && { body }) });
  }

  /** Waits until the path answers 404. */
  async waitUntilGone(path: string): Promise<void> {
    await retryUntil(`${path} is gone`, WAIT_MS, async () => {
      const { code, text } = await this.ask(path);
      if (code !== 404) throw new Error(`${code} ${text}`);
    });
  }

  /** Waits until the object satisfies `check`, which throws or returns false until then. */
  async waitUntil<T = AnyObject>(path: string, check: (object: T) => unknown): Promise<T> {
    return retryUntil(path, WAIT_MS, async () => {
      const object = await this.get<T>(path);
      if (check(object) === false) throw new Error(JSON.stringify(object));
      return object;
    });
  }

  /** Opens a watch. It ends with this client. */
  async watch(path: string): Promise<ObjectWatch> {
    const response = await this.#send(`${path}${path.includes("?") ? "&" : "?"}watch=true`, {});
    const watch = new ObjectWatch(response);
    this.#watches.add(watch);
    return watch;
  }

  /** Creates a namespace in which pods can run, and returns its path and name. */
  async namespace(
    labels: Readonly<Record<string, string>> = {},
  ): Promise<{ readonly name: string; readonly path: string }> {
    const name = `test-${++this.#count}`;
    const path = `/api/v1/namespaces/${name}`;
    await this.create("/api/v1/namespaces", { metadata: { name, labels } });
    await this.waitUntil(`${path}/serviceaccounts/default`, () => true);
    return { name, path };
  }

  close(): void {
    for (const watch of this.#watches) watch.close();
    this.#agent.destroy();
  }

  async #requestObject<T>(path: string, question: ApiRequest): Promise<T> {
    const answer = await this.ask(path, question);
    if (answer.code >= 300) throw new ApiStatusError(`${question.method ?? "GET"} ${path}`, answer);
    return JSON.parse(answer.text) as T; // The caller knows the type.
  }

  async #send(
    path: string,
    { method = "GET", body, headers = {} }: ApiRequest,
  ): Promise<IncomingMessage> {
    const sent = typeof body === "object" ? JSON.stringify(body) : body;
    const call = request(new URL(path, this.#server), {
      agent: this.#agent,
      method,
      headers: {
        accept: "application/json",
        ...(sent !== undefined && {
          "content-type": "application/json",
          "content-length": Buffer.byteLength(sent),
        }),
        ...headers,
      },
    });
    call.end(sent);
    const [response] = (await once(call, "response")) as [IncomingMessage]; // Node emits the event with this type.
    return response;
  }
}

function isJson(text: string): boolean {
  return text.startsWith("{");
}
