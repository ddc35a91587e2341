/** Plans to write or delete one key of the store. */
import { changedFields } from "@sagong/api/patch";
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
import type { Intent, KeyIntent } from "../../protocol/actions.ts";
import { keyText } from "../../store/key-text.ts";
import type { ClusterAccess } from "../cluster-access.ts";
import { parseKey } from "../store/list-keys.ts";
import { isApiServerKey, readValue } from "../store/read-value.ts";
import { conflictsOf, type Plan, type Planning } from "./plan.ts";

const TIMEOUT_MS = 10_000;

export async function planKeyChange(
  intent: Extract<Intent, KeyIntent>,
  _planning: Planning,
  cluster: ClusterAccess,
): Promise<Plan> {
  const key = parseKey(intent.key);
  if (key.length === 0) throw new ObjectError("the key is empty, expected at least one character");
  const about = keyText(key);
  const { value } = await readValue({ key: intent.key }, cluster);
  const { modRevision = 0, content } = value ?? {};
  if (isApiServerKey(about) && !intent.isUnlocked) {
    const advice = value ? "unlock the key first, or change" : "create";
    throw new ObjectError(`${about} belongs to the API server: ${advice} the object instead`);
  }
  const changed = `${about} was changed or deleted in the meantime. Nothing was written.`;
  const put = intent.kind === "putKey" ? intent : undefined;
  if (!put && !value) throw new ObjectError(changed);
  const deed = put?.modRevision === 0 ? "created it" : value ? "changed it" : "deleted it";
  const before = content?.kind === "text" || content?.kind === "JSON" ? content.text : undefined;
  const changes = changedFields({ value: before }, { value: put?.text });
  const action = put ? (value ? "change" : "create") : "delete";
  const compare = Compare.create({
    key,
    target: CompareTarget.MOD,
    result: CompareResult.EQUAL,
    // A key that does not exist has revision 0.
    targetUnion: { kind: "modRevision", value: modRevision },
  });
  const request = { compare: [compare], success: [toWriteOp(key, put?.text, modRevision)] };
  return {
    steps: [{ action, about, changes, basis: modRevision }],
    ...conflictsOf(about, put && put.modRevision !== modRevision ? [deed] : [], put?.force),
    write: async () => {
      const { succeeded } = await cluster.store.request((client) =>
        client.txn(request, { timeoutMs: TIMEOUT_MS }),
      );
      if (!succeeded) throw new ObjectError(changed);
    },
  };
}

function toWriteOp(key: Uint8Array, text: string | undefined, modRevision: number): RequestOp {
  if (text === undefined) {
    return { request: { kind: "requestDeleteRange", value: DeleteRangeRequest.create({ key }) } };
  }
  // The key keeps its lease.
  const put = { key, value: encodeUtf8(text), ignoreLease: modRevision > 0 };
  return { request: { kind: "requestPut", value: PutRequest.create(put) } };
}
