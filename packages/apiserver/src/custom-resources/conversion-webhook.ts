/**
 * Converts objects through a webhook. The webhook gets a ConversionReview and returns the objects
 * in the wanted version. Within the metadata, the webhook may change only labels and annotations.
 */
import { ApiError, type KubeObject } from "@sagong/api";
import { type Tree, writeJson } from "@sagong/api/codec";
import type { CustomResourceDefinition, WebhookConversion } from "@sagong/api/gen/apiextensions-v1";
import { FieldErrors, validateAnnotations, validateLabels } from "@sagong/api/validation";
import { errorText, isRecord } from "@sagong/base";
import type { WebhookClient } from "../webhook/webhook-client.ts";
import type { Convert } from "./version-conversion.ts";

export interface ConversionWebhookDependencies {
  readonly webhooks: Pick<WebhookClient, "ask">;
  /** Returns a random RFC 9562 UUID. */
  readonly newUid: () => string;
}

/** kube-apiserver's timeout for webhooks without their own setting. */
const TIMEOUT_MS = 30_000;
/**
 * Maximum number of objects per request. A resource may have any number of objects, and the webhook
 * must hold a whole request in memory.
 */
const MAX_OBJECTS = 500;
const GROUP = "apiextensions.k8s.io";
const REVIEW_VERSIONS = ["v1", "v1beta1"];

export function convertByWebhook(
  { spec }: CustomResourceDefinition,
  webhook: WebhookConversion,
  dependencies: ConversionWebhookDependencies,
): Convert {
  return async (objects, apiVersion) => {
    const converted: KubeObject[] = [];
    for (let i = 0; i < objects.length; i += MAX_OBJECTS) {
      const some = objects.slice(i, i + MAX_OBJECTS);
      try {
        converted.push(
          ...(await sendConversionReview(webhook, { objects: some, apiVersion }, dependencies)),
        );
      } catch (error) {
        const from = `${some[0]?.apiVersion}, Kind=${spec.names.kind}`;
        throw new ApiError("Unknown", `conversion webhook for ${from} failed: ${errorText(error)}`);
      }
    }
    return converted;
  };
}

interface ConversionRequest {
  readonly objects: readonly KubeObject[];
  readonly apiVersion: string;
}

async function sendConversionReview(
  { clientConfig = {}, conversionReviewVersions }: WebhookConversion,
  { objects, apiVersion }: ConversionRequest,
  { webhooks, newUid }: ConversionWebhookDependencies,
): Promise<readonly KubeObject[]> {
  const version = conversionReviewVersions.find((one) => REVIEW_VERSIONS.includes(one)) ?? "v1";
  const type = { apiVersion: `${GROUP}/${version}`, kind: "ConversionReview" };
  const uid = newUid();
  const answer = await webhooks.ask({
    client: clientConfig,
    body: { ...type, request: { uid, desiredAPIVersion: apiVersion, objects } },
    timeoutMs: TIMEOUT_MS,
  });
  const converted = convertedObjectsOf(answer, version === "v1" ? { ...type, uid } : undefined);
  if (converted.length !== objects.length)
    throw new Error(`returned ${converted.length} objects, expected ${objects.length}`);
  return objects.map((object, i) =>
    validateConvertedObject(converted[i], object, { apiVersion, i }),
  );
}

/**
 * The converted objects in a response. Responses in v1beta1 may lack the uid, kind and apiVersion
 * of the request.
 */
function convertedObjectsOf(
  answer: unknown,
  expected:
    | { readonly apiVersion: string; readonly kind: string; readonly uid: string }
    | undefined,
): readonly unknown[] {
  const review = isRecord(answer) ? answer : {};
  const typeOf = ({ apiVersion, kind }: Tree): string =>
    `${String(apiVersion)}, Kind=${String(kind)}`;
  if (expected && typeOf(review) !== typeOf({ ...expected }))
    throw new Error(
      `expected webhook response of ${typeOf({ ...expected })}, got ${typeOf(review)}`,
    );
  const { response } = review;
  if (!isRecord(response)) throw new Error("no response provided");
  const { uid = "", result, convertedObjects } = response;
  if (expected && uid !== expected.uid) {
    const [wanted, got] = [expected.uid, uid].map((one) => JSON.stringify(one));
    throw new Error(`expected response.uid=${wanted}, got ${got}`);
  }
  const { status = "", message } = isRecord(result) ? result : {};
  if (status !== "Success") {
    const why = `response.result.status was '${String(status)}', not 'Success'`;
    throw new Error(typeof message === "string" && message !== "" ? message : why);
  }
  return Array.isArray(convertedObjects) ? convertedObjects : [];
}

/** Validates a converted object, and restores its metadata. */
function validateConvertedObject(
  converted: unknown,
  before: KubeObject,
  { apiVersion, i }: { readonly apiVersion: string; readonly i: number },
): KubeObject {
  const refused = (why: string): Error =>
    new Error(`returned invalid converted object at index ${i}: ${why}`);
  if (!isRecord(converted)) throw refused("expected an object");
  if (converted["apiVersion"] !== apiVersion) {
    const got = String(converted["apiVersion"]);
    throw refused(`invalid groupVersion (expected ${apiVersion}, received ${got})`);
  }
  if (converted["kind"] !== before.kind)
    throw refused(`invalid kind (expected ${before.kind}, received ${String(converted["kind"])})`);
  const { metadata } = converted;
  if (!isRecord(metadata)) throw refused("missing metadata in converted object");
  for (const [field, name] of [
    ["name", "name"],
    ["namespace", "namespace"],
    ["uid", "UID"],
  ] as const) {
    const [was, is] = [before.metadata[field] ?? "", metadata[field] ?? ""];
    if (was !== is) throw refused(`must have the same ${name}: ${was} != ${textOf(is)}`);
  }
  const labels = requireStringMap(metadata, "labels", refused);
  const annotations = requireStringMap(metadata, "annotations", refused);
  const errors = new FieldErrors();
  validateLabels(labels, "metadata.labels", errors);
  validateAnnotations(annotations, "metadata.annotations", errors);
  const [error] = errors.causes;
  if (error) throw refused(`${error.field}: ${error.message}`);
  const { labels: _labels, annotations: _annotations, ...kept } = before.metadata;
  return {
    ...converted,
    metadata: { ...kept, ...(labels ? { labels } : {}), ...(annotations ? { annotations } : {}) },
  };
}

function textOf(value: unknown): string {
  return typeof value === "string" ? value : writeJson(value);
}

function requireStringMap(
  metadata: Tree,
  field: "annotations" | "labels",
  refused: (why: string) => Error,
): Readonly<Record<string, string>> | undefined {
  const texts = metadata[field];
  if (texts === undefined || texts === null) return undefined;
  if (!isRecord(texts)) throw refused(`invalid metadata.${field} in converted object`);
  for (const [key, value] of Object.entries(texts)) {
    if (typeof value === "string") continue;
    throw refused(`metadata.${field}[${key}] must be a string, but is ${typeof value}`);
  }
  return texts as Readonly<Record<string, string>>; // All values were checked.
}
