/** Missing values mean no limit (the CRI's LinuxContainerResources). */
export interface ResourceLimits {
  /** Weight when processor time is scarce: 1024 per requested core. */
  readonly cpuShares?: number;
  /** Limit in thousandths of a core. */
  readonly cpuMilli?: number;
  readonly memoryBytes?: number;
  /**
   * Decides which processes are killed first when the machine is out of memory: from -1000 (never)
   * to 1000 (first).
   */
  readonly oomScoreAdjust?: number;
}
