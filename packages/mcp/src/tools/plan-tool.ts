/** The tool `plan`. Only a valid plan that the agent gets in full has an id for `apply`. */
import { ifFound, type KubeObject } from "@sagong/api";
import { equalTrees } from "@sagong/api/codec";
import {
  keyOfTarget,
  type Manifest,
  manifestTarget,
  ObjectError,
  parseManifests,
} from "@sagong/client/objects";
import { throwAll } from "@sagong/client/session";
import { isComplete, losesData, planManifests } from "@sagong/insight/fork";
import * as z from "zod";
import type { AgentChanges } from "../changes/agent-changes.ts";
import {
  bindToCurrent,
  type PlannedWrite,
  recordRequest,
  writtenName,
} from "../changes/planned-write.ts";
import type { AnswerMask } from "@sagong/insight/secrets";
import { restoreHiddenValues } from "../changes/restore-hidden-values.ts";
import { defineTool, NAMESPACE, type Tool, type ToolSession } from "./tool.ts";

const MAX_MANIFESTS_LENGTH = 1_000_000;
const MAX_OBJECTS = 100;
const NOT_SHOWN =
  "This plan was cut and cannot be applied. Plan fewer objects, or ask for --max-answer-bytes.";
const LOSES_DATA =
  "This plan loses data and cannot be applied. Only the user can make this change, with sagong apply.";

/** Without `changes`, no plan gets an id. */
export function planTool(changes: AgentChanges | undefined): Tool {
  return defineTool({
    name: "plan",
    description:
      "Predicts what applying manifests would do: changed fields, pods, what breaks and what is repaired. Changes nothing. Send whole objects, as for kubectl apply. Prefer the user's files. You may also edit the result of get: a hidden value that you leave in place stays as it is.",
    access: "dry-run",
    inputSchema: z.strictObject({
      manifests: z
        .string()
        .max(MAX_MANIFESTS_LENGTH)
        .describe("YAML or JSON text; not a file name or URL"),
      namespace: NAMESPACE,
    }),
    run: async (given, { manifests, namespace }, secrets) => {
      const session = { ...given, isNamespaceGiven: false }; // The server's `-n` is only a default.
      const read = await readObjects(session, parse(manifests), { namespace, secrets });
      for (const { target, live } of read) secrets.add(target.object, live);
      const { objects, errors, predict } = await planManifests(
        session,
        read.map(({ target }) => target),
      );
      throwAll(errors);
      const outcome = await predict();
      // A large cluster's other nodes would fill the answer.
      const nodes = outcome.nodes.filter(({ before, after }) => !equalTrees(before, after));
      const result = { objects, ...outcome, nodes, isComplete: isComplete(outcome) };
      const changed = read.filter((_, at) => objects[at]?.outcome !== "unchanged");
      if (!changes || changed.length === 0) return { result };
      if (losesData(outcome)) return { result: { refusal: LOSES_DATA, ...result } };
      const writes = await Promise.all(
        read.map(async (one) =>
          bindToCurrent(session, changed.includes(one) ? await recordRequest(session, one) : one),
        ),
      );
      const planId = changes.createPlanId();
      return {
        result: { planId, ...result },
        ifCut: { refusal: NOT_SHOWN, ...result },
        onShown: () => changes.addShown(planId, { writes, shownMs: session.clock.wallMs() }),
      };
    },
  });
}

function parse(text: string): readonly Manifest[] {
  const parsed = parseManifests(text, "manifests");
  throwAll(parsed.filter((one) => one instanceof ObjectError));
  if (parsed.length === 0 || parsed.length > MAX_OBJECTS)
    throw new ObjectError(`manifests: ${parsed.length} objects, expected 1 to ${MAX_OBJECTS}`);
  return parsed.filter((one) => "object" in one);
}

async function readObjects(
  session: ToolSession,
  manifests: readonly Manifest[],
  { namespace, secrets }: { readonly namespace: string | undefined; readonly secrets: AnswerMask },
): Promise<readonly PlannedWrite[]> {
  const writes: PlannedWrite[] = [];
  for (const manifest of manifests) {
    const target = manifestTarget(manifest, session);
    if (target.name === "")
      throw new ObjectError(`manifests: ${target.place}: expected metadata.name`);
    if (namespace !== undefined && (target.namespace ?? namespace) !== namespace)
      throw new ObjectError(
        `manifests: ${target.place}: namespace "${target.namespace}", expected "${namespace}": leave out the argument namespace`,
      );
    const live = await ifFound(session.calls.get(target.resource, keyOfTarget(target)));
    const object = restoreHiddenValues(withoutServerFields(target.object), live, secrets);
    const write = { target: { ...manifest, ...target, object }, live };
    if (writes.map(writtenName).includes(writtenName(write)))
      throw new ObjectError(`manifests: ${writtenName(write)} occurs twice, expected once`);
    writes.push(write);
  }
  return writes;
}

/** The result of `get` has these fields. */
function withoutServerFields({
  status: _status,
  ...object
}: KubeObject & { readonly status?: unknown }): KubeObject {
  const {
    resourceVersion: _version,
    uid: _uid,
    generation: _generation,
    creationTimestamp: _time,
    ...metadata
  } = object.metadata;
  return { ...object, metadata };
}
