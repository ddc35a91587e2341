import { mkdtempSync, rmSync } from "node:fs";
import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { request } from "node:https";
import { networkInterfaces, tmpdir } from "node:os";
import { join } from "node:path";
import { seededRandom, silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { expect, it, onTestFinished, vi } from "vitest";
import type { StartApiServerOptions } from "../src/server/api-server-options.ts";
import { startApiServer } from "../src/server/start-api-server.ts";
import { openOneMemberStore } from "./storage/one-member-store.ts";

/**
 * `::1` if the machine has that address. It tests the special form that IPv6 addresses need in
 * URLs.
 */
const LOOPBACK = Object.values(networkInterfaces()).some((all) =>
  all?.some(({ address }) => address === "::1"),
)
  ? "::1"
  : "127.0.0.1";

/** Starts a server, and returns a function that requests a path and returns the status. */
async function start(options: Partial<StartApiServerOptions> = {}) {
  const dir = mkdtempSync(join(tmpdir(), "sagong-ready-"));
  const store = await openOneMemberStore();
  const server = await startApiServer(
    {
      storeChannels: [store.memoryChannel()],
      pkiDir: join(dir, "pki"),
      kubeconfig: join(dir, "kubeconfig"),
      bindAddress: LOOPBACK,
      securePort: 0,
      version: "0.0.0",
      ...options,
    },
    { clock: realClock(), random: seededRandom(1), logger: silentLogger },
  );
  onTestFinished(async () => {
    await server.close();
    await store.close();
    rmSync(dir, { recursive: true });
  }, 120_000);
  const admin = await server.pki.clientCertificate("admin", {
    commonName: "kubernetes-admin",
    organization: "system:masters",
  });
  return async (path: string, identity: object = admin): Promise<number | undefined> => {
    const asked = request(`${server.url}${path}`, { ca: server.pki.ca, ...identity, agent: false });
    const [answer] = (await once(asked.end(), "response")) as [IncomingMessage];
    answer.resume();
    return answer.statusCode;
  };
}

it("a ready API server has created the initial namespaces", async () => {
  const statusOf = await start();
  // The server already listens, but has not created the namespaces yet.
  expect(await statusOf("/livez")).toBe(200);
  await vi.waitFor(async () => expect(await statusOf("/readyz")).toBe(200), { timeout: 60_000 });
  for (const name of ["default", "kube-system", "kube-public", "kube-node-lease"])
    expect(await statusOf(`/api/v1/namespaces/${name}`)).toBe(200);
  // The other parts finish their start later.
  for (const check of [
    "informer-sync",
    "poststarthook/crd-informer-synced",
    "autoregister-completion",
  ])
    await expect.poll(() => statusOf(`/readyz/${check}`), { timeout: 60_000 }).toBe(200);
}, 120_000);

it.each([
  [undefined, 401, 200],
  [false, 401, 401],
  [true, 200, 200],
])(
  "with AlwaysAllow and anonymous: %s, a request without a user gets %i for the API and %i for health",
  async (anonymous, api, health) => {
    const authorization = [{ type: "RBAC" }, { type: "AlwaysAllow" }] as const;
    const statusOf = await start({ authorization, authentication: { anonymous } });
    expect([await statusOf("/api", {}), await statusOf("/livez", {})]).toEqual([api, health]);
  },
  120_000,
);
