import { expect, it } from "vitest";
import { loadKubeconfig } from "./kubeconfig.ts";

const EXTENSION = "{name: sagong.dev/objects, extension: {server: 'https://127.0.0.1:2'}}";

const read = (user: string) => () =>
  `{current-context: a, contexts: [{name: a, context: {cluster: c, user: u}}],
    clusters: [{name: c, cluster: {server: 'https://127.0.0.1:1', extensions: [${EXTENSION}]}}],
    users: [{name: u, user: ${user}}]}`;

it("reads the impersonated user, and disables the object service when impersonating", () => {
  const user = "{as: ada, as-uid: '7', as-groups: [dev], as-user-extra: {team: [a, b]}}";
  const { impersonated, objectServer } = loadKubeconfig({ path: "k", readFile: read(user) });
  expect(impersonated).toEqual({
    name: "ada",
    uid: "7",
    groups: ["dev"],
    extra: { team: ["a", "b"] },
  });
  expect(objectServer).toBeUndefined();
});

it.each([
  ["{as-groups: [dev]}", "expect a user in `as`"],
  ["{as: ada, as-groups: dev}", "users[0].user.as-groups: expected a list"],
  ["{as: ada, as-user-extra: {team: a}}", "as-user-extra.team: expected a list"],
  ["{exec: {command: sign-in}}", "signs in by exec: expected a client certificate or a token"],
])("refuses %s", (user, sentence) => {
  expect(() => loadKubeconfig({ path: "k", readFile: read(user) })).toThrow(sentence);
});

const LINES = [
  "current-context: a",
  "contexts: [{name: a, context: {cluster: c, user: u}}]",
  "clusters: [{name: c, cluster: {server: 'https://127.0.0.1:1'}}]",
  "users: [{name: u, user: {token: t}}]",
];

it("reads a file whose lines end with CR", () => {
  const { server } = loadKubeconfig({ path: "k", readFile: () => LINES.join("\r") });
  expect(server).toBe("https://127.0.0.1:1");
});

it.each([
  [["```yaml", ...LINES, "```"], "line 1, column 1: there is Markdown's mark of a code block"],
  [[...LINES, "kind:\u00A0Config"], "line 5, column 6: there is a no-break space"],
  [[...LINES, "---", "kind: Config"], "line 6: a second document begins, expected one"],
])("reports the error in a badly pasted file (case %#)", (lines, sentence) => {
  expect(() => loadKubeconfig({ path: "k", readFile: () => lines.join("\n") })).toThrow(sentence);
});
