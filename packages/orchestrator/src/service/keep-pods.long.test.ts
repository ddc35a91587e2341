import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { realClock } from "@sagong/base/real";
import { expect, it, vi } from "vitest";
import { keepPodsDuring } from "./keep-pods.ts";

/** Passes SIGTERM on to its agent. Exits with 0 if the agent was killed, and not before the stop. */
const SUPERVISOR = `const agent = child_process.spawn("sh", ["-c", "trap exit TERM; echo $$; read _", "--cleanup-on-exit"], { stdio: ["pipe", 1] });
process.on("SIGTERM", () => agent.kill());
agent.on("exit", (_, signal) => process.exit(agent.killed && signal === "SIGKILL" ? 0 : 1));`;

it.skipIf(process.platform !== "linux")(
  "keepPodsDuring() kills an earlier version's agent once its supervisor stops",
  async () => {
    const supervisor = spawn(process.execPath, ["-e", SUPERVISOR]);
    const [pid] = await once(supervisor.stdout, "data");
    const restart = async (): Promise<unknown> => {
      await vi.waitFor(() =>
        expect(readFileSync(`/proc/${Number(pid)}/status`, "utf8")).toContain("(stopped)"),
      );
      supervisor.kill();
      return once(supervisor, "exit");
    };
    await keepPodsDuring(restart, supervisor.pid ?? 0, realClock());
    expect(supervisor.exitCode).toBe(0);
  },
);
