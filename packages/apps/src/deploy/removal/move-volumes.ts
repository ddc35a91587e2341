/**
 * Moves an app's volumes to other servers, in the steps of a restore:
 *
 *   detach ▶ stop the pods ▶ copy ▶ compare checksums ▶ attach at the new place
 *
 * M1 A volume is copied only while no container has it, and no new pod can get it.
 * M2 A claim leads to the copy only after the copy was checked.
 * M3 The original is never changed. After an interruption, the claim's annotation names its server.
 */
import { randomUUID } from "node:crypto";
import { ifFound, PERSISTENT_VOLUMES } from "@sagong/api";
import { isReady } from "@sagong/api/types";
import { errorText } from "@sagong/base";
import { CommandError, type Session, withSignal } from "@sagong/client/session";
import { podsUsing } from "../backups/plan-restore.ts";
import {
  attachVolume,
  detachVolume,
  recordNode,
  stopPods,
  waitForPods,
} from "../backups/restore-volumes.ts";
import { DeployLease } from "../release/deploy-lease.ts";
import { type AppMoves, type VolumeMove, volumePath } from "./plan-removal.ts";
import type { ServerPool } from "../servers/server-pool.ts";
import {
  checksumScript,
  commitScript,
  discardScript,
  receiveScript,
  sendScript,
} from "./volume-scripts.ts";

export interface MoveContext {
  readonly pool: Pick<ServerPool, "connect">;
  readonly say: (sentence: string) => void;
  /** Aborted by Ctrl-C. The session must outlive it. */
  readonly interrupt: AbortSignal;
  /** Maximum time for pods to end, and for new pods to start. */
  readonly timeoutMs: number;
}

/** After a failure, the volumes that have not moved are attached again. */
export async function moveVolumes(
  session: Session,
  { app, moves }: AppMoves,
  context: MoveContext,
): Promise<void> {
  const { say, interrupt, timeoutMs } = context;
  const run = { app, restores: moves, say, timeoutMs };
  const holder = `sagong deploy --remove (${randomUUID().slice(0, 8)})`;
  const lease = await DeployLease.acquire(session, { holder, say, signal: interrupt });
  try {
    for (const move of moves) await detachVolume(session, move, timeoutMs);
    await stopPods(withSignal(session, interrupt), run);
    for (const move of moves) await copyVolume(move, context);
    lease.check();
    for (const move of moves) {
      await attachVolume(session, move, {
        nodeName: move.target,
        path: volumePath(move.to, move.folder),
      });
      await recordNode(session, move, move.target);
    }
  } catch (error) {
    for (const move of moves) await attachOriginal(session, move, say);
    throw error;
  } finally {
    await lease.release();
  }
  // An app that did not work before must not keep its server from leaving.
  const working = moves.filter(({ claimName }) => podsUsing(app.pods, [claimName]).some(isReady));
  await waitForPods(withSignal(session, interrupt), { ...run, restores: working });
}

async function copyVolume(
  { claimName, folder, node, target, ...servers }: VolumeMove,
  { pool, say, interrupt }: MoveContext,
): Promise<void> {
  const from = await pool.connect(servers.from.destination);
  const to = await pool.connect(servers.to.destination);
  say(`Copying ${claimName} from ${node} to ${target}`);
  try {
    await from.pipeScript(`copy ${claimName}`, sendScript(folder), to, receiveScript(folder));
    const outputs = await Promise.all([
      from.runScript(`check ${claimName}`, checksumScript(folder, "original")),
      to.runScript(`check ${claimName}`, checksumScript(folder, "copy")),
    ]);
    const [original, copy] = outputs.map((output) => /^sum=(\w{64})$/m.exec(output)?.[1]);
    if (original === undefined || original !== copy)
      throw new CommandError(
        `the copy of ${claimName} on ${target} has the checksum ${copy}, expected ${original}`,
      );
  } catch (error) {
    // The next attempt removes the copy, too.
    if (!interrupt.aborted)
      await to
        .runScript(`remove the copy of ${claimName}`, discardScript(folder), { changes: true })
        .catch((cause: unknown) => say(`Warning: ${errorText(cause)}`));
    throw error;
  }
  await to.runScript(`keep the copy of ${claimName}`, commitScript(folder), { changes: true });
  say(`The copy of ${claimName} has the checksum of the original`);
}

async function attachOriginal(
  session: Session,
  move: VolumeMove,
  say: MoveContext["say"],
): Promise<void> {
  const { claimName, folder, from, node: nodeName = "" } = move;
  try {
    if (await ifFound(session.calls.get(PERSISTENT_VOLUMES, { name: folder }))) return;
    await attachVolume(session, move, { nodeName, path: volumePath(from, folder) });
    say(`${claimName} stays on ${nodeName}`);
  } catch (error) {
    say(`The data of ${claimName} is on ${nodeName}, and its pods wait: ${errorText(error)}`);
  }
}
