import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { realClock } from "@sagong/base/real";
import { digestOf } from "@sagong/node/images";
import type { CommandContext } from "@sagong/orchestrator/parts";
import { afterAll, beforeAll, expect, it } from "vitest";
import { askRegistry } from "./ask-registry.ts";

const LOGIN = btoa("ann:hunter");
const manifests = ["amd64", "arm64"].map((architecture) => ({
  mediaType: "application/vnd.oci.image.manifest.v1+json",
  digest: digestOf(Buffer.from(architecture)),
  size: 1,
  platform: { os: "linux", architecture },
}));
const INDEX = Buffer.from(JSON.stringify({ schemaVersion: 2, manifests }));
const registry = createServer(({ url = "", headers }, response) => {
  if (url.includes("/public/") || headers.authorization === `Basic ${LOGIN}`) response.end(INDEX);
  else response.writeHead(401, { "www-authenticate": 'Basic realm="test"' }).end();
});
const env = { DOCKER_CONFIG: mkdtempSync(join(tmpdir(), "sagong-login-")) };
const io = { env, signal: new AbortController().signal };
const context = { io, clock: realClock() } as unknown as CommandContext; // Nothing is printed.
const arm = (): Promise<string> => Promise.resolve("linux/arm64");
let host = "";

beforeAll(async () => {
  await once(registry.listen(0, "127.0.0.1"), "listening");
  host = `127.0.0.1:${(registry.address() as AddressInfo).port}`;
  const auths = { [host]: { auth: LOGIN } };
  writeFileSync(join(env.DOCKER_CONFIG, "config.json"), JSON.stringify({ auths }));
});
afterAll(() => {
  registry.close();
  rmSync(env.DOCKER_CONFIG, { recursive: true });
});

it.each([":1", `@${digestOf(INDEX)}`])(
  "askRegistry() chooses the servers' platform for private%s",
  async (end) => {
    const expected = { digest: manifests[1]?.digest, isPrivate: true };
    expect(await askRegistry(`${host}/private${end}`, arm, context)).toEqual(expected);
  },
);

it("askRegistry() leaves the pull to the nodes if they need no login, or have their own", async () => {
  const expected = { digest: digestOf(INDEX), isPrivate: false };
  expect(await askRegistry(`${host}/public:1`, arm, context)).toEqual(expected);
  expect(await askRegistry(`${host}/private:1`, undefined, context)).toEqual(expected);
});
