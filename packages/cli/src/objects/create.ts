/** `sagong create`: creates objects from manifests or from command line arguments. */
import type { KubeObject } from "@sagong/api";
import { LAST_APPLIED, withLastApplied } from "@sagong/api/managed-fields";
import {
  keyIn,
  type ManifestTarget,
  manifestTarget,
  formatObjectName,
  withoutVersion,
} from "@sagong/client/objects";
import { createProgram, showCommands } from "../command-line.ts";
import {
  type Command,
  EXIT_FAILURE,
  EXIT_OK,
  type Io,
  printError,
  styleOf,
} from "@sagong/base/terminal";
import { collectErrors } from "./choose-objects.ts";
import {
  CLUSTER_ROLE,
  CLUSTER_ROLE_BINDING,
  ROLE,
  ROLE_BINDING,
} from "./create/access-generators.ts";
import {
  CONFIG_MAP,
  NAMESPACE,
  QUOTA,
  REGISTRY_SECRET,
  SECRET,
  SERVICE_ACCOUNT,
  TLS_SECRET,
} from "./create/config-generators.ts";
import type { Generator } from "./create/generator.ts";
import { INGRESS, SERVICES } from "./create/network-generators.ts";
import { BUDGET, CRON_JOB, DEPLOYMENT, JOB, PRIORITY_CLASS } from "./create/workload-generators.ts";
import {
  CommandError,
  type FileFlags,
  readManifests,
  requireFiles,
  type Session,
  throwAll,
} from "@sagong/client/session";
import { parseResultFormat } from "./output/output-format.ts";
import { printObjects } from "./output/print-objects.ts";
import * as common from "../session/common-options.ts";
import { dryRunSuffix, parseDryRun } from "../session/dry-run.ts";
import { option } from "../session/kubectl-flags.ts";
import { parseTargets } from "../session/resource-arguments.ts";
import { objectCommand } from "../session/session.ts";

const GENERATORS: readonly Generator[] = [
  DEPLOYMENT,
  JOB,
  CRON_JOB,
  CONFIG_MAP,
  SECRET,
  TLS_SECRET,
  REGISTRY_SECRET,
  ...SERVICES,
  INGRESS,
  NAMESPACE,
  SERVICE_ACCOUNT,
  QUOTA,
  BUDGET,
  PRIORITY_CLASS,
  ROLE,
  ROLE_BINDING,
  CLUSTER_ROLE,
  CLUSTER_ROLE_BINDING,
];

interface CreateFlags {
  readonly output?: string;
  readonly dryRun: string;
  readonly fieldManager: string;
}

const RESULT_OPTIONS = [
  common.output,
  common.dryRun,
  option("--field-manager <name>", "name of the manager that owns the fields", "kubectl-create"),
];

export function createCommand(args: readonly string[], io: Io): Promise<number> {
  const found = findGenerator(args);
  if (found) return createOne(found.generator, found.rest, io);
  const [word = ""] = args;
  if (word !== "" && !word.startsWith("-")) {
    const names = GENERATORS.map(({ name }) => name).join(", ");
    printError(
      io,
      `error: cannot create "${word}" from flags, expected one of ${names}, or -f FILE`,
    );
    return Promise.resolve(EXIT_FAILURE);
  }
  if (["", "-h", "--help"].includes(word)) {
    showHelp(io);
    return Promise.resolve(word === "" ? EXIT_FAILURE : EXIT_OK);
  }
  return createFromFiles(args, io);
}

function findGenerator(
  args: readonly string[],
): { readonly generator: Generator; readonly rest: readonly string[] } | undefined {
  for (const generator of GENERATORS) {
    for (const name of [generator.name, ...(generator.aliases ?? [])]) {
      const words = name.split(" ");
      const typed = args.map((word) => (word === "svc" ? "service" : word));
      if (words.every((word, at) => typed[at] === word))
        return { generator, rest: args.slice(words.length) };
    }
  }
  return undefined;
}

