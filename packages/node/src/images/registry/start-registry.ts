/**
 * A small image registry for docker, podman, buildah and skopeo (OCI distribution spec 1.1 without
 * referrers; clients use tags instead). There are no users and no TLS. Run it on this machine only,
 * or in a network where everybody may change every image.
 */
import http, { type IncomingMessage, type ServerResponse } from "node:http";
import { once } from "node:events";
import { pipeline } from "node:stream/promises";
import { type Clock, errorText, type Logger, websiteRefusal } from "@sagong/base";
import { readStream } from "@sagong/base/real";
import { isDigest } from "../format/digest.ts";
import { isRepository } from "../format/image-reference.ts";
import { MANIFEST_BYTES_MAX } from "../format/manifest.ts";
import { isLoopback } from "../registry-client/registry-settings.ts";
import { ImageStore } from "../store/image-store.ts";
import { RegistryError } from "./registry-error.ts";
import { RegistryStore } from "./registry-store.ts";
import { Uploads } from "./uploads.ts";

export interface RegistryOptions {
  readonly dir: string;
  readonly host: string;
  /** 0 selects a free port. */
  readonly port: number;
}

export interface RunningRegistry {
  readonly port: number;
  close(): Promise<void>;
}

/** A parsed request: everything after `/v2/`. */
interface RegistryRequest {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  readonly query: URLSearchParams;
  readonly repository: string;
  /** Tag, digest or upload id. Empty if the path has none. */
  readonly reference: string;
}

const ROUTE = /^\/v2\/(.+)\/(manifests|blobs\/uploads|blobs|tags)(?:\/([^/]*))?$/;
const PAGE_MAX = 1000;

export async function startRegistry(
  { dir, host, port }: RegistryOptions,
  { clock, logger }: { readonly clock: Clock; readonly logger: Logger },
): Promise<RunningRegistry> {
  const store = await ImageStore.open(dir, clock);
  await store.collectGarbage();
  // Layers are pushed before the manifest that refers to them.
  const hold = await store.createHold();
  const registry = new Registry(store, clock);
  const server = http.createServer((request, response) => {
    registry.answer(request, response).catch((error: unknown) => {
      if (!response.headersSent && error instanceof RegistryError) {
        return sendJson(response, error.status, {
          errors: [{ code: error.code, message: error.message }],
        });
      }
      // A client that disconnects during a request is not an error of the registry.
      if (!request.aborted)
        logger.warn("request failed", { url: request.url ?? "", error: errorText(error) });
      if (response.headersSent) response.destroy();
      else sendJson(response, 500, { errors: [{ code: "UNKNOWN", message: errorText(error) }] });
    });
  });
  // Uploading a layer may take longer than Node's default of five minutes.
  server.requestTimeout = 0;
  await once(server.listen(port, host), "listening");
  const address = server.address();
  const bound = typeof address === "object" && address ? address.port : port;
  logger.info("registry is listening", { host, port: bound, dir });
  if (!isLoopback(host))
    logger.warn("anybody who can reach this address can change every image", { host });
  return {
    port: bound,
    close: async () => {
      await new Promise((resolve) => {
        server.close(resolve);
        server.closeAllConnections();
      });
      await registry.close();
      await hold.release();
    },
  };
}

class Registry {
  readonly #store: ImageStore;
  readonly #images: RegistryStore;
  readonly #uploads: Uploads;

  constructor(store: ImageStore, clock: Clock) {
    this.#store = store;
    this.#images = new RegistryStore(store);
    this.#uploads = new Uploads(store, clock);
  }

