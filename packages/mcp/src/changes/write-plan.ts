/** Writes a plan: in one transaction on Sagong's API server, and object by object on others. */
import { isApiError } from "@sagong/api";
import {
  MAX_WRITE_ATTEMPTS,
  ObjectError,
  type ObjectSession,
  refusedRequestIndex,
  sendTransaction,
} from "@sagong/client/objects";
import { errorLine } from "@sagong/client/session";
import { bindToCurrent, type PlannedWrite, writtenName } from "./planned-write.ts";

/** Resolves with the revision of the transaction. Undefined if there is none to undo. */
export async function writePlan(
  session: ObjectSession,
  writes: readonly PlannedWrite[],
): Promise<number | undefined> {
  const written: string[] = [];
  try {
    const revision = await retryRaces(() => writeTogether(session, writes));
    if (revision !== "unsupported") return revision;
    for (const write of writes) {
      await retryRaces(async () => {
        const { request } = await bindToCurrent(session, write);
        if (!request) return;
        await session.calls.json(request);
        written.push(writtenName(write));
      });
    }
    return undefined;
  } catch (error) {
    const isRefusal = error instanceof ObjectError || (isApiError(error) && error.code < 500);
    const doubt = isRefusal ? "" : ", but the last request may have been stored";
    const state =
      written.length === 0 ? "nothing was applied" : `only ${written.join(", ")} was applied`;
    throw new ObjectError(`${state}${doubt}: ${errorLine(error, "")}`);
  }
}

async function writeTogether(
  session: ObjectSession,
  writes: readonly PlannedWrite[],
): Promise<number | undefined | "unsupported"> {
  const bound = await Promise.all(writes.map((write) => bindToCurrent(session, write)));
  try {
    const { revision, objects } = await sendTransaction(
      session.calls,
      bound.flatMap(({ request }) => request ?? []),
      false,
    );
    // If admission has left nothing to change, the revision is that of another client's write.
    const isNew = bound.every(({ live }) => live?.metadata.resourceVersion !== String(revision));
    return isNew && objects.some(({ metadata }) => metadata.resourceVersion === String(revision))
      ? revision
      : undefined;
  } catch (error) {
    // kube-apiserver forbids unknown paths to everybody but administrators.
    const isForbiddenPath =
      isApiError(error, "Forbidden") && refusedRequestIndex(error) === undefined;
    if (error instanceof ObjectError || isForbiddenPath) return "unsupported";
    throw error;
  }
}

/** A controller may write a status between the check and the write. Each attempt checks again. */
async function retryRaces<T>(write: () => Promise<T>): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await write();
    } catch (error) {
      if (!isApiError(error, "Conflict") || attempt === MAX_WRITE_ATTEMPTS) throw error;
    }
  }
}
