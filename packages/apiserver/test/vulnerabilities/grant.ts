import { type ServerFixture, textAt } from "../fixture.ts";
import { makeObject } from "./make-object.ts";

const RBAC = "/apis/rbac.authorization.k8s.io/v1";
const GROUP = "rbac.authorization.k8s.io";

export interface Rule {
  /** Default: the core group. */
  readonly apiGroups?: readonly string[];
  readonly resources: readonly string[];
  readonly verbs: readonly string[];
}

/**
 * Grants rights to jane, who sends requests with `as: "stranger"`. By default, the rights apply to
 * the whole cluster.
 */
export async function grant(
  server: ServerFixture,
  rules: readonly Rule[],
  namespace?: string,
): Promise<void> {
  const [kind, place] =
    namespace === undefined ? ["ClusterRole", RBAC] : ["Role", `${RBAC}/namespaces/${namespace}`];
  const generateName = "jane-";
  const post = async (resource: string, body: object): Promise<string> =>
    textAt(await makeObject(server, `${place}/${resource}`, body), "metadata.name");
  const name = await post(`${kind.toLowerCase()}s`, {
    metadata: { generateName },
    rules: rules.map((rule) => ({ apiGroups: [""], ...rule })),
  });
  await post(`${kind.toLowerCase()}bindings`, {
    metadata: { generateName },
    roleRef: { apiGroup: GROUP, kind, name },
    subjects: [{ kind: "User", name: "jane", apiGroup: GROUP }],
  });
}
