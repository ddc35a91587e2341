/**
 * Replaces our member with a new member that gets its state from the old one. The new member joins
 * as a learner, becomes a voter and then the leader, and removes the old member.
 */
import { ClusterService, KvService, MaintenanceService } from "@sagong/kv/testing";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { StoreProcess } from "../../support/store-process.js";
import { until } from "../../support/until.js";
import { LOG_ENTRIES } from "./our-store.js";
import type { Pair } from "./pair.js";

const LIMIT_MS = 60_000;
/** Distance between the damaged bytes in each database file. */
const DAMAGE_STEP_BYTES = 64;
/** A reversed range. Deleting it adds a log entry but changes nothing. */
const NOTHING = { key: Uint8Array.of(2), rangeEnd: Uint8Array.of(1) };

/**
 * The new member gets a Raft snapshot. If `isDamaged`, its database is then damaged while it is
 * down, and refilled from the old member.
 */
export async function handOver(
  { ours, store }: Pair,
  { isDamaged }: { readonly isDamaged: boolean },
): Promise<void> {
  const { memberAdd, memberPromote, memberRemove } = ClusterService.methods;
  // These entries make the old member truncate its log, even if that member has only just started.
  const { raftIndex } = await ours.askAsRoot(MaintenanceService.methods.status, {});
  for (let index = raftIndex; index < 2 * LOG_ENTRIES; index++)
    await ours.askAsRoot(KvService.methods.deleteRange, NOTHING);
  const newcomer = await store.createNewcomer();
  const peerUrls = [String(newcomer.flags["listen-peer-urls"])];
  const { header, member } = await ours.askAsRoot(memberAdd, { peerUrls, isLearner: true });
  const id = member?.id ?? 0n;
  await newcomer.start();
  await untilLogged(newcomer, "installing an image");
  await until("the new member votes", LIMIT_MS, () => ours.askAsRoot(memberPromote, { id }));
  if (isDamaged) {
    await newcomer.end("SIGTERM");
    damageDatabase(newcomer.dataDir);
    await newcomer.start();
    await untilLogged(newcomer, "data was restored from another member");
  }
  await until("the new member leads", LIMIT_MS, async () => {
    const { alarm, moveLeader, status } = MaintenanceService.methods;
    const { alarms } = await ours.askAsRoot(alarm, {});
    if (alarms.length > 0) throw new Error("it still counts as damaged");
    const { leader } = await ours.askAsRoot(status, {});
    if (leader !== id) await ours.askAsRoot(moveLeader, { targetId: id });
  });
  await store.switchTo(newcomer);
  ours.reconnect(store.channel);
  await ours.askAsRoot(memberRemove, { id: header?.memberId ?? 0n });
  await store.discardOthers();
}

function untilLogged(member: StoreProcess, text: string): Promise<void> {
  return until(`${member.name} logs "${text}"`, LIMIT_MS, async () => {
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
