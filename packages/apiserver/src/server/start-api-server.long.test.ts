import { mkdtempSync, rmSync } from "node:fs";
import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { seededRandom, silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { expect, it } from "vitest";
import { startApiServer } from "./start-api-server.ts";

it("a failed start leaves no connection open, even if the store does not respond", async () => {
  const dir = mkdtempSync(join(tmpdir(), "sagong-start-"));
  const sockets = new Set<Socket>();
  const store = createServer((socket) => {
    sockets.add(socket);
    socket.on("error", () => {}).once("close", () => sockets.delete(socket));
    socket.resume();
  }).listen(0, "127.0.0.1");
  await once(store, "listening");
  const taken = createServer().listen(0, "127.0.0.1");
  await once(taken, "listening");
  const start = (name: string, authentication: { tokenFile?: string }) =>
    startApiServer(
      {
        storeEndpoints: [`http://127.0.0.1:${(store.address() as AddressInfo).port}`],
        pkiDir: join(dir, name),
        kubeconfig: join(dir, `${name}.kubeconfig`),
        bindAddress: "127.0.0.1",
        securePort: (taken.address() as AddressInfo).port,
        version: "0.0.0",
        authentication,
      },
      { clock: realClock(), random: seededRandom(1), logger: silentLogger },
    );
  // Run the starts concurrently, because each one waits 10 s for the store.
  await Promise.all([
    expect(start("a", { tokenFile: join(dir, "missing") })).rejects.toThrow("ENOENT"),
    expect(start("b", {})).rejects.toThrow("EADDRINUSE"),
  ]);
  await expect.poll(() => sockets.size).toBe(0);
  store.close();
  taken.close();
  rmSync(dir, { recursive: true });
});
