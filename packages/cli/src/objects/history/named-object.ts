/** Parses the arguments of commands that need exactly one object. */
import type { ObjectSession } from "@sagong/client/objects";
import { CommandError } from "@sagong/client/session";
import { parseTargets, type Target } from "../../session/resource-arguments.ts";

/** Accepts `TYPE/NAME` or `TYPE NAME`. Throws `CommandError`. */
export function parseNamedObject(
  { resources }: ObjectSession,
  words: readonly string[],
  verb: string,
): Required<Target> {
  const [target, ...others] = parseTargets(words, resources, verb);
  if (target?.name !== undefined && others.length === 0) {
    return { resource: target.resource, name: target.name };
  }
  throw new CommandError(`expected one object, as in "sagong ${verb} deployment/web"`);
}
