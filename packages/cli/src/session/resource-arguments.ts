/** Parses arguments that select objects: `pods`, `pods,svc`, `pod a b`, `pod/a svc/b`, or files. */
import type { ResourceMap, ServerResource } from "@sagong/client/objects";
import { CommandError } from "@sagong/client/session";

export interface Target {
  readonly resource: ServerResource;
  /** Undefined: all objects that match the selectors. */
  readonly name?: string;
}

/** Parses objects. `verb` is the command's name in hints. Throws `CommandError`. */
export function parseTargets(
  words: readonly string[],
  resources: ResourceMap,
  verb: string,
): readonly Target[] {
  if (words.some((word) => word.includes("/"))) return parseSlashTargets(words, resources, verb);
  const [types = "", ...names] = words;
  const found = types
    .split(",")
    .filter((type) => type !== "")
    .flatMap((type) => resources.findAll(type));
  if (found.length === 0) throw new CommandError("Required resource not specified");
  if (names.length === 0) return found.map((resource) => ({ resource }));
  return found.flatMap((resource) => names.map((name) => ({ resource, name })));
}

/** Parses an object that has a pod: `POD`, `TYPE/NAME`, or `TYPE NAME` as in `get`. Throws `CommandError`. */
export function parsePodTarget(
  words: readonly string[],
  resources: ResourceMap,
  verb: string,
): Required<Target> {
  const [first = "", ...rest] = words;
  const given = first.includes("/") || rest.length > 0 ? words : ["pods", first];
  const [target, ...others] = parseTargets(given, resources, verb);
  if (target?.name !== undefined && others.length === 0) {
    return { resource: target.resource, name: target.name };
  }
  throw new CommandError("expected one pod, or one TYPE/NAME that has pods");
}

function parseSlashTargets(
  words: readonly string[],
  resources: ResourceMap,
  verb: string,
): readonly Target[] {
  return words.map((word) => {
    const [type = "", name = "", ...rest] = word.split("/");
    if (!word.includes("/")) {
      throw new CommandError(
        `there is no need to specify a resource type as a separate argument when passing arguments in resource/name form (e.g. 'sagong ${verb} resource/<resource_name>' instead of 'sagong ${verb} resource resource/<resource_name>')`,
      );
    }
    if (type === "" || name === "" || rest.length > 0) {
      throw new CommandError(
        `arguments in resource/name form must have a single resource and name, found "${word}"`,
      );
    }
    return { resource: resources.find(type), name };
  });
}
