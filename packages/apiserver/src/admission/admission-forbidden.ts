import { type ApiError, forbidden } from "@sagong/api";
import type { AdmissionRequest } from "./admission.ts";

/**
 * Creates admission's standard Forbidden error. An object without a name is identified by its
 * generateName.
 */
export function admissionForbidden({ kind, object }: AdmissionRequest, why: string): ApiError {
  const { name, generateName = "" } = object.metadata;
  return forbidden(why, { resource: kind, name: name || generateName });
}
