/** Changes a key if it still has the value that the user has seen, so that nobody's change is lost. */
import { encodeUtf8 } from "@sagong/base";
import { ObjectError } from "@sagong/client/objects";
import {
  Compare,
  CompareResult,
  CompareTarget,
  DeleteRangeRequest,
  PutRequest,
  type RequestOp,
} from "@sagong/kv/client";
import type { KeyChange } from "../../protocol/store.ts";
import { keyText } from "../../store/key-text.ts";
import type { ClusterAccess } from "../cluster-access.ts";
import { parseKey } from "./list-keys.ts";
import { isApiServerKey } from "./read-value.ts";

const TIMEOUT_MS = 10_000;

export async function changeKey(change: KeyChange, { store }: ClusterAccess): Promise<object> {
  const { modRevision, isUnlocked } = change;
  const key = parseKey(change.key);
  if (key.length === 0) throw new ObjectError("the key is empty, expected at least one character");
  const name = keyText(key);
  if (isApiServerKey(name) && !isUnlocked) {
    const advice = modRevision === 0 ? "create" : "unlock the key first, or change";
    throw new ObjectError(`${name} belongs to the API server: ${advice} the object instead`);
  }
  const { succeeded } = await store.request((client) =>
    client.txn(
      {
        compare: [
          Compare.create({
            key,
            target: CompareTarget.MOD,
            result: CompareResult.EQUAL,
            // A key that does not exist has revision 0.
            targetUnion: { kind: "modRevision", value: modRevision },
          }),
        ],
        success: [toWriteOp(key, change)],
      },
      { timeoutMs: TIMEOUT_MS },
    ),
  );
  if (succeeded) return {};
  throw new ObjectError(
    modRevision === 0
      ? `${name} already exists`
      : `${name} was changed or deleted in the meantime. Nothing was written.`,
  );
}

function toWriteOp(key: Uint8Array, { text, modRevision }: KeyChange): RequestOp {
  if (text === undefined) {
    return { request: { kind: "requestDeleteRange", value: DeleteRangeRequest.create({ key }) } };
  }
  // The key keeps its lease.
  const put = { key, value: encodeUtf8(text), ignoreLease: modRevision > 0 };
  return { request: { kind: "requestPut", value: PutRequest.create(put) } };
}
