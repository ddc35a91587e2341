/**
 * Everyday use of kubectl end to end: every group of commands with the served kinds. The expected
 * output is that of Kubernetes.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { LocalCluster } from "../support/local-cluster.ts";
import { findTool, type Outcome } from "../support/tools.ts";
import { retryUntil } from "../support/until.ts";

const POD_STATES = fileURLToPath(new URL("support/pod-states.yaml", import.meta.url));
const APPLIED = readFileSync(new URL("support/apply-before.yaml", import.meta.url), "utf8");
const LIMIT_MS = 40_000;

describe.skipIf(findTool("kubectl") === undefined)("kubectl", () => {
  const cluster = new LocalCluster(4_000, ["--single", "--members=1", "--nodes=2"]);

  beforeAll(async () => {
    await cluster.start();
    await kubectlOrThrow(["apply", "-f", POD_STATES]);
  });
  afterAll(() => cluster.stop());

  it("create: stores generated objects as Kubernetes does", async () => {
    await kubectlOrThrow(["create", "deployment", "made", "--image=none:1", "--", "sleep", "1000"]);
    const { template } = (await kubectlJson(["get", "deployment", "made"])).spec ?? {};
    expect(template).toEqual({
      metadata: { labels: { app: "made" } },
      spec: {
        containers: [
          {
            name: "none",
            image: "none:1",
            command: ["sleep", "1000"],
            imagePullPolicy: "IfNotPresent",
            resources: {},
            terminationMessagePath: "/dev/termination-log",
            terminationMessagePolicy: "File",
          },
        ],
        dnsPolicy: "ClusterFirst",
        restartPolicy: "Always",
        schedulerName: "default-scheduler",
        securityContext: {},
        terminationGracePeriodSeconds: 30,
      },
    });
    await kubectlOrThrow(["delete", "deployment", "made"]);
    await kubectlOrThrow(["create", "service", "clusterip", "headless", "--clusterip=None"]);
    await kubectlOrThrow([
      "create",
      "service",
      "externalname",
      "outside",
      "--external-name=example.com",
    ]);
    await kubectlOrThrow([
      "create",
      "service",
      "nodeport",
      "noded",
      "--tcp=80",
      "--node-port=30123",
    ]);
    await kubectlOrThrow(["create", "service", "loadbalancer", "balanced", "--tcp=80"]);
    const rows = await retryUntil("the load balancer has its address", LIMIT_MS, async () => {
      const services = await kubectlOrThrow(["get", "services", "--no-headers"]);
      expect(services).toMatch(/^balanced +LoadBalancer +127\.\S+ +127\.\S+ +80:3\d{4}\/TCP/m);
      return services;
    });
    expect(rows).toMatch(/^headless +ClusterIP +None +<none> +<none>/m);
    expect(rows).toMatch(/^outside +ExternalName +<none> +example\.com +<none>/m);
    expect(rows).toMatch(/^noded +NodePort +127\.\S+ +<none> +80:30123\/TCP/m);
  });

  it("label, annotate, patch, edit, replace: change only the given fields", async () => {
    await kubectlOrThrow(["create", "configmap", "changed", "--from-literal=a=1"]);
    await kubectlOrThrow(["label", "configmap", "changed", "tier=front"]);
    const again = await cluster.kubectl(["label", "configmap", "changed", "tier=back"]);
    expect(again.stderr).toBe(
      "error: 'tier' already has a value (front), and --overwrite is false\n",
    );
    await kubectlOrThrow(["annotate", "configmap", "changed", "note=x"]);
    await kubectlOrThrow(["annotate", "configmap", "changed", "note-"]);
    await kubectlOrThrow(["patch", "configmap", "changed", "-p", '{"data":{"b":"2"}}']);
    await kubectlOrThrow([
      "patch",
      "configmap",
      "changed",
      "--type=merge",
      "-p",
      '{"data":{"a":null}}',
    ]);
    const add = '[{"op":"add","path":"/data/c","value":"3"}]';
    await kubectlOrThrow(["patch", "configmap", "changed", "--type=json", "-p", add]);
    const env = { KUBE_EDITOR: `sed -i 's/c: "3"/c: three/'` };
    expect((await cluster.kubectl(["edit", "configmap", "changed"], { env })).code).toBe(0);
    expect(await kubectlJson(["get", "configmap", "changed"])).toMatchObject({
      metadata: { labels: { tier: "front" } },
      data: { b: "2", c: "three" },
    });
    const { metadata } = await kubectlJson(["get", "configmap", "changed"]);
    expect(metadata).not.toHaveProperty("annotations");
    const old = await kubectlOrThrow(["get", "configmap", "changed", "-o", "yaml"]);
    await kubectlOrThrow(["replace", "-f", "-"], old.replace("three", "five"));
    const stale = await cluster.kubectl(["replace", "-f", "-"], { input: old });
    expect(stale.stderr).toContain(
      'Operation cannot be fulfilled on configmaps "changed": the object has been modified',
    );
  });

  it("apply and diff: remove what the manifest no longer has, and nothing else", async () => {
    const after = APPLIED.replace(', dropped: "2"', "")
      .replace("          env: [{ name: A, value: b }]\n", "")
      .replace(", annotations: { note: first }", "");
    expect(await kubectlOrThrow(["apply", "--dry-run=server", "-f", "-"], APPLIED)).toBe(
      "configmap/applied created (server dry run)\ndeployment.apps/applied created (server dry run)\n",
    );
    expect((await cluster.kubectl(["diff", "-f", "-"], { input: APPLIED })).code).toBe(1);
    await kubectlOrThrow(["apply", "-f", "-"], APPLIED);
    expect(await kubectlOrThrow(["apply", "-f", "-"], APPLIED)).toBe(
      "configmap/applied unchanged\ndeployment.apps/applied unchanged\n",
    );
    expect((await cluster.kubectl(["diff", "-f", "-"], { input: APPLIED })).code).toBe(0);
    await kubectlOrThrow(["scale", "deployment/applied", "--replicas=2", "--current-replicas=1"]);
    const diff = await cluster.kubectl(["diff", "-f", "-"], { input: after });
    expect(diff.stdout).toMatch(/^- {2}dropped: "2"$/m);
    expect(await kubectlOrThrow(["apply", "-f", "-"], after)).toBe(
      "configmap/applied configured\ndeployment.apps/applied configured\n",
    );
    expect((await kubectlJson(["get", "configmap", "applied"])).data).toEqual({ kept: "1" });
    const { template } = (await kubectlJson(["get", "deployment", "applied"])).spec ?? {};
    expect(template?.metadata).toEqual({ labels: { app: "applied" } });
    expect(template?.spec.containers[0]).not.toHaveProperty("env");
  });

  it("rollout: pauses, resumes, restarts and rolls back", async () => {
    const deployment = "deployment/applied";
    await kubectlOrThrow(["rollout", "pause", deployment]);
    await kubectlOrThrow(["set", "image", deployment, "c=none:2"]);
    const restart = await cluster.kubectl(["rollout", "restart", deployment]);
    expect(restart.stderr).toContain("can't restart paused deployment");
    await kubectlOrThrow(["annotate", deployment, "kubernetes.io/change-cause=second image"]);
    await kubectlOrThrow(["rollout", "resume", deployment]);
    await kubectlOrThrow(["rollout", "status", deployment, "--timeout=30s"]);
    expect(await kubectlOrThrow(["rollout", "history", deployment])).toMatch(/^3 +second image$/m);
    await kubectlOrThrow(["rollout", "restart", deployment]);
    await kubectlOrThrow(["rollout", "status", deployment, "--timeout=30s"]);
    await kubectlOrThrow(["rollout", "undo", deployment, "--to-revision=2"]);
    await kubectlOrThrow(["rollout", "status", deployment, "--timeout=30s"]);
    expect(await kubectlOrThrow(["get", deployment, "-o", "jsonpath={..image}"])).toBe("none:1");
    await kubectlOrThrow([
      "wait",
      deployment,
      "--for=jsonpath={.status.availableReplicas}=1",
      "--timeout=20s",
    ]);
    const none = await cluster.kubectl(["rollout", "undo", deployment, "--to-revision=99"]);
    expect(none.stderr).toBe("error: unable to find specified revision 99 in history\n");
  });

  it("a service resolves named ports, and its node ports follow its type", async () => {
    await kubectlOrThrow(["expose", "deployment/applied", "--port=80", "--target-port=http"]);
    await retryUntil("the slice lists the pod", LIMIT_MS, async () => {
      const row = await kubectlOrThrow(["get", "endpointslices", "--no-headers"]);
      expect(row).toMatch(/^applied-\w+ +IPv4 +8080 +127\.\d+\.\d+\.\d+ /m);
    });
    await kubectlOrThrow(["patch", "service", "applied", "-p", '{"spec":{"type":"NodePort"}}']);
    expect(await kubectlOrThrow(["get", "service", "applied", "--no-headers"])).toMatch(
      /80:3\d{4}\/TCP/,
    );
    await kubectlOrThrow(["patch", "service", "applied", "-p", '{"spec":{"type":"ClusterIP"}}']);
    expect(await kubectlOrThrow(["get", "service", "applied", "--no-headers"])).toMatch(
      / 80\/TCP /,
    );
  });

  it("delete: orphans dependents, waits for finalizers, and keeps protected objects", async () => {
    await kubectlOrThrow(["delete", "deployment", "applied", "--cascade=orphan"]);
    const owned = await kubectlOrThrow(["get", "replicasets", "-l", "app=applied", "-o", "json"]);
    expect(owned).not.toContain("ownerReferences");
    await kubectlOrThrow(["delete", "replicasets", "-l", "app=applied", "--cascade=foreground"]);
    expect(await kubectlOrThrow(["get", "pods", "-l", "app=applied", "-o", "name"])).toBe("");
    await kubectlOrThrow(["create", "configmap", "held", "--from-literal=a=b"]);
    await kubectlOrThrow([
      "patch",
      "configmap",
      "held",
      "-p",
      '{"metadata":{"finalizers":["a.io/f"]}}',
    ]);
    await kubectlOrThrow(["delete", "configmap", "held", "--wait=false"]);
    expect(
      (await kubectlJson(["get", "configmap", "held"])).metadata.deletionTimestamp,
    ).toBeDefined();
    await kubectlOrThrow(["patch", "configmap", "held", "-p", '{"metadata":{"finalizers":null}}']);
    await kubectlOrThrow(["wait", "configmap/held", "--for=delete", "--timeout=10s"]);
    await kubectlOrThrow(["create", "namespace", "short"]);
    await kubectlOrThrow(["create", "configmap", "in-it", "-n", "short"]);
    await kubectlOrThrow(["delete", "namespace", "short"]);
    expect((await cluster.kubectl(["delete", "namespace", "default"])).stderr).toBe(
      'Error from server (Forbidden): namespaces "default" is forbidden: this namespace may not be deleted\n',
    );
  });

  it("get -w shows each change", async () => {
    const watch = spawn(
      findTool("kubectl") ?? "",
      ["get", "configmaps", "--watch-only", "--output-watch-events", "--no-headers"],
      {
        env: { ...process.env, KUBECONFIG: cluster.kubeconfig },
        stdio: ["ignore", "pipe", "ignore"],
      },
    );
    let seen = "";
    watch.stdout.on("data", (chunk: Buffer) => {
      seen += chunk.toString("utf8");
    });
    await retryUntil("the watch has begun", LIMIT_MS, async () => {
      await cluster.kubectl(["create", "configmap", "begun"]);
      await kubectlOrThrow(["delete", "configmap", "begun"]);
      expect(seen).toContain("begun");
    });
    await kubectlOrThrow(["create", "configmap", "watched", "--from-literal=a=b"]);
    await kubectlOrThrow(["label", "configmap", "watched", "x=y"]);
    await kubectlOrThrow(["delete", "configmap", "watched"]);
    await retryUntil("it has told all three", LIMIT_MS, async () => {
      const lines = seen.split("\n").filter((line) => line.includes(" watched "));
      const types = lines.map((line) => line.split(" ")[0]);
      expect(types).toEqual(["ADDED", "MODIFIED", "DELETED"]);
    });
    const exited = once(watch, "exit");
    watch.kill("SIGKILL");
    await exited;
  });

  it("get pods shows what each pod waits for, and describe shows why", async () => {
    await retryUntil("every pod has its state", LIMIT_MS, async () => {
      const rows = await kubectlOrThrow(["get", "pods", "--no-headers"]);
      expect(rows).toMatch(/^completed +0\/1 +Completed +0 /m);
      // The timeout of a second may expire before the container starts.
      expect(rows).toMatch(/^failed +0\/1 +(?:Error|ContainerStatusUnknown) +0 /m);
      expect(rows).toMatch(/^crashing +0\/1 +CrashLoopBackOff +\d+ \(\d+s ago\)/m);
      expect(rows).toMatch(/^init-crashing +0\/1 +Init:CrashLoopBackOff +\d+ \(\d+s ago\)/m);
      expect(rows).toMatch(/^gated +0\/1 +SchedulingGated +0 /m);
      expect(rows).toMatch(/^unschedulable +0\/1 +Pending +0 /m);
      expect(rows).toMatch(/^unconfigured +0\/1 +CreateContainerConfigError +0 /m);
      expect(rows).toMatch(/^many +2\/2 +Running +0 /m);
    });
    const waitForEvent = (pod: string, words: string): Promise<void> =>
      retryUntil(`an event of ${pod}`, LIMIT_MS, async () => {
        expect(await kubectlOrThrow(["events", "--for", `pod/${pod}`])).toContain(words);
      });
    await waitForEvent("crashing", "Back-off restarting failed container c in pod crashing");
    await waitForEvent("failed", "Pod was active on the node longer than the specified deadline");
    await waitForEvent("unschedulable", "0/2 nodes are available: 2 Insufficient cpu.");
    await waitForEvent("unconfigured", 'Error: configmap "late" not found');
    // The scheduler's event may arrive after the node has already started the pod.
    await retryUntil("all events of a pod", LIMIT_MS, async () => {
      const described = await kubectlOrThrow(["describe", "pod", "completed"]);
      const events = described.slice(described.indexOf("Events:")).split("\n").slice(3, -1);
      const reasons = events.map((line) => line.trim().split(/ +/)[1]);
      expect(new Set(reasons)).toEqual(
        new Set(["Scheduled", "ImageNotUnpacked", "Created", "Started"]),
      );
    });
  });

  it("a pod starts once its missing dependency exists", async () => {
    await kubectlOrThrow(["create", "configmap", "late", "--from-literal=key=it"]);
    const open = '[{"op":"remove","path":"/spec/schedulingGates/0"}]';
    await kubectlOrThrow(["patch", "pod", "gated", "--type=json", "-p", open]);
    await kubectlOrThrow([
      "wait",
      "pod/gated",
      "pod/unconfigured",
      "--for=condition=Ready",
      "--timeout=30s",
    ]);
    expect(await kubectlOrThrow(["logs", "unconfigured"])).toBe("got it\n");
  });

  it("logs: supports container selection, --previous, --all-containers, --prefix and --tail", async () => {
    expect(await kubectlOrThrow(["logs", "crashing", "--previous"])).toBe("hello\n");
    expect(await kubectlOrThrow(["logs", "many", "-c", "first"])).toBe("from first\n");
    expect(await kubectlOrThrow(["logs", "many", "-c", "a", "--tail=1"])).toBe("a2\n");
    expect(
      await kubectlOrThrow(["logs", "many", "-c", "a", "--since-time=2999-01-01T00:00:00Z"]),
    ).toBe("");
    expect(await kubectlOrThrow(["logs", "-l", "app=many", "-c", "b", "--prefix"])).toBe(
      "[pod/many/b] b1\n",
    );
    // kubectl prints the containers in any order.
    const all = (await kubectlOrThrow(["logs", "many", "--all-containers"])).trim().split("\n");
    expect(new Set(all)).toEqual(new Set(["from first", "a1", "a2", "b1"]));
    expect(await kubectlOrThrow(["logs", "unschedulable"])).toBe("");
    const waiting = await cluster.kubectl(["logs", "init-crashing", "-c", "c"]);
    expect(waiting.stderr).toContain('container "c" in pod "init-crashing" is waiting to start');
  });

  it("taint, cordon, drain: pods leave a node on which they may no longer run", async () => {
    await kubectlOrThrow(["taint", "node", "node-1", "why=test:NoExecute"]);
    await kubectlOrThrow(["cordon", "node-2"]);
    expect(await kubectlOrThrow(["get", "node", "node-2", "--no-headers"])).toMatch(
      /SchedulingDisabled/,
    );
    const refused = await cluster.kubectl(["drain", "node-2"]);
    expect(refused.stderr).toContain("cannot delete Pods that declare no controller");
    await kubectlOrThrow(["drain", "node-2", "--force", "--grace-period=1", "--timeout=20s"]);
    await retryUntil("no pod is left on a node", LIMIT_MS, async () => {
      const nodes = await kubectlOrThrow([
        "get",
        "pods",
        "-o",
        "jsonpath={.items[*].spec.nodeName}",
      ]);
      expect(nodes).toBe("");
    });
    await kubectlOrThrow(["uncordon", "node-2"]);
    await kubectlOrThrow(["taint", "node", "node-1", "why-"]);
  });

  it("shows the user's identity and permissions, and the available resources", async () => {
    expect(await kubectlOrThrow(["auth", "whoami"])).toContain("kubernetes-admin");
    expect(await kubectlOrThrow(["auth", "can-i", "create", "pods"])).toBe("yes\n");
    expect(await kubectlOrThrow(["auth", "can-i", "--list"])).toMatch(
      /^\*\.\* +\[\] +\[\] +\[\*\]$/m,
    );
    expect(await kubectlOrThrow(["api-resources", "--api-group=node.k8s.io", "-o", "name"])).toBe(
      "runtimeclasses.node.k8s.io\n",
    );
    expect(await kubectlOrThrow(["explain", "deployment.spec.strategy", "--recursive"])).toContain(
      "maxSurge",
    );
    expect(await kubectlOrThrow(["version"])).toMatch(/^Server Version: v1\.37\./m);
  });

  it.each([
    ["example.com/v1", "Widget"],
    ["extensions/v1beta1", "Ingress"],
    ["apps/v1", "Deploymnt"],
  ])("apply reports that %s has no kind %s", async (apiVersion, kind) => {
    const input = JSON.stringify({ apiVersion, kind, metadata: { name: "none" } });
    const { code, stderr } = await cluster.kubectl(["apply", "-f", "-"], { input });
    expect(stderr).toBe(
      `error: resource mapping not found for name: "none" namespace: "" from "STDIN": no matches for kind "${kind}" in version "${apiVersion}"\nensure CRDs are installed first\n`,
    );
    expect(code).toBe(1);
  });

  it("warns about a policy that is not enforced, and reviews a token", async () => {
    const policy = {
      apiVersion: "networking.k8s.io/v1",
      kind: "NetworkPolicy",
      metadata: { name: "deny" },
      spec: { podSelector: {} },
    };
    const input = JSON.stringify(policy);
    const { stderr } = await cluster.kubectl(["create", "-f", "-"], { input });
    expect(stderr).toContain("networkpolicies.networking.k8s.io are stored, but not enforced");
    expect(await kubectlOrThrow(["get", "netpol", "deny"])).toMatch(/^deny +<none> +\d+s$/m);
    await kubectlOrThrow(["create", "role", "reader", "--verb=get", "--resource=pods"]);
    const token = (await kubectlOrThrow(["create", "token", "default"])).trim();
    const review = { apiVersion: "authentication.k8s.io/v1", kind: "TokenReview", spec: { token } };
    const answer = await cluster.kubectl(
      ["create", "-f", "-", "-o", "jsonpath={.status.user.username}"],
      { input: JSON.stringify(review) },
    );
    expect(answer.stdout).toBe("system:serviceaccount:default:default");
    await kubectlOrThrow(["delete", "netpol/deny", "role/reader"]);
  });

  it("apply accepts a typed list", async () => {
    const items = ["l1", "l2"].map((name) => ({
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: { name },
    }));
    const list = JSON.stringify({ apiVersion: "v1", kind: "ConfigMapList", items });
    expect(await kubectlOrThrow(["apply", "-f", "-"], list)).toBe(
      "configmap/l1 created\nconfigmap/l2 created\n",
    );
  });

  it.each([
    [
      "run bad --image=none --labels=_=x",
      /^The Pod "bad" is invalid: metadata\.labels: Invalid value: "_": /,
    ],
    [
      "run Bad --image=none",
      /^The Pod "Bad" is invalid: \n\* metadata\.name: Invalid value: "Bad": a lowercase RFC 1123 subdomain/,
    ],
    [
      "create service nodeport bad --tcp=80 --node-port=80",
      /^error: failed to create NodePort service: .*The range of valid ports is 30000-32767/,
    ],
    ["get pods --field-selector=spec.image=x", /field label not supported: spec\.image/],
    [
      "create configmap x -n nowhere",
      /^error: failed to create configmap: namespaces "nowhere" not/,
    ],
  ])("gets a clear error for: %s", async (words, message) => {
    const { code, stderr } = await cluster.kubectl(words.split(" "));
    expect(stderr).toMatch(message);
    expect(code).toBe(1);
  });

  interface Shown {
    readonly metadata: { readonly deletionTimestamp?: string };
    readonly data?: Readonly<Record<string, string>>;
    readonly spec?: {
      readonly template?: {
        readonly metadata: object;
        readonly spec: { readonly containers: readonly object[] };
      };
    };
  }

  /** Standard output of a command that succeeds without any error output. */
  async function kubectlOrThrow(args: readonly string[], input?: string): Promise<string> {
    const done: Outcome = await cluster.kubectl(args, input === undefined ? {} : { input });
    if (done.code !== 0) throw new Error(`kubectl ${args.join(" ")}: ${done.stderr}`);
    return done.stdout;
  }

  async function kubectlJson(args: readonly string[]): Promise<Shown> {
    return JSON.parse(await kubectlOrThrow([...args, "-o", "json"])) as Shown; // Printed by kubectl.
  }
});
