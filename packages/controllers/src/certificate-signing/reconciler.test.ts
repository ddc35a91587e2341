import { generateKeyPairSync, X509Certificate } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { CERTIFICATE_SIGNING_REQUESTS as REQUESTS, ifFound, NODES } from "@sagong/api";
import { ADMIN_ACCESS, UnionAuthorizer } from "@sagong/api/access";
import type { CertificateSigningRequestSpec } from "@sagong/api/gen/certificates-v1";
import { addDefaults, RbacPolicy } from "@sagong/apiserver";
import { VirtualClock } from "@sagong/base";
import { openPki, writeCertificateRequest } from "@sagong/client/pki";
import { MAIL_REQUEST, NODE_REQUEST, SERVER_REQUEST } from "@sagong/fixtures/certificate-requests";
import { type ControllerCluster, openControllerCluster } from "@sagong/fixtures/controller-cluster";
import { afterAll, afterEach, beforeEach, describe, expect, it } from "vitest";
import { CertificateApprovalController } from "../certificate-approval/reconciler.ts";
import { CertificateCleaner } from "../certificate-cleaner/reconciler.ts";
import { CertificateSigningController } from "./reconciler.ts";

const dir = mkdtempSync(join(tmpdir(), "sagong-signing-"));
afterAll(() => rmSync(dir, { recursive: true }));
const { authority } = await openPki(dir, { clock: new VirtualClock() });

const policy = new RbacPolicy();
addDefaults(policy);

let cluster: ControllerCluster;
beforeEach(async () => {
  cluster = await openControllerCluster({
    authorizer: new UnionAuthorizer([ADMIN_ACCESS, policy]),
    controllers: (context) => [
      new CertificateApprovalController(context),
      new CertificateSigningController(context, { authority: () => authority }),
      new CertificateCleaner(context),
    ],
  });
});
afterEach(() => cluster.close());

const CLIENT = ["client auth", "digital signature"];
const SERVER = ["digital signature", "key encipherment", "server auth"];
const KEY = { name: "x" };

async function waitForDecision(
  type: "Approved" | "Denied",
  spec: Partial<CertificateSigningRequestSpec>,
) {
  await cluster.client.create(REQUESTS, {
    metadata: KEY,
    spec: { request: NODE_REQUEST, signerName: "", usages: CLIENT, ...spec },
  });
  const status = { conditions: [{ type, status: "True", reason: "Test" }] };
  await cluster.client.patch(REQUESTS, KEY, { status }, { type: "merge", subresource: "approval" });
  await cluster.elapse(100);
  return (await cluster.client.get(REQUESTS, KEY)).status;
}

const certificateOf = (text = ""): X509Certificate =>
  new X509Certificate(Buffer.from(text, "base64"));

describe("CertificateSigningController", () => {
  it("signs an approved client certificate for the requested duration", async () => {
    const signerName = "kubernetes.io/kube-apiserver-client";
    const status = await waitForDecision("Approved", { signerName, expirationSeconds: 3_600 });
    const certificate = certificateOf(status?.certificate);
    expect(certificate.subject).toBe("O=system:nodes\nCN=system:node:node-9");
    expect(certificate.keyUsage).toEqual(["1.3.6.1.5.5.7.3.2"]);
    expect(certificate.checkIssued(new X509Certificate(authority.cert))).toBe(true);
    expect(certificate.verify(new X509Certificate(authority.cert).publicKey)).toBe(true);
    const lifeMs = Date.parse(certificate.validTo) - Date.parse(certificate.validFrom);
    expect(lifeMs).toBe(3_600_000 + 300_000);
  });

  it("signs a kubelet serving certificate with its DNS names and addresses", async () => {
    const signerName = "kubernetes.io/kubelet-serving";
    const status = await waitForDecision("Approved", {
      signerName,
      request: SERVER_REQUEST,
      usages: SERVER,
    });
    const certificate = certificateOf(status?.certificate);
    expect(certificate.checkHost("node-9")).toBe("node-9");
    expect(certificate.checkIP("10.0.0.9")).toBe("10.0.0.9");
    const lifeMs = Date.parse(certificate.validTo) - cluster.clock.wallMs();
    expect(lifeMs / 86_400_000).toBeCloseTo(365, 1);
  });

  it.each([
    [
      "kube-apiserver-client",
      SERVER,
      NODE_REQUEST,
      "invalid usage for client certificate: server auth",
    ],
    [
      "kube-apiserver-client",
      ["digital signature"],
      NODE_REQUEST,
      "missing required usage for client certificate: client auth",
    ],
    [
      "kube-apiserver-client-kubelet",
      CLIENT,
      SERVER_REQUEST,
      "DNS subjectAltNames are not allowed",
    ],
    [
      "kube-apiserver-client-kubelet",
      SERVER,
      NODE_REQUEST,
      "usages did not match [client auth digital signature key encipherment]",
    ],
    ["kubelet-serving", SERVER, NODE_REQUEST, "DNS or IP subjectAltName is required"],
    ["kubelet-serving", SERVER, MAIL_REQUEST, "Email subjectAltNames are not allowed"],
  ])(
    "reports why it refuses to sign a request for %s with %j",
    async (signer, usages, request, message) => {
      const signerName = `kubernetes.io/${signer}`;
      const status = await waitForDecision("Approved", { signerName, usages, request });
      expect(status?.certificate).toBeUndefined();
      expect(status?.conditions?.at(-1)).toMatchObject({
        type: "Failed",
        reason: "SignerValidationFailure",
        message,
      });
    },
  );

  it("ignores denied requests and requests for other signers", async () => {
    const signerName = "kubernetes.io/kube-apiserver-client";
    expect((await waitForDecision("Denied", { signerName }))?.certificate).toBeUndefined();
    await cluster.client.delete(REQUESTS, KEY);
    const other = await waitForDecision("Approved", { signerName: "example.com/other" });
    expect(other).toMatchObject({ conditions: [{ type: "Approved" }] });
    expect(other?.certificate).toBeUndefined();
  });
});

