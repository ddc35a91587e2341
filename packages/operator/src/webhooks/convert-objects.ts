/** Answers the API server's requests to convert objects between the versions of a kind. Pure. */
import type { KubeObject } from "@sagong/api";
import { isTree } from "@sagong/api/codec";
import { errorText } from "@sagong/base";
import type { Controller } from "../controller/controller.js";

/** The fields of apiextensions.k8s.io/v1 ConversionResponse. */
export interface ConversionResponse {
  readonly uid: string;
  readonly convertedObjects: readonly KubeObject[];
  readonly result: { readonly status: "Success" | "Failure"; readonly message?: string };
}

/** Throws `TypeError` if the request is not a ConversionRequest. */
export function convertObjects({ kind }: Controller, request: unknown): ConversionResponse {
  if (!isTree(request)) throw new TypeError("request: expected a ConversionReview");
  const { uid, desiredAPIVersion: wanted, objects } = request;
  if (typeof uid !== "string" || typeof wanted !== "string" || !Array.isArray(objects)) {
    throw new TypeError("request: expected uid, desiredAPIVersion and objects");
  }
  try {
    const convertedObjects = objects.map(
      (object: KubeObject) => kind.conversion?.convert(object, wanted) ?? object,
    );
    return { uid, convertedObjects, result: { status: "Success" } };
  } catch (error) {
    const result = { status: "Failure", message: errorText(error) } as const;
    return { uid, convertedObjects: [], result };
  }
}
