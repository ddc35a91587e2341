/** Finds the objects that a command acts on: by name, by selector, by type, or from files. */
import { isApiError } from "@sagong/api";
import { pushAll } from "@sagong/base";
import { ObjectError, type ServerResource } from "@sagong/client/objects";
import {
  CommandError,
  type FileFlags,
  readTargets,
  type Session,
  throwAll,
} from "@sagong/client/session";
import { parseTargets } from "../session/resource-arguments.ts";

export interface SelectionFlags extends FileFlags {
  readonly selector?: string;
  readonly fieldSelector?: string;
  readonly all?: boolean;
  readonly allNamespaces?: boolean;
}

export interface ChosenObject {
  readonly resource: ServerResource;
  /** Undefined if the resource has no namespaces. */
  readonly namespace?: string | undefined;
  readonly name: string;
  /** The manifest file that names the object. */
  readonly source?: string;
}

export interface ObjectSelection {
  readonly words: readonly string[];
  readonly flags: SelectionFlags;
  /** Name of the command, for hints. */
  readonly verb: string;
  /** Whether a type without a name selects all its objects, even without --all. */
  readonly bareTypeIsAll?: boolean;
}

/** Checks the command line before a session is opened. Throws `CommandError`. */
export function checkSelection({
  words,
  flags,
  verb,
}: Omit<ObjectSelection, "bareTypeIsAll">): void {
  if (words.length === 0 && !flags.filename) {
    throw new CommandError(
      `you must say which objects to ${verb}: expected TYPE NAME, TYPE/NAME or -f FILE`,
    );
  }
  if (words.length > 0 && flags.filename) {
    throw new CommandError("types and names cannot be combined with -f");
  }
  if (flags.all && (flags.selector || flags.fieldSelector)) {
    throw new CommandError("setting 'all' parameter but found a non empty selector");
  }
}

/**
 * Returns the objects. An object given by name may not exist. An object found by a selector existed
 * when it was listed.
 */
export async function chooseObjects(
  session: Session,
  choice: ObjectSelection,
): Promise<readonly ChosenObject[]> {
  const { words, flags, verb } = choice;
  if (flags.filename) return readTargets(session, flags);
  const { namespace, resources } = session;
  const targets = parseTargets(words, resources, verb);
  const selects = flags.all || flags.selector !== undefined || flags.fieldSelector !== undefined;
  const isNamed = targets.some(({ name }) => name !== undefined);
  if (isNamed && selects) {
    throw new CommandError("name cannot be provided when a selector is specified");
  }
  if (isNamed && flags.allNamespaces) {
    throw new CommandError("a resource cannot be retrieved by name across all namespaces");
  }
  if (!isNamed && !selects && !choice.bareTypeIsAll) {
    throw new CommandError("resource(s) were provided, but no name was specified");
  }
  const chosen: ChosenObject[] = [];
  for (const { resource, name } of targets) {
    const place = resource.namespaced && !flags.allNamespaces ? namespace : undefined;
    if (name === undefined)
      pushAll(chosen, await listBySelector(session, resource, { flags, place }));
    else chosen.push({ resource, namespace: place, name });
  }
  return chosen;
}

async function listBySelector(
  { calls }: Session,
  resource: ServerResource,
  { flags, place }: { readonly flags: SelectionFlags; readonly place: string | undefined },
): Promise<readonly ChosenObject[]> {
  const { selector: labelSelector, fieldSelector } = flags;
  const { items } = await calls.list(resource, { namespace: place, labelSelector, fieldSelector });
  return items.map(({ metadata }) => ({
    resource,
    namespace: metadata.namespace,
    name: metadata.name,
  }));
}

/**
 * Runs `body` for each object. Errors are collected and thrown at the end, so that one failure does
 * not stop the other objects.
 */
export async function forEachObject(
  chosen: readonly ChosenObject[],
  body: (object: ChosenObject) => Promise<void>,
): Promise<void> {
  throwAll(await collectErrors(chosen, body));
}

/** Runs `body` for each object. Resolves with the errors that affect only a single object. */
export async function collectErrors<T>(
  objects: readonly T[],
  body: (object: T) => Promise<void> | void,
): Promise<readonly unknown[]> {
  const errors: unknown[] = [];
  for (const object of objects) {
    try {
      await body(object);
    } catch (error) {
      if (!isApiError(error) && !(error instanceof ObjectError)) throw error;
      errors.push(error);
    }
  }
  return errors;
}
