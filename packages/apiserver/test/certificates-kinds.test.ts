import { GO_AUTHORITY, POD_REQUEST } from "@sagong/fixtures/pod-certificates";
import { testAuthority } from "@sagong/rpc/testing";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type Answer, at, openServer, type ServerFixture, type Tree } from "./fixture.ts";
import { testKinds } from "./kind-cases.ts";

const PATH = "/apis/certificates.k8s.io/v1/certificatesigningrequests";
const base64 = (text: string): string => Buffer.from(text).toString("base64");

/** Certificate request for O=developers, CN=jane. */
const TEXT = `-----BEGIN CERTIFICATE REQUEST-----
MIHeMIGGAgEAMCQxEzARBgNVBAoMCmRldmVsb3BlcnMxDTALBgNVBAMMBGphbmUw
WTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAAQA6+dWZ1qUm81u9XAZUHNZfhLyzF5h
T0Q+jI48ZOGuRw9zi2U2coF5yOCLQ9PEiLjweHHhmAtiJ896Egca3wH+oAAwCgYI
KoZIzj0EAwIDRwAwRAIgJqlycpVekL4dyynFfDWv8NLxbzoBoeBPh97UtcvV2HgC
IHmgPEpvWHq//Xdzwf4JA+kYGACTVeHuTBAUlmJv5v9G
-----END CERTIFICATE REQUEST-----
`;
const REQUEST = base64(TEXT);
/** Certificate request with the same key for O=system:masters. */
const ADMIN_REQUEST = base64(`-----BEGIN CERTIFICATE REQUEST-----
MIHjMIGKAgEAMCgxFzAVBgNVBAoMDnN5c3RlbTptYXN0ZXJzMQ0wCwYDVQQDDARq
YW5lMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEAOvnVmdalJvNbvVwGVBzWX4S
8sxeYU9EPoyOPGThrkcPc4tlNnKBecjgi0PTxIi48Hhx4ZgLYifPehIHGt8B/qAA
MAoGCCqGSM49BAMCA0gAMEUCIDG+WheYCfK4nU9YkSVufQ8PUJu5xFyyUU/CMLVT
WaFgAiEA7q/Pvct+ykbJrTnFdxQiwNppcqFoTfDVoF9IiYNiA/k=
-----END CERTIFICATE REQUEST-----
`);
const CERTIFICATE = base64(`-----BEGIN CERTIFICATE-----
MIIBdjCCARugAwIBAgIUbOf3cN67eVEVK1g5vORqtjNKhGswCgYIKoZIzj0EAwIw
DzENMAsGA1UEAwwEamFuZTAgFw0yNjEyMTkyMTU5MDlaGA8yMTI2MTEyNTIxNTkw
OVowDzENMAsGA1UEAwwEamFuZTBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABADr
51ZnWpSbzW71cBlQc1l+EvLMXmFPRD6Mjjxk4a5HD3OLZTZygXnI4ItD08SIuPB4
ceGYC2Inz3oSBxrfAf6jUzBRMB0GA1UdDgQWBBQLVXicVQdYcelZEXwcf8s89Ffd
vjAfBgNVHSMEGDAWgBQLVXicVQdYcelZEXwcf8s89FfdvjAPBgNVHRMBAf8EBTAD
AQH/MAoGCCqGSM49BAMCA0kAMEYCIQDxQUJRc9WbvV8vMmFAJwSvOs0B6GpFCFG8
IhJvbpHe5QIhAKVyD73NVZuIAuMW5F6+7pzOlM/QpLJjLtKGRIZBTIV6
-----END CERTIFICATE-----
`);
const spec = {
  request: REQUEST,
  signerName: "kubernetes.io/kube-apiserver-client",
  usages: ["client auth"],
  expirationSeconds: 3_600,
};

