// @ts-check
/**
 * Generates the life of a shop on a cluster of three nodes: its creation, edits good and bad, and
 * its deletion. Pure.
 *
 * The outcome of a change must not depend on a race. Workloads that compete for nodes therefore
 * replace their pods all at once, only one workload lives under the quota, and node-1 stays open.
 */
import { DataEdits } from "./data-edits.mjs";
import * as make from "./manifests.mjs";
import { HOSTNAME, manifest, workload, ZONE } from "./manifests.mjs";
import { networkEdits } from "./network-edits.mjs";
import * as rule from "./rule-manifests.mjs";

/**
 * @typedef {import("./manifests.mjs").App} App
 * @typedef {import("./manifests.mjs").Manifest} Manifest
 * @typedef {{ apply: readonly Manifest[] } | { compose: string } | { scale: string, replicas: number }
 *   | { delete: string } | { drain: string }} Action
 * @typedef {Action & { title: string, namespace?: string, user?: string | undefined }} Change
 *   `user`: the namespace whose user predicts the change. Default: the administrator does.
 * @typedef {{ nextUint32(): number }} Random
 * @typedef {object} Setting
 * @property {number} milliCpu The size of a node.
 * @property {{ url: string, caBundle: string }} webhooks
 * @property {boolean} isOriginal
 * @property {RegExp} titles The edits to choose from.
 * @property {boolean} hasUser Whether a user of one namespace predicts what that user may change.
 */

export const NODE_NAMES = ["node-1", "node-2", "node-3"];
const TAINT = "example.com/maintenance";
const KEYS = ["colour", "limit", "mode"];
const ONLY_IN_SAGONG = ["wait for a job", "import a Compose project"];
/** Edits whose outcome depends on nodes, volumes or the ingress controller, which a user cannot read. */
const UNKNOWN_TO_USERS =
  /request|large pods|preempt|apart|pin pods|use a claim|daemon set|node|network policy/;
const KINDS_OF_ADMINISTRATORS = /Role|Quota|LimitRange|Widget/;

/**
 * Yields the changes of one shop.
 * @param {Random} random
 * @param {Setting & { name: string, edits: number }} options
 * @returns {Generator<Change>}
 */
export function* lifeOfShop(random, { name, edits, ...setting }) {
  const shop = new Shop(random, name, setting);
  const namespace = shop.namespace;
  yield { title: "create the shop", namespace, apply: shop.create() };
  const widgets = rule.FIELDS.slice(1).map((field) => rule.widget(namespace, field));
  yield { title: "create custom objects", namespace, apply: widgets };
  for (let count = 0; count < edits; count++) yield { namespace, ...shop.edit() };
  yield { title: "delete the team", namespace, delete: `namespace/${shop.team}` };
  yield { title: "delete the shop", namespace, delete: `namespace/${namespace}` };
}

class Shop {
  /** @type {Map<string, App>} */
  #apps = new Map();
  #random;
  #setting;
  #counter = 1;
  /** @type {import("./data-edits.mjs").ShopAccess} */
  #access;
  #data;
  /** More than half of a node, so that each node has room for one such pod. */
  #big;
  /** Objects that exist and may be deleted, as `type/name`. */
  #deletable = new Set(["configmap/settings", "service/web", "deployment/web", "statefulset/db"]);

