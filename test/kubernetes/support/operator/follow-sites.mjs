// @ts-check
/**
 * The operator's control loop. Informers report changed sites, and each reconciliation creates
 * everything that a site needs.
 */

const [group, version, plural] = ["sites.example.com", "v1", "websites"];
const apiVersion = `${group}/${version}`;
const FINALIZER = `${group}/listed`;
const OWNED = `${group}/site`;
const INDEX = { namespace: "sites-system", name: "sites" };
const fieldManager = "sites-operator";

/**
 * Starts the informers. Resolves after both have listed the existing objects.
 *
 * @param {any} client the module
 * @param {any} config
 */
export async function followSites(client, config) {
  const core = config.makeApiClient(client.CoreV1Api);
  const custom = config.makeApiClient(client.CustomObjectsApi);
  const as = (/** @type {string} */ strategy) =>
    client.setHeaderOptions("Content-Type", client.PatchStrategy[strategy]);
  const sites = client.makeInformer(config, `/apis/${apiVersion}/${plural}`, () =>
    custom.listCustomObjectForAllNamespaces({ group, version, resourcePlural: plural }),
  );
  const pages = client.makeInformer(
    config,
    "/api/v1/configmaps",
    () => core.listConfigMapForAllNamespaces({ labelSelector: OWNED }),
    OWNED,
  );

  /** @param {any} site */
  async function reconcileSite({ metadata, spec, status }) {
    const { name, namespace, generation, uid, finalizers = [] } = metadata;
    const of = { group, version, plural, name, namespace, fieldManager };
    const listed = `${namespace}.${name}`;
    if (metadata.deletionTimestamp) {
      if (!finalizers.includes(FINALIZER)) return;
      await core.patchNamespacedConfigMap(
        { ...INDEX, body: { data: { [listed]: null } } },
        as("MergePatch"),
      );
      const path = `/metadata/finalizers/${finalizers.indexOf(FINALIZER)}`;
      const body = [
        { op: "test", path, value: FINALIZER },
        { op: "remove", path },
      ];
      await custom.patchNamespacedCustomObject({ ...of, body }, as("JsonPatch"));
      return;
    }
    if (!finalizers.includes(FINALIZER)) {
      const { resourceVersion } = metadata;
      const body = { metadata: { resourceVersion, finalizers: [...finalizers, FINALIZER] } };
      await custom.patchNamespacedCustomObject({ ...of, body }, as("MergePatch"));
      return; // The informer reports the change.
    }
    const owner = { apiVersion, kind: "Website", name, uid, controller: true };
    await apply({
      metadata: {
        name: `${name}-pages`,
        namespace,
        labels: { [OWNED]: name },
        ownerReferences: [{ ...owner, blockOwnerDeletion: true }],
      },
      data: spec.pages,
    });
    await apply({ metadata: INDEX, data: { [listed]: spec.language } }, `${fieldManager}-${uid}`);
    if (status?.observedGeneration === generation) return;
    const [before] = status?.conditions ?? [];
    const condition = {
      type: "Ready",
      status: "True",
      reason: "PagesKept",
      message: `pages are in config map ${name}-pages`,
      lastTransitionTime: before?.lastTransitionTime ?? new Date().toISOString(),
    };
    const body = {
      apiVersion,
      kind: "Website",
      metadata: { name, namespace },
      status: {
        pages: Object.keys(spec.pages).length,
        observedGeneration: generation,
        conditions: [condition],
      },
    };
    await custom.patchNamespacedCustomObjectStatus(
      { ...of, body, force: true },
      as("ServerSideApply"),
    );
  }

  /** @param {any} map @param {string} manager */
  const apply = (map, manager = fieldManager) =>
    core.patchNamespacedConfigMap(
      {
        ...map.metadata,
        body: { apiVersion: "v1", kind: "ConfigMap", ...map },
        fieldManager: manager,
        force: true,
      },
      as("ServerSideApply"),
    );

  const queue = new Set();
  let isBusy = false;
  /** Reconciles one site after another. Several reports of the same site are combined. */
  async function processQueue() {
    if (isBusy) return;
    isBusy = true;
    for (const key of queue) {
      queue.delete(key);
      const [namespace, name] = key.split("/");
      const site = sites.get(name, namespace);
      if (site)
        await reconcileSite(site).catch((/** @type {{ code?: number }} */ error) => {
          if (error.code !== 404 && error.code !== 409) throw error;
          console.log(`${key} again: ${error.code}`);
          setTimeout(() => look(namespace, name), 100);
        });
    }
    isBusy = false;
  }
  /** @param {string} namespace @param {string} name */
  const look = (namespace, name) => {
    queue.add(`${namespace}/${name}`);
    void processQueue();
  };
  for (const event of ["add", "update"])
    sites.on(event, ({ metadata }) => look(metadata.namespace, metadata.name));
  for (const event of ["add", "update", "delete"])
    pages.on(event, ({ metadata }) => look(metadata.namespace, metadata.labels[OWNED]));
  for (const informer of [sites, pages]) {
    informer.on("error", (/** @type {Error} */ error) => {
      throw error; // The container restarts.
    });
    await informer.start();
  }
}
