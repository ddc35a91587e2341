/** `sagong backup now`, `list`, `restore-volumes`, `rehearse` and `start-empty`: an app's volumes. */
import { randomUUID } from "node:crypto";
import { statSync } from "node:fs";
import { humanDuration, timeText } from "@sagong/api/meta";
import {
  type AppState,
  checkUnkeptFiles,
  chooseClaims,
  type ClaimPlace,
  askNode,
  chooseSnapshot,
  chooseVolumes,
  clusterFlags,
  type DeployedProjectFlags,
  DeployLease,
  downloadBackups,
  isLive,
  knownTarget,
  listSnapshots,
  placeVolumes,
  podsUsing,
  readAppState,
  rehearsalNamespace,
  rehearseRestore,
  type ReleaseFlags,
  refuseOpenPorts,
  restoreLine,
  type RestoreRun,
  restoreWarnings,
  swapVolumes,
  type VolumeRestore,
  waitForPods,
  withTarget,
} from "@sagong/apps/deploy";
import { TIMEOUT_MS } from "@sagong/apps/project";
import { errorText, escapeLine } from "@sagong/base";
import {
  askYesOrNo,
  canAsk,
  type Command,
  EXIT_FAILURE,
  EXIT_OK,
  formatReport,
  type Io,
  printError,
  type Row,
  styleOf,
} from "@sagong/base/terminal";
import { CommandError, type Session, withSignal } from "@sagong/client/session";
import type { Command as Program } from "commander";
import { createProgram } from "../command-line.ts";
import { printJson, type ReportFlags, reportFormatOption } from "../report-format.ts";
import { addDeployedProjectFlags, addReleaseFlags } from "./release-flags.ts";
import { runWithAdvice } from "./run-with-advice.ts";

interface RestoreFlags extends ReleaseFlags {
  readonly server?: string;
  readonly from?: string;
  readonly files?: boolean;
  readonly allowOpenPorts?: boolean;
}

const VOLUMES = ["[volumes...]", "names of volumes or claims (default: all)"] as const;

export const backupNowCommand: Command = (args, io) => {
  const program = addDeployedProjectFlags(createProgram("sagong backup now", io))
    .description(
      "Back up the volumes of a deployed app now. This removes no backup, and the new one never expires.",
    )
    .argument(...VOLUMES)
    .addHelpText("after", "\nExamples:\n  sagong backup now\n  sagong backup now uploads");
  const saved = new Set<string>();
  return forEachVolume({ program, args, io }, chooseVolumes, async (session, app, volume) => {
    const { claimName: claim } = volume;
    if (saved.has(claim)) return;
    const node = liveNodeOf(app, volume);
    const { namespace } = session;
    const { detail, others } = await askNode(session, node, { action: "save", namespace, claim });
    for (const [name, text] of Object.entries({ [claim]: detail, ...others })) {
      saved.add(name);
      io.out(`${escapeLine(`${name}: ${text}`)}\n`);
    }
  });
};

export const backupStartEmptyCommand: Command = (args, io) => {
  const program = addDeployedProjectFlags(createProgram("sagong backup start-empty", io))
    .description(
      "Give up the files of volumes that are missing on their nodes, so that their pods start with empty volumes. This deletes no file and no backup.",
    )
    .argument("<claims...>", "names of claims")
    .addHelpText("after", "\nExamples:\n  sagong backup start-empty cache -n shop");
  return forEachVolume({ program, args, io }, chooseClaims, async (session, app, place) => {
    const { claimName: claim } = place;
    const node = liveNodeOf(app, place);
    const volume = place.volume?.metadata.name ?? "";
    await askNode(session, node, { action: "empty", namespace: session.namespace, claim, volume });
    io.out(`${claim} starts empty, on ${node}\n`);
  });
};