testKinds([
  {
    path: PATH,
    name: "jane:laptop",
    object: { spec: { ...spec, username: "someone-else", groups: ["nobody"] } },
    filled: {
      spec: { username: "kubernetes-admin", groups: ["system:masters", "system:authenticated"] },
    },
    row: ["kubernetes.io/kube-apiserver-client", "kubernetes-admin", "60m", "Pending"],
    refused: [
      [
        { spec: { request: base64("hello") } },
        'spec.request: Invalid value: "aGVsbG8=": PEM block type must be CERTIFICATE REQUEST',
      ],
      [{ spec: { request: base64(TEXT.replace("MIHe", "MIHf")) } }, "spec.request: Invalid value"],
      [
        { spec: { request: base64(TEXT.replace("8NLxbz", "8NLxcz")) } },
        "the request is not signed by its own key",
      ],
      [
        { spec: { signerName: "mine" } },
        "spec.signerName: Invalid value: \"mine\": must be a fully qualified domain and path of the form 'example.com/signer-name'",
      ],
      [{ spec: { usages: ["all"] } }, 'spec.usages[0]: Unsupported value: "all"'],
      [
        { spec: { expirationSeconds: 5 } },
        "spec.expirationSeconds: Invalid value: 5: may not specify a duration less than 600 seconds (10 minutes)",
      ],
    ],
    status: { certificate: CERTIFICATE },
  },
  {
    path: "/apis/certificates.k8s.io/v1/clustertrustbundles",
    name: "example.com:a:1",
    object: { spec: { signerName: "example.com/a", trustBundle: GO_AUTHORITY } },
    row: ["example.com/a"],
    refused: [
      [{ spec: { signerName: "example.com/b" } }, "must be named with prefix example.com:b:"],
      [{ spec: { signerName: null } }, 'must not have ":" in its name'],
      [{ spec: { trustBundle: "hello" } }, "at least one trust anchor must be provided"],
      [{ spec: { trustBundle: TEXT } }, "entry 0 has bad block type: CERTIFICATE REQUEST"],
      [{ spec: { trustBundle: TEXT.replaceAll(" REQUEST", "") } }, "does not parse as X.509"],
      [{ spec: { trustBundle: testAuthority().issue({}).cert } }, "does not have the CA bit set"],
      [{ spec: { trustBundle: GO_AUTHORITY.repeat(2) } }, "duplicate trust anchor (indices [0 1])"],
    ],
    fixed: [[{ spec: { signerName: "example.com/b" } }, "field is immutable"]],
  },
  {
    path: "/apis/certificates.k8s.io/v1/namespaces/default/podcertificaterequests",
    object: { spec: { ...POD_REQUEST } },
    filled: { spec: { maxExpirationSeconds: 86_400 } },
    row: ["web", "default", "a", "example.com/signer", "Pending", "<none>"],
    refused: [
      [{ spec: { podUID: "" } }, 'spec.podUID: Invalid value: "": must not be empty'],
      [{ spec: { maxExpirationSeconds: 5 } }, "must be in the range [3600, 7862400]"],
      [{ spec: { stubPKCS10Request: REQUEST } }, "must be a valid PKCS#10 CSR"],
      [{ spec: { unverifiedUserAnnotations: { a: "b" } } }, "must be a domain-prefixed key"],
    ],
    fixed: [[{ spec: { podName: "other" } }, "field is immutable"]],
  },
]);

describe("a certificate signing request", () => {
  let server: ServerFixture;
  beforeAll(async () => {
    server = await openServer();
    await server.send({ method: "POST", path: PATH, body: { metadata: { name: "a" }, spec } });
  });
  afterAll(() => server.close());

  const write = async (part: string, status: Tree): Promise<Answer> => {
    const now = (await server.send({ path: `${PATH}/a` })).json();
    return server.send({ method: "PUT", path: `${PATH}/a/${part}`, body: { ...now, status } });
  };
  const approved = { type: "Approved", status: "True", reason: "KubectlApprove" };

  it("can be approved only by admins, and admins cannot write its certificate", async () => {
    const refused = await write("status", { conditions: [approved] });
    expect(at(refused.json(), "message")).toContain(
      'status.conditions: Forbidden: updates may not add a condition of type "Approved"',
    );
    const answer = await write("approval", { conditions: [approved], certificate: CERTIFICATE });
    expect(answer.status).toBe(200);
    expect(answer.json()["status"]).toEqual({
      conditions: [
        {
          ...approved,
          lastUpdateTime: expect.any(String),
          lastTransitionTime: expect.any(String),
        },
      ],
    });
  });

  it("cannot be denied after it was approved", async () => {
    const denied = { type: "Denied", status: "True" };
    expect(at((await write("approval", { conditions: [denied] })).json(), "message")).toContain(
      'updates may not remove a condition of type "Approved"',
    );
    const both = await write("approval", { conditions: [approved, denied] });
    expect(at(both.json(), "message")).toContain(
      "Approved and Denied conditions are mutually exclusive",
    );
  });

  it("gets its certificate only once, from its signer", async () => {
    const conditions = [approved];
    expect((await write("status", { conditions, certificate: CERTIFICATE })).status).toBe(200);
    const again = await write("status", { conditions, certificate: base64("other") });
    expect(at(again.json(), "message")).toContain(
      "status.certificate: Forbidden: updates may not modify existing certificate content",
    );
  });

  it("is refused if it requests a cluster admin's identity", async () => {
    const body = { metadata: { name: "b" }, spec: { ...spec, request: ADMIN_REQUEST } };
    const refused = await server.send({ method: "POST", path: PATH, body });
    expect(refused.json()).toMatchObject({
      code: 403,
      message:
        'certificatesigningrequests.certificates.k8s.io "b" is forbidden: use of kubernetes.io/kube-apiserver-client signer with system:masters group is not allowed',
    });
  });
});
