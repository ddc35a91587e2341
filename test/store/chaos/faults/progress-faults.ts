/**
 * Faults of the leader alone. The other members are a healthy majority, so they must acknowledge
 * writes while the fault lasts (`FaultContext.othersWrite`).
 */
import { retryUntil } from "../../../support/until.ts";
import type { ChaosMember } from "../member.ts";
import type { ChaosFault, FaultContext } from "./fault.ts";

/** Longer than any run waits. */
const HANG_US = 3_600_000_000;
/** Less than the disk's reserve, but enough for the member to keep running. */
const LEFT_BYTES = 8 * 1024 * 1024;
const REPORT_LIMIT_MS = 30_000;

export const PROGRESS_FAULTS: readonly ChaosFault[] = [
  leaderFault("leader-disk-hangs", async (scene, leader) => {
    leader.surroundings.set("syncDelayUs", HANG_US);
    await scene.othersWrite(leader);
    await waitForDiskReport(leader, /^sagong_store_disk_stalled_seconds [1-9]/m);
  }),
  leaderFault("leader-disk-fills", async (scene, leader) => {
    leader.allowExitDuring("its disk is full");
    leader.fillDisk(LEFT_BYTES);
    await waitForDiskReport(leader, /^sagong_store_disk_full 1/m);
    await scene.othersWrite(leader);
  }),
  leaderFault("leader-stops", async (scene, leader) => {
    leader.pause();
    await scene.othersWrite(leader);
    leader.resume();
  }),
  leaderFault("leader-cannot-send", async (scene, leader) => {
    scene.cluster.network.cut(othersOf(scene, leader).map((other) => [leader.name, other]));
    await scene.othersWrite(leader);
  }),
  leaderFault("leader-cannot-receive", async (scene, leader) => {
    scene.cluster.network.cut(othersOf(scene, leader).map((other) => [other, leader.name]));
    await scene.othersWrite(leader);
  }),
];

function leaderFault(
  name: string,
  strike: (scene: FaultContext, leader: ChaosMember) => Promise<void>,
): ChaosFault {
  return {
    group: "progress",
    name,
    isAlone: true,
    strike: async (scene) => {
      const leader = await scene.cluster.leader();
      scene.note(name, leader);
      await strike(scene, leader);
    },
  };
}

function othersOf({ cluster }: FaultContext, member: ChaosMember): readonly string[] {
  return cluster.members.filter((other) => other !== member).map(({ name }) => name);
}

/** Waits until the member shows its disk's trouble in `/readyz`, `/health` and the metric. */
async function waitForDiskReport({ name, endpoint }: ChaosMember, metric: RegExp): Promise<void> {
  const answers = [
    { path: "/readyz", status: 503, text: /failed: the disk/ },
    { path: "/health", status: 503, text: /the disk|NOSPACE/ },
    { path: "/metrics", status: 200, text: metric },
  ];
  for (const { path, status, text } of answers) {
    await retryUntil(`${name} reports its disk in ${path}`, REPORT_LIMIT_MS, async () => {
      const signal = AbortSignal.timeout(REPORT_LIMIT_MS);
      const response = await fetch(`http://${endpoint}${path}`, { signal });
      const body = await response.text();
      if (response.status === status && text.test(body)) return;
      throw new Error(`the status is ${response.status}, expected ${status} with ${String(text)}`);
    });
  }
}
