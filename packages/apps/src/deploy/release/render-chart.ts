/** Renders a chart again with access to the cluster, so that `lookup` finds its earlier passwords. */
import type { Io } from "@sagong/base/terminal";
import { KUBECONFIG_CONTEXT } from "@sagong/client/pki";
import { findKubeconfig } from "@sagong/client/rest";
import { runForOutput } from "@sagong/client/session";
import { type DevProject, loadProject } from "../../project/load-project.ts";
import { isServed } from "../../project/plan-project.ts";
import type { Target } from "../servers/open-target.ts";
import { type DeployedProjectFlags, selectProject } from "./deployed-project.ts";

/** `offline` is the chart as rendered without a cluster. */
export async function renderChart(
  offline: DevProject,
  target: Target,
  flags: DeployedProjectFlags,
  io: Io,
): Promise<DevProject> {
  const { session } = target;
  const version = await runForOutput([["helm", "version", "--short"]], "a chart needs helm", io);
  const [major = 0, minor = 0] = (version.match(/\d+/g) ?? []).map(Number);
  if (major === 3 && minor < 13) return withoutLookup(offline, "it needs helm 3.13 or later");
  const unknown = offline.manifests.find(({ object }) => !isServed(session, object));
  if (major > 3 && unknown)
    return withoutLookup(offline, `helm ${major} needs the kind ${unknown.kind} in the cluster`);
  const helmFlags = [
    "--dry-run=server",
    // Helm 4 checks the objects as for an installation. It still writes nothing.
    ...(major > 3 ? ["--take-ownership", "--disable-openapi-validation"] : []),
    ...connectionFlags(target, flags, io),
  ];
  return loadProject({ ...selectProject(flags), helmFlags }, io);
}

function withoutLookup(project: DevProject, cause: string): DevProject {
  const text = `finds nothing, because ${cause}. Passwords that the chart generates are new`;
  return { ...project, warnings: [{ path: "lookup", text, isLoss: true }] };
}

function connectionFlags(
  { session, servers }: Target,
  { kubeconfig: given, context: chosen }: DeployedProjectFlags,
  { env }: Io,
): readonly string[] {
  // The variable may list several files, which helm merges by itself.
  const usesVariable = servers.length === 0 && given === undefined && Boolean(env["KUBECONFIG"]);
  const kubeconfig = usesVariable ? undefined : session.kubeconfig;
  // Other contexts in the file of the servers may come from a cloned project, and helm obeys `exec`.
  const context = servers.length > 0 ? KUBECONFIG_CONTEXT : chosen;
  return Object.entries({
    namespace: session.namespace,
    kubeconfig,
    "kube-context": context,
    // With an ssh tunnel, the address differs from that in the kubeconfig.
    "kube-apiserver": session.server,
    "kube-tls-server-name": findKubeconfig({ kubeconfig, context, env }).tlsServerName,
  }).flatMap(([name, value]) => (value === undefined ? [] : `--${name}=${value}`));
}
