/** `sagong scale`: changes the number of replicas. */
import type { KubeObject } from "@sagong/api";
import { isRecord } from "@sagong/base";
import { followObject, keyIn, formatObjectName } from "@sagong/client/objects";
import { InvalidArgumentError } from "commander";
import type { Command } from "@sagong/base/terminal";
import {
  checkSelection,
  type SelectionFlags,
  chooseObjects,
  type ChosenObject,
  forEachObject,
} from "./choose-objects.ts";
import { parseResultFormat } from "./output/output-format.ts";
import { printObjects } from "./output/print-objects.ts";
import * as common from "../session/common-options.ts";
import { dryRunSuffix, parseDryRun } from "../session/dry-run.ts";
import { CommandError, type Session, withTimeout } from "@sagong/client/session";
import { goDurationMs, parseSignedInteger, option } from "../session/kubectl-flags.ts";
import { objectCommand } from "../session/session.ts";

interface ScaleFlags extends SelectionFlags {
  readonly replicas?: number;
  readonly currentReplicas: number;
  readonly resourceVersion?: string;
  readonly timeout: number;
  readonly output?: string;
  readonly dryRun: string;
}

export const scaleCommand: Command = objectCommand<ScaleFlags>({
  name: "scale",
  writes: true,
  description: "Set the number of replicas of a deployment, replica set or stateful set.",
  usage: "(TYPE NAME | TYPE/NAME… | TYPE (-l LABELS | --all) | -f FILE) --replicas=N [flags]",
  examples: [
    "sagong scale deployment web --replicas=3",
    "sagong scale deploy/web deploy/api --replicas=0",
    "sagong scale deploy/web --current-replicas=2 --replicas=3 --timeout=1m",
  ],
  optionals: { "--dry-run": "client" },
  options: [
    option("--replicas <n>", "new number of replicas", parseReplicaCount),
    option(
      "--current-replicas <n>",
      "scale only if this is the current number of replicas; -1: always",
      parseSignedInteger,
      -1,
    ),
    common.resourceVersion,
    option(
      "--timeout <duration>",
      "maximum time to wait for the new number of replicas; 0: do not wait",
      goDurationMs,
      0,
    ),
    common.selector,
    common.objectFiles,
    common.output,
    common.dryRun,
    common.all,
    common.recursive,
  ],
  check: (words, flags) => {
    if (flags.replicas === undefined) throw new CommandError('required flag(s) "replicas" not set');
    checkSelection({ words, flags, verb: "scale" });
    parseResultFormat(flags.output);
    parseDryRun(flags.dryRun);
  },
  run: async (session, words, flags) => {
    const chosen = await chooseObjects(session, { words, flags, verb: "scale" });
    if (chosen.length === 0) throw new CommandError("no objects passed to scale");
    await forEachObject(chosen, (object) => scale(session, object, flags));
  },
});

function parseReplicaCount(text: string): number {
  const count = parseSignedInteger(text);
  if (count >= 0) return count;
  throw new InvalidArgumentError("Expected 0 or more.");
}

async function scale(session: Session, chosen: ChosenObject, flags: ScaleFlags): Promise<void> {
  const { resource, namespace, name } = chosen;
  const { replicas = 0 } = flags;
  const dryRun = parseDryRun(flags.dryRun);
  const key = keyIn(namespace, { resource, name });
  // Read the object first, so that the error for a missing object names that object.
  await session.calls.get(resource, key);
  if (!resource.subresources.includes("scale")) {
    throw new CommandError(
      `cannot scale ${formatObjectName(resource, name)}: this type does not support scaling`,
    );
  }
  const hasCondition = flags.currentReplicas >= 0 || flags.resourceVersion !== undefined;
  let scaled: KubeObject;
  if (dryRun === "client") {
    scaled = withReplicas(
      await session.calls.get(resource, { ...key, subresource: "scale" }),
      replicas,
    );
  } else if (hasCondition && dryRun === "none") {
    const current = await session.calls.get(resource, { ...key, subresource: "scale" });
    checkPreconditions(current, flags);
    // Includes the version that was read, so that the server refuses the update after a concurrent change.
    const object = withReplicas(current, replicas);
    scaled = await session.calls.update(resource, key, { object, subresource: "scale" });
  } else {
    scaled = await session.calls.patch(resource, key, {
      type: "merge",
      subresource: "scale",
      patch: { spec: { replicas } },
      dryRun: dryRun === "server",
    });
  }
  const format = parseResultFormat(flags.output);
  if (format) {
    printObjects(session.io, [{ resource, object: scaled }], { format, isSingle: true });
  } else session.io.out(`${formatObjectName(resource, name)} scaled${dryRunSuffix(dryRun)}\n`);
  if (flags.timeout > 0 && dryRun === "none") await awaitReplicas(session, chosen, flags);
}

function checkPreconditions(scaleObject: KubeObject, flags: ScaleFlags): void {
  const { currentReplicas, resourceVersion } = flags;
  const current = numberAt(scaleObject, "spec", "replicas") ?? 0;
  if (currentReplicas >= 0 && current !== currentReplicas) {
    throw new CommandError(`Expected replicas to be ${currentReplicas}, was ${current}`);
  }
  const version = scaleObject.metadata.resourceVersion;
  if (resourceVersion !== undefined && version !== resourceVersion) {
    throw new CommandError(
      `Expected resource version to be ${resourceVersion}, was ${version ?? "unknown"}`,
    );
  }
}

function withReplicas(scaleObject: KubeObject, replicas: number): KubeObject {
  const spec = "spec" in scaleObject && isRecord(scaleObject.spec) ? scaleObject.spec : {};
  // Only the number in the spec differs, so it is still a Scale.
  return { ...scaleObject, spec: { ...spec, replicas } } as KubeObject;
}

async function awaitReplicas(
  session: Session,
  { resource, namespace, name }: ChosenObject,
  { replicas = 0, timeout }: ScaleFlags,
): Promise<void> {
  const message = (): string =>
    `timed out waiting for ${formatObjectName(resource, name)} to be scaled`;
  await withTimeout(session, { ms: timeout, message }, async (signal) => {
    const key = { ...keyIn(namespace, { resource, name }), signal };
    for await (const object of followObject(session, resource, key)) {
      if (!object) throw new CommandError(`${formatObjectName(resource, name)} has been deleted`);
      const observed = numberAt(object, "status", "observedGeneration") ?? 0;
      const count = numberAt(object, "status", "replicas") ?? 0;
      if (observed >= (object.metadata.generation ?? 0) && count === replicas) return;
    }
  });
}

function numberAt(object: KubeObject, part: "spec" | "status", field: string): number | undefined {
  const fields: unknown = isRecord(object) ? object[part] : undefined;
  const value = isRecord(fields) ? fields[field] : undefined;
  return typeof value === "number" ? value : undefined;
}
