import { typeCommand } from "@sagong/base/testing";
import { expect, it } from "vitest";
import { devCommand } from "./dev-command.ts";

it.each([
  ["kill worker", "kill", "sagong dev stop"],
  ["create worker", "create", "sagong dev up -d"],
  ["-f a.yaml build", "build", "sagong dev up -d --build"],
  ["config --services", "config", "sagong import ."],
])(
  "sagong dev %s prints a one-line hint that names its replacement",
  async (line, verb, advice) => {
    const { code, out, err } = await typeCommand(devCommand, line.split(" "));
    expect({ code, out }).toEqual({ code: 2, out: "" });
    expect(err).toContain(`error: sagong dev has no command "${verb}": use ${advice}`);
    expect(err.trimEnd()).not.toContain("\n");
  },
);
