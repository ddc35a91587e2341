/** Reads `volumes_from`, with which a service borrows the volumes of other services. Pure. */
import { didYouMean } from "@sagong/base";
import { Fields, unexpectedValueError } from "../source/fields.ts";
import type { ComposeContext } from "./compose-context.ts";

export interface VolumeSourceService {
  readonly name: string;
  readonly service: Fields;
  readonly isReadOnly: boolean;
}

/** `chain` names this service and every service that borrows volumes from it. */
export function volumeSourcesOf(
  service: Fields,
  { project, remarks }: ComposeContext,
  chain: readonly string[],
): readonly VolumeSourceService[] {
  const all = new Fields(project.services, "services", remarks);
  return service.texts("volumes_from").flatMap((text, index) => {
    const at = `${service.at("volumes_from")}[${index}]`;
    const [name = "", access = "rw"] = text.split(":");
    if (text.startsWith("container:")) {
      remarks.addWarning(at, "names a container outside of the project: list its volumes");
      return [];
    }
    if (!all.keys.includes(name))
      throw unexpectedValueError(
        at,
        name,
        `a service of this project${didYouMean(name, all.keys)}`,
      );
    if (chain.includes(name))
      throw unexpectedValueError(at, name, "a service that does not use the volumes of this one");
    if (access !== "ro" && access !== "rw")
      throw unexpectedValueError(at, text, `${name}:ro or ${name}:rw`);
    const lender = all.fields(name);
    const why = `shares only the volumes that ${name} lists, not each VOLUME of its image`;
    if (lender.tree("volumes") ?? lender.tree("volumes_from")) remarks.addNote(at, why);
    else remarks.addWarning(at, why);
    return [{ name, service: lender, isReadOnly: access === "ro" }];
  });
}

/** Whether a service of the project borrows the volumes of the service `name`. */
export function isVolumeSource(name: string, { project, remarks }: ComposeContext): boolean {
  const all = new Fields(project.services, "services", remarks);
  return all.keys.some((other) =>
    all
      .fields(other)
      .texts("volumes_from")
      .some((text) => text.split(":", 1)[0] === name),
  );
}
