import { chooseFiles } from "./compose/choose-files.ts";
import { projectName } from "./compose/project-name.ts";
import type { ImportedProject, ImportOptions } from "./import-files.ts";
import { Remarks } from "./source/remarks.ts";

/** Finds a project's name and files without the variables of its services. Throws `ImportError`. */
export function identifyProject(choice: ImportOptions): ImportedProject {
  const remarks = new Remarks();
  const chosen = chooseFiles({ ...choice, remarks });
  const documents = chosen.paths.flatMap((path) => choice.files.documents(path));
  const { name } = projectName({ ...chosen, documents, given: choice.projectName }, remarks);
  return { name, folder: chosen.folder, files: chosen.paths };
}
