/** Finds the images that a build reads: those of `FROM`, `COPY --from` and `RUN --mount`. Pure. */
import type { Build } from "@sagong/compose";

export interface BaseImages {
  readonly names: readonly string[];
  /** False if the build may read further images. */
  readonly isComplete: boolean;
}

export const IMAGE_CONTEXT = "docker-image://";

const VARIABLE = /\$(?:(\w+)|\{(\w+)(?::([-+])([^${}]*))?\})/g;

export function baseImages(
  build: Pick<Build, "args" | "contexts" | "serviceContexts">,
  dockerfile: string | undefined,
): BaseImages {
  const { contexts, serviceContexts } = build;
  const read = dockerfile === undefined ? [] : readReferences(dockerfile, build);
  const own = read.filter((name) => !(name in contexts) && !(name in serviceContexts));
  const names = [
    ...own,
    ...Object.values(serviceContexts).map(({ image }) => image),
    ...Object.values(contexts)
      .filter((context) => context.startsWith(IMAGE_CONTEXT))
      .map((context) => context.slice(IMAGE_CONTEXT.length)),
  ];
  const known = names.filter((name) => !name.includes("$"));
  const isComplete = dockerfile !== undefined && known.length === names.length;
  return { names: [...new Set(known)], isComplete };
}

/** Whether two names can mean the same image. Builders add different registries to short names. */
export function isSameImage(one: string, other: string): boolean {
  return shortName(one) === shortName(other);
}

/** Whether a `RUN` step mounts files of a context or of a stage. */
export function hasBindMounts(dockerfile: string): boolean {
  return instructionsOf(dockerfile).some(
    ([keyword, ...words]) =>
      keyword === "RUN" &&
      words.some((word) => /^--mount=(?!.*\btype=(?:cache|secret|ssh|tmpfs)\b)/.test(word)),
  );
}

/** Whether an `ADD` step may read an address. A variable may contain one. */
export function addsDownloads(dockerfile: string): boolean {
  return instructionsOf(dockerfile).some(
    ([keyword, ...words]) => keyword === "ADD" && words.some((word) => /:\/\/|@|\$/.test(word)),
  );
}

function shortName(name: string): string {
  const short = name.replace(/^(?:localhost\/|docker\.io\/)?(?:library\/)?/, "");
  return /:[^/]*$/.test(short) ? short : `${short}:latest`;
}

/** A name keeps its `$` if the value of a variable is not known. */
function readReferences(dockerfile: string, { args }: Pick<Build, "args">): readonly string[] {
  const variables = new Map<string, string>();
  const expand = (word: string): string =>
    word
      .replaceAll(/["']/g, "")
      .replaceAll(VARIABLE, (all, bare?: string, name?: string, sign?: string, other = "") => {
        const value = variables.get(bare ?? name ?? "");
        if (value === undefined) return sign === undefined ? all : "$";
        if (sign === "+") return value && String(other);
        return sign === "-" ? value || String(other) : value;
      });
  const stages = new Set(["scratch"]);
  const names: string[] = [];
  const add = (name: string): void => {
    if (!stages.has(name.toLowerCase()) && !/^\d+$/.test(name)) names.push(name);
  };
  let isInStage = false;
  for (const [keyword, ...words] of instructionsOf(dockerfile)) {
    if (keyword === "ARG" && !isInStage) {
      for (const word of words) {
        const [name = "", usual = ""] = word.split(/=(.*)/s, 2);
        variables.set(name, args.find((one) => one.name === name)?.value ?? expand(usual));
      }
    } else if (keyword === "FROM") {
      isInStage = true;
      const [image = "", , stage] = words.filter((word) => !word.startsWith("--"));
      add(expand(image));
      if (stage !== undefined) stages.add(stage.toLowerCase());
    } else if (keyword === "COPY" || keyword === "RUN") {
      for (const word of words) {
        const [, source] = /^--(?:mount=(?:\S*,)?)?from=([^,]+)/.exec(word) ?? [];
        if (source !== undefined) add(source.replaceAll(/["']/g, ""));
      }
    }
  }
  return names;
}

/** Returns the words of each instruction, with the keyword in capitals. */
function instructionsOf(dockerfile: string): readonly (readonly string[])[] {
  return dockerfile
    .replaceAll(/^[ \t]*(?:#.*)?\r?\n/gm, "")
    .replaceAll(/\\[ \t]*\r?\n/g, "")
    .split("\n")
    .map((line) => {
      const [keyword = "", ...words] = line.trim().split(/\s+/);
      return [keyword.toUpperCase(), ...words];
    });
}
