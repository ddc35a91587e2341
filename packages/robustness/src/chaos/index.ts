// The part of this package that `sagong chaos` ships. It loads nothing of the simulator.
export { type FaultyMember, LeaderChaos } from "./leader-chaos.ts";
export {
  type CheckName,
  countForeignWrites,
  type Findings,
  findingsOf,
  type LeaderFault,
  type LeaderFaultKind,
  type LeaderRun,
} from "./verdict.ts";
export type { RecordedRun } from "../report/recorded-run.ts";
export { renderHtml } from "../report/html.ts";
