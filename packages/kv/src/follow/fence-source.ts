/**
 * The first half of a promotion. Afterwards the source refuses writes, and the store has every
 * write that the source has acknowledged. All slow work happens before the fence, because clients
 * cannot write between the fence and the promotion.
 */
import { errorText } from "@sagong/base";
import { compareWithSource } from "./compare-with-source.ts";
import { copyRecords } from "./copy-records.ts";
import type { Copy } from "./copy.ts";

/** Returns the source's last revision. After a failure, its alarm is disarmed. */
export async function fenceSource(
  copy: Copy,
  alarmId: bigint,
  signal: AbortSignal,
): Promise<number> {
  await compareWithSource(copy, signal);
  await copyRecords(copy, "everything", signal);
  await copy.waitForRevision(await copy.sourceRevision(signal));
  try {
    await copy.source.setFence(alarmId, true);
    const revision = await copy.sourceRevision(signal);
    await copy.waitForRevision(revision);
    await copyRecords(copy, "final", signal);
    signal.throwIfAborted();
    return revision;
  } catch (error) {
    // Another promotion has finished, so etcd must stay fenced.
    if (!copy.declarations.isFollowing) throw error;
    await copy.source.setFence(alarmId, false).catch((why: unknown) => {
      throw new Error(
        `${errorText(error)}; etcd may still refuse writes (${errorText(why)}): run \`etcdctl alarm disarm\` there`,
        { cause: error },
      );
    });
    throw error;
  }
}