function createOne(generator: Generator, args: readonly string[], io: Io): Promise<number> {
  // Everything after `--` belongs to the container's command, including flags.
  const end = args.indexOf("--");
  const command = end < 0 ? [] : args.slice(end + 1);
  const run = objectCommand<CreateFlags>({
    name: `create ${generator.name}`,
    writes: true,
    optionals: { "--dry-run": "client" },
    description: `Create ${generator.about}.`,
    usage: `NAME ${generator.usage} [flags]`,
    examples: [generator.example],
    options: [...(generator.options ?? []), ...RESULT_OPTIONS],
    check: (words, flags) => {
      if (words.length !== 1)
        throw new CommandError(`exactly one NAME is required, got ${words.length}`);
      checkOutputFlags(flags);
    },
    run: async (session, [name = ""], flags) => {
      const read = (target: string): Promise<KubeObject> => readObject(session, target);
      // The generator has declared these flags.
      const given = { name, flags: flags as never, command, read, env: io.env };
      const object = await generator.make({ ...given, resources: session.resources });
      const { apiVersion = "", kind = "" } = object;
      const manifest = { apiVersion, kind, object, source: "the command line", place: "" };
      await create(session, manifestTarget(manifest, session), flags);
    },
  });
  return run(end < 0 ? args : args.slice(0, end), io);
}

async function readObject(session: Session, target: string): Promise<KubeObject> {
  const [chosen, ...others] = parseTargets([target], session.resources, "create");
  if (chosen?.name === undefined || others.length > 0)
    throw new CommandError(`expected TYPE/NAME, found ${target}`);
  const { resource, name } = chosen;
  return session.calls.get(resource, keyIn(session.namespace, { resource, name }));
}

const createFromFiles: Command = objectCommand<CreateFlags & FileFlags>({
  name: "create",
  writes: true,
  optionals: { "--dry-run": "client" },
  description: "Create the objects of manifests. Fails for objects that already exist.",
  usage: "-f FILE [flags]",
  examples: ["sagong create -f web.yaml"],
  options: [common.manifestFiles, common.recursive, ...RESULT_OPTIONS],
  check: (words, flags) => {
    requireFiles(words, flags);
    checkOutputFlags(flags);
  },
  run: async (session, _words, flags) => {
    const { manifests, errors } = await readManifests(flags, session.io);
    const failed = await collectErrors(manifests, (manifest) =>
      create(session, manifestTarget(manifest, session), flags),
    );
    if (manifests.length + errors.length === 0)
      throw new CommandError("no objects passed to create");
    throwAll([...errors, ...failed]);
  },
});

function checkOutputFlags({ output, dryRun }: CreateFlags): void {
  parseResultFormat(output);
  parseDryRun(dryRun);
}

/**
 * Removes the namespace from the printed manifest unless the user gave one, so that the file can be
 * used in any namespace.
 */
function withoutDefaultNamespace({ isNamespaceGiven }: Session, object: KubeObject): KubeObject {
  if (isNamespaceGiven) return object;
  const { namespace: _namespace, ...metadata } = object.metadata;
  return { ...object, metadata };
}

async function create(
  session: Session,
  { resource, object: given, name }: ManifestTarget,
  flags: CreateFlags,
): Promise<void> {
  // Saved output may have been edited, so its last-applied annotation is written again.
  const object = given.metadata.annotations?.[LAST_APPLIED] ? withLastApplied(given) : given;
  const { calls, io } = session;
  const dryRun = parseDryRun(flags.dryRun);
  const { fieldManager } = flags;
  const call = { dryRun: dryRun === "server", fieldManager, fieldValidation: "Strict" } as const;
  const created: KubeObject =
    dryRun === "client"
      ? withoutDefaultNamespace(session, object)
      : await calls.create(resource, withoutVersion(object), call);
  const format = parseResultFormat(flags.output);
  if (format) {
    const options = { format, isSingle: true, revealsSecrets: true };
    return printObjects(io, [{ resource, object: created }], options);
  }
  io.out(
    `${formatObjectName(resource, created.metadata.name ?? name)} ${styleOf(io).good("created")}${dryRunSuffix(dryRun)}\n`,
  );
}

function showHelp(io: Io): void {
  const program = createProgram("sagong create", io)
    .description("Create objects from manifests or from flags.")
    .usage("(-f FILE | KIND NAME) [flags]")
    .addOption(common.manifestFiles)
    .addHelpText(
      "after",
      '\nExamples:\n  sagong create -f web.yaml\n  sagong create deployment web --image=node:26 --replicas=2 -- node server.js\n  sagong create configmap settings --from-literal=color=blue --dry-run=client -o yaml\n\nUse "sagong create <kind> --help" for the flags of a kind.',
    );
  showCommands(program, GENERATORS);
}
