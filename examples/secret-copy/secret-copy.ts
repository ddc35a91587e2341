import { controller, kind } from "sagong/operator";

export const SecretCopy = kind({
  group: "example.com",
  version: "v1",
  kind: "SecretCopy",
  scope: "Cluster",
  spec: { namespace: "string", secret: "string", to: "string" },
});

export const copies = controller(SecretCopy, {
  owns: ["Secret"],
  watches: ["Namespace", "Secret"],
  async reconcile({ metadata: { uid }, spec }, { own, read, list, condition }) {
    const source = await read("Secret", spec.secret, spec.namespace);
    if (!source) return condition("Ready", false, `there is no secret ${spec.secret}`);
    const taken = [];
    for (const target of await list("Namespace", { labelSelector: spec.to })) {
      const { name: namespace, deletionTimestamp } = target.metadata;
      if (namespace === spec.namespace || deletionTimestamp) continue;
      const found = await read("Secret", spec.secret, namespace);
      if (found && found.metadata.ownerReferences?.[0]?.uid !== uid) {
        taken.push(namespace);
        continue;
      }
      const metadata = { name: spec.secret, namespace };
      await own({ kind: "Secret", metadata, type: source.type, data: source.data });
    }
    if (taken.length === 0) condition("Ready", true);
    else condition("Ready", false, `another secret has this name in: ${taken.join(", ")}`);
  },
});
