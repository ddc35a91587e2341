/** The programs that build Dockerfiles, with the arguments that each of them takes. Pure. */
export interface BuildRequest {
  readonly context: string;
  readonly tags: readonly string[];
  readonly file?: string | undefined;
  readonly buildArgs: readonly string[];
  readonly target?: string | undefined;
  readonly platform?: string | undefined;
  readonly cache: boolean;
  /** Further flags for the builder. */
  readonly flags?: readonly string[] | undefined;
}

export type BuilderName = "buildah" | "podman" | "docker";

interface BuiltImage {
  readonly id: string;
  /** A name that no other build uses. Only the images of a builder with `untag` have it. */
  readonly name: string;
}

interface Builder {
  /** Arguments that precede the flags. The flags are the same for all builders. */
  readonly build: readonly string[];
  /** Arguments that save the image as an archive with uncompressed layers. */
  readonly save: (image: BuiltImage, file: string) => readonly string[];
  /** Arguments that remove a name. Set if the builder saves images by name. */
  readonly untag?: readonly string[];
  /** Arguments that print the id and the name of each image in the builder's own store. */
  readonly list: readonly string[];
}

/** The default format of buildah and podman is OCI, which drops HEALTHCHECK, SHELL and ONBUILD. */
const DOCKER_FORMAT = ["--format", "docker"];
const LIST = ["images", "--no-trunc", "--format"];

/** Builders in search order. The first two need no daemon. */
export const BUILDERS: Readonly<Record<BuilderName, Builder>> = {
  buildah: {
    // Without `--layers`, buildah has no cache.
    build: ["build", "--layers", ...DOCKER_FORMAT],
    save: ({ id }, file) => ["push", "--quiet", id, `docker-archive:${file}`],
    list: [...LIST, "{{.ID}} {{.Name}}:{{.Tag}}"],
  },
  podman: {
    build: ["build", ...DOCKER_FORMAT],
    save: ({ id }, file) => ["save", "--quiet", "--format", "docker-archive", "--output", file, id],
    list: [...LIST, "{{.ID}} {{.Repository}}:{{.Tag}}"],
  },
  // With containerd's image store and no attestations, Docker does not know the id that it reports.
  docker: {
    build: ["build"],
    save: ({ name }, file) => ["save", "--output", file, name],
    untag: ["rmi"],
    list: [...LIST, "{{.ID}} {{.Repository}}:{{.Tag}}"],
  },
};

/** Returns the arguments of a build that writes the image's id to `idFile`. */
export function buildArguments(
  builder: BuilderName,
  { context, tags, file, buildArgs, target, platform, cache, flags = [] }: BuildRequest,
  idFile: string,
): readonly string[] {
  const each = (flag: string, values: readonly (string | undefined)[]): readonly string[] =>
    values.flatMap((value) => (value === undefined ? [] : [flag, value]));
  return [
    ...BUILDERS[builder].build,
    ...each("--iidfile", [idFile]),
    ...each("--tag", tags),
    ...each("--file", [file]),
    ...each("--build-arg", buildArgs),
    ...each("--target", [target]),
    ...each("--platform", [platform]),
    ...(cache ? [] : ["--no-cache"]),
    ...flags,
    context,
  ];
}
