/** `sagong delete`: deletes objects by name, selector or file, and waits until they are gone. */
import { isApiError, type KubeObject } from "@sagong/api";
import { pushAll } from "@sagong/base";
import {
  type DryRun,
  followObject,
  keyIn,
  formatKind,
  formatObjectName,
  type Manifest,
  manifestTarget,
  withContext,
} from "@sagong/client/objects";
import { type Command, styleOf, withActivity } from "@sagong/base/terminal";
import {
  checkSelection,
  type SelectionFlags,
  chooseObjects,
  type ChosenObject,
  collectErrors,
} from "./choose-objects.ts";
import * as common from "../session/common-options.ts";
import { dryRunSuffix, parseDryRun } from "../session/dry-run.ts";
import {
  CommandError,
  readManifests,
  type Session,
  throwAll,
  withTimeout,
} from "@sagong/client/session";
import {
  goDurationMs,
  parseSignedInteger,
  option,
  switchOption,
} from "../session/kubectl-flags.ts";
import { valuesOption } from "../option-description.ts";
import { objectCommand } from "../session/session.ts";

interface DeleteFlags extends SelectionFlags {
  readonly output?: string;
  readonly wait: boolean;
  readonly timeout: number;
  readonly gracePeriod: number;
  readonly force: boolean;
  readonly now: boolean;
  readonly cascade: string;
  readonly ignoreNotFound: boolean;
  readonly dryRun: string;
}

const CASCADES: Readonly<Record<string, string>> = {
  background: "Background",
  true: "Background",
  foreground: "Foreground",
  orphan: "Orphan",
  false: "Orphan",
};

export const deleteCommand: Command = objectCommand<DeleteFlags>({
  name: "delete",
  writes: true,
  description: "Delete objects, and wait until they no longer exist.",
  usage: "(TYPE NAME… | TYPE/NAME… | TYPE (-l LABELS | --all) | -f FILE) [flags]",
  examples: [
    "sagong delete pod web-1",
    "sagong delete -f web.yaml",
    "sagong delete deploy,svc -l app=web",
    "sagong delete pod web-1 --grace-period=0 --force",
    "sagong delete deployment web --cascade=orphan --wait=false",
  ],
  optionals: { "--cascade": "background" },
  options: [
    common.selector,
    common.fieldSelector,
    common.objectFiles,
    option(
      "-o, --output <format>",
      "output format; name: print only the type and name of deleted objects",
    ),
    option("--timeout <duration>", "maximum time to wait; 0: no limit", goDurationMs, 0),
    option(
      "--grace-period <seconds>",
      "time in seconds that a pod gets to end; -1: as its spec says; 0 requires --force",
      parseSignedInteger,
      -1,
    ),
    valuesOption("--cascade <how>", "how to handle dependent objects", [
      "background",
      "foreground",
      "orphan",
    ]).default("background"),
    common.dryRun,
    common.all,
    common.allNamespaces,
    common.recursive,
    switchOption("--wait", "wait until the objects no longer exist", true),
    switchOption("--force", "delete immediately, without a confirmation from the node"),
    switchOption("--now", "the same as --grace-period=1"),
    switchOption("--ignore-not-found", "ignore objects that do not exist"),
  ],
  check: checkArguments,
  run: (session, words, flags) => new DeleteCommand(session, flags).run(words),
});

function checkArguments(words: readonly string[], flags: DeleteFlags): void {
  checkSelection({ words, flags, verb: "delete" });
  if (!(flags.cascade in CASCADES)) {
    throw new CommandError(
      `invalid cascade value (${flags.cascade}). Must be "background", "foreground", or "orphan"`,
    );
  }
  if (flags.output !== undefined && flags.output !== "" && flags.output !== "name") {
    throw new CommandError(`unexpected -o output mode: ${flags.output}. We only support '-o name'`);
  }
  if (flags.now && flags.gracePeriod !== -1) {
    throw new CommandError("--now and --grace-period cannot be specified together");
  }
  if (flags.force && flags.gracePeriod > 0) {
    throw new CommandError(
      "--force and --grace-period greater than 0 cannot be specified together",
    );
  }
  parseDryRun(flags.dryRun);
}

class DeleteCommand {
  readonly #session: Session;
  readonly #flags: DeleteFlags;
  readonly #dryRun: DryRun;

  constructor(session: Session, flags: DeleteFlags) {
    this.#session = session;
    this.#flags = flags;
    this.#dryRun = parseDryRun(flags.dryRun);
  }