  async answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const refusal = websiteRefusal(request);
    if (refusal !== undefined) throw new RegistryError(403, "DENIED", refusal);
    const { pathname, searchParams: query } = new URL(request.url ?? "/", "http://registry");
    response.setHeader("docker-distribution-api-version", "registry/2.0");
    if (/^\/v2\/?$/.test(pathname)) return sendJson(response, 200, {});
    if (pathname === "/v2/_catalog") {
      const { page, next } = pageOf(await this.#images.repositories(), query);
      if (next) response.setHeader("link", `</v2/_catalog?${next}>; rel="next"`);
      return sendJson(response, 200, { repositories: page });
    }
    const [, repository = "", kind, reference = ""] = ROUTE.exec(pathname) ?? [];
    if (kind === undefined)
      throw new RegistryError(404, "UNSUPPORTED", `There is nothing at ${pathname}`);
    if (!isRepository(repository)) {
      throw new RegistryError(
        400,
        "NAME_INVALID",
        `${JSON.stringify(repository)} is no repository's name`,
      );
    }
    const parsed = { request, response, query, repository, reference };
    if (kind === "manifests") return this.#handleManifest(parsed);
    if (kind === "blobs") return this.#handleBlob(parsed);
    if (kind === "blobs/uploads") return this.#handleUpload(parsed);
    const { page, next } = pageOf(await this.#images.tags(repository), query);
    if (next) response.setHeader("link", `</v2/${repository}/tags/list?${next}>; rel="next"`);
    return sendJson(response, 200, { name: repository, tags: page });
  }

  close(): Promise<void> {
    return this.#uploads.close();
  }

  async #handleManifest({
    request,
    response,
    repository,
    reference,
  }: RegistryRequest): Promise<void> {
    switch (request.method) {
      case "GET":
      case "HEAD": {
        const { digest, mediaType, size } = await this.#images.findManifest(repository, reference);
        response.writeHead(200, {
          "content-type": mediaType,
          "content-length": size,
          "docker-content-digest": digest,
          etag: `"${digest}"`,
        });
        response.end(request.method === "GET" ? await this.#store.blobs.read(digest) : undefined);
        return;
      }
      case "PUT": {
        const bytes = await readBody(request);
        const digest = await this.#images.putManifest(
          repository,
          reference,
          bytes,
          request.headers["content-type"],
        );
        return sendCreated(response, `/v2/${repository}/manifests`, digest);
      }
      case "DELETE":
        await this.#images.removeManifest(repository, reference);
        response.writeHead(202).end();
        return;
      default:
        throw methodNotAllowedError(request);
    }
  }

  async #handleBlob({ request, response, reference: digest }: RegistryRequest): Promise<void> {
    if (request.method !== "GET" && request.method !== "HEAD") throw methodNotAllowedError(request);
    const found = isDigest(digest) ? await this.#store.blobs.find(digest) : undefined;
    if (!found) throw new RegistryError(404, "BLOB_UNKNOWN", `There is no ${digest}`);
    const { size } = found;
    const [, from, to] = /^bytes=(\d+)-(\d*)$/.exec(request.headers.range ?? "") ?? [];
    const start = Number(from ?? 0);
    const end = Math.min(to ? Number(to) : size - 1, size - 1);
    const isPart = from !== undefined;
    if (isPart && start > end) {
      response.writeHead(416, { "content-range": `bytes */${size}` }).end();
      return;
    }
    response.writeHead(isPart ? 206 : 200, {
      "content-type": "application/octet-stream",
      "content-length": end - start + 1,
      "accept-ranges": "bytes",
      "docker-content-digest": digest,
      etag: `"${digest}"`,
      ...(isPart ? { "content-range": `bytes ${start}-${end}/${size}` } : {}),
    });
    if (request.method === "HEAD" || size === 0) response.end();
    else await pipeline(this.#store.blobs.stream(digest, { start, end }), response);
  }

  async #handleUpload({
    request,
    response,
    query,
    repository,
    reference: id,
  }: RegistryRequest): Promise<void> {
    const digest = query.get("digest") ?? "";
    if (digest !== "" && !isDigest(digest)) {
      throw new RegistryError(400, "DIGEST_INVALID", `${JSON.stringify(digest)} is no digest`);
    }
    const sendBlobCreated = (blob: string): void =>
      sendCreated(response, `/v2/${repository}/blobs`, blob);
    const sendUploadStatus = (status: number, upload: string, size: number): void => {
      const location = `/v2/${repository}/blobs/uploads/${upload}`;
      response
        .writeHead(status, {
          location,
          range: `0-${Math.max(0, size - 1)}`,
          "docker-upload-uuid": upload,
        })
        .end();
    };
    switch (request.method) {
      case "POST": {
        const mounted = query.get("mount") ?? "";
        // Blobs are shared by all repositories, so a blob of another repository needs no second
        // push.
        if (isDigest(mounted) && (await this.#store.blobs.claim(mounted)))
          return sendBlobCreated(mounted);
        const begun = await this.#uploads.begin(repository);
        if (digest === "") return sendUploadStatus(202, begun, 0);
        await this.#uploads.append(repository, begun, request);
        await this.#uploads.finish(repository, begun, digest);
        return sendBlobCreated(digest);
      }
      case "GET":
        return sendUploadStatus(204, id, this.#uploads.size(repository, id));
      case "PATCH":
        return sendUploadStatus(202, id, await this.#uploads.append(repository, id, request));
      case "PUT":
        if (digest === "")
          throw new RegistryError(400, "DIGEST_INVALID", "The last piece needs ?digest=sha256:…");
        await this.#uploads.append(repository, id, request);
        await this.#uploads.finish(repository, id, digest);
        return sendBlobCreated(digest);
      case "DELETE":
        await this.#uploads.cancel(repository, id);
        response.writeHead(204).end();
        return;
      default:
        throw methodNotAllowedError(request);
    }
  }
}

function readBody(request: IncomingMessage): Promise<Buffer> {
  const why = `A manifest has at most ${MANIFEST_BYTES_MAX} bytes`;
  return readStream(
    request,
    MANIFEST_BYTES_MAX,
    () => new RegistryError(413, "MANIFEST_INVALID", why),
  );
}

/** Returns up to `?n=` names after `?last=`. `next` is the query for the next page. */
function pageOf(
  names: readonly string[],
  query: URLSearchParams,
): { readonly page: readonly string[]; readonly next: string | undefined } {
  const last = query.get("last") ?? "";
  const count = Math.min(Number(query.get("n") || PAGE_MAX), PAGE_MAX);
  const rest = names.filter((name) => name > last);
  const page = rest.slice(0, Number.isInteger(count) && count >= 0 ? count : PAGE_MAX);
  const isLast = page.length === rest.length || page.length === 0;
  return {
    page,
    next: isLast
      ? undefined
      : new URLSearchParams({ n: String(page.length), last: page.at(-1) ?? "" }).toString(),
  };
}

function sendCreated(response: ServerResponse, folder: string, digest: string): void {
  const headers = { location: `${folder}/${digest}`, "docker-content-digest": digest };
  response.writeHead(201, headers).end();
}

function sendJson(response: ServerResponse, status: number, body: object): void {
  response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
}

function methodNotAllowedError({ method }: IncomingMessage): RegistryError {
  return new RegistryError(405, "UNSUPPORTED", `${method} is not possible here`);
}
