/** Records the tools of `sagong mcp`: their arguments, and the fields of their answers. */
import type { LocalCluster } from "../../support/local-cluster.ts";
import { type Agent, connectAgent } from "../../support/mcp-agent.ts";
import { type Fact, jsonFacts } from "./facts.ts";
import type { Version } from "./versions.ts";

const MANIFEST = "{apiVersion: v1, kind: ConfigMap, metadata: {name: kept}, data: {value: agent}}";

/** Uses the objects that `exitFacts()` has left in the cluster. */
export async function mcpFacts(version: Version, cluster: LocalCluster): Promise<readonly Fact[]> {
  const agent = await connectAgent(["--allow-changes", `--kubeconfig=${cluster.kubeconfig}`], {
    command: [process.execPath, version.program],
    cwd: process.cwd(),
    env: {},
    isGroup: false,
  });
  try {
    return [...(await argumentFacts(agent)), ...(await answerFacts(agent))];
  } finally {
    await agent.close();
  }
}

async function argumentFacts({ client }: Agent): Promise<readonly Fact[]> {
  const facts: Fact[] = [];
  for (const { name, inputSchema, annotations } of (await client.listTools()).tools) {
    facts.push([`mcp ${name}`, annotations?.readOnlyHint ? "reads" : "writes"]);
    for (const [argument, schema] of Object.entries(inputSchema.properties ?? {})) {
      const subject = `mcp ${name} argument ${argument}`;
      const { type, default: byDefault } = schema as { type: string; default?: unknown };
      facts.push([subject, type]);
      if (!inputSchema.required?.includes(argument)) facts.push([`${subject} use`, "optional"]);
      if (byDefault !== undefined) facts.push([`${subject} default`, JSON.stringify(byDefault)]);
    }
  }
  return facts;
}

/** Calls each tool, so a new required argument fails, too. */
async function answerFacts(agent: Agent): Promise<readonly Fact[]> {
  const facts: Fact[] = [];
  const call: Agent["call"] = async (name, input = {}) => {
    const answer = await agent.call(name, input);
    facts.push(...jsonFacts(`mcp ${name}(${Object.keys(input).join()})`, JSON.stringify(answer)));
    return answer;
  };
  await call("status", { namespace: "default" });
  await call("why", { type: "pod", name: "web" });
  await call("logs", { name: "web" });
  await call("get", { type: "configmap" });
  await call("get", { type: "configmap", name: "kept" });
  await call("history", { type: "configmap", name: "kept" });
  const { planId } = await call("plan", { manifests: MANIFEST });
  await call("apply", { planId });
  await call("undo", { planId });
  return facts;
}
