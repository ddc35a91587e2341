/**
 * Rewrites the error for a refused patch into the error that creating the object would give. The
 * server's own message shows the patch, which the user did not write. It names neither the object
 * nor the file. Pure.
 */
import { ApiError, isApiError } from "@sagong/api";
import type { ManifestTarget } from "./manifest-target.ts";

export interface PatchedManifest extends Pick<ManifestTarget, "name" | "source"> {
  readonly resource: Pick<ManifestTarget["resource"], "kind" | "version">;
}

/** Returns the error to show. Only errors for refused patches are rewritten. */
export function explainRejectedPatch(error: unknown, manifest: PatchedManifest): unknown {
  const fault = patchRejectionReason(error, manifest);
  if (fault === undefined) return error;
  return new ApiError("Invalid", `error when patching "${manifest.source}": ${fault}`);
}

/**
 * The server's reason for refusing a patch, reworded for the manifest. Undefined for other errors.
 */
export function patchRejectionReason(
  error: unknown,
  { resource: { kind, version }, name }: Omit<PatchedManifest, "source">,
): string | undefined {
  if (!isApiError(error, "Invalid") || error.details?.kind) return undefined;
  // Ignores the extra cause in which a transaction reports the request index.
  const causes = error.details?.causes?.filter(({ field = "" }) => !field.startsWith("requests["));
  const [cause, ...others] = causes ?? [];
  if (cause?.field !== "patch" || others.length > 0) return undefined;
  const why = REFUSED_PATCH.exec(cause.message ?? "")?.groups?.["why"];
  if (why === undefined) return undefined;
  return `${kind} "${name}" in version "${version}" cannot be handled as a ${kind}: ${why}`;
}

/** Server message for an invalid patch. The patch is a quoted string with escaped quotes. */
const REFUSED_PATCH = /^Invalid value: "(?:[^"\\]|\\.)*": (?<why>.+)$/s;
