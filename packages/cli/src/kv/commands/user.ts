/** `sagong kv user …`: manages users and their roles. */
import { AuthService } from "@sagong/kv/client";
import type { Command as Program } from "commander";
import { addDefaultTrueFlag } from "../global-flags.ts";
import { refuseArguments } from "../kv-error.ts";
import { askNewPassword } from "../password-prompt.ts";
import type { Session, WithSession } from "../session.ts";
import { exactText } from "../text/byte-string.ts";
import { addCommand, addGroup, expectWords, requireOneWord } from "./add-command.ts";

const EXAMPLES: readonly string[] = [
  "user add alice",
  "user grant-role alice reader",
  "user get alice --detail",
  "user passwd alice",
];

const { methods } = AuthService;

export function addUserCommands(program: Program, withSession: WithSession): void {
  const user = addGroup(program, {
    name: "user",
    description: "Manage the users of the store and their roles.",
    examples: EXAMPLES,
  });
  const examples = EXAMPLES;
  addCommand<AddFlags>(user, withSession, {
    name: "add",
    description: "Create a user. A missing password is asked for.",
    usage: "<name[:password]>",
    examples,
    addFlags: (command) =>
      addInteractiveFlag(command)
        .option(
          "--new-user-password <password>",
          "password of the new user; the name can then contain colons",
        )
        .option(
          "--no-password",
          "create the user without a password, to sign in only with certificates",
        ),
    run: add,
  });
  addCommand(user, withSession, {
    name: "delete",
    description: "Delete a user.",
    usage: "<name>",
    examples: ["user delete alice"],
    run: async (session, words) => {
      const name = requireOneWord(words, "user delete command requires user name as its argument");
      await session.do(`User ${name} deleted`, methods.userDelete, { name });
    },
  });
  addCommand<{ readonly detail?: true }>(user, withSession, {
    name: "get",
    description: "Show the roles of a user.",
    usage: "<name>",
    examples,
    addFlags: (command) => command.option("--detail", "also show the permissions of each role"),
    run: get,
  });
  addCommand(user, withSession, {
    name: "list",
    description: "List all users.",
    examples: ["user list"],
    run: async (session, words) => {
      expectWords(words, 0, "user list command requires no arguments");
      const print = session.printer("user list");
      print(await session.call(methods.userList, {}));
    },
  });
  addCommand<PasswordFlags>(user, withSession, {
    name: "passwd",
    description: "Change the password of a user.",
    usage: "<name>",
    examples,
    addFlags: addInteractiveFlag,
    run: async (session, words, flags) => {
      const name = requireOneWord(words, "user passwd command requires user name as its argument");
      const password = await readNewPassword(session, name, flags);
      await session.do("Password updated", methods.userChangePassword, { name, password });
    },
  });
  addCommand(user, withSession, {
    name: "grant-role",
    description: "Grant a role to a user.",
    usage: "<name> <role>",
    examples,
    run: async (session, words) => {
      const needs = "user grant command requires user name and role name as its argument";
      expectWords(words, 2, needs);
      const [name = "", role = ""] = words;
      await session.do(`Role ${role} is granted to user ${name}`, methods.userGrantRole, {
        user: name,
        role,
      });
    },
  });
  addCommand(user, withSession, {
    name: "revoke-role",
    description: "Revoke a role from a user.",
    usage: "<name> <role>",
    examples: ["user revoke-role alice reader"],
    run: async (session, words) => {
      const needs = "user revoke-role requires user name and role name as its argument";
      expectWords(words, 2, needs);
      const [name = "", role = ""] = words;
      await session.do(`Role ${role} is revoked from user ${name}`, methods.userRevokeRole, {
        name,
        role,
      });
    },
  });
}

interface PasswordFlags {
  readonly interactive: boolean;
}

interface AddFlags extends PasswordFlags {
  readonly newUserPassword?: string;
  /** False if `--no-password` is given. */
  readonly password: boolean;
}

function addInteractiveFlag(command: Program): Program {
  return addDefaultTrueFlag(
    command,
    "interactive",
    "ask for the password at the terminal; false: read it from standard input",
  );
}

async function add(session: Session, words: readonly string[], flags: AddFlags): Promise<void> {
  const word = requireOneWord(words, "user add command requires user name as its argument");
  const { newUserPassword = "" } = flags;
  const colon = word.indexOf(":");
  const isSplit = flags.password && newUserPassword === "" && colon >= 0;
  const name = isSplit ? word.slice(0, colon) : word;
  if (name === "") refuseArguments("empty user name is not allowed");
  let password = isSplit ? word.slice(colon + 1) : newUserPassword;
  if (flags.password && !isSplit && password === "") {
    password = await readNewPassword(session, name, flags);
  }
  const options = { noPassword: !flags.password };
  await session.do(`User ${name} created`, methods.userAdd, { name, password, options });
}

async function readNewPassword(
  session: Session,
  name: string,
  { interactive }: PasswordFlags,
): Promise<string> {
  if (interactive) return await askNewPassword(session, name);
  // The first word of standard input, with or without a newline.
  const typed = exactText(await session.input.readAll(), "the password");
  return /\S+/.exec(typed)?.[0] ?? "";
}

async function get(
  session: Session,
  words: readonly string[],
  { detail = false }: { readonly detail?: boolean },
): Promise<void> {
  const name = requireOneWord(words, "user get command requires user name as its argument");
  const print = detail ? undefined : session.printer("user get");
  const printRole = session.printer("role get");
  const response = await session.call(methods.userGet, { name });
  if (print) return print({ name, response });
  session.write([`User: ${name}\n`]);
  for (const role of response.roles) {
    session.write(["\n"]);
    const answer = await session.call(methods.roleGet, { role });
    printRole({ name: role, response: answer });
  }
}
