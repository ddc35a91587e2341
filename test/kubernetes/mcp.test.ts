/**
 * `sagong mcp` with the official SDK's client. The agent and the test sign in as the same user. A proxy
 * before the API server lets a colleague write between the agent's check and its write.
 */
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { request as httpsRequest } from "node:https";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { CONFIG_MAPS, DEPLOYMENTS, SECRETS } from "@sagong/api";
import { ApiCalls } from "@sagong/client/objects";
import { findKubeconfig, RestConnection } from "@sagong/client/rest";
import { startCluster } from "@sagong/orchestrator/testing";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { type Agent, connectAgent } from "../support/mcp-agent.ts";
import { hasOriginalCluster, startOriginalCluster } from "../support/original-cluster.ts";
import { REPEATS_ALL } from "../support/repetitions.ts";
import { SAGONG } from "../support/sagong-program.ts";
import { run } from "../support/tools.ts";
import { retryUntil } from "../support/until.ts";

const SERVERS = REPEATS_ALL && hasOriginalCluster() ? ["Sagong", "kube-apiserver"] : ["Sagong"];
const LIMIT_BYTES = 12_000;
/** Every credential of this file has this word. */
const CANARY = "canary";
const PASSWORD = `${CANARY}-in-a-vault`;
const LEAK = new RegExp(`${CANARY}|${btoa(CANARY)}`);

const keyOf = (name: string) => ({ namespace: "default", name });
const configMap = (name: string, data: Record<string, string>) => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: keyOf(name),
  data,
});
const kubeconfigText = (server: string, token = ""): string => `current-context: c
contexts: [{ name: c, context: { cluster: c, user: u } }]
clusters: [{ name: c, cluster: { server: "${server}" } }]
users: [{ name: u, user: { token: "${token}" } }]`;

function deployment(name: string, script: string, envFrom: readonly object[]) {
  const env = [{ name: "API_TOKEN", value: `${CANARY}-in-a-variable` }];
  const containers = [{ name, image: "busybox", command: ["sh", "-c", script], env, envFrom }];
  const template = {
    metadata: { labels: { name } },
    spec: { containers, terminationGracePeriodSeconds: 1 },
  };
  const spec = { selector: { matchLabels: { name } }, strategy: { type: "Recreate" }, template };
  return { apiVersion: "apps/v1", kind: "Deployment", metadata: keyOf(name), spec };
}

