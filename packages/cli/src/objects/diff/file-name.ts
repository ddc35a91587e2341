import type { ServerResource } from "@sagong/client/objects";

export interface ObjectLocation {
  readonly resource: ServerResource;
  readonly namespace?: string | undefined;
  readonly name: string;
}

/**
 * `apps.v1.Deployment.default.web`, like kubectl. Slashes are replaced, so that the file is always
 * within the folder.
 */
export function fileName({ resource, namespace = "", name }: ObjectLocation): string {
  const { group, version, kind } = resource;
  return [...(group === "" ? [] : [group]), version, kind, namespace, name]
    .join(".")
    .replaceAll(/[/\\]/g, "_");
}
