/** Causes that cannot be known on the original control plane. The answer must name the gap instead. */

type Gaps = Readonly<Record<string, RegExp>>;

const FOR_ALL: Gaps = { edited: /present values of configmap\/web-settings/ };

export const OUT_OF_REACH: Readonly<Record<"administrator" | "user", Gaps>> = {
  administrator: FOR_ALL,
  user: {
    ...FOR_ALL,
    "dev-server": /ports on which pods listen/,
    guarded: /validatingwebhookconfigurations: forbidden/,
    maintenance: /nodes "node-3" is forbidden/,
    operator: /rolebindings of operator: forbidden/,
    pool: /nodes: forbidden/,
    reinstall: /persistentvolumes: forbidden/,
    // The namespace's deletion has removed the user's role binding.
    retired: /namespaces "retired" is forbidden/,
    "short-name": /services: forbidden/,
    tutorial: /ingressclasses: forbidden/,
  },
};
