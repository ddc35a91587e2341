/** Reads `volumes_from`, with which a service borrows the volumes of other services. Pure. */
import { didYouMean } from "@sagong/base";
import { Fields, unexpected } from "../source/fields.js";
import type { ComposeContext } from "./compose-context.js";

export interface Lender {
  readonly name: string;
  readonly service: Fields;
  readonly isReadOnly: boolean;
}

/** `chain` names this service and every service that borrows volumes from it. */
export function lendersOf(
  service: Fields,
  { project, remarks }: ComposeContext,
  chain: readonly string[],
): readonly Lender[] {
  const all = new Fields(project.services, "services", remarks);
  return service.texts("volumes_from").flatMap((text, index) => {
    const at = `${service.at("volumes_from")}[${index}]`;
    const [name = "", access = "rw"] = text.split(":");
    if (text.startsWith("container:")) {
      remarks.lose(at, "names a container outside of the project: list its volumes");
      return [];
    }
    if (!all.keys.includes(name))
      throw unexpected(at, name, `a service of this project${didYouMean(name, all.keys)}`);
    if (chain.includes(name))
      throw unexpected(at, name, "a service that does not use the volumes of this one");
    if (access !== "ro" && access !== "rw") throw unexpected(at, text, `${name}:ro or ${name}:rw`);
    const lender = all.fields(name);
    const why = `shares only the volumes that ${name} lists, not each VOLUME of its image`;
    if (lender.tree("volumes") ?? lender.tree("volumes_from")) remarks.note(at, why);
    else remarks.lose(at, why);
    return [{ name, service: lender, isReadOnly: access === "ro" }];
  });
}

/** Whether a service of the project borrows the volumes of the service `name`. */
export function isLender(name: string, { project, remarks }: ComposeContext): boolean {
  const all = new Fields(project.services, "services", remarks);
  return all.keys.some((other) =>
    all
      .fields(other)
      .texts("volumes_from")
      .some((text) => text.split(":", 1)[0] === name),
  );
}
