/**
 * Finds transactions that delete a key and then put it. etcd 3.5 and 3.6 cannot be compacted at the
 * revision of such a transaction: they keep the deletion and drop the put, and the next read of the
 * key ends the process with "range failed to find revision pair".
 */
import type { RequestOp, TxnRequest } from "@sagong/kv/client";
import { isObjectOrArray } from "./step.ts";
import { isInRange } from "./watch-stream.ts";

type Operation = NonNullable<RequestOp["request"]>;

/** `answer` is the transaction's response. */
export function putsDeletedKey(request: TxnRequest, answer: unknown): boolean {
  const ran = operationsThatRan(request, answer);
  return ran.some(
    (deletion, i) =>
      deletion.kind === "requestDeleteRange" &&
      ran
        .slice(i + 1)
        .some((put) => put.kind === "requestPut" && isInRange(put.value.key, deletion.value)),
  );
}

/** Puts and deletions in the order in which they ran, without deletions that found no key. */
function operationsThatRan(request: TxnRequest, answer: unknown): readonly Operation[] {
  if (!isObjectOrArray(answer) || !Array.isArray(answer["responses"])) return [];
  const responses = answer["responses"] as readonly {
    response?: { value: Record<string, unknown> };
  }[];
  return (answer["succeeded"] ? request.success : request.failure).flatMap(({ request: op }, i) => {
    const response = responses[i]?.response?.value;
    if (op?.kind === "requestTxn") return operationsThatRan(op.value, response);
    return op === undefined || response?.["deleted"] === 0 ? [] : [op];
  });
}
