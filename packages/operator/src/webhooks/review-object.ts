/** Answers admission requests with a controller's `validate` and `mutate` functions. */
import type { KubeObject } from "@sagong/api";
import { equalTrees, type Tree, writeJson } from "@sagong/api/codec";
import type { Controller } from "../controller/controller.ts";
import { errorWithCauses } from "../controller/error-with-causes.ts";

/** The fields of admission.k8s.io/v1 AdmissionRequest that are used here. */
export interface AdmissionRequest {
  readonly uid: string;
  readonly object: KubeObject;
  readonly oldObject?: KubeObject | null | undefined;
  readonly userInfo?: { readonly username?: string | undefined } | undefined;
}

export interface AdmissionResponse {
  readonly uid: string;
  readonly allowed: boolean;
  readonly status?: { readonly message: string; readonly code: number } | undefined;
  readonly patchType?: "JSONPatch" | undefined;
  readonly patch?: string | undefined;
}

export type Review = (
  controller: Controller,
  request: AdmissionRequest,
) => Promise<AdmissionResponse>;

/** Calls the controller's `validate`. A thrown error also refuses the object. */
export const reviewValidity: Review = async ({ options }, request) => {
  const { uid, object, oldObject, userInfo } = request;
  const about = { before: oldObject ?? undefined, user: userInfo?.username ?? "" };
  const message = await catchDenialMessage(async () => options.validate?.(object, about));
  if (message === undefined) return { uid, allowed: true };
  return { uid, allowed: false, status: { message, code: 403 } };
};

/** Calls the controller's `mutate`. */
export const reviewContent: Review = async ({ options }, { uid, object }) => {
  let changed: KubeObject | undefined;
  const message = await catchDenialMessage(async () => {
    changed = await options.mutate?.(object);
    return undefined;
  });
  if (message !== undefined) return { uid, allowed: false, status: { message, code: 500 } };
  const patch = changed ? patchBetween(object, changed) : [];
  if (patch.length === 0) return { uid, allowed: true };
  const encoded = Buffer.from(writeJson(patch)).toString("base64");
  return { uid, allowed: true, patchType: "JSONPatch", patch: encoded };
};

async function catchDenialMessage(
  ask: () => Promise<string | void | undefined>,
): Promise<string | undefined> {
  try {
    return (await ask()) ?? undefined;
  } catch (error) {
    return errorWithCauses(error);
  }
}

/**
 * Builds a patch that replaces whole fields: labels, annotations, and top-level fields except
 * metadata and status.
 */
function patchBetween(before: KubeObject, after: KubeObject): readonly object[] {
  const operations = (path: string, was: Tree, is: Tree, names: readonly string[]): object[] =>
    names
      .filter((name) => !equalTrees(was[name], is[name]))
      .map((name) =>
        is[name] === undefined
          ? { op: "remove", path: `${path}/${name}` }
          : { op: "add", path: `${path}/${name}`, value: is[name] },
      );
  const [was, is] = [before, after].map((one) => ({ ...one }) as Tree) as [Tree, Tree];
  const names = new Set([...Object.keys(was), ...Object.keys(is)]);
  const content = [...names].filter((name) => !["metadata", "status"].includes(name));
  const metadata = operations("/metadata", { ...before.metadata }, { ...after.metadata }, [
    "labels",
    "annotations",
  ]);
  return [...metadata, ...operations("", was, is, content)];
}
