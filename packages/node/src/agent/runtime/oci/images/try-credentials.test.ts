import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import http from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { seededRandom, VirtualClock } from "@sagong/base";
import { expect, it, onTestFinished } from "vitest";
import { ImageStore } from "../../../../images/store/image-store.ts";
import { pullWithCredentials } from "./try-credentials.ts";

it("tries the next credentials after any error response from the registry", async () => {
  const asked: string[] = [];
  const registry = http.createServer(({ headers: { authorization } }, response) => {
    if (authorization === undefined) {
      return response.writeHead(401, { "www-authenticate": "Basic realm=x" }).end();
    }
    const [user = ""] = Buffer.from(authorization.slice(6), "base64").toString().split(":");
    asked.push(user);
    // Some registries pretend that an image does not exist if the user may not read it.
    return response.writeHead(user === "ann" ? 404 : 400).end();
  });
  await once(registry.listen(0, "127.0.0.1"), "listening");
  const dir = mkdtempSync(join(tmpdir(), "sagong-one-of-"));
  onTestFinished(() => {
    registry.closeAllConnections();
    registry.close();
    rmSync(dir, { recursive: true });
  });
  const clock = new VirtualClock();
  const store = await ImageStore.open(dir, clock);
  const { port } = registry.address() as AddressInfo;
  // The last attempt has no user name, so it is anonymous.
  const credentials = ["ann", "bob", ""].map((username) => ({ username, password: "x" }));
  await expect(
    pullWithCredentials(
      store,
      `127.0.0.1:${port}/a:1`,
      { credentials },
      { clock, random: seededRandom(1) },
    ),
  ).rejects.toThrow("refuses access to a:1 without credentials");
  expect(asked).toEqual(["ann", "bob"]);
});
