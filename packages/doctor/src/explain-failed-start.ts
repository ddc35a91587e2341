/** Adds the doctor's findings to the error of a start. Contacts no other machine. */
import { findingsText } from "@sagong/insight/doctor";
import { missingForImages, RelayedStartError } from "@sagong/orchestrator/parts";
import { type DoctorContext, DoctorChecks } from "./examine.ts";
import { readTarget, type DoctorTargetOptions } from "./target.ts";

export interface FailedStart extends DoctorTargetOptions {
  readonly error?: unknown;
  /** Whether the machine only runs pods, and needs no ports of a control plane. */
  readonly isNode?: boolean;
  /** Whether the cluster needs only Docker or Podman from this machine. */
  readonly isInContainer?: boolean;
  readonly isSingle?: boolean | undefined;
}

const HEADING = "These problems of the machine may be the cause:";

/** Returns lines for the terminal. Empty if no finding applies. */
export async function explainFailedStart(
  start: FailedStart,
  context: DoctorContext,
): Promise<string> {
  // The error from a background start already contains the findings.
  if (start.error instanceof RelayedStartError) return "";
  const target = readTarget(start);
  if (start.isInContainer || target.inContainer !== undefined) return "";
  const { kind } = target.runtime;
  const { isSingle = false, isNode = false } = start;
  // With `auto`, a machine starts even if it cannot run images.
  const usesImages =
    kind === "oci" || (kind === "auto" && missingForImages({ isSingle }) === undefined);
  const findings = await new DoctorChecks(target, context).diagnoseFailedStart({
    usesImages,
    usesPorts: !isNode,
  });
  return findings.length === 0 ? "" : `${HEADING}\n${findingsText(findings, context.io.env)}`;
}
