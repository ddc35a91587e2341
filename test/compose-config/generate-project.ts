/**
 * Generates a Compose project from a seed: several files and documents, overrides, includes,
 * extended services, anchors, env files, and a way to choose among them. Most projects are valid.
 * Pure.
 */
import { Dice } from "../fuzz/dice.ts";
import { serviceFields } from "./generate-service.ts";
import { envLines, NAMES } from "./generate-values.ts";

/** The way in which a user calls Compose. Paths are relative to `cwd`. */
export interface Invocation {
  readonly cwd: string;
  readonly files: readonly string[];
  readonly envFiles: readonly string[];
  readonly profiles: readonly string[];
  readonly projectName?: string | undefined;
  readonly environment: Readonly<Record<string, string>>;
}

export interface GeneratedProject {
  /** Contents by relative path. */
  readonly files: ReadonlyMap<string, string>;
  readonly invocation: Invocation;
}

const MAIN_NAMES = ["compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"];
/** A service depends only on earlier ones, so that there is no cycle. */
const SERVICES = ["db", "my_api", "Web.1"];
const ROOTS = ["root", "{service: root}", "{file: ../part/roots.yaml, service: root}"];
const DEFINITIONS = [
  "volumes: {data: , cache: {labels: [a=b]}}",
  "networks: {front: , back: {internal: true}}",
  "secrets: {token: {file: ./token.txt}, key: {environment: A}}",
  "configs: {conf: {file: token.txt}, text: {content: 'a ${B} $$c'}}",
];
const CHANGED_DEFINITIONS = [
  "volumes: {data: {name: '${N:-named}'}, cache: {labels: {c: d}}}",
  "volumes: {data: {external: true}, cache: !override {}}",
  "volumes: {data: {driver: local, driver_opts: {type: none, o: bind, device: ./d}}}",
  "networks: {back: {internal: !reset null}, front: {external: {name: outer}}}",
  "secrets: {token: {file: other.txt}}",
];

export function generateProject(seed: number): GeneratedProject {
  const dice = new Dice(seed);
  const root = dice.pick(["shop", "My Shop", "_a.b_c"]);
  const files = new Map<string, string>();
  const write = (path: string, lines: readonly string[]): void => {
    const text = lines.map((line) => `${line}\n`).join("");
    const saved = dice.oneIn(8) ? text.replaceAll("\n", "\r\n") : text;
    files.set(`${root}/${path}`, dice.oneIn(15) ? `\uFEFF${saved}` : saved);
  };
  for (const folder of [".", "lib", "part"]) {
    for (const name of ["one.env", "two.env", "raw.env"])
      write(`${folder}/${name}`, envFile(dice, name));
    write(`${folder}/labels.txt`, ["com.example.a=1", "A='from file'"]);
    write(`${folder}/token.txt`, ["secret"]);
  }
  const main = dice.pick(MAIN_NAMES);
  // The main file extends lib/base.yaml, which may extend the main file again.
  const extendsMain = dice.oneIn(2);
  const rootService = (): readonly string[] =>
    service(dice, "root", ["working_dir: /root", ...chainFields(dice)]);
  const mainRoot = extendsMain ? [...rootService(), "    image: root"] : [];
  write(main, mainFile(dice, mainRoot));
  if (dice.oneIn(6)) write(MAIN_NAMES.find((name) => name !== main) ?? "", mainFile(dice, []));
  for (const name of dice.list(0, 2, () => dice.pick(MAIN_NAMES)))
    write(name.replace(".y", ".override.y"), overrideFile(dice));
  write("lib/prod.yaml", overrideFile(dice));
  const parent = extendsMain ? `{file: ../${main}, service: root}` : dice.pick(ROOTS);
  const base = service(dice, "base", [`extends: ${parent}`, ...chainFields(dice)]);
  write("lib/base.yaml", ["services:", ...rootService(), ...base]);
  write("part/roots.yaml", ["services:", ...rootService()]);
  write("part/compose.yaml", ["services:", ...service(dice, "part", ["image: part:${N:-1}"])]);
  write("part/more.yaml", ["services:", ...service(dice, "part")]);
  if (dice.oneIn(2)) write("part/.env", envLines(dice));
  const { settings, invocation } = chooseInvocation(dice, main);
  if (settings.length > 0 || dice.oneIn(2)) write(".env", [...envLines(dice), ...settings]);
  return { files, invocation: { ...invocation, cwd: `${root}/${invocation.cwd}` } };
}

/** Fields with few values, so that the services in a chain of `extends` often repeat one. */
function chainFields(dice: Dice): readonly string[] {
  const [label, source] = [dice.pick(["a", "b"]), dice.pick(["data", "cache"])];
  const volume = dice.pick([
    `'${source}:/chain'`,
    `{type: volume, source: ${source}, target: /chain}`,
  ]);
  return [
    ...(dice.oneIn(3)
      ? []
      : [dice.pick([`labels: {chain: ${label}}`, `labels: [chain=${label}]`])]),
    ...(dice.oneIn(3) ? [] : [`volumes: [${volume}]`]),
  ];
}

