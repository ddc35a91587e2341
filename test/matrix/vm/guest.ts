/** The program inside the virtual machine. systemd starts it, and powers the machine off when it ends. */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { uptime } from "node:os";
import { createInterface } from "node:readline";
import { openExternalNetwork } from "../outside.ts";
import { prepareMachine, variablesOf } from "../prepare-machine.ts";
import { selectRows } from "../rows.ts";
import { IMAGE, runScenario, type ScenarioContext } from "../scenario.ts";
import { Shell } from "../shell.ts";
import { checkService } from "./check-service.ts";
import {
  checkConfinedPasta,
  checkDoctor,
  checkLimits,
  checkPodDns,
  limitedPod,
  useOutsideDns,
} from "./check-system.ts";
import { isRunName, KIT, PASSED, RUNS, USER } from "./guest-names.ts";

try {
  await runChecks(process.env["MATRIX_RUN"] ?? "");
  console.log(PASSED);
} catch (error) {
  console.log(String(error));
  const refusals = "journalctl --no-pager --lines=30 --grep='DENIED|oom|segfault|Failed'";
  console.log((await new Shell([]).run(refusals)).stdout);
}
process.exit();

async function runChecks(name: string): Promise<void> {
  assert.ok(isRunName(name), `MATRIX_RUN is "${name}", expected a name of a run`);
  const [row] = selectRows(RUNS[name]);
  assert.ok(row);
  const report = (step: string): void =>
    console.log(`${name}, ${uptime().toFixed(0)} s after the boot: ${step}`);
  const root = new Shell([]);
  report(await root.runOrThrow("echo Linux $(uname -r), $(systemctl --version | head -n 1)"));
  assert.equal(await root.runOrThrow("stat -f -c %T /sys/fs/cgroup"), "cgroup2fs");
  const outside = await openExternalNetwork(KIT, row, process.pid);
  await prepareMachine(root, KIT, row);
  await useOutsideDns(root, outside.machine);
  const user = (await logIn(row.user === "root" ? "root" : USER)).withVariables(
    variablesOf(KIT, row),
  );
  const stage: ScenarioContext = { row, root, user, report };
  assert.doesNotMatch(
    await root.runOrThrow("cat /proc/modules"),
    /^(?:overlay|bridge|br_netfilter) /m,
  );
  if (name === "user") await checkConfinedPasta(stage);
  if (name === "service") await checkService(stage, outside.machine);
  else {
    await runScenario(stage, {
      start: `${name === "user-scope" ? "systemd-run --user --scope " : ""}sagong start --members=1`,
      objects: [limitedPod(IMAGE)],
      whileRunning: async () => {
        await checkPodDns(stage);
        // The cgroup of a login session is not delegated to its user.
        if (name !== "user") await checkLimits(stage);
        await checkDoctor(stage);
      },
    });
  }
  assert.equal(await root.runOrThrow("find /sys/fs/cgroup -name '*sagong*'"), "");
}

/** Opens a session of systemd-logind, as a login does. Returns a shell in that session. */
async function logIn(name: string): Promise<Shell> {
  const tell = 'echo "$HOME $XDG_RUNTIME_DIR $(cut -d : -f 3 /proc/self/cgroup)"; exec cat';
  const session = spawn("su", ["--login", name, "--command", tell], {
    stdio: ["pipe", "pipe", "inherit"],
  });
  const [line] = await once(createInterface({ input: session.stdout }), "line");
  const [home = "", runtimeDir = "", group = ""] = String(line).split(" ");
  assert.match(group, /\/session-\w+\.scope$/);
  const enter = `echo $$ >/sys/fs/cgroup${group}/cgroup.procs && cd ${home} && exec "$@"`;
  const become = ["setpriv", `--reuid=${name}`, `--regid=${name}`, "--init-groups", "--reset-env"];
  return new Shell(["sh", "-c", enter, "sh", ...become]).withVariables({
    XDG_RUNTIME_DIR: runtimeDir,
  });
}
