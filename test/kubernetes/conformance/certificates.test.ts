import { createPrivateKey, X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import type { ClusterTrustBundle, PodCertificateRequest } from "@sagong/api/gen/certificates-v1";
import { certificatesIn } from "@sagong/client/pki";
import { GO_AUTHORITY, issuedStatus, POD_REQUEST } from "@sagong/fixtures/pod-certificates";
import { testAuthority } from "@sagong/rpc/testing";
import { beforeAll, describe, expect, it } from "vitest";
import { parse, parseAllDocuments } from "yaml";
import { expectLifecycle, expectStatusEndpoint } from "./lifecycle.ts";
import { podSpec } from "./pod-spec.ts";
import { testCluster } from "./test-cluster.ts";

const CORE = "/api/v1/namespaces/default";
const BUNDLES = "/apis/certificates.k8s.io/v1/clustertrustbundles";
const REQUESTS = "/apis/certificates.k8s.io/v1/namespaces/default/podcertificaterequests";
const cluster = testCluster({ services: true });

/** Creates a pod that prints all its files. Each list of sources is one volume. */
async function createPod(...lists: readonly (readonly object[])[]): Promise<string> {
  const volumes = lists.map((sources, i) => ({ name: `v${i}`, projected: { sources } }));
  const volumeMounts = volumes.map(({ name }) => ({ name, mountPath: `/tls/${name}` }));
  const command = ["sh", "-c", "cat $SAGONG_ROOT/tls/*/*"];
  const containers = [{ name: "main", image: "none", command, volumeMounts }];
  const spec = podSpec(command, { restartPolicy: "Never", containers, volumes });
  const pod = await cluster.api.create(`${CORE}/pods`, { metadata: { generateName: "p-" }, spec });
  return pod.metadata.name ?? "";
}

async function outputOf(name: string): Promise<string> {
  const path = `${CORE}/pods/${name}`;
  await cluster.api.waitUntil(path, ({ status }) => status?.["phase"] === "Succeeded");
  return (await cluster.api.ask(`${path}/log`)).text;
}

describe.concurrent("trust bundles", () => {
  const signerName = "example.com/one";
  const [a = "", b = "", c = ""] = ["a", "b", "c"].map((name) => testAuthority(name).ca);
  const bundle = (query: object) => ({ clusterTrustBundle: { path: "ca.pem", ...query } });
  const labelled = (state: string) => ({ signerName, labelSelector: { matchLabels: { state } } });
  const read = async (query: object) => outputOf(await createPod([bundle(query)]));
  const namesIn = (pem: string) =>
    certificatesIn(pem)
      .map(({ subject }) => subject.slice(3))
      .toSorted();
  const many = Array.from({ length: 150 }, (_, i) => `example.com:many:${i}`);

  beforeAll(async () => {
    const create = (name: string, spec: object, state = "live") =>
      cluster.api.create(BUNDLES, { metadata: { name, labels: { state } }, spec });
    await create("plain", { trustBundle: `a comment\n${GO_AUTHORITY}` });
    await create("example.com:one:1", { signerName, trustBundle: a });
    await create("example.com:one:2", { signerName, trustBundle: a + b });
    await create("example.com:one:3", { signerName, trustBundle: c }, "old");
    for (const name of many)
      await create(name, { signerName: "example.com/many", trustBundle: testAuthority(name).ca });
  });

  async function expectBlocked(query: object, why: string): Promise<void> {
    const name = await createPod([bundle(query)]);
    const events = `${CORE}/events?fieldSelector=involvedObject.name%3D${name}`;
    await cluster.api.waitUntil(events, (list) => JSON.stringify(list).includes(why));
    const unready = expect.objectContaining({ type: "Ready", reason: "ContainersNotReady" });
    await cluster.api.waitUntil(`${CORE}/pods/${name}`, ({ status }) => {
      expect(status).toMatchObject({
        phase: "Pending",
        conditions: expect.arrayContaining([unready]),
      });
    });
  }

  // Kubernetes: CRUD Tests certificates.k8s.io/v1 ClusterTrustBundles
  it("support all verbs", async () => {
    await expectLifecycle(cluster.api, {
      path: BUNDLES,
      sample: { spec: { trustBundle: a } },
      change: { spec: { trustBundle: b } },
    });
  });

  // Kubernetes: should be able to mount a single ClusterTrustBundle by name
  it("are mounted by name, without comments", async () => {
    expect(await read({ name: "plain" })).toBe(GO_AUTHORITY);
    expect(await read({ name: "missing", optional: true })).toBe("");
  });

  // Kubernetes: should be capable to mount multiple trust bundles by signer+labels can combine multiple CTBs with signer name and label selector
  it("are combined by signer and labels, without duplicates", async () => {
    expect(namesIn(await read(labelled("live")))).toEqual(["a", "b"]);
  });

  // Kubernetes: should be capable to mount multiple trust bundles by signer+labels can combine all signer CTBs with an empty label selector
  it("all match an empty selector", async () => {
    expect(namesIn(await read({ signerName, labelSelector: {} }))).toEqual(["a", "b", "c"]);
  });

  // Kubernetes: should be capable to mount multiple trust bundles by signer+labels should start if only signer name and nil label selector + optional=true
  it("never match a missing selector", async () => {
    expect(await read({ signerName, optional: true })).toBe("");
  });

  // Kubernetes: should be capable to mount multiple trust bundles by signer+labels should start if only signer name and explicit label selector matches nothing + optional=true
  it("give an empty file if an optional selector matches nothing", async () => {
    expect(await read({ ...labelled("none"), optional: true })).toBe("");
  });

  // Kubernetes: should prevent a pod from starting if: sets optional=false and no trust bundle matches query
  it("block a pod if a required selector matches nothing", async () => {
    await expectBlocked(labelled("none"), "matched zero ClusterTrustBundles");
  });

  // Kubernetes: should prevent a pod from starting if: sets optional=false and the configured CTB does not exist
  it("block a pod if a required name is missing", async () => {
    await expectBlocked({ name: "missing" }, 'missing\\" not found');
  });

  // Kubernetes: should be able to specify multiple CTB volumes
  it("are mounted in several volumes", async () => {
    const pod = await createPod([bundle({ name: "plain" })], [bundle(labelled("old"))]);
    expect(await outputOf(pod)).toBe(GO_AUTHORITY + c);
  });

  // Kubernetes: should be able to mount a big number (>100) of CTBs
  it("are mounted as 150 files, as 150 volumes and as one file", async () => {
    const sources = many.map((name, i) => bundle({ name, path: `${i}.pem` }));
    const all = bundle({ signerName: "example.com/many", labelSelector: {} });
    for (const volumes of [[sources], sources.map((one) => [one]), [[all]]])
      expect(namesIn(await outputOf(await createPod(...volumes)))).toEqual(many.toSorted());
  });

  it("include the API server's CA", async () => {
    const signer = "kubernetes.io/kube-apiserver-serving";
    const pem = await read({ signerName: signer, labelSelector: {} });
    expect(await cluster.api.get(`${CORE}/configmaps/kube-root-ca.crt`)).toMatchObject({
      data: { "ca.crt": pem },
    });
    const found = await cluster.api.items<ClusterTrustBundle>(
      `${BUNDLES}?fieldSelector=spec.signerName%3D${signer}`,
    );
    expect(found.map(({ spec }) => spec.trustBundle)).toEqual([pem]);
  });
});

describe.concurrent("pod certificates", () => {
  const source = {
    signerName: "sagong.dev/pod-identity",
    keyType: "ED25519",
    credentialBundlePath: "own.pem",
  };
  const create = (more: object) => createPod([{ podCertificate: { ...source, ...more } }]);
  async function readHours(more: object): Promise<number> {
    const { validFrom, validTo } = new X509Certificate(await outputOf(await create(more)));
    return (Date.parse(validTo) - Date.parse(validFrom)) / 3_600_000;
  }

  // Kubernetes: PodCertificateRequest API should support PodCertificateRequest API operations
  it("have requests that support all verbs", async () => {
    await expectLifecycle(cluster.api, { path: REQUESTS, sample: { spec: POD_REQUEST } });
    await cluster.api.create(REQUESTS, { metadata: { name: "one" }, spec: POD_REQUEST });
    const status = issuedStatus(POD_REQUEST, Date.now());
    await expectStatusEndpoint(cluster.api, `${REQUESTS}/one`, { patch: status, update: status });
  });

  // Kubernetes: Projected PodCertificate should allow server and client pods to establish an mTLS connection
  it("let the guide's two pods speak mutual TLS", async () => {
    const read = (path: string): string =>
      readFileSync(new URL(`../../../${path}`, import.meta.url), "utf8");
    const documents = parseAllDocuments(read("examples/mtls/pods.yaml"));
    const [, shown = ""] =
      /```yaml\n([^]*?)```/.exec(read("docs/operate/pod-certificates.md")) ?? [];
    expect(documents[1]?.toJS().spec).toMatchObject(parse(shown));
    for (const document of documents) {
      const object = document.toJS();
      await cluster.api.create(`${CORE}/${object.kind.toLowerCase()}s`, object);
    }
    expect(await outputOf("client")).toContain(
      "hello URI:spiffe://cluster.local/ns/default/sa/default",
    );
  });

  // Kubernetes: Projected PodCertificate should honor UserAnnotations for SPIFFE URI path
  it("come from another signer, which reads the pod's annotations", async () => {
    const name = await create({
      signerName: "example.com/paths",
      userAnnotations: { "spiffe/path": "/custom" },
    });
    const path = `${REQUESTS}?fieldSelector=spec.podName%3D${name}`;
    const { items } = await cluster.api.waitUntil<{ items: PodCertificateRequest[] }>(
      path,
      (list) => list.items.length > 0,
    );
    for (const { metadata, spec } of items) {
      const uri = `spiffe://test${spec.unverifiedUserAnnotations?.["spiffe/path"]}`;
      await cluster.api.patch(`${REQUESTS}/${metadata.name}/status`, {
        status: issuedStatus(spec, Date.now(), [uri]),
      });
    }
    expect(new X509Certificate(await outputOf(name)).subjectAltName).toBe(
      "URI:spiffe://test/custom",
    );
  });

  // Kubernetes: Projected PodCertificate MaxExpirationSeconds validations should issue certificate with default life time (24h) when MaxExpirationSeconds is not set
  it("last 24 hours by default", async () => {
    expect(await readHours({})).toBe(24);
  });

  // Kubernetes: Projected PodCertificate MaxExpirationSeconds validations should issue certificate with specified duration (1h) when MaxExpirationSeconds is set
  it("have the requested lifetime", async () => {
    expect(await readHours({ maxExpirationSeconds: 3_600 })).toBe(1);
  });

  // Kubernetes: Projected PodCertificate MaxExpirationSeconds validations should reject pod creation when MaxExpirationSeconds exceeds maximum (91d)
  it("are refused above 91 days", async () => {
    await expect(create({ maxExpirationSeconds: 7_862_401 })).rejects.toThrow(
      "if provided, maxExpirationSeconds must be <= 7862400",
    );
  });

  // Kubernetes: Projected PodCertificate MaxExpirationSeconds validations should reject pod creation when MaxExpirationSeconds is less than minimum (1h)
  it("are refused below one hour", async () => {
    await expect(create({ maxExpirationSeconds: 3_599 })).rejects.toThrow(
      "if provided, maxExpirationSeconds must be >= 3600",
    );
  });

  it.each(["RSA3072", "ECDSAP384", "ECDSAP521"])(
    "match their %s key in another file",
    async (keyType) => {
      const paths = {
        credentialBundlePath: undefined,
        keyPath: "key",
        certificateChainPath: "chain",
      };
      const pem = await outputOf(await create({ keyType, ...paths }));
      expect(new X509Certificate(pem).checkPrivateKey(createPrivateKey(pem))).toBe(true);
    },
  );
});
