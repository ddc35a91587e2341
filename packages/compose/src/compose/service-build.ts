/** Converts `image` and `build`. */
import { quoteIfNeeded } from "@sagong/base";
import {
  type Build,
  type BuildArgument,
  type BuildSecret,
  isRemoteContext,
  type ServiceBuild,
} from "../build.ts";
import { Fields, memberPath, unexpectedValueError } from "../source/fields.ts";
import { ImportError } from "../source/import-error.ts";
import { sizeBytes } from "../source/quantities.ts";
import { isSecretValue } from "../source/secret-values.ts";
import { entryOf, isSourceMap } from "../source/source-tree.ts";
import { variableOf } from "./interpolate.ts";
import { SERVICE_PREFIX } from "./canonical-build.ts";
import type { ComposeContext, NamedService } from "./compose-context.ts";

type Service = Pick<NamedService, "name" | "service">;

const UNSUPPORTED_KEYS: Readonly<Record<string, string>> = {
  cache_to: "is ignored: the builder's cache stays on this machine",
  entitlements: "is ignored: the steps of a build get no extra privileges",
  privileged: "is ignored: the steps of a build get no extra privileges",
  isolation: "is ignored: it is for Windows containers",
  provenance: "is ignored: the image gets no attestations",
  sbom: "is ignored: the image gets no attestations",
};

/** Build keys that can be passed to `sagong image build` on the command line. */
const COMMAND_KEYS = ["context", "dockerfile", "target", "args"];

export function imageOf(
  named: Service,
  context: ComposeContext,
): { readonly image: string; readonly build?: Build } {
  const { service } = named;
  const { remarks } = context;
  const image = imageName(named, context);
  if (service.tree("build") === undefined) {
    if (!service.text("image"))
      remarks.addWarning(service.path, "has neither image nor build: set an image");
    return { image };
  }
  const build = readBuild(named, context, []);
  // `sagong deploy` sends the image to the nodes.
  if (context.production) return { image, build };
  const command =
    buildCommandLine(image, build, service.fields("build")) ?? "sagong import --build";
  remarks.addNote(
    service.at("build"),
    `build the image on each node, or push it to a registry: ${command}`,
    { isBuild: true },
  );
  return { image, build };
}

function imageName({ name, service }: Service, { project }: ComposeContext): string {
  // Empty if a variable is missing, which was already reported.
  return service.text("image") || `${project.name}-${name}`.toLowerCase();
}

/** `users` are the services that use this service's image as a build context. */
function readBuild(
  { name, service }: Service,
  context: ComposeContext,
  users: readonly string[],
): Build {
  const fields = service.fields("build");
  const dockerfile = fields.text("dockerfile") || undefined;
  const dockerfileText = fields.text("dockerfile_inline") || undefined;
  if (dockerfile !== undefined && dockerfileText !== undefined)
    throw new ImportError(`${fields.path} has dockerfile and dockerfile_inline, expected only one`);
  const build: Build = {
    context: fields.text("context") ?? context.project.folder,
    dockerfile,
    dockerfileText,
    tags: fields.texts("tags"),
    args: argumentsOf(fields, context),
    labels: Object.fromEntries(
      Object.entries(fields.pairs("labels")).map(([key, value]) => [key, value ?? ""]),
    ),
    target: fields.text("target") || undefined,
    platform: platformOf(service),
    ...contextsOf(fields, context, [...users, name]),
    secrets: secretsOf(fields, context),
    ssh: Object.entries(fields.pairs("ssh")).map(([id, path]) => (path ? `${id}=${path}` : id)),
    network: networkOf(fields),
    extraHosts: hostsOf(fields),
    shmBytes: shmBytesOf(fields),
    ulimits: ulimitsOf(fields.fields("ulimits")),
    cacheFrom: fields.texts("cache_from"),
    usesCache: fields.flag("no_cache") !== true,
    uncachedStages: fields.texts("no_cache_filter"),
    pullsBases: fields.flag("pull") ?? false,
    isAlwaysBuilt: service.text("pull_policy") === "build",
  };
  fields.reportUnreadFields(UNSUPPORTED_KEYS);
  return build;
}

function argumentsOf(build: Fields, { project }: ComposeContext): readonly BuildArgument[] {
  return Object.entries(build.pairs("args")).map(([name, given]) => {
    const value = given ?? variableOf(project.variables, name);
    return { name, value, isSecret: isSecretValue(name, value ?? "") };
  });
}

function platformOf(service: Fields): string | undefined {
  const build = service.fields("build");
  const platforms = build.texts("platforms");
  const own = service.text("platform") || undefined;
  if (own !== undefined && platforms.length > 0 && !platforms.includes(own))
    throw unexpectedValueError(
      service.at("platform"),
      own,
      `one of build.platforms: ${platforms.join(", ")}`,
    );
  if (platforms.length <= 1) return own ?? platforms[0];
  build.remarks.addWarning(
    build.at("platforms"),
    `the image is only built for ${own ?? "the platform of this machine"}`,
  );
  return own;
}

