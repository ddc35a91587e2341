/** A client certificate ends while its connection is open. The server's wall clock is moved for that. */
import { X509Certificate } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { NAMESPACES } from "@sagong/api";
import { type Clock, seededRandom, silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { createGrpcObjectClient } from "@sagong/client/grpc";
import { type KeyPair, revokeCertificates } from "@sagong/client/pki";
import { loadKubeconfig, RestConnection, RestObjectClient } from "@sagong/client/rest";
import { afterAll, beforeAll, beforeEach, expect, it, onTestFinished } from "vitest";
import { type RunningApiServer, startApiServer } from "../src/server/start-api-server.ts";
import { openOneMemberStore } from "./storage/one-member-store.ts";

const DAY_MS = 86_400_000;
const ADMIN = { commonName: "ada", organization: "system:masters" };
const PATIENTLY = { timeout: 30_000 };

const dir = mkdtempSync(join(tmpdir(), "sagong-expiring-"));
const real = realClock();
let shiftMs = 0;
const clock: Clock = {
  wallMs: () => real.wallMs() + shiftMs,
  monotonicMs: () => real.monotonicMs(),
  schedule: (delayMs, callback) => real.schedule(delayMs, callback),
};
let store: Awaited<ReturnType<typeof openOneMemberStore>>;
let server: RunningApiServer;
/** Expires in five days. */
let old: KeyPair;

beforeAll(async () => {
  store = await openOneMemberStore();
  server = await startApiServer(
    {
      storeChannels: [store.memoryChannel()],
      pkiDir: join(dir, "pki"),
      kubeconfig: join(dir, "kubeconfig"),
      bindAddress: "127.0.0.1",
      securePort: 0,
      objectPort: 0,
      version: "0.0.0",
    },
    { clock, random: seededRandom(1), logger: silentLogger },
  );
  await server.bootstrapped;
  shiftMs = -360 * DAY_MS;
  old = await server.pki.clientCertificate("old", ADMIN);
}, 120_000);

beforeEach(() => {
  shiftMs = 0;
});

afterAll(async () => {
  await server.close();
  await store.close();
  rmSync(dir, { recursive: true });
});

it("the REST API refuses the next request of an expired certificate", async () => {
  const config = loadKubeconfig({ path: join(dir, "kubeconfig") });
  const client = new RestObjectClient(
    new RestConnection({ ...config, certData: old.cert, keyData: old.key }),
  );
  onTestFinished(() => client.close());
  await client.list(NAMESPACES);
  shiftMs = 6 * DAY_MS;
  await expect(client.list(NAMESPACES)).rejects.toMatchObject({ reason: "Unauthorized" });
});

it("the object service makes a client connect with its renewed certificate, and drops a revoked one", async () => {
  const renewed = await server.pki.clientCertificate("renewed", { ...ADMIN, organization: "" });
  const { ca } = server.pki;
  let pair = { ca, ...old };
  const tls = { ...pair, current: () => pair };
  const client = createGrpcObjectClient({ endpoint: server.objectUrl ?? "", tls }, { clock: real });
  onTestFinished(() => client.close());
  const tryList = (): Promise<string> =>
    client.list(NAMESPACES, { signal: AbortSignal.timeout(2_000) }).then(() => "listed", String);
  await expect.poll(tryList, PATIENTLY).toBe("listed");
  pair = { ca, ...renewed };
  shiftMs = 6 * DAY_MS;
  // Only the renewed certificate lacks the right.
  await expect.poll(tryList, PATIENTLY).toContain('User "ada" cannot');
  const { serialNumber } = new X509Certificate(renewed.cert);
  revokeCertificates(join(dir, "pki"), [serialNumber], { clock });
  await expect.poll(tryList, PATIENTLY).not.toContain('User "ada" cannot');
});
