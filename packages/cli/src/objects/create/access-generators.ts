/** Generators for roles, role bindings and service accounts. */
import { addToGroup } from "@sagong/base";
import type { ResourceMap } from "@sagong/client/objects";
import { CommandError } from "@sagong/client/session";
import { collectCommaSeparated, option } from "../../session/kubectl-flags.ts";
import { type Generator, objectOf } from "./generator.ts";
import { parseKeyValues } from "./key-values.ts";

const RBAC = "rbac.authorization.k8s.io";

interface RoleFlags {
  readonly verb?: readonly string[];
  readonly resource?: readonly string[];
  readonly resourceName?: readonly string[];
  readonly nonResourceUrl?: readonly string[];
  readonly aggregationRule?: string;
}

const ROLE_OPTIONS = [
  option(
    "--verb <verbs>",
    "allowed verbs: get, list, watch, create, update, patch, delete or *",
    collectCommaSeparated,
  ),
  option(
    "--resource <types>",
    "resource types, such as pods, deployments.apps or pods/log",
    collectCommaSeparated,
  ),
  option(
    "--resource-name <names>",
    "restrict the permissions to objects with these names",
    collectCommaSeparated,
  ),
];

export const ROLE: Generator<RoleFlags> = {
  name: "role",
  about: "a role: permissions in one namespace",
  usage: "--verb=VERB,… --resource=TYPE,… [--resource-name=NAME]",
  example: "sagong create role reader --verb=get,list,watch --resource=pods,deployments.apps",
  options: ROLE_OPTIONS,
  make: ({ name, flags, resources }) =>
    objectOf(`${RBAC}/v1`, "Role", { name, rules: rulesOf(flags, resources) }),
};

export const CLUSTER_ROLE: Generator<RoleFlags> = {
  name: "clusterrole",
  about: "a cluster role: permissions in all namespaces",
  usage: "--verb=VERB,… (--resource=TYPE,… | --non-resource-url=PATH) | --aggregation-rule=LABELS",
  example: "sagong create clusterrole reader --verb=get,list,watch --resource=nodes",
  options: [
    ...ROLE_OPTIONS,
    option(
      "--non-resource-url <path>",
      "path of the API server, such as /metrics; may be repeated",
      collectCommaSeparated,
    ),
    option(
      "--aggregation-rule <labels>",
      "include the permissions of all cluster roles with these labels",
    ),
  ],
  make: ({ name, flags, resources }) => {
    const { aggregationRule } = flags;
    if (aggregationRule !== undefined) {
      const clusterRoleSelectors = [
        { matchLabels: parseKeyValues(aggregationRule, "--aggregation-rule") },
      ];
      const rule = { aggregationRule: { clusterRoleSelectors }, rules: [] };
      return objectOf(`${RBAC}/v1`, "ClusterRole", { name, ...rule });
    }
    return objectOf(`${RBAC}/v1`, "ClusterRole", { name, rules: rulesOf(flags, resources) });
  },
};

function rulesOf(flags: RoleFlags, resources: ResourceMap): readonly object[] {
  const { verb: verbs = [], resource: words = [], resourceName: resourceNames } = flags;
  const { nonResourceUrl: nonResourceURLs } = flags;
  if (verbs.length === 0) throw new CommandError("at least one verb must be specified");
  if (nonResourceURLs) return [{ nonResourceURLs, verbs }];
  if (words.length === 0) throw new CommandError("at least one resource must be specified");
  const byGroup = new Map<string, string[]>();
  for (const word of words) {
    const [type = "", subresource] = word.split("/", 2);
    const { group, resource } = resources.find(type);
    addToGroup(byGroup, group, subresource === undefined ? resource : `${resource}/${subresource}`);
  }
  return [...byGroup].map(([group, names]) => ({
    apiGroups: [group],
    ...(resourceNames ? { resourceNames } : {}),
    resources: names,
    verbs,
  }));
}

interface BindingFlags {
  readonly role?: string;
  readonly clusterrole?: string;
  readonly user?: readonly string[];
  readonly group?: readonly string[];
  readonly serviceaccount?: readonly string[];
}

const SUBJECT_OPTIONS = [
  option("--clusterrole <name>", "name of a cluster role"),
  option("--user <names>", "names of users", collectCommaSeparated),
  option("--group <names>", "names of groups", collectCommaSeparated),
  option("--serviceaccount <names>", "service accounts, as namespace:name", collectCommaSeparated),
];

export const ROLE_BINDING: Generator<BindingFlags> = {
  name: "rolebinding",
  about: "a role binding: users with a role in one namespace",
  usage:
    "(--role=NAME | --clusterrole=NAME) [--user=NAME] [--group=NAME] [--serviceaccount=NAMESPACE:NAME]",
  example: "sagong create rolebinding readers --role=reader --serviceaccount=default:builder",
  options: [option("--role <name>", "name of a role in the namespace"), ...SUBJECT_OPTIONS],
  make: ({ name, flags }) => bindingOf("RoleBinding", name, flags),
};

export const CLUSTER_ROLE_BINDING: Generator<BindingFlags> = {
  name: "clusterrolebinding",
  about: "a cluster role binding: users with a role in all namespaces",
  usage: "--clusterrole=NAME [--user=NAME] [--group=NAME] [--serviceaccount=NAMESPACE:NAME]",
  example: "sagong create clusterrolebinding readers --clusterrole=reader --group=staff",
  options: SUBJECT_OPTIONS,
  make: ({ name, flags }) => bindingOf("ClusterRoleBinding", name, flags),
};

function bindingOf(kind: string, name: string, flags: BindingFlags): ReturnType<typeof objectOf> {
  const { role, clusterrole, user = [], group = [], serviceaccount = [] } = flags;
  if ((role === undefined) === (clusterrole === undefined))
    throw new CommandError("exactly one of clusterrole or role must be specified");
  const toSubjects = (of: string, names: readonly string[]): readonly object[] =>
    names.map((one) => ({ apiGroup: RBAC, kind: of, name: one }));
  const accounts = serviceaccount.map((text) => {
    const [namespace = "", account = "", ...rest] = text.split(":");
    if (namespace !== "" && account !== "" && rest.length === 0)
      return { kind: "ServiceAccount", name: account, namespace };
    throw new CommandError(`serviceaccount must be <namespace>:<name>, found ${text}`);
  });
  return objectOf(`${RBAC}/v1`, kind, {
    name,
    subjects: [...toSubjects("User", user), ...toSubjects("Group", group), ...accounts],
    roleRef: {
      apiGroup: RBAC,
      kind: role === undefined ? "ClusterRole" : "Role",
      name: role ?? clusterrole,
    },
  });
}
