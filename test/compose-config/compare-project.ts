/** Reads one project with Sagong and with `docker-compose config`, and judges the differences. */
import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { diskFiles } from "@sagong/apps/project";
import { type ImportResult, ImportError, importFiles } from "@sagong/compose";
import { type FlatModel, ourFlatModel, theirFlatModel } from "./comparable-model.ts";
import type { GeneratedProject, Invocation } from "./generate-project.ts";

export const VERDICTS = {
  same: "have the same model",
  refused: "are refused by both",
  warned: "differ in a field that a warning names",
  tolerated: "are refused by Compose, and read with a warning about the cause",
  stricter: "are accepted by Compose, but have a value that no container can run with",
  outdated: "differ in a name with !reset, which Compose 5.5 keeps and its library 2.18 removes",
  different: "differ without a warning, or are refused only by Sagong",
} as const;

export interface Comparison {
  readonly verdict: keyof typeof VERDICTS;
  readonly details: readonly string[];
}

/**
 * Fields that differ on purpose, each with the warning that must report the difference. `NAME`
 * stands for the end of the field's path.
 */
const EXPLAINED_FIELDS: readonly (readonly [RegExp, string])[] = [
  [
    /\.(?:annotations|args|environment|labels|options|sysctls)\./,
    "NAME.*: is passed on as written",
  ],
  [/\.(?:annotations|args|environment|labels|sysctls)\./, "NAME: goes back to an earlier value"],
  [/\.volumes\./, "volumes\\.\\S+: goes back to an earlier value"],
  [/\.ports\./, "only the first \\d+ are published"],
];

/** Errors of Compose, and the warning that names the same cause. */
const EXPLAINED_ERRORS: readonly (readonly [RegExp, RegExp])[] = [
  [/additional propert/i, /is unknown|first version|has a name that Compose refuses/],
  [/(?:env|label) file .* not found/, /does not exist: its/],
  [/neither an image nor a build/, /neither image nor build/],
  [/depends on undefined service/, /is not converted, so nothing waits|a service that runs/],
  [/must be a|must be an|must be null/, /is empty, which Compose|because it expects a text/],
  [/distinct values|mutual|must be unique|already mounted|conflicting/, /which Compose refuses$/m],
  [/must be a array/, /is a text instead of a list/],
  [/items at \d+ and \d+ are equal/, /twice, which Compose refuses/],
  [/depends_on\.\S+ (?:missing property|must be a mapping)/, /has no condition, which/],
  [/type value must be one of/, /is a volume of type/],
  [/invalid IP address/, /is a name instead of an address/],
  [/container_name .* does not match/, /has only one character/],
  [/Source must not be empty|one of file\S+ must be set/, /: is missing, /],
  [/invalid command line string/, /outside of quotes/],
  [/trailing space/, /ends with a space/],
  [/project name/, /the project is named/],
  [/line \d+: (?:unexpected char|unterminated|key cannot)/, /: line \d+: has /],
  [/failed to cast/, /which is not set/],
];

/** Our errors for projects that pass `docker-compose config` but fail at `docker-compose up`. */
const REFUSED_LATER =
  /expected an absolute path in the container|expected a name or an id|has no services/;

const PAIR_NAME = /\.(?:annotations|args|environment|labels|sysctls)\.(.+)/;

export const PLAIN_INVOCATION: Invocation = {
  cwd: ".",
  files: [],
  envFiles: [],
  profiles: [],
  environment: {},
};

