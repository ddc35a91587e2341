/** Fills a cluster with a marker in secrets, and with escape sequences in the texts of other objects. */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { DEPLOYMENTS, EVENTS, NODES, PODS } from "@sagong/api";
import { expect, vi } from "vitest";
import { COMMANDS } from "../../src/commands.ts";
import type { ObjectsCluster } from "../objects-cluster.ts";

/** Sets the window's title, clears the screen, moves the cursor, reverses text, and begins a row. */
export const EVIL = "evil\u001b]0;t\u0007\u001b[2J\u009b1A\u202e\r\u007f!\nFORGED row";
/** Part of every value of a secret. */
export const MARKER = "s3cr3tm4rk3r";
/** The value of a secret that somebody has written as a number. */
export const PIN = 736_251_940_817;

const annotations = { note: EVIL, "kubernetes.io/change-cause": EVIL };
const condition = { type: "Evil", status: "False", reason: EVIL, message: EVIL };
const object = (apiVersion: string, kind: string, name: string, fields: object): object => ({
  apiVersion,
  kind,
  metadata: { name, annotations, labels: { app: name.split(".")[0] } },
  ...fields,
});

export const secret = (fields: object, name: string = "login"): object =>
  object("v1", "Secret", name, fields);

const container = (script: string, more: object = {}): object => ({
  name: "main",
  image: "host",
  command: ["sh", "-c", script, EVIL],
  env: [
    { name: "EVIL", value: EVIL },
    { name: "PASSWORD", valueFrom: { secretKeyRef: { name: "login", key: "password" } } },
  ],
  ports: [{ containerPort: 8080 }],
  ...more,
});

const pod = (name: string, spec: object): object =>
  object("v1", "Pod", name, {
    spec: { automountServiceAccountToken: false, terminationGracePeriodSeconds: 0, ...spec },
  });

/** The objects that change from one release to the next. */
function releaseObjects(version: number): readonly object[] {
  const labels = { app: "web" };
  const spec = {
    schedulerName: "none",
    tolerations: [{ operator: "Exists" }],
    containers: [container(`echo ${version}`, { image: `${EVIL}${version}`, workingDir: EVIL })],
    volumes: [{ name: "absent", secret: { secretName: EVIL } }],
  };
  return [
    secret({ stringData: { password: `${MARKER}-${version}`, [`key${version}`]: `a${MARKER}` } }),
    object("v1", "ConfigMap", "settings", { data: { text: `${EVIL}${version}` } }),
    object("example.com/v1", "Widget", "one", {
      spec: { text: `${EVIL}${version}`, [EVIL]: version },
      status: { conditions: [condition] },
    }),
    object("apps/v1", "Deployment", "web", {
      spec: {
        selector: { matchLabels: labels },
        template: { metadata: { labels, annotations }, spec },
      },
    }),
  ];
}

const DEFINITION = object(
  "apiextensions.k8s.io/v1",
  "CustomResourceDefinition",
  "widgets.example.com",
  {
    spec: {
      group: "example.com",
      scope: "Namespaced",
      names: { kind: "Widget", plural: "widgets" },
      versions: [
        {
          name: "v1",
          served: true,
          storage: true,
          deprecated: false,
          additionalPrinterColumns: [{ name: EVIL, type: "string", jsonPath: ".spec.text" }],
          schema: {
            openAPIV3Schema: {
              type: "object",
              "x-kubernetes-preserve-unknown-fields": true,
              properties: { note: { type: "string", description: EVIL.replace("\n", " ") } },
            },
          },
        },
      ],
    },
  },
);

const token = { "token-id": "abcdef", "token-secret": "0123456789abcdef", description: EVIL };
const binary = { name: "BINARY", valueFrom: { secretKeyRef: { name: "binary", key: "key" } } };
const OTHERS = [
  secret({ stringData: { key: `${MARKER}\0` }, type: EVIL }, "binary"),
  {
    ...secret({ type: "bootstrap.kubernetes.io/token", stringData: token }),
    metadata: { name: "bootstrap-token-abcdef", namespace: "kube-system" },
  },
  pod("talker", {
    containers: [container('printf "\\033[32mgreen\\033[0m %s\\n" "$0"; exec sleep 600')],
  }),
  pod("crasher", {
    restartPolicy: "Never",
    containers: [
      container('echo "$0"; exit 1', { terminationMessagePolicy: "FallbackToLogsOnError" }),
    ],
  }),
  pod("binary", { containers: [container("true", { env: [binary] })] }),
  object("v1", "Service", "web", { spec: { selector: { app: "web" }, ports: [{ port: 80 }] } }),
  object("v1", "ServiceAccount", "robot", { secrets: [{ name: EVIL }] }),
];

