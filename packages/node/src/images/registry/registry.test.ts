import { once } from "node:events";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { get, type IncomingMessage } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { seededRandom, silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { digestOf } from "../format/digest.ts";
import { OCI_MANIFEST } from "../format/manifest.ts";
import { pullImage } from "../pull/pull-image.ts";
import { pushImage } from "../push/push-image.ts";
import { buildImage } from "../archive/build-image.ts";
import { ImageStore } from "../store/image-store.ts";
import { startRegistry } from "./start-registry.ts";

const clock = realClock();
let dir = "";
let url = "";

beforeEach(async () => {
  dir = mkdtempSync(join(tmpdir(), "sagong-registry-"));
  const registry = await startRegistry(
    { dir: join(dir, "registry"), host: "127.0.0.1", port: 0 },
    { clock, logger: silentLogger },
  );
  url = `http://127.0.0.1:${registry.port}`;
  onTestFinished(async () => {
    await registry.close();
    rmSync(dir, { recursive: true });
  });
});

const ask = (path: string, init: RequestInit = {}): Promise<Response> =>
  fetch(`${url}${path}`, init);

async function pushBlob(
  text: string,
): Promise<{ digest: string; size: number; mediaType: string }> {
  const digest = digestOf(Buffer.from(text));
  const answer = await ask(`/v2/a/web/blobs/uploads/?digest=${digest}`, {
    method: "POST",
    body: text,
  });
  expect(answer.status).toBe(201);
  return { digest, size: text.length, mediaType: "" };
}

const putManifest = (reference: string, manifest: object): Promise<Response> =>
  ask(`/v2/a/web/manifests/${reference}`, {
    method: "PUT",
    body: JSON.stringify(manifest),
    headers: { "content-type": OCI_MANIFEST },
  });

describe("sagong registry", () => {
  it("rejects requests from websites", async () => {
    const headers = { origin: "https://example.com" };
    expect((await ask("/v2/a/web/blobs/uploads/", { method: "POST", headers })).status).toBe(403);
    const rebound = get(`${url}/v2/_catalog`, { headers: { host: "example.com:5000" } });
    const [answer] = (await once(rebound, "response")) as [IncomingMessage]; // Node emits the event with this type.
    expect(answer.resume().statusCode).toBe(403);
  });

  it("accepts chunked blob uploads, and serves range requests", async () => {
    const begun = await ask("/v2/a/web/blobs/uploads/", { method: "POST" });
    const place = begun.headers.get("location") ?? "";
    const piece = (body: string, range: string): Promise<Response> =>
      ask(place, { method: "PATCH", body, headers: { "content-range": range } });
    expect((await piece("01234", "0-4")).headers.get("range")).toBe("0-4");
    expect((await piece("56789", "7-11")).status).toBe(416);
    expect((await piece("56789", "5-9")).status).toBe(202);
    const digest = digestOf(Buffer.from("0123456789"));
    expect((await ask(`${place}?digest=${digest}`, { method: "PUT" })).status).toBe(201);
    const part = await ask(`/v2/a/web/blobs/${digest}`, { headers: { range: "bytes=3-5" } });
    expect([part.status, part.headers.get("content-range"), await part.text()]).toEqual([
      206,
      "bytes 3-5/10",
      "345",
    ]);
  });

  it("rejects content with the wrong digest, and discards it", async () => {
    const wrong = await ask(`/v2/a/web/blobs/uploads/?digest=sha256:${"0".repeat(64)}`, {
      method: "POST",
      body: "x",
    });
    expect([wrong.status, await wrong.json()]).toMatchObject([
      400,
      { errors: [{ code: "DIGEST_INVALID" }] },
    ]);
    expect(readdirSync(join(dir, "registry/incoming"))).toEqual([]);
  });

  it("accepts a manifest once its blobs exist, and lists and deletes it", async () => {
    const [config, layer] = [await pushBlob("{}"), await pushBlob("layer")];
    const missing = { ...layer, digest: `sha256:${"1".repeat(64)}` };
    expect((await putManifest("1", { schemaVersion: 2, config, layers: [missing] })).status).toBe(
      404,
    );
    for (const tag of ["1", "2", "3"]) {
      expect((await putManifest(tag, { schemaVersion: 2, config, layers: [layer] })).status).toBe(
        201,
      );
    }
    expect(await (await ask("/v2/_catalog")).json()).toEqual({ repositories: ["a/web"] });
    const page = await ask("/v2/a/web/tags/list?n=2");
    expect([await page.json(), page.headers.get("link")]).toEqual([
      { name: "a/web", tags: ["1", "2"] },
      '</v2/a/web/tags/list?n=2&last=2>; rel="next"',
    ]);
    expect((await ask("/v2/a/web/manifests/2", { method: "DELETE" })).status).toBe(202);
    const digest = (await ask("/v2/a/web/manifests/1")).headers.get("docker-content-digest");
    expect((await ask(`/v2/a/web/manifests/${digest}`, { method: "DELETE" })).status).toBe(202);
    expect((await ask("/v2/a/web/manifests/3")).status).toBe(404);
  });

  it.each([
    ["GET", "/v2/A/manifests/1", 400, "NAME_INVALID"],
    ["GET", "/v2/a/manifests/-", 400, "MANIFEST_INVALID"],
    ["GET", "/v2/a/blobs/sha256:..%2f..%2fx", 404, "BLOB_UNKNOWN"],
    ["GET", "/v2/a/tags/list", 404, "NAME_UNKNOWN"],
    ["PATCH", "/v2/a/blobs/uploads/none", 404, "BLOB_UPLOAD_UNKNOWN"],
    ["GET", "/v2/a/referrers/x", 404, "UNSUPPORTED"],
    ["POST", "/v2/a/manifests/1", 405, "UNSUPPORTED"],
  ])("%s %s returns %i %s", async (method, path, status, code) => {
    const answer = await ask(path, { method });
    expect([answer.status, await answer.json()]).toMatchObject([status, { errors: [{ code }] }]);
  });

  it("serves pushed images to other clients", async () => {
    const surroundings = { clock, random: seededRandom(1) };
    const [one, other] = [
      await ImageStore.open(join(dir, "one"), clock),
      await ImageStore.open(join(dir, "other"), clock),
    ];
    const name = `${url.slice("http://".length)}/web:1`;
    const image = await buildImage(one, name, { folder: import.meta.dirname, config: {} });
    const told: boolean[] = [];
    const options = {
      ...surroundings,
      onRetry: () => undefined,
      onBlob: (_: unknown, isThere: boolean) => told.push(isThere),
    };
    await pushImage(one, image, options);
    await pushImage(one, image, options);
    expect(told).toEqual([false, false, true, true]);
    expect((await pullImage(other, name, {}, surroundings)).digest).toBe(image.target.digest);
  });
});
