/** Past vulnerabilities of Kubernetes in the validation of writes. SECURITY.md refers to them. */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type Answer, openServer, type ServerFixture, textAt } from "../fixture.ts";
import { CONFIG_MAPS, configMap, PODS } from "../objects.ts";
import { grant } from "./grant.ts";
import { makeObject } from "./make-object.ts";

const CORE = "/api/v1/namespaces/default";
const POLICIES = "/apis/admissionregistration.k8s.io/v1";

let server: ServerFixture;
beforeAll(async () => {
  server = await openServer();
  await grant(server, [
    { resources: ["configmaps", "pods", "pods/ephemeralcontainers", "nodes"], verbs: ["*"] },
  ]);
});
afterAll(() => server.close());

const make = (path: string, body: object) => makeObject(server, path, body);

/** Adds an admission policy: updates of this resource must fulfil the expression. */
async function addPolicy(name: string, resource: string, expression: string): Promise<void> {
  const rules = [
    { apiGroups: [""], apiVersions: ["v1"], operations: ["UPDATE"], resources: [resource] },
  ];
  const spec = {
    matchConstraints: { resourceRules: rules },
    validations: [{ expression, message: `held by ${name}` }],
  };
  await make(`${POLICIES}/validatingadmissionpolicies`, { metadata: { name }, spec });
  await make(`${POLICIES}/validatingadmissionpolicybindings`, {
    metadata: { name },
    spec: { policyName: name, validationActions: ["Deny"] },
  });
}

const patch = (path: string, body: unknown, type = "merge-patch+json"): Promise<Answer> =>
  server.send({
    method: "PATCH",
    path,
    as: "stranger",
    headers: { "content-type": `application/${type}` },
    body: JSON.stringify(body),
  });

it("CVE-2016-1905: a patch cannot bypass the admission rules for updates", async () => {
  await addPolicy("no-b", "configmaps", "!('b' in object.data)");
  await make(CONFIG_MAPS, configMap("held"));
  const refused = { status: 422, text: expect.stringContaining("held by no-b") as string };
  const data = { b: "1" };
  await expect
    .poll(() =>
      patch(`${CONFIG_MAPS}/held`, [{ op: "add", path: "/data/b", value: "1" }], "json-patch+json"),
    )
    .toMatchObject(refused);
  for (const type of ["merge-patch+json", "strategic-merge-patch+json"])
    expect(await patch(`${CONFIG_MAPS}/held`, { data }, type)).toMatchObject(refused);
  const applied = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "held" }, data };
  const path = `${CONFIG_MAPS}/held?fieldManager=jane`;
  expect(await patch(path, applied, "apply-patch+yaml")).toMatchObject(refused);
});

it("CVE-2021-25735: admission for nodes sees the old value of every field", async () => {
  const nodes = "/api/v1/nodes";
  const labels = { lock: "1" };
  const taints = [{ key: "lock", effect: "NoSchedule" }];
  await make(nodes, { metadata: { name: "a", labels } });
  await make(nodes, { metadata: { name: "b" }, spec: { taints } });
  await addPolicy("labels", "nodes", "!('lock' in oldObject.metadata.?labels.orValue({}))");
  await addPolicy("taints", "nodes", "!oldObject.spec.taints.exists(t, t.key == 'lock')");
  for (const [path, change, why] of [
    [`${nodes}/a`, { metadata: { labels: { lock: null } } }, "held by labels"],
    [`${nodes}/b`, { spec: { taints: null } }, "held by taints"],
  ] as const)
    await expect.poll(async () => (await patch(path, change)).text).toContain(why);
});

it.each([
  ["IPv4", "169.254.1.1"],
  ["IPv6", "fe80::1"],
])("CVE-2021-25737: an endpoint cannot be a link-local address (%s)", async (family, ip) => {
  const slice = { metadata: { name: "s" }, addressType: family, endpoints: [{ addresses: [ip] }] };
  const path = "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices";
  const answer = await server.send({ method: "POST", path, body: slice });
  expect([answer.status, answer.text]).toEqual([
    422,
    expect.stringContaining("may not be in the link-local range"),
  ]);
});

