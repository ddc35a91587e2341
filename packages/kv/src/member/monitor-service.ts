/**
 * sagong.store.Monitor: the continuous backup reports its progress, and `sagong doctor` asks for it.
 * A report goes through the log, so every member knows it, also after a restart.
 */
import { implement, RpcError, type ServiceImplementation, StatusCode } from "@sagong/rpc";
import { MonitorService } from "../gen/monitor.ts";
import { DamageReport } from "../gen/store.ts";
import type { Upkeep } from "../upkeep/open-upkeep.ts";
import type { Consensus } from "./open-consensus.ts";
import type { HeaderFactory } from "./response-headers.ts";
import type { MemberContext } from "./surroundings.ts";

interface MonitorParts {
  readonly header: HeaderFactory;
  readonly consensus: Consensus;
  readonly upkeep: Upkeep;
}

export function createMonitorService(
  { state, clock, raft, certificates }: MemberContext,
  { header, consensus, upkeep }: MonitorParts,
): ServiceImplementation {
  return implement(MonitorService, {
    reportBackup: async ({ revision, ageMs }) => {
      await consensus.reads.wait();
      const nowMs = Math.floor(clock.wallMs());
      checkRange("revision", revision, state.store.revision);
      checkRange("age_ms", ageMs, nowMs);
      const backup = { revision, timeMs: nowMs - ageMs };
      return await consensus.log.proposeOwn("damage", DamageReport.create({ backup }));
    },
    inspect: () => {
      const { backup } = state.applier.declarations;
      const { disk } = upkeep.quota;
      return {
        header: header(),
        backup: backup && {
          revision: backup.revision,
          ageMs: Math.max(0, Math.floor(clock.wallMs()) - backup.timeMs),
        },
        disk: disk && { ...disk, stalledMs: Math.round(raft.diskStalledMs()) },
        certificates: certificates?.() ?? [],
      };
    },
  });
}

function checkRange(field: string, value: number, max: number): void {
  if (value >= 0 && value <= max) return;
  const message = `Cannot record the backup: ${field} is ${value}, expected 0 to ${max}`;
  throw new RpcError(StatusCode.invalidArgument, message);
}
