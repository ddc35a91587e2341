/** Client of one registry: the distribution protocol, with authentication on request. */
import type { IncomingMessage } from "node:http";
import type { Readable } from "node:stream";
import type { Digest } from "../format/digest.ts";
import type { ImageReference } from "../format/image-reference.ts";
import { type Descriptor, MANIFEST_BYTES_MAX, MANIFEST_TYPES } from "../format/manifest.ts";
import { ImageError } from "../image-error.ts";
import { authorizationFor, parseChallenge } from "./authorization.ts";
import { type Credentials, type DockerConfig, findCredentials } from "./credentials.ts";
import { type HttpClient, type HttpRequest, readResponseBody } from "./http-client.ts";
import { refusalReason } from "./refusal-reason.ts";
import type { RegistryEndpoint } from "./registry-settings.ts";

export interface RegistryClientOptions {
  readonly http: HttpClient;
  readonly credentials: Credentials | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Actions that a token is requested for. Default: `pull`. */
  readonly actions?: "pull" | "pull,push";
}

export interface FoundBlob {
  readonly stream: AsyncIterable<Uint8Array>;
  /** Position of the first byte: 0 if the registry does not support ranges. */
  readonly offset: number;
}

export interface PingResult {
  readonly isRegistry: boolean;
  readonly status: number;
  /** The server's time, in the format of HTTP. */
  readonly date: string | undefined;
}

const ERROR_BYTES_MAX = 64 * 1024;
/**
 * Most registries send this header with every response, even when they refuse a client's address.
 */
const VERSION_HEADER = "docker-distribution-api-version";

export class RegistryClient {
  readonly #endpoint: RegistryEndpoint;
  readonly #options: RegistryClientOptions;
  readonly #authorization = new Map<string, string>();
  #origin: Promise<string> | undefined;

  constructor(endpoint: RegistryEndpoint, options: RegistryClientOptions) {
    this.#endpoint = endpoint;
    this.#options = options;
  }

  /** Creates a client with the first credentials in `configs` that match the image at this endpoint. */
  static async forImage(
    endpoint: RegistryEndpoint,
    image: ImageReference,
    {
      configs,
      ...options
    }: Omit<RegistryClientOptions, "credentials"> & { readonly configs: readonly DockerConfig[] },
  ): Promise<RegistryClient> {
    // A mirror gets only its own credentials, never those of the registry that it mirrors.
    const registry = endpoint.mirrorOf === undefined ? image.registry : endpoint.host;
    const credentials = await findCredentials(configs, { ...image, registry });
    return new RegistryClient(endpoint, { ...options, credentials });
  }

  get host(): string {
    return this.#endpoint.host;
  }

  /** Fetches a manifest by tag or digest. The bytes are unchanged, so that their digest can be checked. */
  async fetchManifest(repository: string, reference: string): Promise<Buffer> {
    const what = `${repository}${reference.includes(":") ? "@" : ":"}${reference}`;
    const answer = await this.#requestManifest(repository, reference, "GET");
    if (answer.statusCode !== 200) throw await this.#toImageError(answer, what);
    return readResponseBody(answer, MANIFEST_BYTES_MAX, this.host);
  }

  /** Checks that a pull would find the manifest. Registries do not count this as a pull. */
  async requireManifest(repository: string, reference: string): Promise<void> {
    const answer = await this.#requestManifest(repository, reference, "HEAD");
    if (answer.statusCode !== 200)
      throw await this.#toImageError(answer, `${repository}:${reference}`);
    answer.resume();
  }

  /**
   * Requests a manifest's digest. Registries do not count this as a pull. Returns undefined if the
   * registry gives no digest. `fetchManifest()` then gets the content, or the reason for the failure.
   */
  async fetchManifestDigest(repository: string, reference: string): Promise<string | undefined> {
    const answer = await this.#requestManifest(repository, reference, "HEAD");
    answer.resume();
    return answer.statusCode === 200
      ? answer.headers["docker-content-digest"]?.toString()
      : undefined;
  }

