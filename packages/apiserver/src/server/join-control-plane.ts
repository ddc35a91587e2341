/**
 * Sends the cluster's keys to a machine that joins the control plane. This requires a bootstrap
 * token for that purpose. The response is encrypted for this machine, and the keys are never
 * written to the store.
 */
import { ApiError, badRequest, forbidden, methodNotAllowed, type User } from "@sagong/api";
import { errorText, limitJsonDepth } from "@sagong/base";
import { sealBox, type SealedBox, type SharedKeys } from "@sagong/client/pki";
import type { HttpRequest, HttpResponse } from "@sagong/rpc";
import { JOINING_CONTROL_PLANES } from "../authorization/defaults/bootstrap-token-roles.ts";
import { sendText } from "./http-exchange.ts";
import { OWN_PATHS } from "./own-paths.ts";
import { readRequestBody } from "./read-body.ts";

export const KEYS_PATH: string = OWN_PATHS.join;

/** The decrypted content, as JSON. */
export interface ControlPlaneSecrets {
  readonly keys: SharedKeys;
  /** Client URLs of the store members. */
  readonly storeEndpoints: readonly string[];
  /** The `--apiserver-arg` flags of the machine that answers. */
  readonly apiServerArgs?: readonly string[] | undefined;
}

export interface KeySharing {
  readonly secrets: () => Promise<ControlPlaneSecrets>;
}

/** Rejects with `ApiError` if the user has no control-plane bootstrap token. */
export async function joinControlPlane(
  sharing: KeySharing | undefined,
  {
    request,
    response,
    user,
  }: { readonly request: HttpRequest; readonly response: HttpResponse; readonly user: User },
): Promise<void> {
  if (request.method !== "POST") throw methodNotAllowed();
  if (!sharing) {
    throw new ApiError(
      "NotImplemented",
      "its control plane runs on one machine only; to add machines, create the cluster with `sagong init`",
    );
  }
  if (!user.groups.includes(JOINING_CONTROL_PLANES)) {
    throw forbidden(
      `${JSON.stringify(user.name)} may add a node, but not a machine of the control plane: expected a token of \`sagong token create --control-plane\``,
    );
  }
  const body = await readRequestBody(request);
  const content = JSON.stringify(await sharing.secrets());
  let letter: SealedBox;
  try {
    // Invalid keys are refused by `sealBox`.
    const { publicKey } = JSON.parse(limitJsonDepth(body.toString("utf8"))) as {
      readonly publicKey: string;
    };
    letter = sealBox(content, publicKey);
  } catch (error) {
    throw badRequest(`publicKey: expected one for X25519, SPKI in base64: ${errorText(error)}`);
  }
  await sendText(response, { code: 200, body: JSON.stringify(letter), request });
}
