/** The cases of `colleague.test.ts`: an action of the console, and what a colleague does meanwhile. */
import type { Page } from "playwright-core";

export interface Scene {
  /** Name of the case's namespace, node and key. */
  readonly name: string;
  readonly page: Page;
  /** Run kubectl in the namespace. Spaces separate the words. */
  readonly ann: (words: string, input?: object) => Promise<string>;
  readonly bob: Scene["ann"];
  /** Makes a colleague's change before the preview. It must stand, too. */
  readonly early: (words: string) => Promise<void>;
  /** Writes the key with etcdctl. */
  readonly put: (value: string) => Promise<void>;
  readonly visit: (path: string) => Promise<unknown>;
}

export interface Case {
  readonly kind: string;
  readonly title: string;
  readonly objects?: (name: string) => readonly object[];
  /** Opens the preview. */
  readonly open: (scene: Scene) => Promise<unknown>;
  readonly meddle: (scene: Scene) => Promise<unknown>;
  /** The fields afterwards, as `NAME .PATH=VALUE`. */
  readonly result: "refused" | readonly RegExp[];
  /** Text in the dialog after a refusal. */
  readonly says?: string;
  /** The fields after the user has agreed to overwrite the colleague's change. */
  readonly overwritten?: RegExp;
}

const object = (type: string, name: string, fields: object = {}): object => {
  const [apiVersion, kind] = type.split(" ");
  return { apiVersion, kind, metadata: { name }, ...fields };
};
const ENV = ["A", "B"].map((name) => ({ name, value: `old-${name}` }));
const containers = [{ name: "main", image: "one", command: ["true"], env: ENV }];
const template = { metadata: { labels: { app: "web" } }, spec: { containers } };
const deployment = (name: string, spec: object = {}): object =>
  object("apps/v1 Deployment", name, {
    spec: { replicas: 0, selector: { matchLabels: { app: "web" } }, template, ...spec },
  });
const web = (): readonly object[] => [deployment("web")];
const settings = (): readonly object[] => [
  object("v1 ConfigMap", "settings", { data: { a: "old-a", b: "old-b" } }),
];
const report = (suspend: boolean) => (): readonly object[] => {
  const spec = { containers, restartPolicy: "Never", nodeSelector: { no: "node" } };
  const jobTemplate = { spec: { template: { spec } } };
  return [
    object("batch/v1 CronJob", "report", {
      spec: { schedule: "0 0 29 2 *", suspend, jobTemplate },
    }),
  ];
};
const readers = (): readonly object[] => [
  object("rbac.authorization.k8s.io/v1 RoleBinding", "readers", {
    roleRef: { kind: "ClusterRole", name: "view" },
    subjects: ["cleo", "dave"].map((name) => ({ kind: "User", name })),
  }),
];
/** No agent runs these nodes, so their pods never end. */
const node = (name: string, spec: object = {}): object => object("v1 Node", name, { spec });
const pod = (name: string, nodeName: string): object =>
  object("v1 Pod", name, { spec: { nodeName, containers, automountServiceAccountToken: false } });

const click = (page: Page, name: string): Promise<void> =>
  page.getByRole("button", { name, exact: true }).first().click();

/** Chooses an action on an object's page. `NAME` in the path stands for the case's name. */
const choose =
  (path: string, action: string) =>
  async ({ name, page, visit }: Scene): Promise<void> => {
    await visit(path.replace("NAME", name));
    const header = page.locator(".page-header").filter({ hasText: name });
    await header.getByRole("button", { name: "More actions" }).waitFor();
    const button = header.getByRole("button", { name: action, exact: true });
    if (await button.isVisible()) return button.click();
    await click(page, "More actions");
    await page.getByRole("menuitem", { name: action, exact: true }).click();
  };

/** Selects all rows of a table, and chooses an action. */
const chooseForAll =
  (type: string, action: string) =>
  async ({ name, page, visit }: Scene): Promise<void> => {
    await visit(`${type}?namespace=${name}`);
    await page.getByRole("checkbox", { name: "Select two" }).waitFor();
    await page.getByRole("checkbox", { name: "Select all" }).click();
    await click(page, action);
  };

