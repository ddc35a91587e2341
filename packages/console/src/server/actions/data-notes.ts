/** Notes for the preview of a write to a config map or a secret. */
import { isSecret, type KubeObject } from "@sagong/api";
import type { ObjectSession } from "@sagong/client/objects";
import { Inquiry } from "@sagong/insight/inquiry";
import type { LocatedObject } from "../cluster-access.ts";
import { isText } from "../store/read-value.ts";

/** A container reads its variables only when it starts. */
export async function restartNotes(
  session: ObjectSession,
  { resource, key, object }: LocatedObject & { readonly object: KubeObject },
): Promise<readonly string[]> {
  if (resource.group !== "" || !["ConfigMap", "Secret"].includes(resource.kind)) return [];
  const names = await new Inquiry(session).staleWorkloads(resource, key, object);
  return names.map((name) => `restart ${name} afterwards to get these values into its variables`);
}

/** Many plain passwords are valid base64 too. */
export function encodingNotes(current: unknown, object: unknown): readonly string[] {
  if (!isSecret(object)) return [];
  return Object.entries(Object(object["data"]))
    .filter(([name, value]) => value !== Object(current).data?.[name])
    .filter(([, value]) => !isText(Buffer.from(String(value), "base64")))
    .map(
      ([name]) =>
        `data.${name} is read as base64, and does not decode to text. Put plain text under stringData.`,
    );
}
