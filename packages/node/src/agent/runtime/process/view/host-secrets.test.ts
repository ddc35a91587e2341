import { describe, expect, it } from "vitest";
import { hostSecrets, visibleInHome } from "./host-secrets.ts";

const HOME = "/home/ada";
const AGENT = "/home/ada/work/.sagong/node-1";
const CONFIG = { command: ["node"], args: [], env: [], mounts: [], workingDir: undefined };

describe("visibleInHome()", () => {
  it("exposes only the agent's folder to a container that references no path", () => {
    expect(visibleInHome(HOME, CONFIG, AGENT)).toEqual(["work/.sagong/node-1"]);
    expect(visibleInHome(HOME, CONFIG, "/srv/node-1")).toEqual([]);
  });

  it("exposes programs on the PATH, and the libraries next to them", () => {
    const value = "/usr/bin:/home/ada/.nvm/versions/node/v20/bin:/home/ada/bin";
    const config = { ...CONFIG, env: [{ name: "PATH", value }] };
    expect(visibleInHome(HOME, config, "/srv/node-1")).toEqual([".nvm/versions/node/v20", "bin"]);
  });

  it("exposes volumes and the project folders that a command references, but no dotfiles", () => {
    const config = {
      ...CONFIG,
      command: ["sh", "-c", "cd /home/ada/app/server && node 'x.js' <\"/home/ada/.apprc\""],
      mounts: [{ containerPath: "/data", hostPath: "/home/ada/data/a", readOnly: false }],
    };
    expect(visibleInHome(HOME, config, "/srv/node-1")).toEqual(["app", "data/a"]);
  });

  it("hides nothing from a container whose working folder is the home folder", () => {
    expect(visibleInHome(HOME, { ...CONFIG, workingDir: HOME }, AGENT)).toBeUndefined();
  });
});

it("hostSecrets() finds the home folder, kubeconfig files and the SSH agent", () => {
  const env = { HOME: "/home/ada/", KUBECONFIG: "/a:b:/c", SSH_AUTH_SOCK: "/run/ssh" };
  expect(hostSecrets(env)).toEqual({ home: HOME, files: ["/a", "/c", "/run/ssh"] });
  expect(hostSecrets({ HOME: "/" })).toEqual({ home: undefined, files: [] });
});
