import { implement, type ServerCall, type ServiceImplementation } from "@sagong/rpc";
import { LockResponse, LockService, type LockRequest, UnlockResponse } from "../gen/lock.ts";
import { queueCall, type QueueDependencies, refusal, withoutStatusCodes } from "./queue-calls.ts";
import { EMPTY_BYTES } from "@sagong/base";

/** Creates the gRPC service v3lockpb.Lock. */
export function createLockService(around: QueueDependencies): ServiceImplementation {
  return implement(LockService, {
    lock: (request, call) => withoutStatusCodes(lock(request, call, around)),
    unlock: ({ key }, call) => {
      const { store } = queueCall(call, around);
      const deleted = store.deleteRange({ key }, { signal: call.signal });
      return withoutStatusCodes(deleted.then(({ header }) => UnlockResponse.create({ header })));
    },
  });
}

async function lock(
  { name, lease }: LockRequest,
  call: ServerCall,
  around: QueueDependencies,
): Promise<LockResponse> {
  const { store, queue: queueOf, wait } = queueCall(call, around);
  const queue = queueOf(name);
  const place = await queue.join(lease, EMPTY_BYTES);
  await wait(queue, place);
  const { key } = place;
  const { header, kvs } = await store.range({ key }, { signal: call.signal });
  // The caller's lease may have expired while it was waiting.
  if (kvs[0]?.createRevision !== place.revision) throw refusal("mutex: session is expired");
  return LockResponse.create({ header, key });
}
