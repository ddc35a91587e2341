/** Helps to find an object that does not exist: the name may be misspelt, or the namespace another one. */
import { ApiError, isApiError } from "@sagong/api";
import { similarCommand } from "../../similar-command.js";
import type { ChosenObject } from "../choose-objects.js";
import type { Session } from "../session/session.js";

/** Returns the error, with a hint if it says that the object does not exist. */
export async function withHelpToFind(
  error: unknown,
  object: ChosenObject,
  session: Pick<Session, "calls">,
): Promise<unknown> {
  if (!isApiError(error, "NotFound")) return error;
  const hint = await hintFor(object, session).catch((failure: unknown) => {
    if (isApiError(failure)) return undefined; // The user may not list such objects.
    throw failure;
  });
  return hint === undefined ? error : new ApiError("NotFound", `${error.message}; ${hint}`);
}

async function hintFor(
  { resource, namespace, name }: ChosenObject,
  { calls }: Pick<Session, "calls">,
): Promise<string | undefined> {
  const found = (await calls.list(resource, {})).items.map(({ metadata }) => metadata);
  const elsewhere = found.find((one) => one.name === name);
  if (elsewhere?.namespace !== undefined)
    return `it exists in another namespace: -n ${elsewhere.namespace}`;
  const near = found.filter((one) => one.namespace === namespace);
  const similar = similarCommand(name, [...new Set(near.map((one) => one.name ?? ""))]);
  return similar === undefined ? undefined : `did you mean ${similar}?`;
}