const json = (items: readonly object[]): string =>
  JSON.stringify({ apiVersion: "v1", kind: "List", items });
const SECRET_HEAD =
  "apiVersion: v1\nkind: Secret\nmetadata: { name: login }\nstringData:\n  password:";

/** Files in the cluster's folder, by their names. */
const FILES: Readonly<Record<string, string>> = {
  "definition.json": json([DEFINITION]),
  "first.json": json([...releaseObjects(1), ...OTHERS]),
  "second.json": json(releaseObjects(2)),
  "next.json": json(releaseObjects(3)),
  "new.json": json([secret({ stringData: { password: MARKER } }, "new")]),
  "refused.json": json([
    secret({ stringData: { password: PIN } }),
    secret({ stringData: { password: PIN } }, "number"),
    secret({ data: { password: `${MARKER}!` } }),
    secret({ stringData: { password: MARKER }, [EVIL]: 1 }),
    secret({ stringData: { [EVIL]: MARKER } }),
    secret({ stringData: MARKER }),
    secret({ stringData: { ".dockercfg": MARKER }, type: "kubernetes.io/dockercfg" }, "docker"),
  ]),
  "broken.yaml": ["*", "|", ">", "!a!", "@", "[", '"a" ']
    .map((start) => `${SECRET_HEAD} ${start}${MARKER}\n`)
    .join("---\n"),
  "broken.env": `password ${MARKER}\n`,
  "compose.yaml": JSON.stringify({ services: { web: { image: "a", command: [EVIL], [EVIL]: 1 } } }),
  "editor.sh": `[ -e "$1.seen" ] || { touch "$1.seen"; sed -i "s/^  password: .*/  password: ${PIN}/" "$1"; }\ngrep '^#' "$1" >>"$0.comments"`,
};

/** Resolves with the store's revision between the first and the second release. */
export async function plantHostileText(cluster: ObjectsCluster): Promise<string> {
  const { client, dir } = cluster;
  for (const [name, text] of Object.entries(FILES)) await writeFile(join(dir, name), text);
  const run = async (name: string, ...args: readonly string[]): Promise<void> => {
    const command = await COMMANDS.get(name)?.();
    expect(command && (await cluster.run(command, args))).toMatchObject({ code: 0 });
  };
  await run("apply", "-f", join(dir, "definition.json"));
  await run("wait", "crd/widgets.example.com", "--for=condition=Established");
  await vi.waitFor(() => run("apply", "-f", join(dir, "first.json"))); // Pods need their service account.
  const key = (name: string) => ({ namespace: "default", name });
  const { metadata } = await vi.waitFor(async () => {
    expect((await client.get(PODS, key("talker"))).status?.phase).toBe("Running");
    expect((await client.get(PODS, key("crasher"))).status?.phase).toBe("Failed");
    const { status } = await client.get(PODS, key("binary"));
    expect(status?.containerStatuses?.[0]?.state).toMatchObject({
      waiting: { message: expect.any(String) },
    });
    return client.patch(
      NODES,
      { name: "node-1" },
      { metadata: { annotations } },
      { type: "merge" },
    );
  });
  // A header cannot contain the other characters.
  const author = ["--as=evil\u009b2J", "--as-group=system:masters"];
  await run("apply", "-f", join(dir, "second.json"), ...author);
  const status = { status: { conditions: [condition] } };
  const options = { type: "strategic-merge", subresource: "status" } as const;
  await client.patch(NODES, { name: "node-1" }, status, options);
  await client.patch(DEPLOYMENTS, key("web"), status, options);
  const crasher = await client.patch(
    PODS,
    key("crasher"),
    { status: { message: EVIL, reason: EVIL } },
    options,
  );
  await client.create(EVENTS, {
    metadata: key("evil"),
    involvedObject: { kind: "Pod", ...key("crasher"), uid: crasher.metadata.uid },
    type: "Warning",
    reason: EVIL,
    message: EVIL,
    source: { component: EVIL, host: EVIL },
  });
  return metadata.resourceVersion ?? "";
}
