/** Validates and converts an object that a webhook or policy has changed. */
import { badRequest, invalid, type KubeObject } from "@sagong/api";
import { type KindDefinition, readObject } from "@sagong/api/kinds";
import { timeText } from "@sagong/api/meta";
import { applyDefaults, fromStored, toStored } from "../../storage/stored-form.ts";
import type { AdmissionReader, AdmissionRequest } from "../admission.ts";
import { convertToVersion } from "./convert-to-version.ts";
import { findSubresource } from "./subresource.ts";

export interface MutatedObject {
  /** Version of the changed object. */
  readonly view: KindDefinition;
  /** The changed object, not validated yet. */
  readonly tree: unknown;
}

/**
 * Resolves with the object in its stored form, with defaults. Rejects with `ApiError` if the object
 * is invalid or its identity has changed.
 */
export async function finishMutation(
  request: AdmissionRequest,
  { view, tree }: MutatedObject,
  { schema, clock }: AdmissionReader,
): Promise<KubeObject> {
  const { object: current, before, context, sent } = request;
  const part = findSubresource(view, context.subresource);
  const expected = part ?? view;
  const given = readObject(
    { tree, errors: [] },
    { schema, expected, fieldValidation: "Ignore" },
  ).object;
  checkIdentity(request, given);
  if (sent) return given;
  const isView = part?.access.type === "part" && part.kind !== view.kind;
  const whole =
    isView && part.access.type === "part"
      ? part.access.write(fromStored(view, current), given, { nowText: timeText(clock.wallMs()) })
      : given;
  const taken = applyDefaults(schema, view, toStored(schema, view, whole, before), before);
  const [converted = taken] = await convertToVersion([taken], { from: view, into: request.kind });
  return converted;
}

/** Throws if a change has altered the object's name or namespace. */
function checkIdentity({ kind, object, operation }: AdmissionRequest, given: KubeObject): void {
  const { name = "", namespace } = object.metadata;
  if ((given.metadata.namespace ?? "") !== (namespace ?? ""))
    throw badRequest(
      "the namespace of the provided object does not match the namespace sent on the request",
    );
  if (operation === "create" || given.metadata.name === name) return;
  const message = `Invalid value: ${JSON.stringify(given.metadata.name ?? "")}: field is immutable`;
  throw invalid(kind, name, [{ reason: "FieldValueInvalid", field: "metadata.name", message }]);
}
