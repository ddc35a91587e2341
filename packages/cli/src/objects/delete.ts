/** `sagong delete`: deletes objects by name, selector or file, and waits until they are gone. */
import { isApiError, type KubeObject } from "@sagong/api";
import {
  deadline,
  type DryRun,
  followObject,
  keyIn,
  shownKind,
  shownName,
  withContext,
} from "@sagong/client/objects";
import type { Io } from "../terminal.js";
import {
  checkChoice,
  type ChoiceFlags,
  chooseObjects,
  type ChosenObject,
} from "./choose-objects.js";
import { dryRunSuffix, parseDryRun } from "./session/dry-run.js";
import { CommandError, throwAll } from "./session/errors.js";
import { addSwitch, collect, goDurationMs, integer } from "./session/kubectl-flags.js";
import { runObjectCommand, type Session } from "./session/session.js";

interface DeleteFlags extends ChoiceFlags {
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

export function deleteCommand(args: readonly string[], io: Io): Promise<number> {
  return runObjectCommand<DeleteFlags>(
    {
      name: "delete",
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
      declare: (program) => {
        program
          .option("-l, --selector <query>", "select objects by labels, such as app=web")
          .option("--field-selector <query>", "select objects by fields, such as metadata.name=web")
          .option(
            "-f, --filename <file>",
            "read the objects from these files or folders; -: standard input",
            collect,
          )
          .option(
            "-o, --output <format>",
            "output format; name: print only the type and name of deleted objects",
          )
          .option("--timeout <duration>", "maximum time to wait; 0: no limit", goDurationMs, 0)
          .option(
            "--grace-period <seconds>",
            "time in seconds that a pod gets to end; -1: as its spec says; 0 requires --force",
            integer,
            -1,
          )
          .option(
            "--cascade <how>",
            "how to handle dependent objects: background, foreground or orphan",
            "background",
          )
          .option("--dry-run <where>", "dry-run mode: none, client or server", "none");
        addSwitch(program, "--all", "select all objects of the type");
        addSwitch(program, "-A, --all-namespaces", "include all namespaces");
        addSwitch(program, "-R, --recursive", "also read the subfolders of -f");
        addSwitch(program, "--wait", "wait until the objects no longer exist", true);
        addSwitch(program, "--force", "delete immediately, without a confirmation from the node");
        addSwitch(program, "--now", "the same as --grace-period=1");
        return addSwitch(program, "--ignore-not-found", "ignore objects that do not exist");
      },
      check,
      run: (session, words, flags) => new Delete(session, flags).run(words),
    },
    args,
    io,
  );
}

function check(words: readonly string[], flags: DeleteFlags): void {
  checkChoice({ words, flags, verb: "delete" });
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

class Delete {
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
    const victims = await chooseObjects(this.#session, {
      words,
      flags: this.#flags,
      verb: "delete",
    });
    if (force) {
      io.err(
        "Warning: Immediate deletion does not wait for confirmation that the running resource has been terminated. The resource may continue to run on the cluster indefinitely.\n",
      );
    }
    const going: (ChosenObject & { readonly uid: string | undefined })[] = [];
    let found = 0;
    for (const victim of victims) {
      try {
        const answer = await this.#delete(victim);
        found++;
        this.#tell(victim);
        going.push({ ...victim, uid: uidOf(answer) });
      } catch (error) {
        if (!isApiError(error)) throw error;
        if (isApiError(error, "NotFound") && this.#passesMissing(victim)) continue;
        errors.push(
          victim.source === undefined
            ? error
            : withContext(error, `error when deleting "${victim.source}"`),
        );
      }
    }
    if (found === 0 && errors.length === 0 && !filename && !this.#flags.ignoreNotFound) {
      io.out("No resources found\n");
    }
    if (wait && this.#dryRun === "none") await this.#awaitGone(going);
    throwAll(errors);
  }

  #passesMissing({ source }: ChosenObject): boolean {
    const { ignoreNotFound, all, selector } = this.#flags;
    // Objects of a list may disappear before they are deleted here.
    return ignoreNotFound || (source === undefined && (all || selector !== undefined));
  }

  #delete(victim: ChosenObject): Promise<KubeObject> {
    const { calls } = this.#session;
    const key = keyIn(victim.namespace, victim);
    if (this.#dryRun === "client") return calls.get(victim.resource, key);
    const { now, force, gracePeriod, cascade } = this.#flags;
    const seconds = now ? 1 : force && gracePeriod < 0 ? 0 : gracePeriod;
    // Without --force, 0 becomes one second, like in kubectl: the node must still confirm the end of the pod.
    const gracePeriodSeconds = seconds === 0 && !force ? 1 : seconds;
    return calls.delete(victim.resource, key, {
      propagationPolicy: CASCADES[cascade],
      ...(seconds >= 0 ? { gracePeriodSeconds } : {}),
      ...(this.#dryRun === "server" ? { dryRun: ["All"] } : {}),
    });
  }

  #tell({ resource, namespace, name }: ChosenObject): void {
    const { output, force } = this.#flags;
    const { io } = this.#session;
    if (output === "name") {
      io.out(`${shownName(resource, name)}\n`);
      return;
    }
    const how = dryRunSuffix(this.#dryRun);
    const where = resource.namespaced ? ` from ${namespace ?? ""} namespace` : "";
    const what = force ? "force deleted" : "deleted";
    io.out(`${shownKind(resource)} "${name}" ${what}${where}${how}\n`);
  }

  async #awaitGone(
    victims: readonly (ChosenObject & { readonly uid?: string | undefined })[],
  ): Promise<void> {
    const { clock, signal: outer } = this.#session;
    const limit = deadline(clock, { ms: this.#flags.timeout, signal: outer });
    try {
      for (const victim of victims) {
        const { resource, namespace, name, uid } = victim;
        const key = { ...keyIn(namespace, { resource, name }), signal: limit.signal };
        try {
          for await (const object of followObject(this.#session, resource, key)) {
            // Another uid means that a new object has the same name. The deleted one is gone.
            if (!object || (uid !== undefined && object.metadata.uid !== uid)) break;
          }
        } catch (error) {
          if (!limit.hasPassed()) throw error;
          throw new CommandError(
            `timed out waiting for the condition on ${resource.resource}/${name}`,
          );
        }
      }
    } finally {
      limit.cancel();
    }
  }
}

/** The uid of the object, or of the Status that confirms its deletion. */
function uidOf(answer: KubeObject): string | undefined {
  if (answer.kind !== "Status") return answer.metadata.uid;
  const { details } = answer as { details?: { uid?: string } }; // The format of a meta/v1 Status.
  return details?.uid;
}