export const backupListCommand: Command = async (args, io) => {
  const program = addDeployedProjectFlags(createProgram("sagong backup list", io))
    .description("List the backups of a deployed app's volumes.")
    .argument(...VOLUMES)
    .addOption(reportFormatOption())
    .addHelpText("after", "\nExamples:\n  sagong backup list");
  const rows: Row[] = [];
  const backups: object[] = [];
  const code = await forEachVolume(
    { program, args, io },
    chooseVolumes,
    async (session, app, volume) => {
      const asked = isLive(app, volume.node) ? volume.node : app.liveNodes[0]?.metadata.name;
      if (asked === undefined) throw new CommandError("no node answers: see sagong why nodes");
      const snapshots = await listSnapshots(session, asked, volume);
      if (snapshots.length === 0) io.err(`${volume.claimName} has no backups yet.\n`);
      for (const { id, atMs, node, hasDump } of snapshots) {
        rows.push([volume.claimName, id, timeText(atMs), node, hasDump ? "files, dump" : "files"]);
        backups.push({ volume: volume.claimName, id, time: timeText(atMs), server: node, hasDump });
      }
    },
  );
  if (rows.length === 0 && code !== EXIT_OK) return code;
  if (program.opts<ReportFlags>().output === "json") printJson(io, { backups });
  else if (rows.length > 0)
    io.out(formatReport([["VOLUME", "BACKUP", "TIME", "SERVER", "CONTENT"], ...rows], styleOf(io)));
  return code;
};

export const backupRestoreCommand: Command = (args, plainIo) => {
  const program = addRestoreFlags(createProgram("sagong backup restore-volumes", plainIo))
    .description(
      "Restore the volumes of a deployed app, and restart their pods. The volumes of a lost server move to another one. The previous data is kept.",
    )
    .option("--allow-open-ports", "load a dump although clients can write through a host port")
    .addHelpText(
      "after",
      "\nExamples:\n  sagong backup restore-volumes\n  sagong backup restore-volumes data --server b --from 4bba301e",
    );
  return runWithAdvice({ program, args, io: plainIo }, async ({ io, progress: { say } }) => {
    const flags = program.opts<RestoreFlags>();
    const file = program.args.find(
      (name) => /[./]/.test(name) && statSync(name, { throwIfNoEntry: false })?.isFile(),
    );
    if (file !== undefined)
      throw new CommandError(
        `${file} is a file, expected the name of a volume. To restore a cluster, give the file to --restore-from of sagong start or sagong init`,
      );
    return withTarget(await knownTarget(flags, io), io, async ({ session }) => {
      const interruptible = withSignal(session, io.signal);
      const app = await readAppState(interruptible);
      const restores = await planRestores(interruptible, app, { names: program.args, flags });
      if (!flags.allowOpenPorts)
        refuseOpenPorts(restores, "Stop the clients of that port, and add --allow-open-ports");
      io.out(`Restore in the namespace ${session.namespace}:\n`);
      for (const restore of restores) io.out(`  ${escapeLine(restoreLine(restore))}\n`);
      io.out("The pods of these volumes restart, and no longer see later changes.\n");
      for (const warning of restoreWarnings(app, restores)) io.out(`${escapeLine(warning)}\n`);
      if (!(await confirm(flags, io, say))) return EXIT_FAILURE;
      await runRestore(session, { app, restores, say, timeoutMs: flags.timeout ?? TIMEOUT_MS });
      io.out(`Restored ${restores.map(({ claimName }) => claimName).join(", ")}.\n`);
      return EXIT_OK;
    });
  });
};

export const backupRehearseCommand: Command = (args, plainIo) => {
  const program = addRestoreFlags(createProgram("sagong backup rehearse", plainIo))
    .description(
      "Restore the volumes of a deployed app into a scratch namespace, and run the restore hooks there. The app and its backups stay unchanged.",
    )
    .option("--keep", "keep the scratch namespace, to look at the data")
    .addHelpText(
      "after",
      "\nExamples:\n  sagong backup rehearse\n  sagong backup rehearse data --keep",
    );
  return runWithAdvice({ program, args, io: plainIo }, async ({ io, progress: { say } }) => {
    const { keep = false, ...flags } = program.opts<RestoreFlags & { readonly keep?: boolean }>();
    const choice = await knownTarget(flags, io);
    return withTarget(choice, io, async (cluster) => {
      const { session } = cluster;
      const interruptible = withSignal(session, io.signal);
      const app = await readAppState(interruptible);
      const restores = await planRestores(interruptible, app, { names: program.args, flags });
      const scratch = rehearsalNamespace(session.namespace);
      const lineOf = (one: VolumeRestore): string =>
        escapeLine(restoreLine({ ...one, node: undefined }));
      io.out(`Rehearse in the namespace ${scratch}, in place of any earlier rehearsal:\n`);
      for (const restore of restores) io.out(`  ${lineOf(restore)}\n`);
      io.out("The app keeps running. These servers need disk space and memory for the copies.\n");
      if (!(await confirm(flags, io, say))) return EXIT_FAILURE;
      const timeoutMs = flags.timeout ?? TIMEOUT_MS;
      const volumes = await rehearseRestore(session, { app, restores, say, timeoutMs, keep });
      for (const one of volumes)
        io.out(`Restored a copy of ${lineOf(one)}, in ${humanDuration(one.durationMs)}\n`);
      if (!keep) return EXIT_OK;
      const where = clusterFlags(choice, cluster);
      io.out("To look at the data:\n");
      for (const { claimName, part, pod, path, target } of volumes) {
        const shell = `sagong exec${where} -n ${scratch} -it ${pod?.metadata.name} -- sh`;
        io.out(`  ${claimName}: ${escapeLine(part === "dump" ? shell : `${path} on ${target}`)}\n`);
      }
      io.out(`To remove it: sagong delete${where} namespace ${scratch}\n`);
      return EXIT_OK;
    });
  });
};

