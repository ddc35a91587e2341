import { expect, it } from "vitest";
import { installCommand } from "./install-command.ts";

it("installCommand() uses the package manager that the machine has", () => {
  expect(installCommand("runc", (path) => path === "/sbin/apk")).toMatch(/^(sudo )?apk add runc$/);
  expect(installCommand("runc", () => false)).toBeUndefined();
});
