/** `sagong plan`: predicts what an apply would do to objects, pods and nodes. Changes nothing. */
import { ifFound, isApiError, type KubeObject } from "@sagong/api";
import { loadSchema } from "@sagong/api/load-schema";
import { changedFields, type FieldChange, fieldChangeText } from "@sagong/api/patch";
import type { Schema } from "@sagong/api/schema";
import {
  applyManifest,
  keyIn,
  type ManifestTarget,
  manifestTarget,
  ObjectError,
  shownName,
} from "@sagong/client/objects";
import {
  type Change,
  copyCluster,
  inOrder,
  isComplete,
  predictChange,
  put,
} from "@sagong/insight/fork";
import type { Io } from "../terminal.js";
import { readManifests } from "./manifests/read-manifests.js";
import { CommandError, ExitCodeError, throwAll, unexpectedWords } from "./session/errors.js";
import { addSwitch, collect } from "./session/kubectl-flags.js";
import {
  addSchedulerConfig,
  type SchedulerFlags,
  withScheduler,
} from "./session/scheduler-settings.js";
import { runObjectCommand, type Session } from "./session/session.js";
import { checkOutcomeFormat, outcomeIn } from "./what-if.js";
import { outcomeText } from "./what-if/outcome-text.js";

/** Exit code for CI: the plan was made, but its changes would not complete. */
const EXIT_INCOMPLETE = 3;

interface PlanFlags extends SchedulerFlags {
  readonly filename?: readonly string[];
  readonly recursive: boolean;
  readonly output?: string;
}

interface PlannedObject {
  /** For example `deployment.apps/web`. */
  readonly about: string;
  readonly outcome: "created" | "configured" | "unchanged";
  /** Empty for a new object. */
  readonly changes: readonly FieldChange[];
}

interface Planned extends PlannedObject {
  readonly change: Change;
}

export function planCommand(args: readonly string[], io: Io): Promise<number> {
  return runObjectCommand<PlanFlags>(
    {
      name: "plan",
      description:
        "Show what apply would do to objects, pods and nodes. The changes are simulated on a copy in memory, and the cluster is not changed. Exit code 3: not everything would get ready.",
      usage: "-f FILE [flags]",
      examples: [
        "sagong plan -f web.yaml",
        "sagong plan -f manifests/ -R",
        "cat web.yaml | sagong plan -f -",
      ],
      declare: (program) => {
        addSchedulerConfig(program)
          .option(
            "-f, --filename <file>",
            "read manifests from these files or folders; -: standard input",
            collect,
          )
          .option("-o, --output <format>", "output format: json or yaml");
        return addSwitch(program, "-R, --recursive", "also read the subfolders of -f");
      },
      check: (words, flags) => {
        if (words.length > 0) throw unexpectedWords(words);
        if (!flags.filename) throw new CommandError("must specify -f with a file, a folder or -");
        checkOutcomeFormat(flags.output);
      },
      run: (session, _words, flags) => plan(session, flags),
    },
    args,
    io,
  );
}

/** Plans all valid manifests, and reports the errors of the others at the end. */
async function plan(session: Session, flags: PlanFlags): Promise<void> {
  const { filename: files = [], recursive, output } = flags;
  const { manifests, errors: unread } = await readManifests({ files, recursive }, session.io);
  if (manifests.length === 0 && unread.length === 0)
    throw new CommandError("no objects passed to plan");
  const errors: unknown[] = [...unread];
  const schema = loadSchema();
  const planned: Planned[] = [];
  const namespaces = new Set<string>();
  const newNamespaces = new Set(
    manifests.filter(({ kind }) => kind === "Namespace").map(({ object }) => object.metadata.name),
  );
  for (const manifest of manifests) {
    try {
      const target = manifestTarget(manifest, session);
      const isInNew = newNamespaces.has(target.namespace);
      planned.push(await planOne(session, target, { schema, isInNew }));
      if (target.namespace !== undefined) namespaces.add(target.namespace);
    } catch (error) {
      if (!isApiError(error) && !(error instanceof ObjectError)) throw error;
      errors.push(error);
    }
  }
  const objects = planned.map(({ change: _change, ...one }): PlannedObject => one);
  if (output === undefined) session.io.out(objects.map(objectText).join(""));
  const changed = planned.filter(({ outcome }) => outcome !== "unchanged");
  if (changed.length > 0 || output !== undefined) {
    const outcome = await predictChange(
      await copyCluster(
        withScheduler(session, flags),
        namespaces.size > 0 ? [...namespaces] : undefined,
      ),
      inOrder(changed.map(({ change }) => change)),
    );
    const isWhole = isComplete(outcome);
    const hangs = isWhole
      ? ""
      : "The rollout would not complete: not everything would get ready.\n";
    const text = (): string => `\n${outcomeText(outcome)}${hangs}`;
    session.io.out(outcomeIn(output, { objects, ...outcome, isComplete: isWhole }, text));
    if (errors.length === 0 && !isWhole) throw new ExitCodeError(EXIT_INCOMPLETE, "");
  }
  throwAll(errors);
}

async function planOne(
  session: Session,
  target: ManifestTarget,
  { schema, isInNew }: { readonly schema: Schema; readonly isInNew: boolean },
): Promise<Planned> {
  const { resource, namespace, name } = target;
  const live = await ifFound(session.calls.get(resource, keyIn(namespace, { resource, name })));
  const options = {
    schema,
    fieldManager: "kubectl-client-side-apply",
    fieldValidation: "Strict",
  } as const;
  let object: KubeObject;
  try {
    ({ object } = await applyManifest(session, target, { ...options, dryRun: "server" }));
  } catch (error) {
    // The server's dry run fails if the namespace is created by the same manifests.
    if (!isInNew || !isApiError(error, "NotFound")) throw error;
    ({ object } = await applyManifest(session, target, { ...options, dryRun: "client" }));
  }
  const changes = live ? changedFields(live, object) : [];
  return {
    about: shownName(resource, name),
    outcome: live ? (changes.length > 0 ? "configured" : "unchanged") : "created",
    changes,
    change: put(resource, object),
  };
}

const MAX_CHANGES = 10;

function objectText({ about, outcome, changes }: PlannedObject): string {
  const more = changes.length - MAX_CHANGES;
  return [
    `${about} ${outcome === "unchanged" ? "would not change" : `would be ${outcome}`}\n`,
    ...changes.slice(0, MAX_CHANGES).map((change) => `  ${fieldChangeText(change)}\n`),
    more > 0 ? `  and ${more} more fields (sagong diff shows all)\n` : "",
  ].join("");
}