function addRestoreFlags(program: Program): Program {
  return addReleaseFlags(program)
    .argument(...VOLUMES)
    .option("--server <node>", "node for the volumes (default: their own, if it answers)")
    .option("--from <backup>", "backup of sagong backup list, for one volume (default: the last)")
    .option("--files", "restore the files, even if there is a dump and a restore hook");
}

async function confirm({ yes }: RestoreFlags, io: Io, say: RestoreRun["say"]): Promise<boolean> {
  if (yes || (canAsk(io) && (await askYesOrNo("Continue?", io)))) return true;
  say("Nothing was changed. To go ahead without the question, add --yes");
  return false;
}

async function planRestores(
  session: Session,
  app: AppState,
  { names, flags }: { readonly names: readonly string[]; readonly flags: RestoreFlags },
): Promise<readonly VolumeRestore[]> {
  const volumes = placeVolumes(app, chooseVolumes(app, names), flags.server);
  if (flags.from !== undefined && volumes.length > 1)
    throw new CommandError(`--from is a backup of one volume, but ${volumes.length} are chosen`);
  const restores: VolumeRestore[] = [];
  for (const volume of volumes) {
    const snapshots = await listSnapshots(session, volume.target, volume);
    restores.push(chooseSnapshot(volume, snapshots, flags));
  }
  return restores;
}

/** Holds the Lease of deployments. Ctrl-C does not interrupt the swap. */
async function runRestore(session: Session, run: RestoreRun): Promise<void> {
  const { signal } = session.io;
  const { app, restores } = run;
  const claims = restores.map(({ claimName }) => claimName);
  // A lost server has lost the other files of its pods already.
  const ending = podsUsing(app.pods, claims).filter(({ spec }) => isLive(app, spec?.nodeName));
  await checkUnkeptFiles(withSignal(session, signal), ending);
  const holder = `sagong backup restore (${randomUUID().slice(0, 8)})`;
  const lease = await DeployLease.acquire(session, { holder, say: run.say, signal });
  try {
    await downloadBackups(withSignal(session, signal), run);
    lease.check();
    await swapVolumes(session, run);
  } finally {
    await lease.release();
  }
  await waitForPods(withSignal(session, signal), run);
}

function liveNodeOf(app: AppState, { claimName: claim, node }: ClaimPlace): string {
  if (isLive(app, node)) return node;
  throw new CommandError(`${claim} is not on a node that answers: see sagong why pvc/${claim}`);
}

/** A failure for one volume does not keep the others from their turn. */
function forEachVolume<T>(
  line: { readonly program: Program; readonly args: readonly string[]; readonly io: Io },
  choose: (app: AppState, names: readonly string[]) => readonly T[],
  work: (session: Session, app: AppState, volume: T) => Promise<void>,
): Promise<number> {
  const { program } = line;
  return runWithAdvice(line, async ({ io }) => {
    const choice = await knownTarget(program.opts<DeployedProjectFlags>(), io);
    return withTarget(choice, io, async (target) => {
      const session = withSignal(target.session, io.signal);
      const app = await readAppState(session);
      let code = EXIT_OK;
      for (const volume of choose(app, program.args)) {
        await work(session, app, volume).catch((error: unknown) => {
          if (!(error instanceof CommandError)) throw error;
          printError(io, `error: ${escapeLine(errorText(error))}`);
          code = EXIT_FAILURE;
        });
      }
      return code;
    });
  });
}
