import { generateKeyPairSync } from "node:crypto";
import {
  CLUSTER_TRUST_BUNDLES as BUNDLES,
  NODES,
  PODS,
  POD_CERTIFICATE_REQUESTS as REQUESTS,
  SERVICE_ACCOUNTS,
} from "@sagong/api";
import { ADMIN_ACCESS } from "@sagong/api/access";
import { encodeCertificateRequest } from "@sagong/client/pki";
import { type ControllerCluster, openControllerCluster } from "@sagong/fixtures/controller-cluster";
import { GO_AUTHORITY, issuedStatus, POD_REQUEST } from "@sagong/fixtures/pod-certificates";
import { afterEach, beforeEach, expect, it } from "vitest";

const KEY = { namespace: "default", name: "web" };
const STATUS = { type: "merge", subresource: "status" } as const;
const JANE = { name: "jane", groups: [] };

let cluster: ControllerCluster;
beforeEach(async () => {
  cluster = await openControllerCluster({ controllers: () => [], authorizer: ADMIN_ACCESS });
});
afterEach(() => cluster.close());

function requestWithCurve(namedCurve: string) {
  const { privateKey } = generateKeyPairSync("ec", { namedCurve });
  const der = encodeCertificateRequest(
    { subject: { commonName: "", organization: "" }, addresses: [] },
    privateKey,
  );
  return { ...POD_REQUEST, stubPKCS10Request: Buffer.from(der).toString("base64") };
}

it("a request needs a supported key", async () => {
  await expect(
    cluster.client.create(REQUESTS, { metadata: KEY, spec: requestWithCurve("P-224") }),
  ).rejects.toThrow("must use curve P256");
});

it("only a request's signer answers it, once, and with a matching certificate", async () => {
  await cluster.client.create(REQUESTS, { metadata: KEY, spec: POD_REQUEST });
  const nowMs = cluster.clock.wallMs();
  const good = issuedStatus(POD_REQUEST, nowMs);
  const answer = (change: object, client = cluster.client) =>
    client.patch(REQUESTS, KEY, { status: { ...good, ...change } }, STATUS);
  for (const [change, message] of [
    [issuedStatus(requestWithCurve("P-256"), nowMs), "not issued to the requested public key"],
    [issuedStatus(POD_REQUEST, nowMs + 600_000), "within 5 minutes"],
    [{ certificateChain: "x" }, "at least one certificate"],
    [{ notAfter: good.notBefore }, "NotAfter time encoded"],
    [{ notAfter: null }, "status.notAfter: Required"],
    [{ beginRefreshAt: good.notAfter }, "10 minutes before"],
    [{ conditions: null }, "immutable unless transitioning"],
    [{ conditions: [{ ...good.conditions?.[0], type: "Denied" }] }, "must be empty when denying"],
  ] as const)
    await expect(answer(change)).rejects.toThrow(message);
  await expect(answer({}, cluster.clientOf(JANE))).rejects.toThrow('not permitted to "sign"');
  await answer({});
  await expect(answer(issuedStatus(POD_REQUEST, nowMs))).rejects.toThrow("immutable after");
});

it("a node requests certificates only for its own pods, with their true identity", async () => {
  const { client } = cluster;
  const node = await client.create(NODES, { metadata: { name: "a" } });
  const account = await client.create(SERVICE_ACCOUNTS, { metadata: { ...KEY, name: "default" } });
  const pod = await client.create(PODS, {
    metadata: KEY,
    spec: { nodeName: "a", containers: [{ name: "main", image: "none" }] },
  });
  const spec = {
    ...POD_REQUEST,
    nodeUID: node.metadata.uid,
    serviceAccountUID: account.metadata.uid,
    podUID: pod.metadata.uid,
  };
  const create = (name: string, change: object) =>
    cluster
      .clientOf({ name: `system:node:${name}`, groups: ["system:nodes"] })
      .create(REQUESTS, { metadata: KEY, spec: { ...spec, ...change } });
  await expect(create("b", {})).rejects.toThrow("not the requesting node");
  await expect(create("b", { nodeName: "b" })).rejects.toThrow('not running on node "b"');
  for (const field of ["podUID", "nodeUID", "serviceAccountName", "serviceAccountUID"])
    await expect(create("a", { [field]: "x" })).rejects.toThrow(`spec.${field} "x", expected`);
  await create("a", {});
});

it("a signer's trust bundle needs the verb attest, except to remove finalizers", async () => {
  const metadata = { name: "example.com:a:1", finalizers: ["example.com/a"] };
  const bundle = { metadata, spec: { signerName: "example.com/a", trustBundle: GO_AUTHORITY } };
  const jane = cluster.clientOf(JANE);
  await expect(jane.create(BUNDLES, bundle)).rejects.toThrow("not permitted to attest");
  await cluster.client.create(BUNDLES, bundle);
  const patch = (change: object) =>
    jane.patch(BUNDLES, metadata, { metadata: change }, { type: "merge" });
  await expect(patch({ labels: { a: "b" } })).rejects.toThrow("not permitted to attest");
  await patch({ finalizers: null });
});
