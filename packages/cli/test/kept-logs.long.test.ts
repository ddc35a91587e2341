/** Logs and usage of pods that are gone, through a real node, the API server and its history. */
import { readFileSync } from "node:fs";
import { totalmem } from "node:os";
import { DEPLOYMENTS, NAMESPACES, NODES, PODS } from "@sagong/api";
import type { Node } from "@sagong/api/gen/core-v1";
import { ApiCalls, readClusterUsage } from "@sagong/client/objects";
import { loadKubeconfig, RestConnection } from "@sagong/client/rest";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { applyCommand } from "../src/objects/apply.ts";
import { deleteCommand } from "../src/objects/delete.ts";
import { logsCommand } from "../src/objects/logs.ts";
import { whyCommand } from "../src/objects/why.ts";
import {
  type CommandsInNamespace,
  namespaceFactory,
  type ObjectsCluster,
  openObjectsCluster,
} from "./objects-cluster.ts";
import { applyAsAdmin, bindingOf, logIn, type Member } from "./team-cluster.ts";

const WAIT = { timeout: 40_000, interval: 200 };
const STAY = "exec sleep 600";
let cluster: ObjectsCluster;
let newNamespace: () => Promise<CommandsInNamespace>;

beforeAll(async () => {
  cluster = await openObjectsCluster();
  newNamespace = namespaceFactory(cluster);
});
afterAll(() => cluster.close());

function specOf(script: string, more = {}): object {
  const containers = [{ name: "main", image: "none", command: ["sh", "-c", script] }];
  return { containers, terminationGracePeriodSeconds: 1, ...more };
}

function pod(script: string): object {
  return { apiVersion: "v1", kind: "Pod", metadata: { name: "web" }, spec: specOf(script) };
}

function deployment(script: string): object {
  const labels = { app: "web" };
  const template = { metadata: { labels }, spec: specOf(script) };
  const spec = { selector: { matchLabels: labels }, template };
  return { apiVersion: "apps/v1", kind: "Deployment", metadata: { name: "web" }, spec };
}

async function apply({ run }: CommandsInNamespace, object: object): Promise<void> {
  const { code, err } = await run(applyCommand, "-f -", { stdin: JSON.stringify(object) });
  expect({ code, err }).toMatchObject({ code: 0 });
}

/** Runs the pod until it has written `text`. Resolves with a revision of that time. */
async function runUntilWritten(
  space: CommandsInNamespace,
  text: string,
  rest = STAY,
): Promise<string> {
  await apply(space, pod(`echo ${text}; ${rest}`));
  const key = { namespace: space.namespace, name: "web" };
  await vi.waitFor(async () => {
    expect((await cluster.client.get(PODS, key)).status?.phase).toBe("Running");
    expect((await space.run(logsCommand, "web")).out).toBe(`${text}\n`);
  }, WAIT);
  const patch = { metadata: { labels: { written: "yes" } } };
  return (await cluster.client.patch(PODS, key, patch, { type: "merge" })).metadata.resourceVersion;
}

async function addEditor({ namespace }: CommandsInNamespace, user: string): Promise<Member> {
  await applyAsAdmin(cluster, bindingOf(namespace, user, "ClusterRole", "edit"));
  const member = await logIn(cluster, { user, namespace });
  onTestFinished(() => member.close());
  return member;
}

