/** Chooses the files and variables of an environment such as staging. */
import { basename, join } from "node:path";
import {
  COMPOSE_NAMES,
  identifyProject,
  ImportError,
  type ImportOptions,
  parseDotenv,
  type SourceFiles,
} from "@sagong/compose";

/** Adds `compose.NAME.yaml`, and reads `.env.NAME` wherever the project would read `.env`. */
export function forEnvironment(options: ImportOptions, name: string): ImportOptions {
  const { files } = options;
  // The environment's files cannot rename the project, because the name decides the namespace.
  const project = identifyProject(options);
  const dotenv = join(project.folder, ".env");
  const overlay = COMPOSE_NAMES.map((one) =>
    join(project.folder, one.replace(".", `.${name}.`)),
  ).find((path) => files.kindOf(path) === "file");
  if (overlay === undefined && !files.kindOf(`${dotenv}.${name}`) && !options.envFiles)
    throw new ImportError(
      `--environment is "${name}", expected compose.${name}.yaml or .env.${name} in ${project.folder}`,
    );
  const isAdded =
    overlay !== undefined && !project.files.some((path) => files.resolve(".", path) === overlay);
  return {
    ...options,
    projectName: project.name,
    paths: isAdded ? [...project.files, overlay] : project.files,
    files: withOwnDotenv(files, name),
    environment: withoutExported(options, dotenv),
  };
}

function withOwnDotenv(files: SourceFiles, name: string): SourceFiles {
  const redirect = (path: string): string => {
    if (basename(path) !== ".env") return path;
    const own = `${path}.${name}`;
    if (files.kindOf(own) !== undefined) return own;
    if (files.kindOf(path) !== "file") return path;
    throw new ImportError(`${own} is missing: ${name} does not use the values of .env`);
  };
  return {
    ...files,
    kindOf: (path) => files.kindOf(redirect(path)),
    text: (path) => files.text(redirect(path)),
    bytes: (path) => files.bytes(redirect(path)),
    accessOf: (path) => files.accessOf?.(redirect(path)),
  };
}

/** Tools such as direnv export `.env`, and the shell's variables override those of files. */
function withoutExported(
  { files, environment }: ImportOptions,
  source: string,
): ImportOptions["environment"] {
  if (files.kindOf(source) !== "file") return environment;
  const values = parseDotenv(files.text(source), { source, around: environment });
  return Object.fromEntries(
    Object.entries(environment).filter(([name, value]) => values[name] !== value),
  );
}
