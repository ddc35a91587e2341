/**
 * Makes the commands in messages work as printed. A message names only the command, such as
 * `sagong backup list`. Without the user's own flags, that would reach another project or no cluster.
 */
import { quoteIfNeeded } from "@sagong/base";
import { projectFolder } from "../../project/load-project.ts";
import { serversKubeconfig } from "../backups/cluster-flags.ts";
import { type DeployedProjectFlags, selectProject } from "./deployed-project.ts";

const VERBS = "ps|logs|exec|run|restart|stop|start|scale|why|status|tunnel";
/** `sagong deploy why` has no `--at`, so that question stays a command for the cluster. */
const OF_PROJECT = `why(?!.* --(?:at|kubeconfig) )|rollback|releases|backup (?:now|list|rehearse|restore(?:-volumes)?)|deploy(?: (?:${VERBS}))?`;
/** Captures the command, and the rest of its sentence. */
const COMMAND = new RegExp(
  `sagong (?:(${OF_PROJECT})|(why|delete|label|get|undo))(?![-\\w:])(?=(.*?)(?:sagong |$))`,
  "gm",
);

export function completeAdvice(text: string, flags: DeployedProjectFlags): string {
  return text.replaceAll(COMMAND, (_all, own?: string, other?: string, rest: string = "") => {
    const { file, projectName, envFile, profile, environment, namespace, context } = flags;
    const { kubeconfig = other && !context ? findServersKubeconfig(flags) : undefined } = flags;
    const hasNamespace = / (?:-n|--namespace|--environment) /.test(rest);
    const ofProject = {
      file,
      "project-name": projectName,
      "env-file": envFile,
      profile,
      environment,
      namespace: hasNamespace ? undefined : namespace,
    };
    const added = Object.entries({ ...(own && ofProject), kubeconfig, context })
      .filter(([name]) => !rest.includes(` --${name} `))
      .flatMap(([name, values]) =>
        [values ?? []].flat().map((one) => ` --${name} ${quoteIfNeeded(one)}`),
      );
    return `sagong ${own === "why" ? "deploy why" : (own ?? other)}${added.join("")}`;
  });
}

function findServersKubeconfig(flags: DeployedProjectFlags): string | undefined {
  const folder = projectFolder(selectProject(flags));
  return serversKubeconfig({ folder, environment: flags.environment, servers: [] });
}
