/** `sagong describe`: shows details of objects, with related objects and events. */
import { isApiError, type Stored } from "@sagong/api";
import { keyIn, type ServerResource } from "@sagong/client/objects";
import { printJson, type ReportFlags, reportFormatOption } from "../report-format.ts";
import type { Command } from "@sagong/base/terminal";
import {
  checkSelection,
  type SelectionFlags,
  chooseObjects,
  type ChosenObject,
} from "./choose-objects.ts";
import { describeAsData, describeObject } from "./describe/describe-object.ts";
import * as common from "../session/common-options.ts";
import { type Session, throwAll } from "@sagong/client/session";
import { switchOption } from "../session/kubectl-flags.ts";
import { objectCommand } from "../session/session.ts";

interface DescribeFlags extends SelectionFlags, ReportFlags {
  readonly showEvents: boolean;
}

export const describeCommand: Command = objectCommand<DescribeFlags>({
  name: "describe",
  description: "Show objects in detail, with their events.",
  usage: "(TYPE [NAME | NAME-PREFIX] | TYPE/NAME… | TYPE -l LABELS | -f FILE) [flags]",
  examples: [
    "sagong describe pod web-1",
    "sagong describe deployment/web",
    "sagong describe nodes",
    "sagong describe pods -l app=web",
  ],
  options: [
    common.selector,
    common.objectFiles,
    common.allNamespaces,
    switchOption("--show-events", "include the events of each object", true),
    common.recursive,
    reportFormatOption(),
  ],
  check: (words, flags) => checkSelection({ words, flags, verb: "describe" }),
  run: describe,
});

async function describe(
  session: Session,
  words: readonly string[],
  flags: DescribeFlags,
): Promise<void> {
  const { io, namespace } = session;
  const choice = { words, flags, verb: "describe", bareTypeIsAll: true };
  const errors: unknown[] = [];
  const items: object[] = [];
  let isFirst = true;
  for (const chosen of await chooseObjects(session, choice)) {
    try {
      for (const object of await objectsOf(session, chosen)) {
        const found = { resource: chosen.resource, object };
        if (flags.output === "json") items.push(await describeAsData(session, found, flags));
        else io.out(`${isFirst ? "" : "\n\n"}${await describeObject(session, found, flags)}`);
        isFirst = false;
      }
    } catch (error) {
      if (!isApiError(error)) throw error;
      errors.push(error);
    }
  }
  if (flags.output === "json") printJson(io, { items });
  else if (isFirst && errors.length === 0) {
    io.err(
      flags.allNamespaces
        ? "No resources found\n"
        : `No resources found in ${namespace} namespace.\n`,
    );
  }
  throwAll(errors);
}

/** The object with this name. If there is none, all objects whose names begin with it. */
async function objectsOf(
  { calls }: Session,
  { resource, namespace, name }: ChosenObject & { readonly resource: ServerResource },
): Promise<readonly Stored[]> {
  try {
    return [await calls.get(resource, keyIn(namespace, { resource, name }))];
  } catch (error) {
    if (!isApiError(error, "NotFound")) throw error;
    const { items } = await calls.list(resource, { namespace });
    const found = items.filter(({ metadata }) => metadata.name?.startsWith(name));
    if (found.length > 0) return found;
    throw error;
  }
}
