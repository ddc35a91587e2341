/** Chooses the services of a project that run with the given profiles. */
import { Fields } from "../source/fields.js";
import type { ComposeContext } from "./compose-context.js";

export function chooseServices(
  { project, remarks }: ComposeContext,
  profiles: readonly string[],
): readonly { readonly name: string; readonly service: Fields }[] {
  const all = new Fields(project.services, "services", remarks);
  return all.keys
    .map((name) => ({ name, service: all.fields(name) }))
    .filter(({ service }) => {
      if (service.tree("provider") !== undefined) {
        remarks.lose(service.path, "not converted: its provider is a program outside Compose");
        return false;
      }
      const own = service.texts("profiles");
      const isChosen =
        own.length === 0 || own.some((one) => profiles.includes(one)) || profiles.includes("*");
      if (!isChosen)
        remarks.note(service.path, `not converted: only with --profile ${own.join(" or ")}`);
      return isChosen;
    });
}
