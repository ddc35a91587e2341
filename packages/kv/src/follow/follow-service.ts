/** sagong.store.Follow, the service behind `sagong kv follow`. */
import { implement, RpcError, type ServiceImplementation, StatusCode } from "@sagong/rpc";
import type { ResponseHeader } from "../gen/rpc.ts";
import { FollowService } from "../gen/follow.ts";
import { compareWithSource } from "./compare-with-source.ts";
import { copyRecords } from "./copy-records.ts";
import type { Copy } from "./copy.ts";
import { fenceSource } from "./fence-source.ts";
import type { Follower } from "./follower.ts";

export function createFollowService(
  follower: Follower,
  header: (revision?: number) => ResponseHeader,
): ServiceImplementation {
  return implement(FollowService, {
    status: async (_request, { signal }) => ({
      ...(await follower.status(signal)),
      header: header(),
    }),
    compare: (_request, { signal }) =>
      askSource(follower, async (copy) => {
        const { revision, hash } = await compareWithSource(copy, signal);
        await copyRecords(copy, "everything", signal);
        return { header: header(), revision, hash };
      }),
    fence: ({ memberId }, { signal }) =>
      askSource(follower, async (copy) => ({
        header: header(await fenceSource(copy, memberId, signal)),
      })),
    unfence: ({ memberId }) =>
      askSource(follower, async ({ source }) => {
        await source.setFence(memberId, false);
        return { header: header() };
      }),
    promote: async ({ revision }, { signal }) => {
      await follower.promote(revision);
      return { ...(await follower.status(signal)), header: header() };
    },
  });
}

/**
 * Clients retry after the status Unavailable, because it says that this member cannot be reached.
 * An unavailable source therefore gets the status FailedPrecondition.
 */
async function askSource<T>(follower: Follower, ask: (copy: Copy) => Promise<T>): Promise<T> {
  const copy = await follower.currentCopy();
  try {
    return await ask(copy);
  } catch (error) {
    if (!(error instanceof RpcError) || error.code !== StatusCode.unavailable) throw error;
    const message = `the store cannot reach the etcd at ${copy.source.urls.join(",")}: ${error.message}`;
    throw new RpcError(StatusCode.failedPrecondition, message, { cause: error });
  }
}
