/**
 * The peer service through which members request each other's state. It returns a hash at a
 * revision, checksums of the served data, or a full snapshot.
 */
import type { SnapshotMetadata, StateMachine } from "@sagong/raft";
import {
  type Channel,
  implement,
  type MethodDescriptor,
  type ServiceImplementation,
} from "@sagong/rpc";
import type { AppliedWaiters } from "../consensus/applied-waiters.ts";
import type { LinearizableReads } from "../consensus/linearizable-reads.ts";
import { StoreError } from "../errors/store-error.ts";
import { HashKVRequest, HashKVResponse } from "../gen/rpc.ts";
import { ImagePart, ImageRequest, ServedChecksums, ServedRequest } from "../gen/store.ts";

const PeerStateService: {
  readonly name: string;
  readonly methods: {
    readonly hash: MethodDescriptor<HashKVRequest, HashKVResponse, "unary">;
    readonly served: MethodDescriptor<ServedRequest, ServedChecksums, "unary">;
    readonly image: MethodDescriptor<ImageRequest, ImagePart, "server-stream">;
  };
} = {
  name: "sagong.store.PeerState",
  methods: {
    hash: {
      path: "/sagong.store.PeerState/Hash",
      kind: "unary",
      request: HashKVRequest,
      response: HashKVResponse,
    },
    served: {
      path: "/sagong.store.PeerState/Served",
      kind: "unary",
      request: ServedRequest,
      response: ServedChecksums,
    },
    image: {
      path: "/sagong.store.PeerState/Image",
      kind: "server-stream",
      request: ImageRequest,
      response: ImagePart,
    },
  },
};

interface PeerState {
  readonly hashState: (request: HashKVRequest) => Promise<HashKVResponse>;
  readonly servedAt: (comparisonId: number) => Promise<ServedChecksums>;
  readonly machine: Pick<StateMachine, "openSnapshot">;
  readonly reads: Pick<LinearizableReads, "wait">;
  readonly applied: Pick<AppliedWaiters, "waitFor">;
  /** Whether this member's state may be damaged. */
  readonly isDamaged: () => boolean;
}

/**
 * The revision that a member reports if it has caught up with the caller but lacks the requested
 * revision.
 */
export const NO_SUCH_REVISION = -1;

export function createPeerStateService(state: PeerState): ServiceImplementation {
  const { hashState, machine, reads, applied } = state;
  const checkNotDamaged = (): void => {
    if (state.isDamaged()) throw new StoreError("corrupt");
  };
  return implement(PeerStateService, {
    hash: async (request) => {
      checkNotDamaged();
      // Every entry that the caller has applied is committed, so this member can catch up with the
      // caller first.
      await reads.wait();
      try {
        return await hashState(request);
      } catch (error) {
        const isFuture = error instanceof StoreError && error.code === "futureRevision";
        if (!isFuture) throw error;
        return HashKVResponse.create({ hashRevision: NO_SUCH_REVISION });
      }
    },
    served: async ({ comparisonId }) => {
      checkNotDamaged();
      await reads.wait();
      return await state.servedAt(comparisonId);
    },
    image: async function* ({ index }) {
      // A damaged member applies nothing, so it must refuse before it waits.
      checkNotDamaged();
      await applied.waitFor(index);
      checkNotDamaged();
      const snapshot = await machine.openSnapshot();
      try {
        const { voters, learners = [] } = snapshot.confState;
        yield ImagePart.create({ index: snapshot.index, term: snapshot.term, voters, learners });
        for await (const chunk of snapshot.chunks) yield ImagePart.create({ chunk });
      } finally {
        await snapshot.close();
      }
    },
  });
}

export function fetchHash(
  channel: Channel,
  revision: number,
  options: { readonly timeoutMs: number },
): Promise<HashKVResponse> {
  return channel.unary(PeerStateService.methods.hash, { revision }, options);
}

/** Rejects with `RpcError` if the peer's release does not have this method. */
export function fetchServedChecksums(
  channel: Channel,
  comparisonId: number,
  options: { readonly timeoutMs: number },
): Promise<ServedChecksums> {
  return channel.unary(PeerStateService.methods.served, { comparisonId }, options);
}

interface PeerSnapshot {
  readonly metadata: SnapshotMetadata;
  readonly chunks: AsyncIterable<Uint8Array>;
}

/**
 * Requests a snapshot that includes entry `index`. Rejects with `RpcError` if the member cannot
 * provide one. `signal` ends the request.
 */
export async function fetchSnapshot(
  channel: Channel,
  index: number,
  signal: AbortSignal,
): Promise<PeerSnapshot> {
  const parts = channel
    .serverStream(PeerStateService.methods.image, { index }, { signal })
    [Symbol.asyncIterator]();
  const first = await parts.next();
  if (first.done) throw new Error("the image is empty");
  const { term, voters, learners } = first.value;
  return {
    metadata: { index: first.value.index, term, confState: { voters, learners } },
    chunks: (async function* () {
      for (let part = await parts.next(); !part.done; part = await parts.next()) {
        yield part.value.chunk;
      }
    })(),
  };
}