describe.each(SERVERS)("sagong mcp on %s", (server) => {
  const isSagong = server === "Sagong";
  const cleanups: (() => unknown)[] = [];
  let kubeconfig: string;
  let calls: ApiCalls;
  let agent: Agent;
  let beforeWrite: (() => Promise<unknown>) | undefined;

  beforeAll(async () => {
    const cluster = isSagong ? await startCluster() : await startOriginalCluster({ nodes: 1 });
    cleanups.push(() => cluster.stop());
    kubeconfig = cluster.kubeconfig;
    const config = findKubeconfig({ kubeconfig, context: undefined, env: {} });
    const connection = new RestConnection(config);
    calls = new ApiCalls(connection, { onWarning: () => {}, signal: new AbortController().signal });
    const tls = { ca: config.caData, cert: config.certData, key: config.keyData };
    const proxy = createServer((request, response) => {
      const { method, url, headers } = request;
      const isWrite = isSagong ? url === "/sagong/transaction" : url?.includes("sagong-mcp");
      const colleague = isWrite ? beforeWrite?.() : undefined;
      if (isWrite) beforeWrite = undefined;
      void Promise.resolve(colleague).then(() =>
        request.pipe(
          httpsRequest(config.server + url, { method, headers, ...tls }, (answer) =>
            answer.pipe(response.writeHead(answer.statusCode ?? 500, answer.headers)),
          ),
        ),
      );
    });
    await once(proxy.listen(0, "127.0.0.1"), "listening");
    const folder = mkdtempSync(`${tmpdir()}/sagong-mcp-`);
    cleanups.push(
      () => connection.close(),
      () => proxy.close(),
      () => rmSync(folder, { recursive: true }),
    );
    const { port } = proxy.address() as AddressInfo;
    writeFileSync(`${folder}/config`, kubeconfigText(`http://127.0.0.1:${port}`));
    agent = await connectAgent([
      `--kubeconfig=${folder}/config`,
      "--allow-changes",
      `--max-answer-bytes=${LIMIT_BYTES}`,
    ]);
    cleanups.push(agent.close);
  });
  afterAll(async () => {
    for (const cleanup of cleanups.toReversed()) await cleanup();
  });

  const manifestsOf = (...objects: readonly unknown[]) => ({
    manifests: objects.map((one) => JSON.stringify(one)).join("\n---\n"),
  });
  const plan = async (...objects: readonly unknown[]) => ({
    planId: (await agent.call("plan", manifestsOf(...objects)))["planId"],
  });
  const apply = async (...objects: readonly unknown[]) => {
    const id = await plan(...objects);
    await agent.call("apply", id);
    return id;
  };
  const create = (name: string) => calls.create(CONFIG_MAPS, configMap(name, { a: "1" }));
  const edit = (name: string, data: object) =>
    calls.patch(CONFIG_MAPS, keyOf(name), { type: "merge", patch: { data } });
  const remove = (name: string) => calls.delete(CONFIG_MAPS, keyOf(name), {});
  const waitFor = (tool: string, input: Record<string, unknown>, text: RegExp) =>
    retryUntil(`${tool} says ${text}`, 60_000, async () =>
      expect(await agent.text(tool, input)).toMatch(text),
    );

  it("finds, plans, applies and undoes a repair", async () => {
    const web = { type: "deployment", name: "web" };
    await create("settings");
    await calls.create(
      DEPLOYMENTS,
      deployment("web", "exec sleep 600", [{ configMapRef: { name: "setings" } }]),
    );
    await waitFor("status", {}, /"state":"failing".*configmap\/setings/);
    await waitFor("why", web, /"missing":"configmap\/setings"/);
    const { object } = await agent.call("get", web);
    const { planId, ...shown } = await agent.call("plan", {
      manifests: JSON.stringify(object).replace("setings", "settings"),
    });
    expect(shown).toMatchObject({
      objects: [{ changes: [{ field: "spec.template.spec.containers[web].envFrom" }] }],
      workloads: [{ ready: { before: 0, after: 1 } }],
    });
    // A new status does not outdate the plan.
    beforeWrite = () =>
      calls.patch(DEPLOYMENTS, keyOf("web"), {
        type: "merge",
        subresource: "status",
        patch: { status: { collisionCount: 1 } },
      });
    expect(await agent.call("apply", { planId })).toMatchObject({ canUndo: isSagong });
    await expect(agent.call("apply", { planId })).rejects.toThrow("unused");
    await waitFor("why", web, /"about":"deployment\/web","isWell":true/);
    expect(JSON.stringify(await calls.get(DEPLOYMENTS, keyOf("web")))).not.toContain("***");
    expect(await agent.text("history", web)).toContain("envFrom");
    expect(await agent.text("undo", { planId })).toContain(
      isSagong ? '"action":"revert"' : "on Sagong's API server",
    );
    if (isSagong) await waitFor("why", web, /"missing":"configmap\/setings"/);
  });

  describe.each(["before", "during"])("when a colleague writes %s apply", (moment) => {
    it.each([
      ["changed", (name: string) => edit(name, { b: "1" })],
      ["deleted", remove],
      ["replaced", (name: string) => remove(name).then(() => create(name))],
      ["created", create],
    ])("refuses a plan whose object was %s", async (what, interfere) => {
      const name = `${what}-${moment}`;
      if (what !== "created") await create(name);
      const id = await plan(configMap(`${name}-first`, {}), configMap(name, { a: "stale" }));
      if (moment === "before") await interfere(name);
      else beforeWrite = () => interfere(name);
      const isPartial = !isSagong && moment === "during";
      await expect(agent.call("apply", id)).rejects.toThrow(
        isPartial ? `only configmap/${name}-first` : "nothing was applied: ",
      );
      const stored = JSON.stringify(await calls.list(CONFIG_MAPS, { namespace: "default" }));
      expect(stored).not.toContain("stale");
      expect(stored.includes(`${name}-first`)).toBe(isPartial);
    });
  });

  it("lets the server refuse a write that a colleague has overtaken", async () => {
    await create("overtaken");
    const id = await plan(configMap("overtaken", { a: "stale" }));
    beforeWrite = () => edit("overtaken", { b: "1" });
    await expect(agent.call("apply", id)).rejects.toThrow("was changed since the plan");
  });

  it.runIf(isSagong)("undoes only its own fields, and overwrites no later change", async () => {
    await create("shared");
    const first = await apply(configMap("shared", { a: "2" }), configMap("own", { a: "1" }));
    const second = await apply(configMap("own", { a: "2" }));
    await edit("shared", { a: "3", b: "kept" });
    await agent.call("undo", second);
    await expect(agent.call("undo", first)).rejects.toThrow("later changes of configmap/shared:");
    await edit("shared", { a: "2" });
    await agent.call("undo", first);
    expect(await calls.get(CONFIG_MAPS, keyOf("shared"))).toMatchObject({
      data: { a: "1", b: "kept" },
    });
    await expect(calls.get(CONFIG_MAPS, keyOf("own"))).rejects.toThrow("not found");
    await expect(agent.call("undo", first)).rejects.toThrow("has not undone");
  });

  it("shows no credential in objects, changes, logs or errors", async () => {
    const secret = (fields: object) => ({
      apiVersion: "v1",
      kind: "Secret",
      metadata: keyOf("login"),
      ...fields,
    });
    const access = (version: string) => ({
      CONFIG: kubeconfigText("https://other", `${"x".repeat(40)}.${CANARY}.${version}`),
    });
    const sources = [{ secretRef: { name: "login" } }, { configMapRef: { name: "access" } }];
    const script =
      'echo "$CONFIG"; echo "error: refused $WORD $API_TOKEN" | tee /dev/stderr; exit 1';
    await apply(
      secret({ stringData: { WORD: PASSWORD } }),
      configMap("access", access("1")),
      deployment("leaky", script, sources),
    );
    await edit("access", access("2"));
    const leaky = { type: "deployment", name: "leaky" };
    await waitFor("logs", leaky, /"untrustedLogLines":.*error: refused \*\*\*\S+ \*\*\*/);
    await waitFor("why", leaky, /error: refused/);
    const added = await apply(secret({ data: { WORD: "***", MORE: btoa(`${CANARY}-added`) } }));
    expect(await calls.get(SECRETS, keyOf("login"))).toMatchObject({
      data: { WORD: btoa(PASSWORD) },
    });
    const answers = [
      await agent.call("status"),
      await agent.call("history"),
      await agent.call("logs", leaky),
      await agent.call("get", { type: "events" }),
    ];
    for (const object of [
      leaky,
      { type: "secret", name: "login" },
      { type: "cm", name: "access" },
    ]) {
      for (const tool of ["get", "history", "why"]) answers.push(await agent.call(tool, object));
      answers.push(await agent.call("get", { type: object.type }));
    }
    answers.push(
      await agent.call(
        "plan",
        manifestsOf(secret({ stringData: { WORD: CANARY } }), configMap("access", access("3"))),
      ),
    );
    for (const answer of answers) expect(JSON.stringify(answer)).not.toMatch(LEAK);
    for (const fields of [{ unknown: 1 }, { data: { MORE: `${CANARY}!` } }, { type: "other" }]) {
      const error = await agent.text("plan", manifestsOf(secret(fields)));
      expect(error).toContain('"error"');
      expect(error).not.toMatch(LEAK);
    }
    expect(await agent.text("undo", added)).not.toMatch(LEAK);
  });

  it("gives no id to a plan that was cut", async () => {
    await create("long");
    const text = await agent.text(
      "plan",
      manifestsOf(configMap("long", { a: "한\u202e\u009b ".repeat(LIMIT_BYTES) })),
    );
    expect(Buffer.byteLength(text)).toBeLessThanOrEqual(LIMIT_BYTES);
    expect(JSON.parse(text)).toMatchObject({ cut: { places: 1 }, refusal: expect.any(String) });
    expect(text).not.toContain("planId");
  });

  it("refuses file names and bad arguments", async () => {
    await expect(agent.call("plan", { manifests: kubeconfig })).rejects.toThrow(
      "expected an object with apiVersion",
    );
    await expect(agent.call("plan", { manifests: "" })).rejects.toThrow("expected 1 to 100");
    await expect(plan(configMap("a", {}), configMap("a", {}))).rejects.toThrow("twice");
    await expect(agent.call("get", { type: "secret", name: "" })).rejects.toThrow("name");
    await expect(agent.call("status", { context: "other" })).rejects.toThrow("context");
  });

  it("only reads without --allow-changes", async () => {
    const reader = await connectAgent(["--kubeconfig", kubeconfig]);
    onTestFinished(reader.close);
    const { tools } = await reader.client.listTools();
    expect(tools.map(({ name }) => name)).toEqual([
      "status",
      "why",
      "history",
      "get",
      "logs",
      "plan",
    ]);
    expect(await reader.call("plan", manifestsOf(configMap("new", {})))).not.toHaveProperty(
      "planId",
    );
    await expect(reader.call("apply", { planId: "1" })).rejects.toThrow("not found");
  });

  it("ends with its input", async () => {
    const outcome = await run(process.execPath, [SAGONG, "mcp", "--kubeconfig", kubeconfig], {
      input: "no JSON\n",
    });
    expect(outcome).toMatchObject({ code: 0, stdout: "" });
  });
});
