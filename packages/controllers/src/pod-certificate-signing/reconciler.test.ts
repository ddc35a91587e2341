import { X509Certificate } from "node:crypto";
import {
  CLUSTER_TRUST_BUNDLES as BUNDLES,
  PODS,
  POD_CERTIFICATE_REQUESTS as REQUESTS,
  SERVICES,
} from "@sagong/api";
import { CERTIFIED_SERVICES, POD_IDENTITY_SIGNER as signerName } from "@sagong/api/extensions";
import { CertificateAuthorities } from "@sagong/client/pki";
import { type ControllerCluster, openControllerCluster } from "@sagong/fixtures/controller-cluster";
import { GO_AUTHORITY, POD_REQUEST } from "@sagong/fixtures/pod-certificates";
import { testAuthority } from "@sagong/rpc/testing";
import { afterEach, beforeEach, expect, it } from "vitest";
import { podCertificateControllers } from "../all-controllers.ts";

const source = testAuthority().issue({ commonName: "cluster" });
const KEY = { namespace: "default", name: "web" };
const BUNDLE = { name: "sagong.dev:pod-identity:ca" };

let rootCa = GO_AUTHORITY;
let cluster: ControllerCluster;
beforeEach(async () => {
  const settings = { rootCa: () => rootCa, signing: { authority: () => source } };
  cluster = await openControllerCluster({
    controllers: (context) => podCertificateControllers(settings, context),
  });
  await cluster.elapse(100);
});
afterEach(() => cluster.close());

const forServices = (names: string) => ({
  unverifiedUserAnnotations: { [CERTIFIED_SERVICES]: names },
});

async function waitForAnswer(change: object) {
  const { client } = cluster;
  const podCertificate = { signerName, keyType: "ECDSAP256", keyPath: "key" };
  const volumes = [{ name: "tls", projected: { sources: [{ podCertificate }] } }];
  const pod = await client.create(PODS, {
    metadata: { ...KEY, labels: { app: "web" } },
    spec: { containers: [{ name: "main", image: "none" }], volumes },
  });
  await client.create(REQUESTS, {
    metadata: KEY,
    spec: { ...POD_REQUEST, signerName, podUID: pod.metadata.uid, ...change },
  });
  await cluster.elapse(1_000);
  const selectors = {
    web: { app: "web" },
    kubernetes: { app: "web" },
    db: { app: "db" },
    manual: {},
  };
  for (const [name, selector] of Object.entries(selectors))
    await client.create(SERVICES, {
      metadata: { ...KEY, name },
      spec: { selector, clusterIP: "None" },
    });
  await cluster.elapse(5_000);
  return (await client.get(REQUESTS, KEY)).status;
}

it("PodCertificateSigner signs with its own CA, for at most a day, also for a late Service", async () => {
  const status = await waitForAnswer({ ...forServices("web"), maxExpirationSeconds: 999_999 });
  const leaf = new X509Certificate(status?.certificateChain ?? "");
  expect(leaf).toMatchObject({
    ca: false,
    subject: "CN=default/default",
    subjectAltName:
      "DNS:web.default.svc, DNS:web.default.svc.cluster.local, URI:spiffe://cluster.local/ns/default/sa/default",
  });
  expect(Date.parse(leaf.validTo) - Date.parse(leaf.validFrom)).toBe(86_400_000);
  const { trustBundle } = (await cluster.client.get(BUNDLES, BUNDLE)).spec;
  expect(new CertificateAuthorities(trustBundle).haveSigned(leaf.raw)).toBe(true);
  const { publicKey } = new X509Certificate(source.cert);
  for (const one of [leaf, new X509Certificate(trustBundle)])
    expect(one.verify(publicKey)).toBe(false);
});

it.each([
  ...["kubernetes", "web,db", "manual", "missing"].map(forServices),
  { unverifiedUserAnnotations: { "example.com/x": "" } },
  { serviceAccountName: "admin" },
  { podUID: "other" },
])("PodCertificateSigner denies %j", async (change) => {
  expect(await waitForAnswer(change)).toEqual({
    conditions: [expect.objectContaining({ type: "Denied" })],
  });
});

it("PodCertificateCleaner deletes a request after 15 minutes", async () => {
  expect(await waitForAnswer({ signerName: "example.com/other" })).toEqual({});
  await cluster.elapse(900_000);
  expect((await cluster.client.list(REQUESTS)).items).toEqual([]);
});

it("TrustBundlePublisher restores its bundle, and replaces it only for a new CA", async () => {
  const { client } = cluster;
  await client.delete(BUNDLES, BUNDLE);
  await cluster.elapse(100);
  await client.patch(BUNDLES, BUNDLE, { spec: { trustBundle: rootCa } }, { type: "merge" });
  await cluster.elapse(100);
  const { trustBundle } = (await client.get(BUNDLES, BUNDLE)).spec;
  expect(trustBundle).not.toBe(rootCa);
  rootCa = testAuthority().ca;
  await cluster.elapse(60_000);
  expect((await client.list(BUNDLES)).items.map(({ spec }) => spec.trustBundle)).toEqual([
    rootCa,
    trustBundle,
  ]);
});
