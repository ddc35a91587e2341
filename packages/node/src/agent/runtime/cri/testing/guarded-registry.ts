/** A registry in a test's own network. It has one image, which only one user may pull. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import http from "node:http";
import { mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { seededRandom, silentLogger } from "@sagong/base";
import { realClock, removeTreeSync } from "@sagong/base/real";
import { buildImage } from "../../../../images/archive/build-image.ts";
import { pushImage } from "../../../../images/push/push-image.ts";
import { type RunningRegistry, startRegistry } from "../../../../images/registry/start-registry.ts";
import { ImageStore } from "../../../../images/store/image-store.ts";
import type { TestContainerd } from "./containerd.ts";

export interface AuthenticatedRegistry {
  /** Image name for a pod's spec. */
  readonly image: string;
  close(): Promise<void>;
}

/** Forwards a port of that network to a socket, because the test runs in another network. */
const RELAY = `
const { connect, createServer } = require("node:net");
const server = createServer((near) => {
  const far = connect(process.argv[1]);
  near.pipe(far).pipe(near);
  for (const [one, other] of [[near, far], [far, near]]) one.on("error", () => other.destroy());
});
server.listen(0, "127.0.0.1", () => console.log(server.address().port));`;

export async function startAuthenticatedRegistry(
  { within }: Pick<TestContainerd, "within">,
  { username, password }: { readonly username: string; readonly password: string },
): Promise<AuthenticatedRegistry> {
  const folder = mkdtempSync(join(tmpdir(), "sagong-guarded-"));
  const surroundings = { clock: realClock(), logger: silentLogger };
  const place = { dir: join(folder, "registry"), host: "127.0.0.1", port: 0 };
  const registry = await startRegistry(place, surroundings);
  await pushSmallImage(folder, registry);
  const expected = `Basic ${Buffer.from(`${username}:${password}`).toString("base64")}`;
  const door = http.createServer((request, response) => {
    const { headers, method, url: path } = request;
    if (headers.authorization !== expected) {
      response.writeHead(401, { "www-authenticate": 'Basic realm="images"' }).end();
      return;
    }
    const asked = http.request({ host: "127.0.0.1", port: registry.port, method, path, headers });
    asked.once("response", (answer) => {
      response.writeHead(answer.statusCode ?? 500, answer.headers);
      answer.pipe(response);
    });
    request.pipe(asked);
  });
  const socket = join(folder, "registry.sock");
  await once(door.listen(socket), "listening");
  const [program = "", ...words] = within([process.execPath, "-e", RELAY, "--", socket]);
  const relay = spawn(program, words, { stdio: ["ignore", "pipe", "inherit"] });
  // The stream has no encoding, so chunks are buffers.
  const [port] = (await once(relay.stdout, "data")) as [Buffer];
  return {
    image: `127.0.0.1:${String(port).trim()}/sagong/small:1`,
    close: async () => {
      const ended = once(relay, "exit");
      relay.kill();
      await ended;
      door.closeAllConnections();
      door.close();
      await registry.close();
      removeTreeSync(folder);
    },
  };
}

async function pushSmallImage(folder: string, { port }: RunningRegistry): Promise<void> {
  const root = join(folder, "root");
  mkdirSync(root);
  writeFileSync(join(root, "file"), "small\n");
  const clock = realClock();
  const store = await ImageStore.open(join(folder, "store"), clock);
  const name = `127.0.0.1:${port}/sagong/small:1`;
  const image = await buildImage(store, name, { folder: root, config: { Cmd: ["/file"] } });
  await pushImage(store, image, {
    clock,
    random: seededRandom(1),
    signal: new AbortController().signal,
    onRetry: () => undefined,
    onBlob: () => undefined,
  });
}