describe("a service account that enforces mountable secrets", () => {
  const main = { name: "main", image: "a" };
  const fromSecret = (name: string) => ({
    valueFrom: { secretKeyRef: { name, key: "a" } },
    name: "A",
  });
  const create = (spec: object, metadata: object = {}): Promise<Answer> =>
    server.send({
      method: "POST",
      path: PODS,
      as: "stranger",
      body: {
        metadata: { generateName: "p-", ...metadata },
        spec: { serviceAccountName: "held", containers: [main], ...spec },
      },
    });
  const messageOf = async (answer: Promise<Answer>) => textAt((await answer).json(), "message");
  const unknown = "is not allowed because service account held does not reference that secret";

  beforeAll(() =>
    make(`${CORE}/serviceaccounts`, {
      metadata: {
        name: "held",
        annotations: { "kubernetes.io/enforce-mountable-secrets": "true" },
      },
      secrets: [{ name: "own" }],
      imagePullSecrets: [{ name: "pull" }],
    }),
  );

  it.each([
    [
      { volumes: [{ name: "v", secret: { secretName: "other" } }] },
      `volume with secret.secretName="other" ${unknown}`,
    ],
    [
      { volumes: [{ name: "v", projected: { sources: [{ secret: { name: "other" } }] } }] },
      `volume with projected secret.name="other" ${unknown}`,
    ],
    [
      { containers: [{ ...main, env: [fromSecret("other")] }] },
      `container main with envVar A referencing secret.secretName="other" ${unknown}`,
    ],
    [
      { imagePullSecrets: [{ name: "other" }] },
      'imagePullSecrets[0].name="other" is not allowed because service account held does not reference that imagePullSecret',
    ],
  ])("blocks other secrets in %j", async (spec, why) => {
    expect(await messageOf(create(spec))).toContain(why);
  });

  it("CVE-2024-3177: blocks other secrets in envFrom", async () => {
    const other = { ...main, name: "x", envFrom: [{ secretRef: { name: "other" } }] };
    const why = `with envFrom referencing secret.secretName="other" ${unknown}`;
    expect(await messageOf(create({ containers: [other] }))).toContain(`container x ${why}`);
    expect(await messageOf(create({ initContainers: [other] }))).toContain(
      `init container x ${why}`,
    );
  });

  it("CVE-2023-2728: blocks other secrets in ephemeral containers", async () => {
    const own = { ...main, env: [fromSecret("own")], envFrom: [{ secretRef: { name: "own" } }] };
    expect((await create({ containers: [own] }, { name: "runs" })).status).toBe(201);
    const add = (one: object) =>
      patch(
        `${PODS}/runs/ephemeralcontainers`,
        { spec: { ephemeralContainers: [{ ...main, name: "debug", ...one }] } },
        "strategic-merge-patch+json",
      );
    const why = `referencing secret.secretName="other" ${unknown}`;
    expect(await messageOf(add({ env: [fromSecret("other")] }))).toContain(
      `ephemeral container debug with envVar A ${why}`,
    );
    expect(await messageOf(add({ envFrom: [{ secretRef: { name: "other" } }] }))).toContain(
      `ephemeral container debug with envFrom ${why}`,
    );
    expect((await add({ env: [fromSecret("own")] })).status).toBe(200);
  });

  it("blocks other secrets in pods that claim to be mirror pods", async () => {
    const annotations = { "kubernetes.io/config.mirror": "1" };
    const volumes = [{ name: "v", secret: { secretName: "other" } }];
    const mirror = create({ serviceAccountName: undefined, volumes }, { annotations });
    expect(await messageOf(mirror)).toContain("a mirror pod may not reference secrets");
  });
});

it("CVE-2023-2727: ephemeral containers must pass the admission rules for pods", async () => {
  const labels = { "pod-security.kubernetes.io/enforce": "baseline" };
  await make("/api/v1/namespaces", { metadata: { name: "safe", labels } });
  const pods = "/api/v1/namespaces/safe/pods";
  const main = { name: "main", image: "a" };
  await make(pods, { metadata: { name: "a" }, spec: { containers: [main] } });
  const debug = { name: "debug", image: "a", securityContext: { privileged: true } };
  const answer = await patch(
    `${pods}/a/ephemeralcontainers`,
    { spec: { ephemeralContainers: [debug] } },
    "strategic-merge-patch+json",
  );
  expect([answer.status, textAt(answer.json(), "message")]).toEqual([
    403,
    expect.stringContaining('violates PodSecurity "baseline:latest": privileged'),
  ]);
});