  async run(words: readonly string[]): Promise<void> {
    const { filename, force, wait } = this.#flags;
    const { io } = this.#session;
    const errors: unknown[] = [];
    const targets = filename
      ? await this.#readTargets(errors)
      : await chooseObjects(this.#session, { words, flags: this.#flags, verb: "delete" });
    if (force) {
      io.err(
        "Warning: Immediate deletion does not wait for confirmation that the running resource has been terminated. The resource may continue to run on the cluster indefinitely.\n",
      );
    }
    const deleted: (ChosenObject & { readonly uid: string | undefined })[] = [];
    for (const target of targets) {
      try {
        const answer = await this.#delete(target);
        this.#printDeleted(target);
        deleted.push({ ...target, uid: uidOf(answer) });
      } catch (error) {
        if (!isApiError(error)) throw error;
        if (isApiError(error, "NotFound") && this.#ignoresMissing(target)) continue;
        errors.push(
          target.source === undefined
            ? error
            : withContext(error, `error when deleting "${target.source}"`),
        );
      }
    }
    if (deleted.length === 0 && errors.length === 0 && !filename && !this.#flags.ignoreNotFound) {
      io.out("No resources found\n");
    }
    if (wait && this.#dryRun === "none") await this.#waitForDeletion(deleted);
    throwAll(errors);
  }

  /** Skips kinds that the server does not know, such as those whose definition is already deleted. */
  async #readTargets(errors: unknown[]): Promise<readonly ChosenObject[]> {
    const { manifests, errors: unread } = await readManifests(this.#flags, this.#session.io);
    throwAll(unread);
    const targets: ChosenObject[] = [];
    const add = (manifest: Manifest): void =>
      void targets.push(manifestTarget(manifest, this.#session));
    pushAll(errors, await collectErrors(manifests, add));
    return targets;
  }

  #ignoresMissing({ source }: ChosenObject): boolean {
    const { ignoreNotFound, all, selector } = this.#flags;
    // Objects of a list may disappear before they are deleted here.
    return ignoreNotFound || (source === undefined && (all || selector !== undefined));
  }

  #delete(target: ChosenObject): Promise<KubeObject> {
    const { calls } = this.#session;
    const key = keyIn(target.namespace, target);
    if (this.#dryRun === "client") return calls.get(target.resource, key);
    const { now, force, gracePeriod, cascade } = this.#flags;
    const seconds = now ? 1 : force && gracePeriod < 0 ? 0 : gracePeriod;
    // Without --force, 0 becomes one second, like in kubectl: the node must still confirm the end of the pod.
    const gracePeriodSeconds = seconds === 0 && !force ? 1 : seconds;
    return calls.delete(target.resource, key, {
      propagationPolicy: CASCADES[cascade],
      ...(seconds >= 0 ? { gracePeriodSeconds } : {}),
      ...(this.#dryRun === "server" ? { dryRun: ["All"] } : {}),
    });
  }

  #printDeleted({ resource, namespace, name }: ChosenObject): void {
    const { output, force } = this.#flags;
    const { io } = this.#session;
    if (output === "name") {
      io.out(`${formatObjectName(resource, name)}\n`);
      return;
    }
    const how = dryRunSuffix(this.#dryRun);
    const where = resource.namespaced ? ` from ${namespace ?? ""} namespace` : "";
    const what = styleOf(io).bad(force ? "force deleted" : "deleted");
    io.out(`${formatKind(resource)} "${name}" ${what}${where}${how}\n`);
  }

  async #waitForDeletion(
    targets: readonly (ChosenObject & { readonly uid?: string | undefined })[],
  ): Promise<void> {
    let awaited = "";
    const message = (): string => `timed out waiting for the condition on ${awaited}`;
    await withTimeout(this.#session, { ms: this.#flags.timeout, message }, async (signal) => {
      for (const { resource, namespace, name, uid } of targets) {
        awaited = `${resource.resource}/${name}`;
        const key = { ...keyIn(namespace, { resource, name }), signal };
        await withActivity(this.#session.io, `Deleting ${awaited}`, async (update) => {
          for await (const object of followObject(this.#session, resource, key)) {
            // Another uid means that a new object has the same name. The deleted one is gone.
            if (!object || (uid !== undefined && object.metadata.uid !== uid)) break;
            const { finalizers = [] } = object.metadata;
            update(finalizers.length > 0 ? `waits for ${finalizers.join(", ")}` : "");
          }
        });
      }
    });
  }
}

/** Reads the uid from the object, or from the Status that confirms its deletion. */
function uidOf(answer: KubeObject): string | undefined {
  if (answer.kind !== "Status") return answer.metadata.uid;
  const { details } = answer as { details?: { uid?: string } }; // The format of a meta/v1 Status.
  return details?.uid;
}
