/**
 * Three API servers share one store: the original etcd with TLS and users. Changes made through one
 * server take effect at the other servers. When one server is killed, clients of the other servers
 * do not notice.
 */
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import type { KubeObject } from "@sagong/api";
import { freePorts } from "@sagong/base/testing";
import { type ClusterClient, connectCluster } from "@sagong/orchestrator/client";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { findTool } from "../support/tools.ts";
import { retryUntil } from "../support/until.ts";
import { type SecuredEtcd, startSecuredEtcd } from "./support/secured-etcd.ts";
import { SAGONG } from "../support/sagong-program.ts";
import { spawnDaemon } from "../support/spawn-daemon.ts";

const LIMIT_MS = 60_000;
const hasTools = (["etcd", "etcdctl", "openssl"] as const).every((name) => findTool(name));

interface ApiServer {
  readonly start: () => ChildProcess;
  process: ChildProcess;
  client: ClusterClient;
}

describe.skipIf(!hasTools)("several API servers on an etcd with TLS and users", () => {
  const dir = mkdtempSync(`${tmpdir()}/sagong-api-servers-`);
  const servers: ApiServer[] = [];
  let store: SecuredEtcd | undefined;

  const answers = ({ client }: ApiServer): Promise<unknown> =>
    retryUntil("an API server answers", LIMIT_MS, () => client.namespaces.get("default"));

  beforeAll(async () => {
    store = await startSecuredEtcd(dir, ["/registry/", "compact_rev_key"]);
    const ports = await freePorts(6);
    for (let i = 0; i < 3; i++) {
      const kubeconfig = `${dir}/kubeconfig-${i}`;
      const flags = [
        ...store.flags,
        `--secure-port=${ports[2 * i]}`,
        `--object-port=${ports[2 * i + 1]}`,
        `--cert-dir=${dir}/pki`,
        `--kubeconfig=${kubeconfig}`,
      ];
      const start = (): ChildProcess =>
        spawnDaemon(process.execPath, [SAGONG, "apiserver", ...flags]);
      const process_ = start();
      await retryUntil("its kubeconfig is there", LIMIT_MS, async () => readFileSync(kubeconfig));
      const server = { start, process: process_, client: connectCluster({ kubeconfig }) };
      servers.push(server);
      await answers(server);
    }
  });
  afterAll(async () => {
    for (const { client, process: child } of servers) {
      await client.close();
      await stopProcess(child, "SIGTERM");
    }
    if (store) await stopProcess(store.process, "SIGTERM");
    rmSync(dir, { recursive: true, force: true });
  });

  it("apply CRDs, roles, policies and webhooks created through another server", async () => {
    const [first, ...others] = servers as [ApiServer, ...ApiServer[]]; // Three servers were started.
    const eventually = async (what: string, check: (client: ClusterClient) => Promise<void>) => {
      for (const { client } of others) await retryUntil(what, LIMIT_MS, () => check(client));
    };
    const mayEve = async (client: ClusterClient): Promise<unknown> => {
      const asked = { verb: "list", group: "example.com", resource: "notes" };
      const review = { metadata: {}, spec: { user: "eve", resourceAttributes: asked } };
      return (await client.resource<Review>(REVIEWS).create(review)).status?.allowed;
    };
    const note = (name: string, text: string): Note => ({ metadata: { name }, spec: { text } });

    await first.client.apply(DEFINITION);
    await eventually("notes are served", async (client) => {
      await client.resource<Note>(NOTES).create(note(`n-${others.length}`, "a"), DRY_RUN);
    });
    expect(await mayEve(first.client)).toBe(false);
    await first.client.apply(READERS);
    await eventually("eve may read them", async (client) =>
      expect(await mayEve(client)).toBe(true),
    );
    await first.client.apply(POLICY);
    await eventually("long ones are refused", (client) =>
      expect(client.resource<Note>(NOTES).create(note("b", "too long"), DRY_RUN)).rejects.toThrow(
        "notes are short",
      ),
    );
    await first.client.apply(WEBHOOK);
    await eventually("the webhook is asked", (client) =>
      expect(client.resource<Note>(NOTES).create(note("c", "c"), DRY_RUN)).rejects.toThrow(
        'failed calling webhook "notes.example.com"',
      ),
    );
    for (const { kind, metadata } of WEBHOOK)
      await first.client.resource({ ...WEBHOOKS, kind: kind ?? "" }).delete(metadata.name ?? "");
    await eventually("it is asked no longer", async (client) => {
      await client.resource<Note>(NOTES).create(note("d", "d"), DRY_RUN);
    });
  });

  it("enforce one quota, whichever server receives the write", async () => {
    const clients = servers.map(({ client }) => client);
    const [first] = clients as [ClusterClient, ...ClusterClient[]]; // Three servers were started.
    const place = { namespace: "narrow" };
    const write = (client: ClusterClient, name: string, dryRun = false): Promise<KubeObject> =>
      client.configMaps.create({ metadata: { name } }, { ...place, dryRun });
    await first.namespaces.create({ metadata: { name: place.namespace } });
    // A controller normally counts the used resources, but no controller runs in this test.
    const quotas = first.resource<Quota>(QUOTAS);
    const hard = { "count/configmaps": "5" };
    let quota = await quotas.create({ metadata: { name: "few" }, spec: { hard } }, place);
    const use = async (used: string): Promise<void> => {
      const status = { hard, used: { "count/configmaps": used } };
      quota = await quotas.update({ ...quota, status }, { ...place, subresource: "status" });
    };
    await use("5");
    for (const client of clients)
      await retryUntil("the quota is known", LIMIT_MS, () =>
        expect(write(client, "more", true)).rejects.toThrow("exceeded quota: few"),
      );
    await use("0");
    for (const client of clients)
      await retryUntil("there is room", LIMIT_MS, () => write(client, "one", true));
    const results = await Promise.allSettled(
      Array.from({ length: 8 }, (_, i) =>
        clients.map((client, at) => write(client, `map-${i}-${at}`)),
      ).flat(),
    );
    expect(results.filter(({ status }) => status === "fulfilled")).toHaveLength(5);
    expect(await first.configMaps.list(place)).toHaveLength(5);
  });

  it("keep serving when one server is killed, and that server catches up after its restart", async () => {
    const [killed, second, third] = servers as [ApiServer, ApiServer, ApiServer];
    await stopProcess(killed.process, "SIGKILL");
    const made = await second.client.resource<Note>(NOTES).create({
      metadata: { name: "kept" },
      spec: { text: "k" },
    });
    const waitForNote = (client: ClusterClient): Promise<Note> =>
      retryUntil("the note is there", LIMIT_MS, () => client.resource<Note>(NOTES).get("kept"));
    expect(await waitForNote(third.client)).toEqual(made);
    killed.process = killed.start();
    expect(await waitForNote(killed.client)).toEqual(made);
  });
});