/** `early` is a colleague's change while the editor is open, before the preview. */
const edit =
  (target: string, change: (yaml: string) => string, early?: string) =>
  async (scene: Scene): Promise<void> => {
    const { page, ann } = scene;
    await choose(target.replace("/", "/NAME/"), "Edit")(scene);
    const yaml = await ann(`get ${target} -o yaml`);
    await page.getByRole("textbox", { name: "YAML of the object" }).fill(change(yaml));
    if (early) await scene.early(early);
    await click(page, "Show what would change");
  };

const scale = async (scene: Scene): Promise<void> => {
  await choose(WEB, "Scale")(scene);
  await scene.page.getByRole("spinbutton", { name: "Replicas" }).fill("2.5");
  await scene.page.getByText("replicas is 2.5, expected a whole number").waitFor();
  const previewed = scene.page.waitForResponse((one) =>
    /"replicas":2/.test(one.request().postData() ?? ""),
  );
  await scene.page.getByRole("spinbutton", { name: "Replicas" }).fill("2");
  await previewed;
};

const create =
  (manifest: object) =>
  async ({ name, page, visit }: Scene) => {
    await visit(`configmaps?namespace=${name}`);
    await page.getByRole("link", { name: "kube-root-ca.crt" }).waitFor();
    await page.getByRole("button", { name: /^Create/ }).click();
    await page.getByRole("textbox", { name: "YAML of the object" }).fill(JSON.stringify(manifest));
    await click(page, "Show the plan");
  };

const setKey = (key: string, value: string): string =>
  `patch configmap/settings -p {"data":{"${key}":"${value}"}}`;

const undoOfAnn = (page: Page): Promise<void> =>
  page
    .locator("details", { hasText: "changed by ann" })
    .getByRole("button", { name: "Undo…" })
    .click();

/** Undoes Ann's change of the key `a`. `early` is a colleague's change before the preview. */
const undo = (early?: string) => async (scene: Scene) => {
  const { name, page, visit, ann } = scene;
  await ann(setKey("a", "bad"));
  if (early) await scene.early(early);
  await visit(`configmaps/${name}/settings?tab=changes`);
  await undoOfAnn(page);
};

const undoSince = async ({ name, page, visit, ann, early }: Scene): Promise<void> => {
  await ann(setKey("a", "bad"));
  await early(setKey("b", "good"));
  await ann(setKey("c", "bad"));
  await visit(`timeline?namespace=${name}`);
  await page.getByRole("link", { name: "settings" }).waitFor();
  await click(page, "Undo everything since…");
  await page.getByRole("combobox", { name: "Changes of" }).selectOption("ann");
};

const openKey = async ({ name, page, visit, put }: Scene, action: string): Promise<void> => {
  await put("first");
  await visit(`store?key=${name}`);
  await page.getByRole("heading", { name }).waitFor();
  await click(page, action);
};

/** Waits until the page shows the new value, so that the page could send its revision. */
const putAndShow = async ({ page, put }: Scene): Promise<void> => {
  await put("second");
  await page.locator("pre").getByText("second").waitFor();
};

const by = (words: string) => (scene: Scene) => scene.bob(words.replace("NAME", scene.name));
const label = (target: string) => by(`label ${target} colleague=bob`);

const WEB = "deployments.apps/NAME/web";
const REPORT = "cronjobs.batch/NAME/report";
const NODE = "nodes/-/NAME";
const withNewA = (yaml: string): string => yaml.replace("value: old-A", "value: new-A");

