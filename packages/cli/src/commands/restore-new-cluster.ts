/** `sagong start --restore-from`: fills the store members of a new cluster before its first start. */
import type { Io } from "@sagong/base/terminal";
import { claimDataDir, ClusterError, hasRun } from "@sagong/orchestrator/parts";

type Claim = Parameters<typeof claimDataDir>[0];

/**
 * Rejects with `ClusterError` if the backup cannot be restored. The reason has already been printed
 * by then.
 */
export async function restoreNewCluster(
  { backup, identity }: { readonly backup: string; readonly identity: string | undefined },
  claim: Claim,
  io: Io,
): Promise<void> {
  const { dataDir } = claim;
  if (hasRun(dataDir)) {
    throw new ClusterError(
      `Cannot restore a backup into ${dataDir}: it already contains a cluster; start it without --restore-from, ` +
        "or replace its data with `sagong kv snapshot restore`",
    );
  }
  (await claimDataDir(claim))(); // Records the new cluster. The restore claims the folder itself.
  const { kvCommand } = await import("../kv/kv-command.ts"); // Only needed here.
  const args = ["snapshot", "restore", backup, `--data-dir=${dataDir}`];
  if (identity !== undefined) args.push(`--identity=${identity}`);
  if ((await kvCommand(args, io)) !== 0)
    throw new ClusterError(`Cannot start a cluster with the data of ${backup}`);
}

/** The arguments of `sagong start` for the process that runs the restored cluster. */
export function withoutRestoreFlag(args: readonly string[]): readonly string[] {
  const flag = "--restore-from";
  return args.filter((word, i) => args[i - 1] !== flag && word.split("=", 1)[0] !== flag);
}
