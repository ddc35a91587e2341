/** sagong.store.Follow, the service behind `sagong kv follow`. */
import { implement, type ServiceImplementation } from "@sagong/rpc";
import type { ResponseHeader } from "../gen/rpc.js";
import { FollowService } from "../gen/follow.js";
import { compareWithSource } from "./compare-with-source.js";
import { copyRecords } from "./copy-records.js";
import { fenceSource } from "./fence-source.js";
import type { Follower } from "./follower.js";

export function createFollowService(
  follower: Follower,
  header: (revision?: number) => ResponseHeader,
): ServiceImplementation {
  return implement(FollowService, {
    status: async (_request, { signal }) => ({
      ...(await follower.status(signal)),
      header: header(),
    }),
    compare: async (_request, { signal }) => {
      const copy = await follower.currentCopy();
      const { revision, hash } = await compareWithSource(copy, signal);
      await copyRecords(copy, "everything", signal);
      return { header: header(), revision, hash };
    },
    fence: async ({ memberId }, { signal }) => ({
      header: header(await fenceSource(await follower.currentCopy(), memberId, signal)),
    }),
    unfence: async ({ memberId }) => {
      await (await follower.currentCopy()).source.setFence(memberId, false);
      return { header: header() };
    },
    promote: async ({ revision }, { signal }) => {
      await follower.promote(revision);
      return { ...(await follower.status(signal)), header: header() };
    },
  });
}
