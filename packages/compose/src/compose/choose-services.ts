/** Chooses the services of a project that are converted. */
import { Fields } from "../source/fields.ts";
import type { ComposeContext } from "./compose-context.ts";

export function chooseServices({
  project,
  remarks,
}: ComposeContext): readonly { readonly name: string; readonly service: Fields }[] {
  const skip = { skipsService: true };
  const inactive = new Fields(project.inactiveServices, "services", remarks);
  for (const name of inactive.keys) {
    const profiles = inactive.fields(name).texts("profiles").join(" or ");
    remarks.addNote(inactive.at(name), `not converted: only with --profile ${profiles}`, skip);
  }
  const all = new Fields(project.services, "services", remarks);
  return all.keys
    .map((name) => ({ name, service: all.fields(name) }))
    .filter(({ service }) => {
      if (service.tree("provider") === undefined) return true;
      const text = "not converted: it is a program outside Compose";
      remarks.addWarning(service.at("provider"), text, skip);
      return false;
    });
}
