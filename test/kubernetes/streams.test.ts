/** Everyday use of running pods with kubectl, over both protocols that it supports. */
import { spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { fileURLToPath } from "node:url";
import { findKubeconfig } from "@sagong/client/rest";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { WebSocket } from "ws";
import { LocalCluster, listProcesses } from "../support/local-cluster.ts";
import { findTool, type Outcome } from "../support/tools.ts";
import { retryUntil } from "../support/until.ts";

const POD = fileURLToPath(new URL("support/streams-pod.yaml", import.meta.url));
const LIMIT_MS = 40_000;
const TALKER = `
apiVersion: v1
kind: Pod
metadata: { name: talker, labels: { app: talker } }
spec:
  restartPolicy: Never
  initContainers: [{ name: init, image: none, command: [echo, prepared] }]
  containers:
    - name: main
      image: none
      command: [sh, -c, "echo one; echo two; echo three; until [ -e go ]; do sleep 0.1; done; echo last"]
`;

describe.skipIf(findTool("kubectl") === undefined)("streams into pods", () => {
  const cluster = new LocalCluster(2_000, ["--single", "--members=1"]);
  const folder = mkdtempSync(`${tmpdir()}/sagong-streams-`);

  beforeAll(async () => {
    await cluster.start();
    await cluster.kubectl(["apply", "-f", POD]);
    await cluster.kubectl(["wait", "--for=condition=Ready", "pod/inside", "--timeout=40s"]);
  });
  afterAll(async () => {
    await cluster.stop();
    rmSync(folder, { recursive: true, force: true });
  });

  const PROTOCOLS = [
    { protocol: "WebSocket", env: {} },
    {
      protocol: "SPDY",
      env: {
        KUBECTL_REMOTE_COMMAND_WEBSOCKETS: "false",
        KUBECTL_PORT_FORWARD_WEBSOCKETS: "false",
      },
    },
  ] as const;

  describe.each(PROTOCOLS)("over $protocol", ({ env }) => {
    const exec = (words: readonly string[], input?: string): Promise<Outcome> =>
      cluster.kubectl(["exec", ...words], input === undefined ? { env } : { env, input });

    it("exec runs a command in the container's environment, and returns its exit code", async () => {
      const script = 'echo "$FROM_SPEC"; cat volume/file; echo wrong >&2; exit 7';
      const done = await exec(["inside", "-c", "main", "--", "sh", "-c", script]);
      expect(done.stdout).toBe("spec's\nfilled\n");
      expect(done.stderr).toBe("wrong\ncommand terminated with exit code 7\n");
      expect(done.code).toBe(7);
    });

    it("exec accepts a long command", async () => {
      const word = "x".repeat(100_000);
      const done = await exec(["inside", "-c", "main", "--", "echo", word]);
      expect(done).toMatchObject({ code: 0, stdout: `${word}\n` });
    });

    it("exec -i forwards all input, and EOF", async () => {
      const input = "line\n".repeat(100_000);
      const done = await exec(
        ["-i", "inside", "-c", "main", "--", "sh", "-c", "cat /dev/stdin | wc -l"],
        input,
      );
      expect(done).toMatchObject({ code: 0, stdout: "100000\n", stderr: "" });
    });

    it("exec reports a missing target with Kubernetes' messages", async () => {
      expect(await exec(["inside", "-c", "main", "--", "nothing"])).toMatchObject({
        code: 1,
        stderr:
          'error: Internal error occurred: error executing command in container: exec: "nothing": executable file not found in $PATH\n',
      });
      const { stderr } = await exec(["inside", "-c", "other", "--", "true"]);
      expect(stderr).toContain("container other is not valid for pod inside");
    });

    it("port-forward handles many connections to several ports, and supports half-close", async () => {
      const ports = ["22570", "22571"];
      const words = ["pod/inside", ...ports.map((port) => `:${port}`)];
      const forward = await startForward(words, env, [findTool("kubectl") ?? "", "-v=4"]);
      const sizes = Array.from({ length: 30 }, (_none, index) => index * 20_000);
      const answers = sizes.map((size, index) => sendTo(forward.ports[index % 2] ?? 0, size));
      expect(await Promise.all(answers)).toEqual(sizes.map((size) => `${size} bytes`));
      // kubectl falls back to SPDY if a WebSocket is refused.
      expect(forward.said()).not.toContain("fallback");
      await forward.stop();
    });

    it("port-forward reports errors that occur on the pod's side", async () => {
      const forward = await startForward(["service/inside", ":80"], env);
      expect(await sendTo(forward.ports[0] ?? 0, 1)).toBe("1 bytes");
      await forward.stop();
      const refused = await startForward(["inside", ":22579"], env);
      await sendTo(refused.ports[0] ?? 0, 1);
      await retryUntil("it says so", LIMIT_MS, async () =>
        expect(refused.said()).toMatch(/dial tcp \d.*:22579: connect: connection refused/),
      );
      await refused.stop();
    });
  });

  it("exec -t has a terminal of the client's size", async () => {
    const kubectl = findTool("kubectl") ?? "";
    const inside = `${kubectl} exec -it inside -c main -- sh -c 'until [ "$(stty size)" = "33 101" ]; do sleep 0.1; done; echo as it should; exit 5'`;
    const child = spawn("script", ["-qec", `stty rows 33 cols 101; ${inside}`, "/dev/null"], {
      env: { ...process.env, KUBECONFIG: cluster.kubeconfig },
    });
    let text = "";
    child.stdout.on("data", (part) => (text += String(part)));
    const code = await new Promise((resolve) => void child.once("exit", resolve));
    expect(text).toContain("as it should\r\n");
    expect(code).toBe(5);
  });

  const run = (name: string, flags: string, script: string): string[] => [
    ...`run ${name} --image=none --restart=Never ${flags} --command -- sh -c`.split(" "),
    script,
  ];

  it("attach shows a container's output until it exits", async () => {
    const script = "until [ -e go ]; do sleep 0.1; done; echo said; echo wrong >&2; exit 3";
    await cluster.kubectl(run("talks", "--quiet", script));
    await cluster.kubectl(["wait", "--for=condition=Ready", "pod/talks", "--timeout=40s"]);
    const child = spawn(findTool("kubectl") ?? "", ["attach", "talks", "-v=4"], {
      env: { ...process.env, KUBECONFIG: cluster.kubeconfig },
    });
    const exited = once(child, "exit");
    const said = { stdout: "", stderr: "" };
    child.stdout.on("data", (part) => (said.stdout += String(part)));
    child.stderr.on("data", (part) => (said.stderr += String(part)));
    await retryUntil("it is attached", LIMIT_MS, async () =>
      expect(said.stderr).toContain("The subprotocol is v5"),
    );
    await cluster.kubectl(["exec", "talks", "--", "touch", "go"]);
    expect(await exited).toEqual([0, null]);
    expect(said.stdout).toBe("said\n");
    expect(said.stderr).toContain("wrong\n");
  });

  it("run -i forwards input and EOF to a container", async () => {
    const input = "line\n".repeat(20_000);
    const script = "sleep 1; wc -l; exit 4";
    const done = await cluster.kubectl(run("reads", "-i --rm --quiet", script), { input });
    expect(done.stdout).toBe("20000\n");
    expect(done.code).toBe(4);
  });

  it("debug inspects a pod, a copy of it, and its node", async () => {
    const words = "debug inside -i --image=tools --target=main -q -- sh -c".split(" ");
    const done = await cluster.kubectl([...words, "read a; echo got $a"], { input: "it\n" });
    expect(done).toMatchObject({ code: 0, stdout: "got it\n" });
    const copy = "debug inside --copy-to=copied --image=tools -c looks -- sh -c".split(" ");
    await cluster.kubectl([...copy, "echo copied"]);
    await retryUntil("the copy has spoken", LIMIT_MS, async () =>
      expect((await cluster.kubectl(["logs", "copied", "-c", "looks"])).stdout).toBe("copied\n"),
    );
    await cluster.kubectl(["delete", "pod", "copied", "--wait=false"]);
    const node = "debug node/node-1 -i --image=tools -q -- ls host/proc/1/comm".split(" ");
    expect(await cluster.kubectl(node)).toMatchObject({ stdout: "host/proc/1/comm\n" });
  });

  it("logs supports every option of kubectl", async () => {
    const log = (...words: string[]): Promise<Outcome> => cluster.kubectl(["logs", ...words]);
    await cluster.kubectl(["apply", "-f", "-"], { input: TALKER });
    await cluster.kubectl(["wait", "--for=condition=Ready", "pod/talker", "--timeout=40s"]);
    const debug = "debug talker --image=tools -c looks -q -- echo debugged".split(" ");
    await cluster.kubectl(debug);
    await retryUntil("all have spoken", LIMIT_MS, async () => {
      const { stdout } = await log("talker", "--all-containers", "--prefix");
      expect(stdout.trimEnd().split("\n").toSorted()).toEqual([
        "[pod/talker/init] prepared",
        "[pod/talker/looks] debugged",
        "[pod/talker/main] one",
        "[pod/talker/main] three",
        "[pod/talker/main] two",
      ]);
    });
    expect((await log("talker", "-c", "init")).stdout).toBe("prepared\n");
    expect((await log("talker", "--tail=1")).stdout).toBe("three\n");
    expect((await log("talker", "--limit-bytes=5")).stdout).toBe("one\nt");
    expect((await log("talker", "--since=1h")).stdout).toBe("one\ntwo\nthree\n");
    expect((await log("talker", "--since-time=2099-01-01T00:00:00Z")).stdout).toBe("");
    expect((await log("talker", "--timestamps", "--tail=1")).stdout).toMatch(
      /^\d{4}-\S+Z three\n$/,
    );
    expect((await log("talker", "--previous")).stderr).toContain(
      'previous terminated container "main" in pod "talker" not found',
    );
    const many = await log("-l", "app=talker", "--all-containers", "-f", "--max-log-requests=2");
    expect(many.stderr).toContain("use --max-log-requests to increase the limit");
    const followed = log("-l", "app=talker", "-f", "--tail=-1");
    await cluster.kubectl(["exec", "talker", "-c", "main", "--", "touch", "go"]);
    expect((await followed).stdout).toBe("one\ntwo\nthree\nlast\n");
  });

  it("top reports the usage of nodes and pods", async () => {
    const script = "while :; do :; done";
    await cluster.kubectl(["run", "busy", "--image=none", "--command", "--", "sh", "-c", script]);
    await retryUntil("it is busy", LIMIT_MS, async () => {
      const { stdout } = await cluster.kubectl(["top", "pod", "busy", "--no-headers"]);
      expect(stdout).toMatch(/^busy +[1-9]\d*m +\d+Mi/);
    });
    const nodes = await cluster.kubectl(["top", "nodes", "--no-headers"]);
    expect(nodes.stdout).toMatch(/^node-1 +[1-9]\d*m +\d+% +[1-9]\d*Mi +\d+%/);
    await cluster.kubectl(["delete", "pod", "busy", "--grace-period=0", "--force"]);
  });

  it("port-forward gives the JavaScript client two channels per port", async () => {
    const { server, caData, certData, keyData } = findKubeconfig({
      kubeconfig: cluster.kubeconfig,
      context: undefined,
      env: {},
    });
    const path = "/api/v1/namespaces/default/pods/inside/portforward?ports=22570";
    const protocols = ["v5.channel.k8s.io", "v4.channel.k8s.io", "channel.k8s.io"];
    const options = { ca: caData, cert: certData, key: keyData };
    const socket = new WebSocket(server.replace("https", "wss") + path, protocols, options);
    const messages: string[] = [];
    socket.on("message", (data: Buffer) => messages.push(data.toString("hex")));
    await retryUntil("it tells the port on both", LIMIT_MS, async () =>
      expect(messages.toSorted()).toEqual(["002a58", "012a58"]),
    );
    expect(socket.protocol).toBe("v4.channel.k8s.io");
    socket.terminate();
  });

  it("proxy reaches the server of a pod and of a service, also from a browser", async () => {
    const page = "<a href=/next>there</a>";
    const answer = `(ask, answer) => answer.setHeader("content-type", "text/html").end(ask.url + "${page}")`;
    const script = `require("node:http").createServer(${answer}).listen(22573, process.env.POD_IP)`;
    const words = "run web --image=none --port=22573 --expose --command -- node -e".split(" ");
    await cluster.kubectl([...words, script]);
    const pods = "/api/v1/namespaces/default/pods/web:22573/proxy";
    const getRaw = async (path: string): Promise<string> =>
      (await cluster.kubectl(["get", "--raw", path])).stdout;
    await retryUntil("it answers", LIMIT_MS, async () =>
      expect(await getRaw(`${pods}/x?y=1`)).toBe(`/x?y=1<a href="${pods}/next">there</a>`),
    );
    const services = "/api/v1/namespaces/default/services/web:22573/proxy";
    await retryUntil("its service does", LIMIT_MS, async () =>
      expect(await getRaw(`${services}/`)).toBe(`/<a href="${services}/next">there</a>`),
    );
    const child = spawn(findTool("kubectl") ?? "", ["proxy", "--port=0"], {
      env: { ...process.env, KUBECONFIG: cluster.kubeconfig },
    });
    const [said] = (await once(child.stdout, "data")) as [Buffer]; // Node emits the event with this type.
    const [address = ""] = /127\.0\.0\.1:\d+/.exec(String(said)) ?? [];
    const browsed = await fetch(`http://${address}${pods}`); // Without the page's final slash.
    expect(await browsed.text()).toBe(`/<a href="${pods}/next">there</a>`);
    child.kill();
  });

  it("a command is stopped when its client disconnects", async () => {
    const isRunning = (): boolean =>
      listProcesses().some(({ command }) => command.startsWith("sleep\u000054321"));
    const child = spawn(
      findTool("kubectl") ?? "",
      ["exec", "inside", "-c", "main", "--", "sleep", "54321"],
      {
        env: { ...process.env, KUBECONFIG: cluster.kubeconfig },
        stdio: "ignore",
      },
    );
    await retryUntil("it runs", LIMIT_MS, async () => expect(isRunning()).toBe(true));
    child.kill("SIGKILL");
    await retryUntil("it is gone", LIMIT_MS, async () => expect(isRunning()).toBe(false));
  });

  it("cp copies files and folders, both ways", async () => {
    mkdirSync(`${folder}/tree/sub`, { recursive: true });
    const bytes = randomBytes(3_000_000);
    writeFileSync(`${folder}/tree/sub/bytes`, bytes);
    const there = await cluster.kubectl([
      "cp",
      `${folder}/tree`,
      "inside:volume/tree",
      "-c",
      "main",
    ]);
    expect(there).toMatchObject({ code: 0, stderr: "" });
    const back = await cluster.kubectl([
      "cp",
      "inside:volume/tree",
      `${folder}/back`,
      "-c",
      "main",
    ]);
    expect(back.code).toBe(0);
    expect(readFileSync(`${folder}/back/sub/bytes`).equals(bytes)).toBe(true);
  });

  it("sagong exec works like kubectl exec", async () => {
    const script = "wc -l; echo wrong >&2; exit 7";
    const words = ["exec", "-i", "inside", "-c", "main", "--", "sh", "-c", script];
    expect(await cluster.sagong(words, { input: "a\nb\n" })).toEqual({
      code: 7,
      stdout: "2\n",
      stderr: "wrong\ncommand terminated with exit code 7\n",
    });
    const { stderr } = await cluster.sagong(["exec", "inside", "-c", "main", "--", "nothing"]);
    expect(stderr).toMatch(/^error: Internal error occurred: .*exec: "nothing": executable file/);
  });

  it("sagong cp copies files and folders, both ways", async () => {
    mkdirSync(`${folder}/ours/sub`, { recursive: true });
    writeFileSync(`${folder}/ours/sub/file`, "text");
    const copies = [
      [`${folder}/ours`, "inside:volume/renamed"],
      [`${folder}/ours/sub/file`, "inside:volume/renamed"],
      ["inside:volume/renamed", `${folder}/again`],
      ["inside:volume", `${folder}/whole`],
    ];
    for (const words of copies) {
      const done = await cluster.sagong(["cp", "-c", "main", ...words]);
      expect(done).toEqual({ code: 0, stdout: "", stderr: "" });
    }
    for (const name of ["file", "sub/file"]) {
      expect(readFileSync(`${folder}/again/${name}`, "utf8")).toBe("text");
    }
    expect(readFileSync(`${folder}/whole/file`, "utf8")).toBe("filled\n");
  });

  it("sagong port-forward reaches a service's pod, and stops on Ctrl-C", async () => {
    const forward = await startForward(["service/inside", ":80", "22572:80"], {}, [
      process.execPath,
      fileURLToPath(new URL("../../packages/cli/bin/sagong.mjs", import.meta.url)),
    ]);
    const [first = 0, second = 0] = forward.ports;
    expect(await Promise.all([sendTo(first, 300_000), sendTo(second, 1)])).toEqual([
      "300000 bytes",
      "1 bytes",
    ]);
    await forward.stop();
  });

  interface Forward {
    /** Ports of this machine, in the order of the arguments. */
    readonly ports: readonly number[];
    said(): string;
    stop(): Promise<void>;
  }

  /** Starts `port-forward` of kubectl or Sagong. Resolves when it listens. */
  async function startForward(
    words: readonly string[],
    env: Readonly<Record<string, string>>,
    [program, ...first]: readonly string[] = [findTool("kubectl") ?? ""],
  ): Promise<Forward> {
    // Without the flag, Sagong checks the user of each connection.
    const args = ["port-forward", ...(first.length > 0 ? [] : ["--address=127.0.0.1"]), ...words];
    const child = spawn(program ?? "", [...first, ...args], {
      env: { ...process.env, KUBECONFIG: cluster.kubeconfig, ...env },
    });
    const exited = once(child, "exit");
    let text = "";
    for (const stream of [child.stdout, child.stderr]) {
      stream.on("data", (part) => (text += String(part)));
    }
    const ports = await retryUntil("it listens", LIMIT_MS, async () => {
      const lines = [...text.matchAll(/^Forwarding from 127\.0\.0\.1:(\d+) /gm)];
      expect(lines).toHaveLength(words.length - 1);
      return lines.map(([, port]) => Number(port));
    });
    return {
      ports,
      said: () => text,
      stop: async () => {
        child.kill();
        await exited;
      },
    };
  }

  /** Sends a number of bytes and closes the sending side. Returns the answer. */
  async function sendTo(port: number, bytes: number): Promise<string> {
    const socket = connect({ port, host: "127.0.0.1", allowHalfOpen: true });
    let text = "";
    socket.on("data", (part) => (text += String(part)));
    socket.on("error", () => {}); // A refused connection is reset.
    socket.end(Buffer.alloc(bytes));
    await new Promise((resolve) => void socket.once("close", resolve));
    return text;
  }
});
