/** Tests pulls from correct and faulty registries on loopback. */
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import http, { type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Clock, seededRandom } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { OCI_INDEX, OCI_MANIFEST } from "../format/manifest.ts";
import { ImageStore } from "../store/image-store.ts";
import type { PullEvent } from "./pull-event.ts";
import { type PulledImage, pullImage, type PullOptions } from "./pull-image.ts";

const real = realClock();
/** Fires all timers at once, so that retries do not wait. */
const clock: Clock = {
  wallMs: () => real.wallMs(),
  monotonicMs: () => real.monotonicMs(),
  schedule: (_, callback) => real.schedule(0, callback),
};
const sha = (bytes: Uint8Array | string): string =>
  `sha256:${createHash("sha256").update(bytes).digest("hex")}`;

type Handler = (request: IncomingMessage, response: ServerResponse) => boolean | void;

let store: ImageStore;
let blobs = new Map<string, Buffer>();
let asked: string[] = [];
/** The server that was started last. */
let server: http.Server;

beforeEach(async () => {
  const dir = mkdtempSync(join(tmpdir(), "sagong-pull-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  store = await ImageStore.open(dir, clock);
  blobs = new Map();
  asked = [];
});

const put = (bytes: Buffer, mediaType = "") => {
  blobs.set(sha(bytes), bytes);
  return { mediaType, digest: sha(bytes), size: bytes.length };
};
const json = (value: object): Buffer => Buffer.from(JSON.stringify(value));
const layerBytes = Buffer.alloc(300_000, "layer ");

/** Adds an image with one layer, whose descriptor may be wrong. */
function addImage(architecture = "amd64", layer: object = put(layerBytes)) {
  const config = put(
    json({ architecture, os: "linux", rootfs: { type: "layers", diff_ids: [sha("x")] } }),
  );
  return put(
    json({ schemaVersion: 2, mediaType: OCI_MANIFEST, config, layers: [layer] }),
    OCI_MANIFEST,
  );
}

/**
 * Starts a registry that serves `blobs`, and `tagged` as the manifest of `web:1`. `handle` may
 * answer first.
 */
async function startTestRegistry(
  tagged: { digest: string },
  handle: Handler = () => false,
): Promise<string> {
  const started = http.createServer((request, response) => {
    asked.push(`${request.method} ${request.url} ${request.headers.range ?? ""}`.trim());
    if (handle(request, response)) return;
    const [, reference = ""] = /\/(?:manifests|blobs)\/([^?]+)/.exec(request.url ?? "") ?? [];
    const bytes = blobs.get(reference === "1" ? tagged.digest : reference);
    if (!bytes) return response.writeHead(404).end('{"errors":[{"message":"gone"}]}');
    const start = Number(/bytes=(\d+)-/.exec(request.headers.range ?? "")?.[1] ?? 0);
    response.writeHead(start > 0 ? 206 : 200, {
      "content-length": bytes.length - start,
      "docker-content-digest": sha(bytes),
      ...(start > 0
        ? { "content-range": `bytes ${start}-${bytes.length - 1}/${bytes.length}` }
        : {}),
    });
    return response.end(bytes.subarray(start));
  });
  server = started;
  await new Promise<void>((resolve) => started.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => {
    started.closeAllConnections();
    started.close();
  });
  return `127.0.0.1:${(started.address() as AddressInfo).port}`;
}

function pull(name: string, options: PullOptions = {}): Promise<PulledImage> {
  const platform = { os: "linux", architecture: "amd64" };
  return pullImage(store, name, { platform, ...options }, { clock, random: seededRandom(1) });
}

const listImageNames = async (): Promise<string[]> => (await store.list()).map(({ name }) => name);

describe("pullImage()", () => {
  it("pulls the platform's image by tag and by digest, and downloads it only once", async () => {
    const own = addImage("amd64");
    const other = addImage("arm64", put(Buffer.from("arm")));
    const index = put(
      json({
        schemaVersion: 2,
        mediaType: OCI_INDEX,
        manifests: [
          { ...other, platform: { os: "linux", architecture: "arm64" } },
          { ...own, platform: { os: "linux", architecture: "amd64" } },
        ],
      }),
    );
    const host = await startTestRegistry(index);
    const pulled = await pull(`${host}/web:1`);
    expect(pulled).toMatchObject({ digest: index.digest, target: { digest: own.digest } });
    expect(await listImageNames()).toEqual([`${host}/web:1`, `${host}/web@${index.digest}`]);
    expect((await store.blobs.list()).map(({ digest }) => digest)).not.toContain(sha("arm"));
    asked = [];
    await pull(`${host}/web@${index.digest}`);
    expect(asked.filter((line) => line.includes("/blobs/"))).toEqual([]);
  });

  describe("of an image that is in the store", () => {
    const indexOf = (...architectures: readonly string[]) => {
      const manifests = architectures.map((architecture) => ({
        ...addImage(architecture),
        platform: { os: "linux", architecture },
      }));
      return put(json({ schemaVersion: 2, mediaType: OCI_INDEX, manifests }));
    };

    it.each([
      ["a manifest", () => addImage()],
      ["an index", () => indexOf("arm64", "amd64")],
    ])(
      "requests only the digest of %s, which does not count towards rate limits",
      async (_what, make) => {
        const host = await startTestRegistry(make());
        const first = await pull(`${host}/web:1`);
        asked = [];
        expect(await pull(`${host}/web:1`)).toEqual(first);
        expect(asked).toEqual(["HEAD /v2/web/manifests/1"]);
      },
    );

    it("follows a tag that has moved", async () => {
      const tagged = addImage();
      const host = await startTestRegistry(tagged);
      await pull(`${host}/web:1`);
      tagged.digest = addImage("amd64", put(Buffer.from("newer"))).digest;
      expect((await pull(`${host}/web:1`)).target.digest).toBe(tagged.digest);
    });

    it("fetches the manifest for another platform", async () => {
      const host = await startTestRegistry(indexOf("arm64", "amd64"));
      await pull(`${host}/web:1`);
      const platform = { os: "linux", architecture: "arm64" };
      expect((await pull(`${host}/web:1`, { platform })).target).toMatchObject({ platform });
    });

    it("downloads a manifest and a layer again if the store has lost them", async () => {
      const target = addImage();
      const host = await startTestRegistry(target);
      await pull(`${host}/web:1`);
      for (const digest of [target.digest, sha(layerBytes)]) {
        await store.blobs.remove(digest);
        await pull(`${host}/web:1`);
        expect(await store.blobs.find(digest)).toBeDefined();
      }
    });

    it("works with a registry that rejects HEAD, and fails if it denies access", async () => {
      let refuses: readonly string[] = ["HEAD"];
      const host = await startTestRegistry(addImage(), ({ method = "" }, response) => {
        if (refuses.includes(method)) response.writeHead(403).end();
        return refuses.includes(method);
      });
      const first = await pull(`${host}/web:1`);
      expect(await pull(`${host}/web:1`)).toEqual(first);
      refuses = ["HEAD", "GET"];
      await expect(pull(`${host}/web:1`)).rejects.toThrow("refuses access");
    });
  });

  it("resumes an interrupted download, even after a failed pull", async () => {
    const target = addImage();
    let breaks = 3;
    const host = await startTestRegistry(target, (request, response) => {
      if (!request.url?.endsWith(sha(layerBytes)) || breaks === 0) return false;
      breaks--;
      const start = Number(/bytes=(\d+)-/.exec(request.headers.range ?? "")?.[1] ?? 0);
      response.writeHead(start > 0 ? 206 : 200, {
        "content-length": layerBytes.length - start,
        ...(start > 0 ? { "content-range": `bytes ${start}-299999/300000` } : {}),
      });
      response.write(layerBytes.subarray(start, start + 70_000), () => response.destroy());
      return true;
    });
    const events: PullEvent[] = [];
    await pull(`${host}/web:1`, { onEvent: (event) => events.push(event) });
    const ranges = asked.filter((line) => line.includes(sha(layerBytes)));
    expect(ranges).toHaveLength(4);
    expect(ranges.slice(1).every((line) => / bytes=[1-9]\d*-$/.test(line))).toBe(true);
    expect(events.filter(({ kind }) => kind === "retry")).toHaveLength(3);
  });

  it("resumes a killed process's download, and starts over if it is corrupt", async () => {
    const host = await startTestRegistry(addImage());
    const { pid } = spawnSync("true");
    const writePartialDownload = (text: Uint8Array): void =>
      writeFileSync(
        join(store.dir, `incoming/${sha(layerBytes).replace(":", "-")}.${pid}.0`),
        text,
      );
    const ranges = (): string[] =>
      asked
        .splice(0)
        .filter((line) => line.includes(sha(layerBytes)))
        .map((line) => line.split(" ")[2] ?? "all");
    writePartialDownload(layerBytes.subarray(0, 100_000));
    await pull(`${host}/web:1`);
    expect(ranges()).toEqual(["bytes=100000-"]);
    await store.removeNames((await store.list()).map(({ name }) => name));
    await store.collectGarbage();
    writePartialDownload(Buffer.alloc(100_000));
    await pull(`${host}/web:1`);
    expect(ranges()).toEqual(["bytes=100000-", "all"]);
  });

  it("gives up after five failed attempts, and reports the registry's error", async () => {
    const host = await startTestRegistry(addImage(), (_, response) => {
      response.writeHead(503).end('{"errors":[{"code":"X","message":"maintenance"}]}');
      return true;
    });
    await expect(pull(`${host}/web:1`)).rejects.toThrow(
      `${host} responded with status 503 for web:1: maintenance`,
    );
    expect(asked.filter((line) => line.includes("/manifests/"))).toHaveLength(5);
  });

  it("fails immediately if the connection is refused", async () => {
    const host = await startTestRegistry(addImage());
    await new Promise((resolve) => server.close(resolve));
    const events: PullEvent[] = [];
    await expect(pull(`${host}/web:1`, { onEvent: (event) => events.push(event) })).rejects.toThrow(
      `Cannot reach http://${host}: connect ECONNREFUSED ${host}`,
    );
    expect(events.filter(({ kind }) => kind === "retry")).toEqual([]);
  });

  it("resumes when a registry comes back after an outage during a download", async () => {
    let isFirst = true;
    const host = await startTestRegistry(addImage(), (request, response) => {
      if (!request.url?.endsWith(sha(layerBytes)) || !isFirst) return false;
      isFirst = false;
      response.writeHead(200, { "content-length": layerBytes.length });
      response.write(layerBytes.subarray(0, 70_000), () => {
        server.close();
        server.closeAllConnections();
      });
      return true;
    });
    const reasons: string[] = [];
    const onEvent = (event: PullEvent): void => {
      if (event.kind !== "retry") return;
      reasons.push(event.reason);
      const isRefused = event.reason.includes("ECONNREFUSED");
      if (isRefused && !server.listening) server.listen(Number(host.split(":")[1]), "127.0.0.1");
    };
    await pull(`${host}/web:1`, { onEvent });
    expect(reasons).toContainEqual(expect.stringContaining("ECONNREFUSED"));
    expect(await listImageNames()).toContain(`${host}/web:1`);
  });

  it.each([
    [
      "the wrong digest",
      { digest: sha("other"), size: layerBytes.length, mediaType: "" },
      "Expected 300000 bytes with digest",
    ],
    [
      "more bytes than declared",
      { digest: sha(layerBytes), size: 1000, mediaType: "" },
      "gives more than the 1000 bytes",
    ],
    [
      "an invalid size",
      { digest: sha(layerBytes), size: -1, mediaType: "" },
      "The size in layers[0]",
    ],
    [
      "a digest that is a path",
      { digest: "sha256:../../../../evil", size: 1, mediaType: "" },
      "layers[0] of 127.0.0.1",
    ],
  ])("rejects a layer with %s, and discards it", async (_, layer, reason) => {
    put(layerBytes);
    blobs.set(sha("other"), layerBytes);
    const host = await startTestRegistry(addImage("amd64", layer));
    await expect(pull(`${host}/web:1`)).rejects.toThrow(reason);
    expect(await listImageNames()).toEqual([]);
    expect(readdirSync(join(store.dir, "incoming"))).toEqual([]);
  });

  it("rejects a manifest with the wrong digest", async () => {
    const target = addImage();
    const host = await startTestRegistry(target);
    const wrong = sha("wrong");
    blobs.set(wrong, blobs.get(target.digest) ?? Buffer.alloc(0));
    await expect(pull(`${host}/web@${wrong}`)).rejects.toThrow(
      `gives ${target.digest} for ${wrong}`,
    );
  });

  it("exchanges the password for a token, and sends the password nowhere else", async () => {
    const target = addImage();
    const told: (string | undefined)[] = [];
    const host = await startTestRegistry(target, (request, response) => {
      const { authorization } = request.headers;
      told.push(authorization);
      if (request.url?.startsWith("/token?")) {
        const isKnown = authorization === `Basic ${Buffer.from("ann:secret").toString("base64")}`;
        response.writeHead(isKnown ? 200 : 401).end(isKnown ? '{"token":"t1"}' : "{}");
        return true;
      }
      if (authorization === "Bearer t1") return false;
      const realm = `http://${request.headers.host}/token`;
      response
        .writeHead(401, {
          "www-authenticate": `Bearer realm="${realm}",service="test",scope="repository:a/web:pull"`,
        })
        .end();
      return true;
    });
    const auth = Buffer.from("ann:secret").toString("base64");
    await pull(`${host}/a/web:1`, { credentials: [{ auths: { [host]: { auth } } }] });
    expect(asked).toContain("GET /token?service=test&scope=repository%3Aa%2Fweb%3Apull");
    await expect(pull(`${host}/a/web:1`)).rejects.toThrow(
      "gave no token without credentials: status 401",
    );
    expect(new Set(told)).toEqual(new Set([undefined, `Basic ${auth}`, "Bearer t1"]));
  });

  it("reports errors of the registry or token server without leaking the password", async () => {
    let body = '{"details":"incorrect username or password"}';
    const host = await startTestRegistry(addImage(), (request, response) => {
      const realm = `http://${request.headers.host}/token`;
      const isBasic = request.url?.includes("/basic/");
      const challenge = isBasic ? 'Basic realm="x"' : `Bearer realm="${realm}"`;
      response.writeHead(401, { "www-authenticate": challenge }).end(body);
      return true;
    });
    const credentials = [{ auths: { [host]: { username: "ann", password: "pass-phrase" } } }];
    const refusal = (name: string): Promise<string> =>
      pull(`${host}/${name}:1`, { credentials }).then(
        () => "none",
        (error: Error) => error.message,
      );
    const token = `${host} gave no token to user ann: status 401`;
    const basic = `${host} refuses access to basic/web:1 for user ann, or does not have it`;
    expect(await refusal("web")).toBe(`${token}: incorrect username or password`);
    expect(await refusal("basic/web")).toBe(`${basic}: incorrect username or password`);
    body = '{"errors":[{"message":"no user ann with pass-phrase"}]}';
    expect([await refusal("web"), await refusal("basic/web")]).toEqual([token, basic]);
  });

  it("follows blob redirects without credentials", async () => {
    const target = addImage();
    const elsewhere: (string | undefined)[] = [];
    const cdn = await startTestRegistry(
      target,
      (request) => void elsewhere.push(request.headers.authorization),
    );
    const host = await startTestRegistry(target, (request, response) => {
      if (request.headers.authorization === undefined) {
        response.writeHead(401, { "www-authenticate": 'Basic realm="x"' }).end();
        return true;
      }
      if (!request.url?.includes("/blobs/")) return false;
      response.writeHead(307, { location: `http://${cdn}${request.url}` }).end();
      return true;
    });
    await pull(`${host}/web:1`, {
      credentials: [{ auths: { [host]: { username: "a", password: "b" } } }],
    });
    expect(elsewhere).toEqual([undefined, undefined]);
  });

  it("tries mirrors first, passes them the registry's name, and fails over", async () => {
    const target = addImage();
    const broken = await startTestRegistry({ digest: "none" });
    const mirror = await startTestRegistry(target);
    const events: PullEvent[] = [];
    const settings = { mirrors: { "docker.io": [`http://${broken}`, `http://${mirror}/hub`] } };
    const pulled = await pull("web:1", { settings, onEvent: (event) => events.push(event) });
    expect(pulled.name).toBe("docker.io/library/web:1");
    expect(asked[0]).toBe("GET /v2/library/web/manifests/1?ns=docker.io");
    expect(asked[1]).toBe("GET /v2/hub/library/web/manifests/1?ns=docker.io");
    expect(events).toContainEqual({
      kind: "next",
      host: mirror,
      reason: `${broken} has no library/web:1: gone`,
    });
  });

  it("fetches a layer once for two concurrent pulls", async () => {
    const host = await startTestRegistry(addImage());
    await Promise.all([pull(`${host}/web:1`), pull(`${host}/other:1`)]);
    expect(asked.filter((line) => line.includes(`/blobs/${sha(layerBytes)}`))).toHaveLength(1);
    expect(await listImageNames()).toHaveLength(4);
  });

  it("stops when it is aborted, and keeps the downloaded data", async () => {
    const stop = new AbortController();
    const host = await startTestRegistry(addImage(), (request, response) => {
      if (!request.url?.endsWith(sha(layerBytes))) return false;
      response.writeHead(200, { "content-length": layerBytes.length });
      response.write(layerBytes.subarray(0, 70_000));
      return true;
    });
    const onEvent = (event: PullEvent): void => {
      if (event.kind === "progress" && event.size === layerBytes.length)
        stop.abort(new Error("enough"));
    };
    await expect(pull(`${host}/web:1`, { signal: stop.signal, onEvent })).rejects.toThrow("enough");
    const kept = readdirSync(join(store.dir, "incoming"));
    expect(kept).toContainEqual(expect.stringContaining(sha(layerBytes).replace(":", "-")));
    expect(await listImageNames()).toEqual([]);
  });
});