function keyOf(line: string): string {
  return line.slice(0, line.indexOf(":"));
}

function envFile(dice: Dice, name: string): readonly string[] {
  if (name !== "raw.env") return envLines(dice);
  return dice.list(0, 3, () => dice.pick(['A="q" # r', " B=$A ", "C", "# D=1", "D='"]));
}

function service(dice: Dice, name: string, first: readonly string[] = []): readonly string[] {
  const others = SERVICES.slice(0, Math.max(0, SERVICES.indexOf(name)));
  // The first service always runs, because the others may depend on it.
  const mayHaveProfiles = name === SERVICES.at(-1) || name === "part" || dice.oneIn(15);
  const taken = [...first.map(keyOf), ...(mayHaveProfiles ? [] : ["profiles"])];
  const own = serviceFields(dice, others).filter((line) => !taken.includes(keyOf(line)));
  const lines = [...first, ...own];
  return lines.length === 0
    ? [`  ${name}: {}`]
    : [`  ${name}:`, ...lines.map((line) => `    ${line}`)];
}

function mainFile(dice: Dice, root: readonly string[]): readonly string[] {
  const sometimes = (count: number, ...lines: readonly string[]): readonly string[] =>
    dice.oneIn(count) ? [dice.pick(lines)] : [];
  const anchored = (name: string): readonly string[] => [
    `x-${name}: &${name}`,
    `  working_dir: /${name}`,
    ...serviceFields(dice, [])
      .filter((line) => !/!|^profiles/.test(line))
      .map((line) => `  ${line}`),
  ];
  const include = sometimes(
    3,
    "include: [part/compose.yaml]",
    "include: [{path: [part/compose.yaml, part/more.yaml], env_file: two.env}]",
    "include: [{path: part/compose.yaml, project_directory: lib}]",
  );
  const extendsDb = dice.oneIn(3);
  const services = SERVICES.flatMap((name) => {
    const base = extendsDb ? "db" : "{file: lib/base.yaml, service: base}";
    return service(dice, name, [
      `image: ${dice.pick(["app", "'app:${N:-1.0}'"])}`,
      ...sometimes(4, "<<: *first", "<<: [*second, *first]"),
      ...(base === name ? [] : sometimes(2, `extends: ${base}`)),
      ...(dice.oneIn(2) ? chainFields(dice) : []),
    ]);
  });
  return [
    ...sometimes(5, "version: '3.8'", "name: Named.App", "name: ${N:-from-default}", "---"),
    ...include,
    ...anchored("first"),
    ...anchored("second"),
    "services:",
    ...services,
    ...root,
    ...(include.length > 0 && dice.oneIn(2) ? service(dice, "part") : []),
    ...DEFINITIONS,
    ...(dice.oneIn(6) ? ["---", ...overrideFile(dice)] : []),
  ];
}

function overrideFile(dice: Dice): readonly string[] {
  const services = SERVICES.flatMap((name) => {
    if (name !== SERVICES.at(-1) || !dice.oneIn(6)) return service(dice, name);
    return [`  ${name}: ${dice.pick(["!reset null", "!override {image: other}"])}`];
  });
  return ["services:", ...services, ...(dice.oneIn(3) ? [dice.pick(CHANGED_DEFINITIONS)] : [])];
}

/** `settings` are lines for the project's `.env`. */
function chooseInvocation(
  dice: Dice,
  main: string,
): { readonly settings: readonly string[]; readonly invocation: Invocation } {
  const cwd = dice.oneIn(6) ? "lib" : ".";
  const up = cwd === "." ? "" : "../";
  const paths = [`${up}${main}`, `${up}lib/prod.yaml`];
  const choices: readonly Readonly<Record<string, string>>[] = [
    { COMPOSE_FILE: paths.join(":") },
    { COMPOSE_FILE: paths.join(","), COMPOSE_PATH_SEPARATOR: "," },
    { COMPOSE_PROFILES: dice.pick(["dev", "test, dev", "*", ""]) },
    { COMPOSE_PROJECT_NAME: dice.pick(["chosen", "a_b-c", ""]) },
    { COMPOSE_ENV_FILES: `${up}one.env,${up}two.env` },
    { COMPOSE_DISABLE_ENV_FILE: "true" },
  ];
  const variables = (): readonly (readonly [string, string])[] =>
    dice.list(0, 2, () => Object.entries(dice.pick(choices))).flat();
  const shell = dice.list(0, 2, () => [dice.pick(NAMES), dice.pick(["", "shell", "$B"])] as const);
  return {
    settings: variables().map(([name, value]) => `${name}=${value}`),
    invocation: {
      cwd,
      files: dice.oneIn(4) ? paths : [],
      envFiles: dice.oneIn(8) ? [`${up}two.env`, `${up}one.env`] : [],
      profiles: dice.oneIn(5) ? [dice.pick(["dev", "*"])] : [],
      projectName: dice.oneIn(10) ? "flag" : undefined,
      environment: Object.fromEntries([...shell, ...(dice.oneIn(3) ? variables() : [])]),
    },
  };
}