  /** Asks for the API's root without credentials. Rejects with `ImageError` if there is no response. */
  async ping(): Promise<PingResult> {
    const { http, signal } = this.#options;
    const { isInsecure } = this.#endpoint;
    const url = new URL("/v2/", await this.#findOrigin());
    const answer = await http.request({ url, isInsecure, signal });
    answer.resume();
    const { statusCode: status = 0, headers } = answer;
    const isRegistry = status === 200 || status === 401 || VERSION_HEADER in headers;
    return { isRegistry, status, date: headers.date };
  }

  async fetchBlob(repository: string, digest: Digest, offset: number): Promise<FoundBlob> {
    const range: Record<string, string> = offset > 0 ? { range: `bytes=${offset}-` } : {};
    const answer = await this.#request(repository, `blobs/${digest}`, { headers: range });
    const isPart = answer.statusCode === 206;
    if (answer.statusCode !== 200 && !isPart) throw await this.#toImageError(answer, digest);
    const [, start = "0"] = /^bytes (\d+)-/.exec(answer.headers["content-range"] ?? "") ?? [];
    if (isPart && Number(start) !== offset) {
      answer.destroy();
      throw new ImageError(
        "unreachable",
        `${this.host} gives ${digest} from byte ${start}, asked for ${offset}`,
      );
    }
    return { stream: answer, offset: isPart ? offset : 0 };
  }

  async hasBlob(repository: string, digest: Digest): Promise<boolean> {
    const answer = await this.#request(repository, `blobs/${digest}`, { method: "HEAD" });
    if (answer.statusCode === 404) return false;
    if (answer.statusCode !== 200) throw await this.#toImageError(answer, digest);
    answer.resume();
    return true;
  }

  /** Uploads a blob in a single request. After a failure the upload starts from the beginning. */
  async putBlob(
    repository: string,
    { digest, size }: Pick<Descriptor, "digest" | "size">,
    read: () => Readable,
  ): Promise<void> {
    const uploads = await this.#urlOf(repository, "blobs/uploads/");
    const begun = await this.#request(repository, uploads, { method: "POST" });
    const { location } = begun.headers;
    if (begun.statusCode !== 202 || location === undefined)
      throw await this.#toImageError(begun, digest);
    begun.resume();
    const url = new URL(location, uploads);
    url.searchParams.set("digest", digest);
    const headers = { "content-type": "application/octet-stream", "content-length": String(size) };
    const upload = { method: "PUT", headers, body: read } as const;
    const done =
      url.origin === uploads.origin
        ? await this.#request(repository, url, upload)
        : await this.#requestWithoutCredentials(url, upload);
    if (done.statusCode !== 201) throw await this.#toImageError(done, digest);
    done.resume();
  }

  async putManifest(
    repository: string,
    reference: string,
    bytes: Uint8Array,
    mediaType: string,
  ): Promise<void> {
    const request = { method: "PUT", headers: { "content-type": mediaType }, body: bytes } as const;
    const answer = await this.#request(repository, `manifests/${reference}`, request);
    if (answer.statusCode !== 201)
      throw await this.#toImageError(answer, `${repository}:${reference}`);
    answer.resume();
  }

  #requestManifest(
    repository: string,
    reference: string,
    method: "GET" | "HEAD",
  ): Promise<IncomingMessage> {
    const headers = { accept: MANIFEST_TYPES.join(", ") };
    return this.#request(repository, `manifests/${reference}`, { method, headers });
  }

