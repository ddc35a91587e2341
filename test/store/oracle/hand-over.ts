/**
 * Replaces our member with a new member that gets its state from the old one. The new member joins
 * as a learner, becomes a voter and then the leader, and removes the old member.
 */
import { ClusterService, KvService, MaintenanceService } from "@sagong/kv/testing";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { StoreProcess } from "../../support/store-process.ts";
import { retryUntil } from "../../support/until.ts";
import { LOG_ENTRIES } from "./our-store.ts";
import type { ServerPair } from "./pair.ts";

const LIMIT_MS = 60_000;
/** Distance between the damaged bytes in each database file. */
const DAMAGE_STEP_BYTES = 64;
/** A reversed range. Deleting it adds a log entry but changes nothing. */
const NOTHING = { key: Uint8Array.of(2), rangeEnd: Uint8Array.of(1) };

/**
 * The new member gets a Raft snapshot. If `isDamaged`, its database is then damaged while it is
 * down, and refilled from the old member.
 */
export async function replaceMemberBySnapshot(
  { ours, store }: ServerPair,
  { isDamaged }: { readonly isDamaged: boolean },
): Promise<void> {
  const { memberAdd, memberPromote, memberRemove } = ClusterService.methods;
  // These entries make the old member truncate its log, even if that member has only just started.
  const { raftIndex } = await ours.callAsRoot(MaintenanceService.methods.status, {});
  for (let index = raftIndex; index < 2 * LOG_ENTRIES; index++)
    await ours.callAsRoot(KvService.methods.deleteRange, NOTHING);
  const newcomer = await store.createJoiningMember();
  const peerUrls = [String(newcomer.flags["listen-peer-urls"])];
  const { header, member } = await ours.callAsRoot(memberAdd, { peerUrls, isLearner: true });
  const id = member?.id ?? 0n;
  await newcomer.start();
  await waitForLogLine(newcomer, "installing an image");
  await retryUntil("the new member votes", LIMIT_MS, () => ours.callAsRoot(memberPromote, { id }));
  if (isDamaged) {
    await newcomer.end("SIGTERM");
    damageDatabase(newcomer.dataDir);
    await newcomer.start();
    await waitForLogLine(newcomer, "data was restored from another member");
  }
  await retryUntil("the new member leads", LIMIT_MS, async () => {
    const { alarm, moveLeader, status } = MaintenanceService.methods;
    const { alarms } = await ours.callAsRoot(alarm, {});
    if (alarms.length > 0) throw new Error("it still counts as damaged");
    const { leader } = await ours.callAsRoot(status, {});
    if (leader !== id) await ours.callAsRoot(moveLeader, { targetId: id });
  });
  await store.switchTo(newcomer);
  ours.reconnect(store.channel);
  await ours.callAsRoot(memberRemove, { id: header?.memberId ?? 0n });
  await store.removeOtherMembers();
}

function waitForLogLine(member: StoreProcess, text: string): Promise<void> {
  return retryUntil(`${member.name} logs "${text}"`, LIMIT_MS, async () => {
    if (!member.output.includes(text)) throw new Error(`it has said:\n${member.output}`);
  });
}

function damageDatabase(dataDir: string): void {
  const folder = join(dataDir, "member", "store");
  for (const name of readdirSync(folder)) {
    const bytes = readFileSync(join(folder, name));
    for (let at = 0; at < bytes.length; at += DAMAGE_STEP_BYTES) bytes[at] = ~(bytes[at] ?? 0);
    writeFileSync(join(folder, name), bytes);
  }
}