interface Note extends KubeObject {
  readonly spec: { readonly text: string };
}
interface Review extends KubeObject {
  readonly spec: object;
  readonly status?: { readonly allowed: boolean };
}

interface Quota extends KubeObject {
  readonly spec: { readonly hard: object };
  readonly status?: object;
}

const DRY_RUN = { dryRun: true };
const NOTES = { apiVersion: "example.com/v1", kind: "Note", plural: "notes" };
const QUOTAS = { apiVersion: "v1", kind: "ResourceQuota", plural: "resourcequotas" };
const REVIEWS = {
  apiVersion: "authorization.k8s.io/v1",
  kind: "SubjectAccessReview",
  plural: "subjectaccessreviews",
  namespaced: false,
};
const WEBHOOKS = {
  apiVersion: "admissionregistration.k8s.io/v1",
  plural: "validatingwebhookconfigurations",
  namespaced: false,
};
const RULE = { apiGroups: ["example.com"], resources: ["notes"] };
const WRITES = { ...RULE, apiVersions: ["v1"], operations: ["CREATE"] };

const DEFINITION = {
  apiVersion: "apiextensions.k8s.io/v1",
  kind: "CustomResourceDefinition",
  metadata: { name: "notes.example.com" },
  spec: {
    group: "example.com",
    scope: "Namespaced",
    names: { plural: "notes", kind: "Note" },
    versions: [
      {
        name: "v1",
        served: true,
        storage: true,
        schema: {
          openAPIV3Schema: {
            type: "object",
            properties: { spec: { type: "object", properties: { text: { type: "string" } } } },
          },
        },
      },
    ],
  },
};
const READERS = [
  {
    apiVersion: "rbac.authorization.k8s.io/v1",
    kind: "ClusterRole",
    metadata: { name: "readers" },
    rules: [{ ...RULE, verbs: ["list"] }],
  },
  {
    apiVersion: "rbac.authorization.k8s.io/v1",
    kind: "ClusterRoleBinding",
    metadata: { name: "readers" },
    roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "readers" },
    subjects: [{ apiGroup: "rbac.authorization.k8s.io", kind: "User", name: "eve" }],
  },
];
const POLICY = [
  {
    apiVersion: "admissionregistration.k8s.io/v1",
    kind: "ValidatingAdmissionPolicy",
    metadata: { name: "short" },
    spec: {
      matchConstraints: { resourceRules: [WRITES] },
      validations: [{ expression: "size(object.spec.text) < 3", message: "notes are short" }],
    },
  },
  {
    apiVersion: "admissionregistration.k8s.io/v1",
    kind: "ValidatingAdmissionPolicyBinding",
    metadata: { name: "short" },
    spec: { policyName: "short", validationActions: ["Deny"] },
  },
];
/**
 * The webhook's service does not exist, so every API server that knows the configuration refuses
 * the writes in `WRITES`.
 */
const WEBHOOK = [
  {
    apiVersion: "admissionregistration.k8s.io/v1",
    kind: "ValidatingWebhookConfiguration",
    metadata: { name: "notes" },
    webhooks: [
      {
        name: "notes.example.com",
        clientConfig: { service: { namespace: "default", name: "nobody" } },
        rules: [WRITES],
        admissionReviewVersions: ["v1"],
        sideEffects: "None",
      },
    ],
  },
];

async function stopProcess(child: ChildProcess, signal: NodeJS.Signals): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return;
  const exited = once(child, "exit");
  child.kill(signal);
  await exited;
}
