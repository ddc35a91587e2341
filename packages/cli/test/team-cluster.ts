/** Teams in one cluster: each has a "restricted" namespace, and a user with `edit` in it. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { isApiError, NAMESPACES, NODES, PODS } from "@sagong/api";
import { realClock } from "@sagong/base/real";
import type { Command } from "@sagong/base/terminal";
import type { ObjectClient } from "@sagong/client";
import { createGrpcObjectClient } from "@sagong/client/grpc";
import { ApiCalls, discover } from "@sagong/client/objects";
import { writeKubeconfig } from "@sagong/client/pki";
import { loadKubeconfig, RestConnection } from "@sagong/client/rest";
import { startConsole } from "@sagong/console";
import { expect, vi } from "vitest";
import { applyCommand } from "../src/objects/apply.ts";
import type { ObjectsCluster, CommandResult } from "./objects-cluster.ts";

export interface Member {
  /** `objects` are the standard input. */
  run(command: Command, words: string, ...objects: readonly object[]): Promise<CommandResult>;
  /** The answer as JSON, or the status code and message of the refusal. */
  ask(path: string, body?: object): Promise<string>;
  /** The status code and body of a console call. */
  call(name: string, input: object): Promise<string>;
  readonly grpc: ObjectClient;
  close(): Promise<void>;
}

/** A node without an agent, for pods that only need to look ready. */
export const SHARED_NODE = "shared-node";

export async function addSharedNode({ client }: ObjectsCluster): Promise<void> {
  const room = { cpu: "8", memory: "8Gi", pods: "110" };
  await client.create(NODES, {
    metadata: { name: SHARED_NODE, labels: { pool: "shared" } },
    status: { allocatable: room, capacity: room, conditions: [{ type: "Ready", status: "True" }] },
  });
  await client.patch(NODES, { name: SHARED_NODE }, { spec: { taints: null } }, { type: "merge" });
}

export function toListJson(objects: readonly object[]): string {
  return JSON.stringify({ apiVersion: "v1", kind: "List", items: objects });
}

export async function applyAsAdmin(cluster: ObjectsCluster, ...objects: object[]): Promise<void> {
  expect(await cluster.run(applyCommand, "-f -", { stdin: toListJson(objects) })).toMatchObject({
    code: 0,
  });
}

export function bindingOf(namespace: string, user: string, kind: string, name: string): object {
  return {
    apiVersion: "rbac.authorization.k8s.io/v1",
    kind: "RoleBinding",
    metadata: { namespace, name: user },
    roleRef: { apiGroup: "rbac.authorization.k8s.io", kind, name },
    subjects: [{ kind: "User", name: user }],
  };
}

export async function addTeam(cluster: ObjectsCluster, name: string, user: string): Promise<void> {
  const labels = { "pod-security.kubernetes.io/enforce": "restricted" };
  await cluster.client.create(NAMESPACES, { metadata: { name, labels } });
  await applyAsAdmin(cluster, bindingOf(name, user, "ClusterRole", "edit"));
}

/** Waits for the pods of a namespace, and reports them as ready. */
export async function startPods({ client }: ObjectsCluster, namespace: string): Promise<void> {
  const pods = async () => (await client.list(PODS, { namespace })).items;
  await vi.waitFor(async () =>
    expect(await pods()).toMatchObject([{ spec: { nodeName: SHARED_NODE } }]),
  );
  const status = { phase: "Running", conditions: [{ type: "Ready", status: "True" }] };
  for (const { metadata } of await pods()) {
    const key = { namespace, name: metadata.name ?? "" };
    await client.patch(PODS, key, { status }, { type: "merge", subresource: "status" });
  }
}

/** Resolves when the user may list secrets of the namespace with `query`. */
export async function logIn(
  cluster: ObjectsCluster,
  { user, namespace, query = "" }: { user: string; namespace: string; query?: string },
): Promise<Member> {
  const { url: server, objectUrl: endpoint = "", pki } = cluster.api;
  const clock = realClock();
  const pair = await pki.clientCertificate(user, { commonName: user, organization: "teams" });
  const path = join(cluster.dir, `${user}.kubeconfig`);
  writeKubeconfig(path, { server, ca: pki.ca, user, pair });
  const config = loadKubeconfig({ path, readFile: (file) => readFileSync(file, "utf8") });
  const connection = new RestConnection(config);
  const calls = new ApiCalls(connection, {
    onWarning: () => {},
    signal: new AbortController().signal,
  });
  const session = {
    calls,
    resources: await discover(calls),
    clock,
    namespace,
    isNamespaceGiven: false,
  };
  const page = await startConsole({ clock, session, server, store: { missing: "none" }, port: 0 });
  const address = new URL(page.newAddress());
  const post = (to: string, input: object, token = ""): Promise<Response> =>
    fetch(new URL(to, address), {
      method: "POST",
      headers: { authorization: `Bearer ${token}` },
      body: JSON.stringify(input),
    });
  const signedIn = await post("/sign-in", { code: address.hash.replace("#code=", "") });
  const { token } = (await signedIn.json()) as { readonly token: string }; // The console's format.
  const grpc = createGrpcObjectClient({ endpoint, tls: { ca: pki.ca, ...pair } }, { clock });
  const member: Member = {
    run: (command, words, ...objects) => {
      const place = / -n | -A/.test(words) ? "" : ` -n ${namespace}`;
      return cluster.run(command, `${words}${place} --kubeconfig=${path}`, {
        stdin: toListJson(objects),
      });
    },
    ask: async (to, body) => {
      try {
        return JSON.stringify(await calls.json({ method: body ? "POST" : "GET", path: to, body }));
      } catch (error) {
        if (!isApiError(error)) throw error;
        return `${error.code} ${error.message}`;
      }
    },
    call: async (name, input) => {
      const answer = await post(`/call/${name}`, input, token);
      return `${answer.status} ${await answer.text()}`;
    },
    grpc,
    close: async () => {
      await Promise.all([page.close(), grpc.close()]);
      connection.close();
    },
  };
  const secrets = `/api/v1/namespaces/${namespace}/secrets${query}`;
  await vi.waitFor(async () => expect(await member.ask(secrets)).toContain("SecretList"));
  return member;
}