export const CASES: readonly Case[] = [
  {
    kind: "edit",
    title: "another item of the same list, and labels",
    objects: web,
    open: edit(
      "deployments.apps/web",
      (yaml) => withNewA(yaml).replace("\nmetadata:\n", "\nmetadata:\n  labels: {mine: me}\n"),
      "label deployment/web early=bob",
    ),
    meddle: by("set env deployment/web B=bob"),
    result: [/A.value=new-A/, /B.value=bob/, /labels.mine=me/, /labels.early=bob/],
  },
  {
    kind: "edit",
    title: "a subject is removed before the preview",
    objects: readers,
    open: edit(
      "rolebindings.rbac.authorization.k8s.io/readers",
      (yaml) => `${yaml}- {kind: User, name: eve}\n`,
      'patch rolebinding/readers --type=json -p [{"op":"remove","path":"/subjects/1"}]',
    ),
    meddle: label("rolebinding/readers"),
    result: [/subjects.cleo/, /subjects.eve/],
  },
  {
    kind: "edit",
    title: "the same field",
    objects: web,
    open: edit("deployments.apps/web", withNewA),
    meddle: by("set env deployment/web A=bob"),
    result: "refused",
    says: "value: bob → new-A",
    overwritten: /A.value=new-A/,
  },
  {
    kind: "edit",
    title: "a plain password in a secret's data",
    objects: () => [object("v1 Secret", "login", { data: { word: "b2xk" } })],
    open: edit("secrets/login", (yaml) => yaml.replace("b2xk", "newpass1")),
    meddle: by('patch secret/login -p {"stringData":{"word":"bob"}}'),
    result: "refused",
    says: "data.word is read as base64, and does not decode to text",
  },
  {
    kind: "edit",
    title: "another key of a config map that a pod has in its variables",
    objects: () => {
      const envFrom = [{ configMapRef: { name: "settings" } }];
      const main = { name: "main", image: "none", command: ["sleep", "1000"], envFrom };
      return [
        ...settings(),
        object("v1 Pod", "user", {
          spec: { containers: [main], automountServiceAccountToken: false },
        }),
      ];
    },
    open: async (scene) => {
      await scene.ann("wait pod/user --for=condition=Ready --timeout=100s");
      await edit("configmaps/settings", (yaml) => yaml.replace("old-a", "new-a"))(scene);
      await scene.page.getByText("restart pod/user afterwards").waitFor();
    },
    meddle: by(setKey("b", "bob")),
    result: [/data.a=new-a/, /data.b=bob/],
  },
  {
    kind: "create",
    title: "an object of the same name",
    open: create(object("v1 ConfigMap", "settings", { data: { a: "mine" } })),
    meddle: by("create configmap settings --from-literal=a=bob"),
    result: "refused",
  },
  {
    kind: "create",
    title: "a hidden value of the same secret",
    objects: () => [object("v1 Secret", "login", { stringData: { word: "old" } })],
    open: create(object("v1 Secret", "login", { stringData: { word: "mine" } })),
    meddle: by('patch secret/login -p {"stringData":{"word":"bob"}}'),
    result: "refused",
  },
  {
    kind: "undo",
    title: "other keys, before and after the preview",
    objects: settings,
    open: undo(setKey("b", "early")),
    meddle: by(setKey("c", "late")),
    result: [/data.a=old-a/, /data.b=early/, /data.c=late/],
  },
  {
    kind: "undo",
    title: "another value of a secret",
    objects: () => [object("v1 Secret", "login", { data: { a: "b2xk" } })],
    open: async ({ name, page, visit, ann }) => {
      await ann('patch secret/login -p {"stringData":{"a":"bad"}}');
      await visit(`secrets/${name}/login?tab=changes`);
      await undoOfAnn(page);
    },
    meddle: by('patch secret/login -p {"stringData":{"b":"bob"}}'),
    result: [/data.a=b2xk/],
  },
  {
    kind: "undo",
    title: "the same key",
    objects: settings,
    open: undo(),
    meddle: by(setKey("a", "bob")),
    result: "refused",
  },
  {
    kind: "undo",
    title: "the deleted object is created again",
    objects: settings,
    open: async ({ name, page, visit, ann }) => {
      await ann("delete configmap/settings --wait=false");
      await visit(`configmaps/${name}/settings`);
      await click(page, "Bring it back…");
    },
    meddle: by("create configmap settings --from-literal=a=bob"),
    result: "refused",
  },
  {
    kind: "undoSince",
    title: "another key, after two users in turn",
    objects: settings,
    open: undoSince,
    meddle: by(setKey("d", "late")),
    result: [/data.a=old-a/, /data.b=good/, /data.d=late/],
  },
  {
    kind: "undoSince",
    title: "the same key",
    objects: settings,
    open: undoSince,
    meddle: by(setKey("a", "bob")),
    result: "refused",
  },
  {
    kind: "delete",
    title: "one of the selected objects",
    objects: () => [deployment("one"), deployment("two")],
    open: chooseForAll("deployments.apps", "Delete"),
    meddle: label("deployment/two"),
    result: "refused",
    says: "Somebody has changed metadata.labels",
  },
  {
    kind: "restart",
    title: "the template of one selected object",
    objects: () => [deployment("one"), deployment("two")],
    open: chooseForAll("deployments.apps", "Restart"),
    meddle: by("set env deployment/two B=bob"),
    result: [/^one .*restartedAt/m, /^two .*restartedAt/m],
  },
  {
    kind: "force",
    title: "a label",
    objects: (name) => [node(name), pod("stuck", name)],
    open: async (scene) => {
      await scene.ann("delete pod/stuck --wait=false");
      await choose("pods/NAME/stuck", "Delete by force")(scene);
    },
    meddle: label("pod/stuck"),
    result: "refused",
  },
  {
    kind: "scale",
    title: "the number of replicas",
    objects: () => [deployment("web", { paused: true })],
    open: scale,
    meddle: by("scale deployment/web --replicas=5"),
    result: "refused",
  },
  {
    kind: "scale",
    title: "a label",
    objects: () => [deployment("web", { paused: true })],
    open: scale,
    meddle: label("deployment/web"),
    result: [/spec.replicas=2/],
  },
  {
    kind: "run",
    title: "the job's image",
    objects: report(false),
    open: choose(REPORT, "Run now"),
    meddle: by("set image cronjob/report main=two"),
    result: "refused",
  },
  {
    kind: "suspend",
    title: "the job's image",
    objects: report(false),
    open: choose(REPORT, "Suspend"),
    meddle: by("set image cronjob/report main=two"),
    result: [/spec.suspend=true/],
  },
  {
    kind: "resume",
    title: "a new object of the same name",
    objects: report(true),
    open: choose(REPORT, "Resume"),
    meddle: ({ bob }) => bob("replace --force -f -", report(true)()[0]),
    result: "refused",
    says: "created this new object with the same name",
  },
  {
    kind: "cordon",
    title: "a label",
    objects: (name) => [node(name)],
    open: choose(NODE, "Cordon"),
    meddle: label("node/NAME"),
    result: [/spec.unschedulable=true/],
  },
  {
    kind: "uncordon",
    title: "the same action",
    objects: (name) => [node(name, { unschedulable: true })],
    open: choose(NODE, "Uncordon"),
    meddle: by("uncordon NAME"),
    result: "refused",
  },
  {
    kind: "drain",
    title: "a new pod on the node",
    objects: (name) => [node(name), pod("old", name)],
    open: choose(NODE, "Drain"),
    meddle: ({ name, bob }) => bob("create -f -", pod("new", name)),
    result: "refused",
  },
  {
    kind: "putKey",
    title: "the value",
    open: async (scene) => {
      await openKey(scene, "Edit");
      await scene.page.getByRole("textbox", { name: "Value" }).fill("mine");
      await click(scene.page, "Save");
    },
    meddle: ({ put }) => put("second"),
    result: "refused",
    says: "value: second → mine",
    overwritten: /value=mine/,
  },
  {
    kind: "deleteKey",
    title: "the value",
    open: (scene) => openKey(scene, "Delete"),
    meddle: putAndShow,
    result: "refused",
  },
];
