/**
 * Combines concurrent transactions into one. The combined transaction has a single version, and
 * costs the store little more than a single transaction. If its conditions are not met, each
 * original transaction is sent separately and gets its own result.
 */
import type { StorageCondition } from "./storage.ts";

export interface BatchableTransaction<Operation> {
  /** Only transactions with the same value here are combined. */
  readonly batchKey: string;
  readonly conditions: readonly StorageCondition[];
  /** The only key that the transaction writes. */
  readonly key: string;
  readonly operation: Operation;
  readonly bytes: number;
}

export interface BatchResponse {
  /** False if a condition was not met. */
  readonly succeeded: boolean;
}

type Send<Operation, Answer> = (
  conditions: readonly StorageCondition[],
  operations: readonly Operation[],
) => Promise<Answer>;

interface QueuedTransaction<Operation, Answer> {
  readonly transaction: BatchableTransaction<Operation>;
  readonly resolve: (answer: Promise<Answer>) => void;
}

interface TransactionGroup<Operation, Answer> {
  /**
   * The conditions, without duplicates. For example, objects in the same namespace share the
   * condition on that namespace.
   */
  readonly conditions: Map<string, StorageCondition>;
  readonly members: Map<string, QueuedTransaction<Operation, Answer>>;
  bytes: number;
}

/** etcd accepts 128 operations per transaction by default. */
const MAX_CONDITIONS = 100;
/** etcd accepts 1.5 MiB per request by default. */
const MAX_BYTES = 512 * 1024;

export class TransactionBatcher<Operation, Answer extends BatchResponse> {
  readonly #send: Send<Operation, Answer>;
  #waiting: QueuedTransaction<Operation, Answer>[] = [];

  constructor(send: Send<Operation, Answer>) {
    this.#send = send;
  }

  run(transaction: BatchableTransaction<Operation>): Promise<Answer> {
    return new Promise((resolve) => {
      this.#waiting.push({ transaction, resolve });
      // The writes of a batch start one after the other, in the same turn of the event loop.
      if (this.#waiting.length === 1) setImmediate(() => this.#flush());
    });
  }

  #flush(): void {
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const group of groupTransactions(waiting)) this.#sendGroup(group);
  }

  #sendGroup({ conditions, members }: TransactionGroup<Operation, Answer>): void {
    const operations = Array.from(members.values(), ({ transaction }) => transaction.operation);
    const joined = this.#send([...conditions.values()], operations);
    const isAlone = members.size === 1;
    for (const { transaction, resolve } of members.values()) {
      const answerOf = (answer: Answer): Answer | Promise<Answer> =>
        answer.succeeded || isAlone
          ? answer
          : this.#send(transaction.conditions, [transaction.operation]);
      resolve(joined.then(answerOf));
    }
  }
}

/** Groups transactions, because a transaction may write each key only once and has a maximum size. */
function groupTransactions<Operation, Answer>(
  waiting: readonly QueuedTransaction<Operation, Answer>[],
): readonly TransactionGroup<Operation, Answer>[] {
  const groups: TransactionGroup<Operation, Answer>[] = [];
  const open = new Map<string, TransactionGroup<Operation, Answer>>();
  for (const one of waiting) {
    const { batchKey, key, conditions, bytes } = one.transaction;
    let group = open.get(batchKey);
    const hasRoom =
      group &&
      !group.members.has(key) &&
      group.bytes + bytes <= MAX_BYTES &&
      group.conditions.size + conditions.length <= MAX_CONDITIONS;
    if (!group || !hasRoom) {
      group = { conditions: new Map(), members: new Map(), bytes: 0 };
      open.set(batchKey, group);
      groups.push(group);
    }
    group.members.set(key, one);
    group.bytes += bytes;
    for (const condition of conditions)
      group.conditions.set(`${condition.key}@${condition.expected}`, condition);
  }
  return groups;
}
