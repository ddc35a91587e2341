/** `sagong explain`: describes the fields of a kind, based on the server's OpenAPI documents. */
import { apiVersionOf } from "@sagong/api";
import type { TypeDocument } from "@sagong/api/openapi";
import type { Command } from "@sagong/base/terminal";
import { ObjectError, type ResourceMap, type ServerResource } from "@sagong/client/objects";
import { CommandError } from "@sagong/client/session";
import { printJson, type ReportFlags, reportFormatOption } from "../report-format.ts";
import { option, switchOption } from "../session/kubectl-flags.ts";
import { objectCommand } from "../session/session.ts";
import { explainAsData, explainType } from "./explain/explain-type.ts";

interface ExplainFlags extends ReportFlags {
  readonly recursive: boolean;
  readonly apiVersion?: string;
}

export const explainCommand: Command = objectCommand<ExplainFlags>({
  name: "explain",
  description: "Explain a kind and its fields.",
  usage: "TYPE[.FIELD…] [flags]",
  examples: [
    "sagong explain deployment",
    "sagong explain pod.spec.containers.livenessProbe",
    "sagong explain service.spec --recursive",
  ],
  options: [
    option("--api-version <version>", "API group and version, such as apps/v1"),
    switchOption("--recursive", "list all nested fields"),
    reportFormatOption(),
  ],
  check: (words) => {
    if (words.length === 0)
      throw new CommandError("You must specify the type of resource to explain");
    if (words.length > 1) throw new CommandError("We accept only this format: explain RESOURCE");
  },
  run: async ({ calls, resources, io }, [word = ""], flags) => {
    const { resource, path } = splitResourceAndPath(resources, word);
    const kind = resourceInVersion(resources, resource, flags.apiVersion);
    const group = kind.group === "" ? `api/${kind.version}` : `apis/${apiVersionOf(kind)}`;
    // The response is the OpenAPI v3 document of the group.
    const document = (await calls.json({
      method: "GET",
      path: `/openapi/v3/${group}`,
    })) as TypeDocument;
    const target = { kind, path, isRecursive: flags.recursive };
    if (flags.output === "json") printJson(io, explainAsData(document, target));
    else io.out(explainType(document, target));
  },
});

/**
 * Splits a word into resource and field path. In `deployments.apps.spec` a group precedes the
 * fields. In `pod.spec` there is no group.
 */
function splitResourceAndPath(
  resources: ResourceMap,
  word: string,
): { readonly resource: ServerResource; readonly path: readonly string[] } {
  const parts = word.split(".").filter((part) => part !== "");
  const [type = "", ...path] = parts;
  const plain = resources.find(type);
  for (let end = parts.length; end > 1; end--) {
    const qualified = find(resources, parts.slice(0, end).join("."));
    if (qualified) return { resource: qualified, path: parts.slice(end) };
  }
  return { resource: plain, path };
}

function find(resources: ResourceMap, word: string): ServerResource | undefined {
  try {
    return resources.find(word);
  } catch (error) {
    if (error instanceof ObjectError) return undefined;
    throw error;
  }
}

function resourceInVersion(
  resources: ResourceMap,
  resource: ServerResource,
  apiVersion: string | undefined,
): ServerResource {
  if (apiVersion === undefined) return resource;
  const found = resources.byKind(apiVersion, resource.kind);
  if (found) return found;
  throw new CommandError(
    `couldn't find resource for "${apiVersion}, Resource=${resource.resource}"`,
  );
}