  async #urlOf(repository: string, path: string): Promise<URL> {
    const { path: prefix, mirrorOf } = this.#endpoint;
    const url = new URL(
      `/v2/${prefix ? `${prefix}/` : ""}${repository}/${path}`,
      await this.#findOrigin(),
    );
    // Same parameter as in containerd: one mirror can serve several registries.
    if (mirrorOf !== undefined) url.searchParams.set("ns", mirrorOf);
    return url;
  }

  /** Sends a request, and authenticates if needed. `target` is a URL or a path below the repository. */
  async #request(
    repository: string,
    target: URL | string,
    { headers = {}, ...request }: Pick<HttpRequest, "method" | "headers" | "body">,
  ): Promise<IncomingMessage> {
    const url = typeof target === "string" ? await this.#urlOf(repository, target) : target;
    const { http, credentials, signal, actions = "pull" } = this.#options;
    const { isInsecure } = this.#endpoint;
    const send = (): Promise<IncomingMessage> => {
      const authorization = this.#authorization.get(repository);
      return http.request({
        ...request,
        url,
        isInsecure,
        signal,
        headers: { ...headers, ...(authorization ? { authorization } : {}) },
      });
    };
    const answer = await send();
    const challenge =
      answer.statusCode === 401 && parseChallenge(answer.headers["www-authenticate"] ?? "");
    if (!challenge) return answer;
    // A token is valid for some minutes. After that, a new one is requested.
    const authorization = await authorizationFor(challenge, `repository:${repository}:${actions}`, {
      http,
      credentials,
      isInsecure,
      signal,
    });
    if (authorization === undefined) return answer;
    answer.resume();
    this.#authorization.set(repository, authorization);
    return send();
  }

  /** Sends a request to another server that the registry names, without credentials. */
  #requestWithoutCredentials(
    url: URL,
    request: Pick<HttpRequest, "method" | "headers" | "body">,
  ): Promise<IncomingMessage> {
    const { http, signal } = this.#options;
    const { isInsecure } = this.#endpoint;
    if (url.protocol !== "https:" && !isInsecure) {
      throw new ImageError(
        "refused",
        `${this.host} wants the upload sent to ${url.origin}, expected an https:// URL`,
      );
    }
    return http.request({ ...request, url, isInsecure, signal });
  }

  #findOrigin(): Promise<string> {
    this.#origin ??= this.#tryOrigins();
    // The next request tries again. The current one gets the error.
    this.#origin.catch(() => (this.#origin = undefined));
    return this.#origin;
  }

  async #tryOrigins(): Promise<string> {
    const { host, protocol, isInsecure } = this.#endpoint;
    if (protocol !== undefined || !isInsecure) return `${protocol ?? "https:"}//${host}`;
    const { http, signal } = this.#options;
    try {
      (await http.request({ url: new URL(`https://${host}/v2/`), isInsecure, signal })).resume();
      return `https://${host}`;
    } catch (error) {
      if (!(error instanceof ImageError)) throw error;
      return `http://${host}`; // If http:// does not respond either, the next request reports it.
    }
  }

  async #toImageError(answer: IncomingMessage, what: string): Promise<ImageError> {
    const { statusCode = 0, headers } = answer;
    const body = await readResponseBody(answer, ERROR_BYTES_MAX, this.host);
    const reason = refusalReason(body, this.#options.credentials);
    if (statusCode === 404) {
      const isNew = !reason.includes(what); // "There is no web:1" only repeats the sentence.
      return new ImageError("not-found", `${this.host} has no ${what}${isNew ? reason : ""}`);
    }
    if (statusCode === 401 || statusCode === 403) {
      const who = this.#options.credentials?.username;
      return new ImageError(
        "denied",
        `${this.host} refuses access to ${what} ${who ? `for user ${who}` : "without credentials"}, or does not have it${reason}`,
      );
    }
    const isTemporary = statusCode >= 500 || statusCode === 429 || statusCode === 408;
    const afterSeconds = Number(headers["retry-after"] ?? Number.NaN);
    return new ImageError(
      isTemporary ? "unreachable" : "refused",
      `${this.host} responded with status ${statusCode} for ${what}${reason}`,
      Number.isFinite(afterSeconds) ? afterSeconds * 1000 : undefined,
    );
  }
}
