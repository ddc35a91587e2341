/** `sagong kv auth …`: turns authentication on and off. */
import { AuthEnableRequest, AuthService, isEtcdError } from "@sagong/kv/client";
import type { Command as Program } from "commander";
import type { Session, WithSession } from "../session.ts";
import { addCommand, addGroup, expectWords } from "./add-command.ts";

const EXAMPLES: readonly string[] = [
  "user add root",
  "auth enable",
  "auth status --user root",
  "auth disable --user root",
];

const { methods } = AuthService;

export function addAuthCommands(program: Program, withSession: WithSession): void {
  const auth = addGroup(program, {
    name: "auth",
    description: "Enable or disable authentication and permissions.",
    examples: EXAMPLES,
  });
  const add = (
    name: string,
    description: string,
    run: (session: Session) => Promise<void>,
  ): void => {
    const otherwise = `auth ${name} command does not accept any arguments`;
    addCommand(auth, withSession, {
      name,
      description,
      examples: EXAMPLES,
      run: async (session, words) => {
        expectWords(words, 0, otherwise);
        await run(session);
      },
    });
  };
  add("enable", "Enable authentication. The user root must exist; it gets the role root.", enable);
  add(
    "disable",
    "Disable authentication. Every client can then read and write everything.",
    async (session) => {
      await session.call(methods.authDisable, {});
      session.write(["Authentication Disabled\n"]);
    },
  );
  add("status", "Show whether authentication is enabled.", async (session) => {
    const print = session.printer("auth status");
    print(await session.call(methods.authStatus, {}));
  });
}

async function enable(session: Session): Promise<void> {
  const request = AuthEnableRequest.create();
  try {
    await session.call(methods.authEnable, request);
  } catch (error) {
    if (!isEtcdError(error, "rootRoleNotGranted")) throw error;
    await grantRootRole(session);
    await session.call(methods.authEnable, request);
  }
  session.write(["Authentication Enabled\n"]);
}

async function grantRootRole(session: Session): Promise<void> {
  try {
    await session.call(methods.roleAdd, { name: "root" });
  } catch (error) {
    if (!isEtcdError(error, "roleExists")) throw error;
  }
  await session.call(methods.userGrantRole, { user: "root", role: "root" });
}