function contextsOf(
  build: Fields,
  context: ComposeContext,
  users: readonly string[],
): Pick<Build, "contexts" | "serviceContexts"> {
  const contexts: Record<string, string> = {};
  const serviceContexts: Record<string, ServiceBuild> = {};
  for (const [key, value] of Object.entries(build.pairs("additional_contexts"))) {
    const at = memberPath(build.at("additional_contexts"), key);
    if (!value) throw unexpectedValueError(at, value, "a folder, a URL or service:NAME");
    if (!value.startsWith(SERVICE_PREFIX)) {
      contexts[key] = value;
      continue;
    }
    const name = value.slice(SERVICE_PREFIX.length);
    if (users.includes(name))
      throw new ImportError(`${at} needs its own image: ${[...users, name].join(" → ")}`);
    const { services, inactiveServices } = context.project;
    const tree = entryOf(services, name) ?? entryOf(inactiveServices, name);
    const named = { name, service: new Fields(tree, memberPath("services", name), build.remarks) };
    if (named.service.tree("build") === undefined)
      throw unexpectedValueError(at, value, "a service with build");
    const image = imageName(named, context);
    serviceContexts[key] = { service: name, image, build: readBuild(named, context, users) };
  }
  return { contexts, serviceContexts };
}

function secretsOf(build: Fields, { project, remarks }: ComposeContext): readonly BuildSecret[] {
  return build.list("secrets").flatMap((item, index): readonly BuildSecret[] => {
    const reference = build.nestedFields(
      isSourceMap(item) ? item : { source: item },
      `secrets[${index}]`,
    );
    const source = reference.text("source") ?? "";
    const id = reference.text("target") || source;
    const inDockerfile = "is ignored: set it in the Dockerfile, with RUN --mount=type=secret";
    reference.reportUnreadFields({ uid: inDockerfile, gid: inDockerfile, mode: inDockerfile });
    const tree = entryOf(project.secrets, source);
    if (tree === undefined)
      throw unexpectedValueError(reference.path, source, "a secret of the project");
    const secret = new Fields(tree, memberPath("secrets", source), remarks);
    const file = secret.text("file");
    if (file !== undefined) return [{ id, file }];
    const variable = secret.text("environment");
    const value = variable === undefined ? undefined : variableOf(project.variables, variable);
    if (value !== undefined) return [{ id, value }];
    const why = variable === undefined ? "it has no file or environment" : `${variable} is not set`;
    remarks.addWarning(reference.path, `the build does not get the secret ${source}: ${why}`);
    return [];
  });
}

function networkOf(build: Fields): Build["network"] {
  const network = build.text("network") || "default";
  if (network === "host" || network === "none") return network;
  if (network !== "default")
    build.remarks.addWarning(
      build.at("network"),
      "is ignored: builds can use default, host or none",
    );
  return undefined;
}

function hostsOf(build: Fields): readonly string[] {
  return build.texts("extra_hosts").map((entry) => {
    const [, host, address] = /^([^=:]+)[=:]\[?([^\]]+)\]?$/.exec(entry) ?? [];
    if (host === undefined)
      throw unexpectedValueError(build.at("extra_hosts"), entry, "HOST=ADDRESS");
    return `${host}:${address}`;
  });
}

function shmBytesOf(build: Fields): number | undefined {
  const text = build.text("shm_size");
  if (!text) return undefined;
  const bytes = sizeBytes(text);
  if (bytes === undefined)
    throw unexpectedValueError(build.at("shm_size"), text, "a size such as 256m");
  return bytes;
}

export function ulimitsOf(ulimits: Fields): readonly string[] {
  return ulimits.keys.map((name) => {
    const tree = ulimits.tree(name);
    const [soft, hard] = isSourceMap(tree)
      ? [ulimits.fields(name).number("soft"), ulimits.fields(name).number("hard")]
      : [ulimits.number(name), ulimits.number(name)];
    if (isSourceMap(tree)) ulimits.fields(name).reportUnreadFields();
    if (soft === undefined || hard === undefined)
      throw unexpectedValueError(ulimits.at(name), tree, "a number, or soft and hard");
    return `${name}=${soft}:${hard}`;
  });
}

/**
 * Returns undefined if no command line can express the build, or if the command would reveal a
 * secret.
 */
function buildCommandLine(image: string, build: Build, fields: Fields): string | undefined {
  const { context, dockerfile: file, target, platform, args } = build;
  const given = fields.pairs("args");
  const isPlain =
    fields.keys.every((key) => COMMAND_KEYS.includes(key)) &&
    !isRemoteContext(context) &&
    // The value of a variable may come from `.env`, which the command does not read.
    args.every(({ name, value, isSecret }) => !isSecret && value === (given[name] ?? undefined));
  if (!isPlain) return undefined;
  const words = [
    "--tag",
    image,
    // Compose resolves the Dockerfile's path in the build context. Builders resolve it in the
    // current folder.
    ...(file === undefined ? [] : ["--file", file.startsWith("/") ? file : `${context}/${file}`]),
    ...(target === undefined ? [] : ["--target", target]),
    ...(platform === undefined ? [] : ["--platform", platform]),
    ...args.flatMap(({ name, value }) => [
      "--build-arg",
      value === undefined ? name : `${name}=${value}`,
    ]),
    context,
  ];
  return `sagong image build ${words.map(quoteIfNeeded).join(" ")}`;
}
