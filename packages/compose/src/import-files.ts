/** Converts compose files or Marathon apps to manifests. The content of the first file determines the format. */
import { quoteIfNeeded } from "@sagong/base";
import type { Variables } from "./compose/interpolate.ts";
import { withAddresses } from "./addresses.ts";
import type { LiveSettings, ProductionSettings } from "./compose/compose-context.ts";
import { readCompose } from "./compose/compose-to-workloads.ts";
import { chooseFiles } from "./compose/choose-files.ts";
import { type ComposeProject, loadProject } from "./compose/load-project.ts";
import { folderProjectName } from "./compose/project-name.ts";
import { readMarathon } from "./marathon/read-marathon.ts";
import { dropInvalidSettings } from "./manifests/fit-workload.ts";
import { type ManifestFile, writeManifests } from "./manifests/workloads-to-manifests.ts";
import { notifySecretOf } from "./production/notify-secret.ts";
import { productionWorkloads } from "./production/production-workloads.ts";
import { withSecretCommands } from "./production/secret-commands.ts";
import { ImportError } from "./source/import-error.ts";
import { type Remark, Remarks } from "./source/remarks.ts";
import type { SourceFiles } from "./source/source-files.ts";
import { isSourceMap } from "./source/source-tree.ts";
import type { Workload } from "./workload.ts";

export interface ImportOptions {
  /**
   * Several compose files are merged, like with `docker compose -f a -f b`. A folder stands for the
   * files that `docker compose` uses there.
   */
  readonly paths: readonly string[];
  readonly files: SourceFiles;
  readonly environment: Variables;
  readonly envFiles?: readonly string[] | undefined;
  readonly profiles: readonly string[];
  /** Like `docker compose -p`. */
  readonly projectName?: string | undefined;
  /**
   * Set if the project runs on the developer's machine. Containers then use the project's own files
   * and folders, and `develop` is read.
   */
  readonly live?: LiveSettings;
  /** Set if the project runs on servers, where a release must not interrupt it. */
  readonly production?: ProductionSettings | undefined;
  /** Returns the `VOLUME` paths of an image, or why they are unknown. Only an import asks. */
  readonly imageVolumes?: ((image: string) => readonly string[] | Error) | undefined;
}

export interface ImportedProject {
  /** The name that Compose gives the project. It may contain `_`. */
  readonly name: string;
  /** Base folder of relative paths. */
  readonly folder: string;
  /** The files that were merged. */
  readonly files: readonly string[];
}

export interface ImportResult {
  readonly project: ImportedProject;
  /** The resolved files of a compose project; undefined for Marathon apps. */
  readonly model: ComposeProject | undefined;
  readonly workloads: readonly Workload[];
  readonly files: readonly ManifestFile[];
  readonly remarks: readonly Remark[];
}

/** Converts the files. Throws `ImportError`. */
export function importFiles(choice: ImportOptions): ImportResult {
  const { files } = choice;
  const { production } = choice;
  const remarks = new Remarks({ isPortable: production === undefined });
  const chosen = chooseFiles({ ...choice, remarks });
  const { paths, folder } = chosen;
  const [first = ""] = paths;
  const tree = files.documents(first)[0]?.tree;
  if (isSourceMap(tree) && tree["apiVersion"] !== undefined && tree["kind"] !== undefined) {
    throw new ImportError(
      `${first} is already a Kubernetes manifest: use sagong apply -f ${quoteIfNeeded(first)}`,
    );
  }
  const isMarathon =
    Array.isArray(tree) ||
    (isSourceMap(tree) && ["id", "apps", "groups"].some((key) => key in tree));
  const loaded = isMarathon ? undefined : loadProject(chosen, { ...choice, remarks });
  const read = loaded
    ? readCompose(loaded, { ...choice, remarks })
    : paths.flatMap((path) =>
        files.documents(path).flatMap((one) => readMarathon(one.tree, remarks)),
      );
  const project = { name: loaded?.name ?? folderProjectName(folder), folder, files: paths };
  if (read.length === 0) {
    const why = remarks.all.find(({ skipsService }) => skipsService);
    throw new ImportError(`${first} has no services${why ? `: ${why.path} is ${why.text}` : ""}`);
  }
  const complete =
    production && loaded
      ? productionWorkloads(read, production, { files, remarks }).map((workload) =>
          withSecretCommands(workload, loaded, remarks),
        )
      : withAddresses(read);
  const workloads = complete.map((workload) => dropInvalidSettings(workload, remarks));
  const webhook = production && loaded && notifySecretOf(loaded, remarks);
  return {
    project,
    model: loaded,
    workloads,
    files: writeManifests(workloads, remarks, webhook ? [webhook] : []),
    remarks: remarks.all,
  };
}
