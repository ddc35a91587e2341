/**
 * Asks a real kube-apiserver to compile and evaluate CEL rules. The server evaluates a custom
 * resource definition's rules against the field defaults, so a dry run of the definition is enough.
 */
import { once } from "node:events";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import type { IncomingMessage } from "node:http";
import { request } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { hasCode } from "@sagong/base";
import { EtcdProcess } from "../support/etcd-process.ts";
import { KubeApiServer } from "../../scripts/verify/compare/kube-apiserver.mjs";
import { repositoryRoot } from "../support/repository-root.ts";
import { findTool } from "../support/tools.ts";

interface Status {
  readonly message?: string;
  readonly details?: {
    readonly causes?: readonly { readonly field: string; readonly message: string }[];
  };
}

const RULES_PER_REQUEST = 40;
const BINARY = join(repositoryRoot(), ".tools/kube-apiserver");

/** Returns the error of each rule, or "" if it holds. Rules that were not judged are missing. */
export async function evaluateRulesOnServer(
  rules: readonly string[],
): Promise<ReadonlyMap<string, string>> {
  const verdicts = new Map<string, string>();
  const program = findTool("etcd");
  if (!existsSync(BINARY)) console.log("skipped: the comparison needs kube-apiserver");
  if (!program || !existsSync(BINARY)) return verdicts;
  const folder = mkdtempSync(join(tmpdir(), "sagong-fuzz-"));
  const [etcd, server] = [new EtcdProcess(), new KubeApiServer(folder)];
  try {
    await etcd.start(program);
    await server.start({ binary: BINARY, endpoints: [`http://${etcd.endpoint}`] });
    for (let at = 0; at < rules.length; at += RULES_PER_REQUEST) {
      // The server evaluates rules only if all of them compile, so the refused rules are removed.
      for (let rest = rules.slice(at, at + RULES_PER_REQUEST); rest.length > 0;) {
        const errors = await errorsOf(server, rest).catch(ignoreConnectionClosed);
        if (!errors) break;
        for (const rule of errors.size > 0 ? errors.keys() : rest)
          verdicts.set(rule, errors.get(rule) ?? "");
        rest = rest.filter((rule) => !verdicts.has(rule));
      }
    }
    return verdicts;
  } finally {
    await server.stop();
    await etcd.stop("SIGKILL");
    rmSync(folder, { recursive: true });
  }
}

/** kube-apiserver closes the connection if a rule makes it panic. Those rules stay without a verdict. */
function ignoreConnectionClosed(error: unknown): undefined {
  if (!hasCode(error, "ECONNRESET")) throw error;
  return undefined;
}

/** Returns undefined if the definition is refused for a reason unrelated to any rule. */
async function errorsOf(
  server: KubeApiServer,
  rules: readonly string[],
): Promise<Map<string, string> | undefined> {
  const field = (rule: string): object => ({
    type: "integer",
    default: 0,
    "x-kubernetes-validations": [{ rule, message: "does not hold" }],
  });
  const properties = Object.fromEntries(rules.map((rule, index) => [`rule${index}`, field(rule)]));
  const version = {
    name: "v1",
    served: true,
    storage: true,
    schema: { openAPIV3Schema: { type: "object", properties } },
  };
  const spec = {
    group: "example.com",
    scope: "Cluster",
    names: { plural: "rules", kind: "Rule" },
    versions: [version],
  };
  const url = `${server.url}/apis/apiextensions.k8s.io/v1/customresourcedefinitions?dryRun=All`;
  const headers = { ...server.headers, "content-type": "application/json" };
  const sent = request(url, { ...server.options, headers, method: "POST" });
  sent.end(JSON.stringify({ metadata: { name: "rules.example.com" }, spec }));
  const [response] = (await once(sent, "response")) as [IncomingMessage]; // Node's event.
  const status = (await json(response)) as Status; // Or the definition, which has no causes.
  const errors = new Map<string, string>();
  for (const { field: path, message } of status.details?.causes ?? []) {
    const rule = rules[Number(/\[rule(\d+)\]/.exec(path)?.[1])];
    if (rule !== undefined) errors.set(rule, message);
  }
  return errors.size > 0 || response.statusCode === 201 ? errors : undefined;
}