  /** @param {Random} random @param {string} name @param {Setting} setting */
  constructor(random, name, setting) {
    this.#setting = setting;
    this.#random = random;
    this.namespace = `shop-${name}`;
    this.team = `team-${name}`;
    this.#big = setting.hasUser ? "5m" : `${Math.round(setting.milliCpu * 0.6)}m`;
    this.#access = {
      namespace: this.namespace,
      pick: (choices) => this.#pick(choices),
      set: (app, fields) => this.#set(app, fields),
    };
    this.#data = new DataEdits(this.#access);
  }

  /** @returns {readonly Manifest[]} */
  create() {
    const { namespace, team } = this;
    return [
      ...NODE_NAMES.map((name) => nodeManifest(name, [])),
      ...[namespace, team].map((name) => manifest("v1 Namespace", name)),
      manifest("scheduling.k8s.io/v1 PriorityClass", "urgent", { value: 1000 }),
      ...this.#ruleEdits().flatMap(([, edit]) => edit().apply),
      manifest("v1 ServiceAccount", `${namespace}/reader`),
      this.#set("reader", { pod: { serviceAccountName: "reader" } }),
      rule.definition(namespace, rule.FIELDS),
      this.#settings(KEYS),
      this.#quota(3),
      this.#limitRange("50m"),
      this.#set("web", {
        replicas: this.#between(2, 3),
        port: 8080,
        key: "mode",
        cpu: "5m",
        restartsOnChange: this.#pick([true, false]),
      }),
      make.service(namespace, { app: "web", port: 80, targetPort: this.#pick([8080, "http"]) }),
      make.ingress(namespace, { name: "web", port: 80, className: "sagong" }),
      this.#set("db", { kind: "StatefulSet", replicas: this.#between(1, 2) }),
      this.#set("batch", { replicas: this.#between(1, 3), cpu: this.#big, recreates: true }),
      this.#set("worker", { namespace: team, replicas: 2, recreates: true }),
      ...this.#data.create(),
    ];
  }

  /** @returns {Change} */
  edit() {
    const { isOriginal, hasUser, titles } = this.#setting;
    const edits = [
      ...this.#workloadEdits(),
      ...networkEdits(this.#access, {
        hasUser,
        onService: () => this.#deletable.add("service/web"),
      }),
      ...this.#clusterEdits(),
    ].filter(
      ([title]) =>
        !(isOriginal && ONLY_IN_SAGONG.includes(title)) &&
        !(hasUser && UNKNOWN_TO_USERS.test(title)),
    );
    const ofRules = [...this.#ruleEdits(), ...this.#ruledEdits()];
    const groups = [edits, edits, ofRules, this.#data.edits()]
      .map((group) => group.filter(([title]) => titles.test(title)))
      .filter((group) => group.length > 0);
    if (groups.length === 0) throw new Error(`--edits=${titles.source}: no edit has such a title`);
    const [title, edit] = this.#pick(this.#pick(groups));
    const action = edit();
    return { title, ...action, user: hasUser ? userFor(action, this.namespace) : undefined };
  }

  /** @returns {[string, () => { apply: Manifest[] }][]} */
  #ruleEdits() {
    const { namespace } = this;
    const { webhooks, isOriginal, hasUser } = this.#setting;
    const patch = () => this.#pick(hasUser ? ["harmless", "settings"] : Object.keys(rule.PATCHES));
    const mostly = (/** @type {string} */ name) => this.#pick([name, name, "nobody"]);
    const grant = () => ({
      verbs: this.#some(rule.VERBS),
      resources: this.#some(rule.READABLE),
      account: mostly("reader"),
    });
    const hook = (/** @type {{ app: string, patch?: string }} */ fields) =>
      applying(rule.webhook(namespace, webhooks, fields));
    const version = isOriginal ? "v1beta1" : "v1";
    return [
      [
        "edit the validating policy",
        () => applying(...rule.validatingPolicy(namespace, ["banned", mostly("checked")])),
      ],
      [
        "edit the mutating policy",
        () => applying(...rule.mutatingPolicy(namespace, version, patch())),
      ],
      ["edit the validating webhook", () => hook({ app: mostly("guarded") })],
      ["edit the mutating webhook", () => hook({ app: mostly("injected"), patch: patch() })],
      ["edit the role", () => applying(...rule.rights(namespace, "Role", grant()))],
      ["edit the cluster role", () => applying(...rule.rights(namespace, "ClusterRole", grant()))],
    ];
  }

  /** Edits that meet a policy, a webhook or custom objects. @returns {[string, () => Action][]} */
  #ruledEdits() {
    const rollOut = (/** @type {string} */ name) => () =>
      applying(this.#set(name, { version: ++this.#counter, replicas: this.#between(1, 2) }));
    return [
      ["roll out under the validating policy", rollOut("checked")],
      ["roll out under the mutating policy", rollOut("mutated")],
      ["roll out under the validating webhook", rollOut("guarded")],
      ["roll out under the mutating webhook", rollOut("injected")],
      [
        "edit the definition",
        () => applying(rule.definition(this.namespace, this.#some(rule.FIELDS))),
      ],
    ];
  }

  /** @returns {[string, () => Action & { namespace?: string }][]} */
  #workloadEdits() {
    const { namespace } = this;
    const version = () => ({ version: ++this.#counter });
    const replicas = (/** @type {number} */ max) => ({ replicas: this.#between(0, max) });
    const apart = { recreates: true };
    return [
      ["roll out web", () => applying(this.#set("web", { ...version(), cpu: "5m" }))],
      ["scale web", () => applying(this.#set("web", replicas(4)))],
      [
        "change web's request",
        () => applying(this.#set("web", { cpu: this.#pick(["10m", "900"]) })),
      ],
      [
        "change web's key",
        () => applying(this.#set("web", { key: this.#pick([...KEYS, "typo"]) })),
      ],
      ["change the settings", () => applying(this.#settings(KEYS))],
      [
        "remove a key",
        () => applying(this.#settings(KEYS.filter((key) => key !== this.#apps.get("web")?.key))),
      ],
      [
        "edit the stateful set",
        () => applying(this.#set("db", this.#pick([version(), replicas(3)]))),
      ],
      ["scale with what-if", () => this.#scale("batch", this.#between(0, 4))],
      [
        "edit the large pods",
        () => applying(this.#set("batch", this.#pick([version(), replicas(4)]))),
      ],
      [
        "preempt",
        () =>
          applying(
            this.#set("urgent", {
              ...replicas(4),
              cpu: this.#big,
              pod: { priorityClassName: "urgent" },
            }),
          ),
      ],
      [
        "keep pods apart",
        () =>
          applying(this.#set("cache", { ...replicas(4), ...apart, pod: make.onePerNode("cache") })),
      ],
      [
        "spread pods",
        () =>
          applying(
            this.#set("spread", { ...replicas(5), ...apart, pod: make.spreadEvenly("spread") }),
          ),
      ],
      [
        "pin pods",
        () =>
          applying(
            this.#set("pinned", {
              ...apart,
              pod: { nodeSelector: { [HOSTNAME]: this.#pick([...NODE_NAMES, "node-9"]) } },
            }),
          ),
      ],
      [
        "edit the daemon set",
        () =>
          applying(
            this.#set("agent", {
              kind: "DaemonSet",
              pod: this.#pick([
                {},
                { nodeSelector: { [ZONE]: "b" } },
                { tolerations: [{ key: TAINT, operator: "Exists" }] },
              ]),
            }),
          ),
      ],
      [
        "run or suspend a job",
        () =>
          applying(
            this.#set("report", {
              kind: "Job",
              replicas: 2,
              isSuspended: this.#pick([true, false, false]),
            }),
          ),
      ],
      ["edit the cron job", () => applying(make.cronJob(namespace, this.#pick([true, false])))],
      ["wait for a job", () => this.#waitForJob()],
      [
        "import a Compose project",
        () => ({
          compose: make.composeProject(
            this.#between(1, 3),
            2,
            this.#pick(["service_started", "service_healthy"]),
          ),
        }),
      ],
      ["use a claim", () => this.#useClaim()],
      ["bound an autoscaler", () => this.#autoscale()],
      [
        "edit several objects",
        () =>
          applying(
            this.#set("web", version()),
            this.#set("db", replicas(2)),
            this.#set("worker", version()),
          ),
      ],
    ];
  }

  /** @returns {[string, () => Action & { namespace?: string }][]} */
  #clusterEdits() {
    const { namespace, team } = this;
    const other = () => this.#pick(NODE_NAMES.slice(1));
    const taint = () => [{ key: TAINT, effect: this.#pick(["NoSchedule", "NoExecute"]) }];
    const budget = () => ({
      selector: { matchLabels: { app: "web" } },
      ...this.#pick([
        { minAvailable: 1 },
        { minAvailable: 3 },
        { maxUnavailable: 1 },
        { maxUnavailable: 0 },
      ]),
    });
    const claims = () =>
      [1, 2].map(() =>
        manifest("v1 PersistentVolumeClaim", `${team}/claim${++this.#counter}`, {
          spec: make.CLAIM.spec,
        }),
      );
    return [
      ["drain a node", () => ({ drain: other() })],
      ["taint a node", () => applying(nodeManifest(other(), taint()))],
      ["open the nodes", () => applying(...NODE_NAMES.map((name) => nodeManifest(name, [])))],
      [
        "edit the budget",
        () =>
          applying(
            manifest("policy/v1 PodDisruptionBudget", `${namespace}/web`, { spec: budget() }),
          ),
      ],
      [
        "scale under a quota",
        () => applying(this.#set("worker", { replicas: this.#between(1, 5) })),
      ],
      [
        "edit the quota",
        () =>
          applying(this.#quota(this.#between(1, 5), this.#pick([{}, { "limits.memory": "1Gi" }]))),
      ],
      [
        "edit the limit range",
        () =>
          applying(
            this.#limitRange(this.#pick(["20m", "50m"])),
            this.#set("worker", { version: ++this.#counter, cpu: this.#pick(["10m", "30m"]) }),
          ),
      ],
      ["add claims under a quota", () => applying(...claims())],
      ["add a pod", () => this.#addPod()],
      ["make a mistake", () => this.#makeMistake()],
      ["delete an object", () => this.#delete()],
    ];
  }

  /** Creates or changes an application. @param {string} name @param {Partial<App>} fields */
  #set(name, fields) {
    /** @type {App} */
    const app = {
      name,
      namespace: this.namespace,
      kind: "Deployment",
      ...this.#apps.get(name),
      ...fields,
    };
    this.#apps.set(name, app);
    if (app.namespace === this.namespace && !["batch", "elastic"].includes(name))
      this.#deletable.add(`${app.kind.toLowerCase()}/${name}`);
    return workload(app);
  }

  /** @param {readonly string[]} keys */
  #settings(keys) {
    this.#deletable.add("configmap/settings");
    const data = Object.fromEntries(keys.map((key) => [key, String(++this.#counter)]));
    return manifest("v1 ConfigMap", `${this.namespace}/settings`, { data });
  }

  /** @param {number} pods @param {object} [more] */
  #quota(pods, more) {
    const spec = { hard: { pods: String(pods), persistentvolumeclaims: "1", ...more } };
    return manifest("v1 ResourceQuota", `${this.team}/limits`, { spec });
  }

  /** @param {string} cpu */
  #limitRange(cpu) {
    const limits = [{ type: "Container", max: { cpu }, defaultRequest: { cpu: "5m" } }];
    return manifest("v1 LimitRange", `${this.team}/limits`, { spec: { limits } });
  }

  /** @param {string} name @param {number} replicas @returns {Action} */
  #scale(name, replicas) {
    this.#set(name, { replicas });
    return { scale: `deployment/${name}`, replicas };
  }

  #waitForJob() {
    const name = `setup${++this.#counter}`;
    const job = workload({ name, namespace: this.namespace, kind: "Job", command: ["true"] });
    const waiter = this.#set("late", { waitFor: `${name}=complete` });
    return this.#pick([applying(waiter, job), applying(waiter, job), applying(waiter)]);
  }

  #useClaim() {
    const claim = `files${++this.#counter}`;
    const spec = { ...make.CLAIM.spec, ...this.#pick([{}, {}, { storageClassName: "missing" }]) };
    const object = manifest("v1 PersistentVolumeClaim", `${this.namespace}/${claim}`, { spec });
    const user = this.#set("files", { claim, recreates: true });
    return this.#pick([applying(object, user), applying(object, user), applying(user)]);
  }

  #autoscale() {
    const target = this.#apps.has("elastic") ? [] : [this.#set("elastic", { cpu: "5m" })];
    const min = this.#between(1, 3);
    return applying(...target, make.autoscaler(this.namespace, min, min + this.#between(0, 1)));
  }

  /** A pod without a controller, which may need an object of the same file. */
  #addPod() {
    const name = `solo${++this.#counter}`;
    const account = manifest("v1 ServiceAccount", `${this.namespace}/${name}`);
    const nodeSelector = { [HOSTNAME]: this.#pick(NODE_NAMES.slice(1)) };
    const pod = this.#set(name, { kind: "Pod", pod: { serviceAccountName: name, nodeSelector } });
    // A taint or a drain may delete it first.
    this.#deletable.delete(`pod/${name}`);
    return this.#pick([applying(account, pod), applying(account, pod), applying(pod)]);
  }

  #makeMistake() {
    /** @type {App} */
    const app = { name: `wrong${++this.#counter}`, namespace: this.namespace, kind: "Deployment" };
    const mistakes = [
      { replicas: -1 },
      { cpu: "much" },
      { namespace: "nowhere" },
      { name: "banned", version: this.#counter },
      { pod: { priorityClassName: "missing" } },
      { kind: /** @type {const} */ ("Job"), pod: { serviceAccountName: "missing" } },
    ];
    return applying(workload({ ...app, ...this.#pick(mistakes) }));
  }

  /** @returns {Action} */
  #delete() {
    if (this.#deletable.size === 0) return applying(this.#settings(KEYS));
    const target = this.#pick([...this.#deletable]);
    this.#deletable.delete(target);
    return { delete: target };
  }

  /** @template T @param {readonly T[]} choices @returns {T} */
  #pick(choices) {
    return /** @type {T} */ (choices[this.#between(0, choices.length - 1)]);
  }

  /** All values, or all but one. @param {readonly string[]} values */
  #some(values) {
    return values.toSpliced(this.#between(0, values.length), 1);
  }

  /** @param {number} min @param {number} max */
  #between(min, max) {
    return min + (this.#random.nextUint32() % (max - min + 1));
  }
}

/** The namespace whose user may make the change. @param {Action} action @param {string} shop */
function userFor(action, shop) {
  if (!("apply" in action)) return shop;
  const [namespace, ...others] = new Set(action.apply.map(({ metadata }) => metadata.namespace));
  const isAllowed = action.apply.every(({ kind }) => !KINDS_OF_ADMINISTRATORS.test(kind));
  return isAllowed && others.length === 0 && namespace !== "nowhere" ? namespace : undefined;
}

/** @param {...Manifest} apply */
function applying(...apply) {
  return { apply };
}

/** @param {string} name @param {readonly object[]} taints @returns {Manifest} */
function nodeManifest(name, taints) {
  const metadata = { name, labels: { [ZONE]: name === "node-1" ? "a" : "b" } };
  return { apiVersion: "v1", kind: "Node", metadata, spec: { unschedulable: false, taints } };
}