export async function compareFolder(
  program: string,
  folder: string,
  invocation: Invocation = PLAIN_INVOCATION,
  resetNames: ReadonlySet<string> = new Set(),
): Promise<Comparison> {
  const cwd = realpathSync(resolve(folder, invocation.cwd));
  const environment = { HOME: homedir(), PWD: cwd, ...invocation.environment };
  const theirs = await runCompose(program, { ...invocation, cwd, environment });
  const ours = importOrError({ ...invocation, cwd, environment });
  if (ours instanceof ImportError) {
    if (!theirs.isOk) return { verdict: "refused", details: [ours.message, theirs.text] };
    const verdict = REFUSED_LATER.test(ours.message) ? "stricter" : "different";
    return { verdict, details: [`only Sagong refuses it: ${ours.message}`] };
  }
  const remarks = ours.remarks.map(({ path, text }) => `${path}: ${text}`).join("\n");
  if (!theirs.isOk) {
    const isNamed = EXPLAINED_ERRORS.some(
      ([error, warning]) => error.test(theirs.text) && warning.test(remarks),
    );
    return {
      verdict: isNamed ? "tolerated" : "different",
      details: [`only Compose refuses it: ${theirs.text}`],
    };
  }
  const [ourModel, theirModel] = [ourFlatModel(ours), theirFlatModel(theirs.text)];
  const comparison = compareModels(ourModel, theirModel, remarks);
  if (comparison.verdict !== "different") return comparison;
  const withoutReset = (model: FlatModel): FlatModel =>
    new Map([...model].filter(([field]) => !resetNames.has(PAIR_NAME.exec(field)?.[1] ?? "")));
  const rest = compareModels(withoutReset(ourModel), withoutReset(theirModel), remarks);
  return rest.verdict === "different" ? rest : { ...comparison, verdict: "outdated" };
}

/** Writes a project to a temporary folder, which is kept if there is a difference. */
export async function compareFiles(
  program: string,
  { files, invocation }: GeneratedProject,
): Promise<Comparison> {
  const folder = mkdtempSync(join(tmpdir(), "sagong-compose-"));
  for (const [name, text] of files) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  const resets = [...files.values()].join("").matchAll(/[{,] ?(\w+): !reset/g);
  const resetNames = new Set(resets.map(([, name = ""]) => name));
  const { verdict, details } = await compareFolder(program, folder, invocation, resetNames);
  if (verdict === "different")
    return { verdict, details: [...details, `in ${folder}: ${JSON.stringify(invocation)}`] };
  rmSync(folder, { recursive: true });
  return { verdict, details };
}

function compareModels(ours: FlatModel, theirs: FlatModel, remarks: string): Comparison {
  const fields = [...new Set([...ours.keys(), ...theirs.keys()])].filter(
    (field) => ours.get(field) !== theirs.get(field),
  );
  if (fields.length === 0) return { verdict: "same", details: [] };
  const silent = fields.filter((field) => {
    const name = /\w*$/.exec(field)?.[0] ?? "";
    return !EXPLAINED_FIELDS.some(
      ([kind, warning]) =>
        kind.test(field) && new RegExp(warning.replace("NAME", name)).test(remarks),
    );
  });
  const details = (silent.length > 0 ? silent : fields).map(
    (field) =>
      `${field}: ours ${JSON.stringify(ours.get(field))}, Compose's ${JSON.stringify(theirs.get(field))}`,
  );
  return { verdict: silent.length > 0 ? "different" : "warned", details };
}

function importOrError({ cwd, files, envFiles, ...rest }: Invocation): ImportResult | ImportError {
  const disk = diskFiles(undefined);
  try {
    return importFiles({
      ...rest,
      paths: files.length > 0 ? files.map((path) => resolve(cwd, path)) : [cwd],
      envFiles: envFiles.map((path) => resolve(cwd, path)),
      files: { ...disk, resolve: (folder, path) => disk.resolve(resolve(cwd, folder), path) },
    });
  } catch (error) {
    if (error instanceof ImportError) return error;
    throw error;
  }
}

/** `text` is the model in JSON, or the error. */
function runCompose(
  program: string,
  { cwd, files, envFiles, profiles, projectName, environment }: Invocation,
): Promise<{ readonly isOk: boolean; readonly text: string }> {
  const words = [
    ...files.map((path) => `--file=${path}`),
    ...envFiles.map((path) => `--env-file=${path}`),
    ...profiles.map((name) => `--profile=${name}`),
    ...(projectName === undefined ? [] : [`--project-name=${projectName}`]),
    "--all-resources",
    "config",
    "--format=json",
  ];
  const options = { cwd, env: environment, maxBuffer: 64 * 1024 * 1024 };
  return new Promise((done, fail) => {
    execFile(program, words, options, (error, stdout, stderr) => {
      if (!error) done({ isOk: true, text: stdout });
      else if (typeof error.code !== "number") fail(error);
      else
        done({ isOk: false, text: stderr.replaceAll(/^time=.*\n/gm, "").replaceAll(/\s+/g, " ") });
    });
  });
}
