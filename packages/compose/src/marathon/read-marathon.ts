/** Converts a Marathon app, a group, or a list of them to workloads. Pure. */
import { unexpectedValueError } from "../source/fields.ts";
import { ImportError } from "../source/import-error.ts";
import { dnsLabel, ObjectNames } from "../source/object-names.ts";
import type { Remarks } from "../source/remarks.ts";
import {
  isSourceList,
  isSourceMap,
  type SourceMap,
  type SourceTree,
} from "../source/source-tree.ts";
import type { Workload } from "../workload.ts";
import { readApp } from "./read-app.ts";

interface FoundApp {
  /** Absolute id: `/shop/web`. */
  readonly id: string;
  readonly path: string;
  readonly tree: SourceMap;
}

const MAX_DEPTH = 50;

export function readMarathon(tree: SourceTree, remarks: Remarks): readonly Workload[] {
  const apps = appsIn(tree, { path: "", group: "/", remarks, depth: 0 });
  const names = shortNames(apps.map(({ id }) => id));
  const claims = new ObjectNames();
  return apps.map((app) => readApp({ ...app, name: names.get(app.id) ?? "app", claims, remarks }));
}

interface GroupContext {
  readonly path: string;
  readonly group: string;
  readonly remarks: Remarks;
  readonly depth: number;
}

function appsIn(tree: SourceTree, place: GroupContext): readonly FoundApp[] {
  const { path, group, remarks, depth } = place;
  if (depth > MAX_DEPTH) throw new ImportError(`${path} is in more than ${MAX_DEPTH} groups`);
  const inner = { ...place, depth: depth + 1 };
  if (isSourceList(tree)) {
    return tree.flatMap((item, index) => appsIn(item, { ...inner, path: `${path}[${index}]` }));
  }
  if (!isSourceMap(tree))
    throw unexpectedValueError(path === "" ? "the file" : path, tree, "an app or a group");
  const { id, apps, groups, pods, app } = tree;
  const prefix = path === "" ? "" : `${path}.`;
  // The response format of `GET /v2/apps/web`.
  if (isSourceMap(app)) return appsIn(app, { ...inner, path: `${prefix}app` });
  const own = typeof id === "string" ? absoluteId(id, group) : group;
  if (isSourceList(tree["containers"])) {
    remarks.addWarning(
      path === "" ? own : path,
      "is a pod, which is not converted: only apps are supported",
    );
    return [];
  }
  if (apps === undefined && groups === undefined && pods === undefined) {
    if (typeof id !== "string" || id === "")
      throw unexpectedValueError(`${prefix}id`, id, "the app's id");
    return [{ id: own, path, tree }];
  }
  if (isSourceList(pods) && pods.length > 0) {
    remarks.addWarning(`${prefix}pods`, "are not converted: only apps are supported");
  }
  return Object.entries({ apps, groups }).flatMap(([key, list]) =>
    list === undefined || list === null
      ? []
      : appsIn(list, { ...inner, path: `${prefix}${key}`, group: own }),
  );
}

function absoluteId(id: string, group: string): string {
  const parts = id.startsWith("/") ? [] : group.split("/");
  for (const part of id.split("/")) {
    if (part === "..") parts.pop();
    else if (part !== "." && part !== "") parts.push(part);
  }
  return `/${parts.filter((part) => part !== "").join("/")}`;
}

/** Builds the shortest unique name for each id from the id's last segments. */
function shortNames(ids: readonly string[]): ReadonlyMap<string, string> {
  const taken = new ObjectNames();
  const endings = (id: string): readonly string[] => {
    const parts = id.split("/").filter((part) => part !== "");
    return parts.map((_, at) => dnsLabel(parts.slice(parts.length - 1 - at).join("-")));
  };
  const counts = new Map<string, number>();
  for (const ending of ids.flatMap(endings)) counts.set(ending, (counts.get(ending) ?? 0) + 1);
  return new Map(
    ids.map((id) => {
      const own = endings(id);
      return [id, taken.take(own.find((one) => counts.get(one) === 1) ?? own.at(-1) ?? "app", id)];
    }),
  );
}
