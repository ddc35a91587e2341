import { createPrivateKey, X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import {
  CLUSTER_TRUST_BUNDLES,
  keyOf,
  PODS,
  POD_CERTIFICATE_REQUESTS as REQUESTS,
} from "@sagong/api";
import type { Clock } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { writeStatus } from "@sagong/client/controller";
import {
  eventually,
  FOREVER,
  openAgentCluster,
  PROCESS_TEST_TIMEOUT_MS,
  shellContainer,
  statusOf,
} from "@sagong/fixtures/agent-cluster";
import { GO_AUTHORITY, issuedStatus } from "@sagong/fixtures/pod-certificates";
import { testAuthority } from "@sagong/rpc/testing";
import { expect, it, onTestFinished, vi } from "vitest";

vi.setConfig({ testTimeout: PROCESS_TEST_TIMEOUT_MS });

const SOURCES = [
  { clusterTrustBundle: { name: "roots", path: "ca" } },
  {
    podCertificate: {
      signerName: "example.com/a",
      keyType: "ED25519",
      credentialBundlePath: "own",
    },
  },
];

it("a running pod gets new trust bundles and certificates, also after a restart of the agent", async () => {
  const real = realClock();
  let skippedMs = 0;
  const clock: Clock = {
    wallMs: () => real.wallMs() + skippedMs,
    monotonicMs: () => real.monotonicMs() + skippedMs,
    schedule: (delayMs, callback) => real.schedule(delayMs, callback),
  };
  const cluster = await openAgentCluster({ podCidr: "127.172.0.0/16", clock });
  onTestFinished(() => cluster.close());
  const { client } = cluster;
  const roots = await client.create(CLUSTER_TRUST_BUNDLES, {
    metadata: { name: "roots" },
    spec: { trustBundle: GO_AUTHORITY },
  });
  const volumes = [{ name: "tls", projected: { sources: SOURCES } }];
  const pod = await cluster.run("web", [shellContainer("main", FOREVER)], { volumes });
  const read = (name: string) =>
    readFileSync(join(cluster.dataDir, `pods/${pod.metadata.uid}/volumes/tls`, name), "utf8");
  /** Skips time. A change of the pod wakes its worker, in place of the timer. */
  const skipMinutes = (minutes: number) => {
    skippedMs += minutes * 60_000;
    return client.patch(
      PODS,
      keyOf(pod),
      { metadata: { labels: { at: `${skippedMs}` } } },
      { type: "merge" },
    );
  };
  const waitForRequest = () =>
    eventually(async () => {
      const open = (await client.list(REQUESTS)).items.find(({ status }) => !status?.conditions);
      if (!open) throw new Error("no open request");
      return open;
    });
  const expectIssued = async () => {
    const object = await waitForRequest();
    const wanted = issuedStatus(object.spec, clock.wallMs());
    await writeStatus(client, REQUESTS, { object, wanted });
    await skipMinutes(1);
    await eventually(() => expect(read("own")).toContain(wanted.certificateChain));
    expect(new X509Certificate(read("own")).checkPrivateKey(createPrivateKey(read("own")))).toBe(
      true,
    );
  };
  // The node replaces a deleted request.
  await client.delete(REQUESTS, keyOf(await waitForRequest()));
  await expectIssued();
  await cluster.until("web", ({ status }) => expect(status?.phase).toBe("Running"));

  // A silent signer neither removes the certificate nor blocks the other sources.
  const first = read("own");
  const { ca } = testAuthority();
  await client.update(CLUSTER_TRUST_BUNDLES, { ...roots, spec: { trustBundle: ca } });
  await skipMinutes(30);
  await eventually(() => expect(read("ca")).toBe(ca));
  await eventually(async () =>
    expect((await cluster.events("web")).join()).toContain("CertificateOverdueForRefresh"),
  );
  expect(read("own")).toBe(first);
  await expectIssued();

  const second = read("own");
  await cluster.restart();
  await waitForRequest();
  expect(read("own")).toBe(second);
  await expectIssued();
  await skipMinutes(16);
  await expectIssued();
  expect(statusOf(await cluster.get("web"), "main")).toMatchObject({
    ready: true,
    restartCount: 0,
  });
});
