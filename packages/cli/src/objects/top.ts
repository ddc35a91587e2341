/** `sagong top`: shows the resource usage of nodes and pods, from the server's metrics API. */
import { isApiError } from "@sagong/api";
import { isRecord } from "@sagong/base";
import { type Command, formatReport, formatTable, type Row, styleOf } from "@sagong/base/terminal";
import { printJson, type ReportFlags, reportFormatOption } from "../report-format.ts";
import * as common from "../session/common-options.ts";
import { CommandError, type Session } from "@sagong/client/session";
import { option, switchOption } from "../session/kubectl-flags.ts";
import { valuesOption } from "../option-description.ts";
import { objectCommand } from "../session/session.ts";
import {
  type MeasuredNode,
  type MeasuredPod,
  nodeRows,
  nodeUsage,
  podRows,
  podUsage,
  type Usage,
} from "./top/usage-rows.ts";

interface TopFlags extends ReportFlags {
  readonly selector?: string;
  readonly allNamespaces: boolean;
  readonly containers: boolean;
  readonly sortBy?: string;
  readonly headers: boolean;
}

interface UsageReport {
  readonly rows: readonly Row[];
  readonly items: readonly object[];
}

const METRICS = "/apis/metrics.k8s.io/v1beta1";
const PODS = ["pod", "pods", "po"];
const NODES = ["node", "nodes", "no"];

export const topCommand: Command = objectCommand<TopFlags>({
  name: "top",
  description: "Show the CPU and memory usage of nodes or pods.",
  usage: "(nodes | pods) [NAME] [flags]",
  examples: [
    "sagong top nodes",
    "sagong top pods -A --sort-by=cpu",
    "sagong top pod web-1 --containers",
  ],
  options: [
    common.selector,
    valuesOption("--sort-by <what>", "show the highest usage first", ["cpu", "memory"]),
    option("--no-headers", "omit the table header"),
    switchOption("-A, --all-namespaces", "show the pods of all namespaces"),
    switchOption("--containers", "show the containers of each pod"),
    reportFormatOption(),
  ],
  check: ([type = "", ...names], { sortBy, selector }) => {
    if (![...PODS, ...NODES].includes(type))
      throw new CommandError(`expected nodes or pods, found "${type}"`);
    if (names.length > 1) throw new CommandError("expected at most one name");
    if (names.length > 0 && selector !== undefined)
      throw new CommandError("name cannot be provided when a selector is specified");
    if (sortBy !== undefined && sortBy !== "cpu" && sortBy !== "memory")
      throw new CommandError("--sort-by accepts only cpu or memory");
  },
  run: async (session, [type = "", name], flags) => {
    const { rows, items } = PODS.includes(type)
      ? await topPods(session, name, flags)
      : await topNodes(session, name, flags);
    const { io } = session;
    if (flags.output === "json") return printJson(io, { items });
    if (rows.length > 1)
      return io.out(flags.headers ? formatReport(rows, styleOf(io)) : formatTable(rows.slice(1)));
    const place = PODS.includes(type) && !flags.allNamespaces;
    io.err(`No resources found${place ? ` in ${session.namespace} namespace.` : ""}\n`);
  },
});

async function topPods(
  session: Session,
  name: string | undefined,
  flags: TopFlags,
): Promise<UsageReport> {
  const { allNamespaces, containers } = flags;
  const place = allNamespaces ? "" : `/namespaces/${encodeURIComponent(session.namespace)}`;
  const measured = await readMetrics<MeasuredPod>(session, `${place}/pods`, { name, flags });
  const view = { withNamespace: allNamespaces, containers, order: orderOf(flags) };
  return { rows: podRows(measured, view), items: podUsage(measured, view.order) };
}

async function topNodes(
  session: Session,
  name: string | undefined,
  flags: TopFlags,
): Promise<UsageReport> {
  const measured = await readMetrics<MeasuredNode>(session, "/nodes", { name, flags });
  const { items } = await session.calls.list(session.resources.find("nodes"));
  const capacities = new Map(
    items.map((node) => {
      const status = "status" in node && isRecord(node.status) ? node.status : {};
      const { allocatable = {} } = status as { readonly allocatable?: Usage }; // The format of a node's status.
      return [node.metadata.name, allocatable];
    }),
  );
  const view = { capacities, order: orderOf(flags) };
  return { rows: nodeRows(measured, view), items: nodeUsage(measured, view) };
}

function orderOf({ sortBy }: TopFlags): "cpu" | "memory" | undefined {
  return sortBy === "cpu" || sortBy === "memory" ? sortBy : undefined;
}

async function readMetrics<T>(
  { calls }: Session,
  path: string,
  { name, flags }: { readonly name: string | undefined; readonly flags: TopFlags },
): Promise<readonly T[]> {
  const { selector } = flags;
  const query = selector === undefined ? "" : `?labelSelector=${encodeURIComponent(selector)}`;
  const one = name === undefined ? "" : `/${encodeURIComponent(name)}`;
  try {
    const answer = await calls.json({ method: "GET", path: `${METRICS}${path}${one}${query}` });
    const { items } = answer as { readonly items?: readonly T[] }; // The path determines the type.
    return items ?? [answer as T];
  } catch (error) {
    if (isApiError(error, "NotFound") && error.details?.name === undefined)
      throw new CommandError("Metrics API not available");
    throw error;
  }
}