describe("kept logs", () => {
  it("shows the lines of a deleted pod, and never those of another pod of its name", async () => {
    const space = await newNamespace();
    const { run, namespace } = space;
    const first = await runUntilWritten(space, "first");
    await run(deleteCommand, "pod web");
    expect(await run(logsCommand, "web")).toMatchObject({
      code: 0,
      out: "first\n",
      err: expect.stringMatching(/^pod\/web was deleted \w+ ago\. These are the last lines .*\n$/),
    });
    const ordinary = `/api/v1/namespaces/${namespace}/pods/web/log`;
    expect(await (await addEditor(space, "bob")).ask(ordinary)).toMatch(/^404/);
    await runUntilWritten(space, "second");
    expect(await run(logsCommand, "web --previous")).toMatchObject({ code: 1, out: "" });
    expect(await run(logsCommand, `web --at ${first}`)).toMatchObject({
      out: "first\n",
      err: expect.stringContaining("lines that the node has kept"),
    });
    expect((await run(logsCommand, "other")).err).toContain('pods "other" not found');
    expect((await run(logsCommand, "web -f --at 1m")).err).toContain("cannot be combined");
  });

  it("ends a past log at that time", async () => {
    const space = await newNamespace();
    const { run, namespace } = space;
    const rest = "trap 'sleep 1; echo late; exit' TERM; while :; do sleep 0.2; done";
    const revision = await runUntilWritten(space, "early", rest);
    await run(deleteCommand, "pod web --grace-period=20");
    expect((await run(logsCommand, "web")).out).toMatch(/^early\n.*late\n$/s);
    expect((await run(logsCommand, `web --at ${revision} --tail=1`)).out).toBe("early\n");
    const path = `/sagong/at/${revision}/api/v1/namespaces/${namespace}/pods/web/log?untilTime=x`;
    expect(await (await addEditor(space, "eve")).ask(path)).toMatch(/^400.*RFC 3339/);
  });

  it("quotes a failed pod in why, after a rollback and at the time of the failure", async () => {
    const space = await newNamespace();
    const { run, namespace } = space;
    await apply(space, deployment("echo 'Error: no such table'; exit 3"));
    await vi.waitFor(
      async () => expect((await run(whyCommand, "deployment/web")).out).toContain("no such table"),
      WAIT,
    );
    const failing = (await cluster.client.list(PODS, { namespace })).metadata.resourceVersion;
    await apply(space, deployment(STAY));
    await vi.waitFor(async () => {
      const { status } = await cluster.client.get(DEPLOYMENTS, { namespace, name: "web" });
      expect(status).toMatchObject({ observedGeneration: 2, replicas: 1, readyReplicas: 1 });
      expect((await cluster.client.list(PODS, { namespace })).items).toHaveLength(1);
    }, WAIT);
    expect((await run(whyCommand, "deployment/web")).out).toMatch(
      /has its pod ready.*had failed before it was deleted .* exit code 3.*Error: no such table/s,
    );
    const then = await run(whyCommand, `deployment/web --at ${failing}`);
    expect(then.out).toMatch(/keeps crashing.*Error: no such table/s);
  });

  it("explains a failed job after its deletion", async () => {
    const space = await newNamespace();
    const template = {
      spec: specOf("echo 'Error: no such table'; exit 3", { restartPolicy: "Never" }),
    };
    const spec = { backoffLimit: 0, ttlSecondsAfterFinished: 0, template };
    await apply(space, { apiVersion: "batch/v1", kind: "Job", metadata: { name: "once" }, spec });
    await vi.waitFor(async () => {
      const { out } = await space.run(whyCommand, "job/once");
      expect(out).toMatch(/its last state follows.*has failed.*exit code 3.*no such table/s);
    }, WAIT);
    expect(await space.run(whyCommand, "job/never")).toMatchObject({ code: 1, out: "" });
  });

  it("gives a namespace's user its past, but not that of an earlier namespace", async () => {
    const space = await newNamespace();
    const { namespace } = space;
    const revision = await runUntilWritten(space, "private");
    const ann = await addEditor(space, "ann");
    const usage = `/sagong/usage/api/v1/namespaces/${namespace}/pods`;
    await vi.waitFor(async () => expect(await ann.ask(usage)).toContain('"memory"'), WAIT);
    expect(await ann.ask("/sagong/usage/api/v1/nodes")).toMatch(/^403/);
    await space.run(deleteCommand, "pod web");
    expect((await ann.run(logsCommand, `web -n ${namespace}`)).out).toBe("private\n");
    expect(await ann.ask(usage)).toContain('"memory"');

    await cluster.run(deleteCommand, `namespace ${namespace}`);
    await cluster.client.create(NAMESPACES, { metadata: { name: namespace } });
    await applyAsAdmin(cluster, bindingOf(namespace, "ann", "ClusterRole", "edit"));
    await vi.waitFor(async () => expect(await ann.ask(usage)).toBe('{"notes":[]}'), WAIT);
    expect(await ann.run(logsCommand, `web -n ${namespace}`)).toMatchObject({ code: 1, out: "" });
    const log = `/sagong/at/${revision}/api/v1/namespaces/${namespace}/pods/web/log`;
    expect(await ann.ask(log)).toMatch(/^403.*was another namespace/);
    expect((await space.run(logsCommand, "web")).out).toBe("private\n");
  });
});

describe("past usage", () => {
  it("adds up the machines, and names the nodes that it lacks", async () => {
    const status = {
      addresses: [{ type: "InternalIP", address: "127.0.0.1" }],
      daemonEndpoints: { kubeletEndpoint: { Port: 1 } }, // A kubelet is not asked.
      nodeInfo: {
        ...(await cluster.client.get(NODES, { name: "node-1" })).status?.nodeInfo,
        kubeletVersion: "v1.36.0",
        bootID: "other",
      },
    } as NonNullable<Node["status"]>; // The agent has set all fields of `nodeInfo`.
    await cluster.client.create(NODES, { metadata: { name: "foreign" }, status });
    const config = loadKubeconfig({
      path: cluster.kubeconfig,
      readFile: (file) => readFileSync(file, "utf8"),
    });
    const connection = new RestConnection(config);
    onTestFinished(() => connection.close());
    const calls = new ApiCalls(connection, {
      onWarning: () => {},
      signal: new AbortController().signal,
    });
    const { memory, disk, notes } = await readClusterUsage(calls);
    expect(memory?.capacity).toBe(totalmem());
    expect(disk?.used).toBeGreaterThan(0);
    expect(notes).toEqual(["The usage on node foreign is missing: a kubelet keeps no past usage."]);
  });
});
