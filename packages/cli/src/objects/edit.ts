/** `sagong edit`: opens objects in an editor, and sends the changes as a patch. */
import { readTextFile } from "@sagong/base/text-file";
import type { FoundObject } from "./output/print-objects.ts";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isApiError, type KubeObject } from "@sagong/api";
import { loadSchema } from "@sagong/api/load-schema";
import type { Schema } from "@sagong/api/schema";
import { keyIn, ObjectError, patchEdited, formatObjectName } from "@sagong/client/objects";
import type { Command } from "@sagong/base/terminal";
import { checkSelection, type SelectionFlags, chooseObjects } from "./choose-objects.ts";
import {
  editableText,
  parseEditedObjects,
  withComments,
  withoutComments,
} from "./edit/edited-text.ts";
import { runEditor } from "./edit/run-editor.ts";
import * as common from "../session/common-options.ts";
import { CommandError, errorLine, type Session } from "@sagong/client/session";
import { option } from "../session/kubectl-flags.ts";
import { objectCommand } from "../session/session.ts";

interface EditFlags extends SelectionFlags {
  readonly fieldManager: string;
}

export const editCommand: Command = objectCommand<EditFlags>({
  name: "edit",
  writes: true,
  description: "Change objects in your editor: $KUBE_EDITOR, $EDITOR or vi.",
  usage: "(TYPE NAME… | TYPE/NAME… | -f FILE) [flags]",
  examples: ["sagong edit deployment web", 'KUBE_EDITOR="code --wait" sagong edit service/web'],
  options: [
    common.objectFiles,
    option(
      "--field-manager <name>",
      "name of the manager that owns the changed fields",
      "kubectl-edit",
    ),
    common.recursive,
  ],
  check: (words, flags) => checkSelection({ words, flags, verb: "edit" }),
  run: async (session, words, flags) => {
    const choice = { words, flags, verb: "edit", bareTypeIsAll: true };
    const chosen = await chooseObjects(session, choice);
    if (chosen.length === 0) throw new CommandError("edit cancelled, no objects found");
    const found = await Promise.all(
      chosen.map(async ({ resource, namespace, name }) => {
        const object = await session.calls.get(resource, keyIn(namespace, { resource, name }));
        return { resource, object: dropManagedFields(object) };
      }),
    );
    await edit(session, found, flags);
  },
});

/**
 * Removes `managedFields`, which the server maintains. The editor does not show them, so the patch
 * would otherwise delete them.
 */
function dropManagedFields(object: KubeObject): KubeObject {
  const { managedFields: _managedFields, ...metadata } = object.metadata;
  return { ...object, metadata };
}

/**
 * Edits the objects. If the server refuses the result, the editor opens again, until the result is
 * valid or unchanged.
 */
async function edit(
  session: Session,
  found: readonly FoundObject[],
  flags: EditFlags,
): Promise<void> {
  const { io } = session;
  const folder = await mkdtemp(join(tmpdir(), "sagong-edit-"));
  const file = join(folder, "object.yaml");
  const original = editableText(found.map(({ object }) => object));
  let text = original;
  let failures: readonly string[] = [];
  let isKept = false;
  try {
    do {
      await writeFile(file, withComments(text, failures), { mode: 0o600 });
      await runEditor(io, file);
      isKept = true; // The user's changes stay if they cannot be decoded.
      const edited = withoutComments(readTextFile(file, { ErrorType: CommandError }));
      isKept = false;
      if (edited === text && failures.length > 0) {
        // The user's changes must not be lost.
        isKept = true;
        io.err(`A copy of your changes has been stored to "${file}"\n`);
        throw new CommandError("Edit cancelled, no valid changes were saved.");
      }
      if (edited === original) return io.err("Edit cancelled, no changes made.\n");
      if (edited.trim() === "") return io.err("Edit cancelled, saved file was empty.\n");
      failures = await save(session, { found, text: edited, flags });
      text = edited;
    } while (failures.length > 0);
  } finally {
    if (!isKept) await rm(folder, { recursive: true, force: true });
  }
}

/** Saves the changes, and returns the errors as text. */
async function save(
  session: Session,
  edited: {
    readonly found: readonly FoundObject[];
    readonly text: string;
    readonly flags: EditFlags;
  },
): Promise<readonly string[]> {
  const schema = loadSchema();
  const failures: string[] = [];
  try {
    const found = new Map(edited.found.map((one) => [identityOf(one.object), one]));
    for (const { object } of parseEditedObjects(edited.text)) {
      const identity = identityOf(object);
      const before = found.get(identity);
      if (!before)
        throw new ObjectError(`${identity}: kind, namespace and name must stay as they were`);
      try {
        await patch(session, before, { object, schema, fieldManager: edited.flags.fieldManager });
      } catch (error) {
        if (!isApiError(error)) throw error;
        failures.push(errorLine(error));
      }
    }
  } catch (error) {
    if (!(error instanceof ObjectError)) throw error;
    failures.push(errorLine(error));
  }
  return failures;
}

function identityOf({ apiVersion = "", kind = "", metadata }: KubeObject): string {
  return [apiVersion, kind, metadata.namespace, metadata.name]
    .filter((part) => part !== undefined)
    .join(" ");
}

async function patch(
  session: Session,
  { resource, object: before }: FoundObject,
  edited: { readonly object: KubeObject; readonly schema: Schema; readonly fieldManager: string },
): Promise<void> {
  const { object: after, ...options } = edited;
  const changed = await patchEdited(session, { resource, before, after }, options);
  const name = formatObjectName(resource, before.metadata.name ?? "");
  session.io.out(`${name} ${changed ? "edited" : "skipped"}\n`);
}