describe("CertificateApprovalController", () => {
  const signerName = "kubernetes.io/kube-apiserver-client-kubelet";
  const spec = { request: NODE_REQUEST, signerName, usages: CLIENT };

  it("approves a node's own request, and leaves other users' requests pending", async () => {
    const ask = async (name: string, groups: readonly string[]) => {
      const client = cluster.clientOf({ name, groups });
      await client.create(REQUESTS, { metadata: { name: name.replaceAll(":", "-") }, spec });
      await cluster.elapse(100);
      return (await client.get(REQUESTS, { name: name.replaceAll(":", "-") })).status;
    };
    expect(await ask("system:node:node-9", ["system:nodes"])).toMatchObject({
      conditions: [{ type: "Approved", reason: "AutoApproved" }],
      certificate: expect.any(String),
    });
    expect((await ask("jane", ["developers"]))?.conditions ?? []).toEqual([]);
    const joining = ["system:bootstrappers:kubeadm:default-node-token"];
    expect(await ask("system:bootstrap:abcdef", joining)).toMatchObject({
      conditions: [{ type: "Approved" }],
    });
  });

  it("approves a serving certificate only for an address that no other node has", async () => {
    const subject = { commonName: "system:node:node-9", organization: "system:nodes" };
    const { privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
    const node = cluster.clientOf({ name: "system:node:node-9", groups: ["system:nodes"] });
    const addresses = (...all: string[]) => ({
      addresses: all.map((address) => ({ type: "InternalIP", address })),
    });
    for (const [name, own] of [
      ["node-9", addresses("10.0.0.9", "10.0.0.1", "127.0.0.1")],
      ["node-1", addresses("10.0.0.1")],
    ] as const) {
      await cluster.client.create(NODES, { metadata: { name } });
      const options = { type: "merge", subresource: "status" } as const;
      await cluster.client.patch(NODES, { name }, { status: own }, options);
    }
    const isApproved = async (address: string): Promise<boolean> => {
      const pem = writeCertificateRequest({ subject, addresses: [address] }, privateKey);
      const request = Buffer.from(pem).toString("base64");
      const server = { request, signerName: "kubernetes.io/kubelet-serving", usages: SERVER };
      const { metadata } = await node.create(REQUESTS, {
        metadata: { name: `at-${address}` },
        spec: server,
      });
      await cluster.elapse(100);
      const { status } = await node.get(REQUESTS, { name: metadata.name ?? "" });
      return status?.certificate !== undefined;
    };
    expect(await isApproved("10.0.0.9")).toBe(true);
    expect(await isApproved("10.0.0.1")).toBe(false);
    expect(await isApproved("10.0.0.7")).toBe(false);
    expect(await isApproved("127.0.0.1")).toBe(false);
  });
});

describe("CertificateCleaner", () => {
  it("keeps a signed request for an hour, and a pending one for a day", async () => {
    const signerName = "kubernetes.io/kube-apiserver-client";
    await waitForDecision("Approved", { signerName });
    const spec = { request: NODE_REQUEST, signerName, usages: CLIENT };
    await cluster.client.create(REQUESTS, { metadata: { name: "waits" }, spec });
    const isThere = async (name: string) =>
      (await ifFound(cluster.client.get(REQUESTS, { name }))) !== undefined;
    await cluster.elapse(3_590_000);
    expect([await isThere("x"), await isThere("waits")]).toEqual([true, true]);
    await cluster.elapse(20_000);
    expect([await isThere("x"), await isThere("waits")]).toEqual([false, true]);
    await cluster.elapse(23 * 3_600_000);
    expect(await isThere("waits")).toBe(false);
  });
});
